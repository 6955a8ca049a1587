import type { FileStore } from '../../../ports/files/file-store.ts';

/** A snapshot's other files have its name, followed by an underscore. */
const snapshotOf = (file: string): string => file.split('_')[0] ?? file;

/**
 * Lists only the files of the snapshots in `known`, and adds those that it writes. Another installation with the same
 * names may use the folder too, and its snapshots must be neither compared nor deleted.
 */
export const withKnownFiles = (store: FileStore, known: Set<string>): FileStore => ({
  names: async () => (await store.names()).filter((name) => known.has(snapshotOf(name))),
  write: (name, content) => {
    known.add(snapshotOf(name));
    return store.write(name, content);
  },
  read: (name) => store.read(name),
  remove: (name) => store.remove(name),
  close: () => store.close(),
});
