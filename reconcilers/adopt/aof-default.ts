/** The settings that decide whether a Redis keeps its data on disk. */
export const persistenceSettings: readonly string[] = ['save', 'appendonly'];

type Settings = Readonly<Record<string, string>>;

/** True if every node is known to have neither save points nor an AOF. Any other group gets an AOF by default. */
export const isCache = (nodes: readonly Settings[]): boolean =>
  nodes.every(({ save, appendonly }) => save === '' && appendonly === 'no');
