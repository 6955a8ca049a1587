/** The state of a comparison, key by key, of a disconnected replica with its primary. */
export type ContentResult =
  | { readonly state: 'running' | 'equal' | 'failed' }
  /** `isPrimaryUnchanged`: it has run no write since its start, so it came back with other data than the replica has. */
  | { readonly state: 'different'; readonly isPrimaryUnchanged: boolean };

/** A comparison is reported only while both processes run and the replica stays at its position. */
export type ContentComparison = ContentResult & {
  readonly replica: string;
  readonly primary: string;
};
