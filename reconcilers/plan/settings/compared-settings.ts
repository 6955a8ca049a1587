/** Settings that change what clients meet, or what survives a crash, when another node becomes the primary. */
export const comparedSettings: readonly string[] = [
  'maxmemory',
  'maxmemory-policy',
  'appendonly',
  'save',
  'databases',
  'notify-keyspace-events',
  'maxclients',
];
