import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { originAnnotation } from '../../../crd/git-source.ts';
import { writeDurably } from '../../adapters/files/durable-write.ts';
import type { FileStore } from '../../adapters/stores/file/file-store.ts';
import { readGroupFile, readGroupText } from '../../adapters/stores/file/group-text.ts';
import { changeSpec, validGroup, withDocument } from '../../adapters/stores/postgres/stored-groups.ts';
import type { Table } from '../../adapters/stores/postgres/table.ts';
import type { StorePort } from '../../ports/store.ts';
import { checkPortable } from '../access/database/document-checks.ts';
import { editGroupFile, underEditLock } from '../access/file/edit-group-file.ts';

/** The store that the groups of a good commit go into. The loop and the commands read it as they do without Git. */
export interface Destination {
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  /** Throws UnderstudyError (GroupInvalid) for a group that this store cannot hold. */
  check?(group: FailoverGroup, file: string): void;
  /** Replaces a document atomically, without losing a command's concurrent edit. `change` gets '' for a new group. */
  update(name: string, change: (document: string) => string): Promise<void>;
}

export const folderDestination = (store: FileStore, folder: string): Destination => ({
  store,
  update: async (name, change) => {
    const file = store.fileOf(name) ?? (await freeFile(join(folder, name.slice(0, 200)), name));
    const stats = await lstat(file).catch(() => undefined);
    if (stats === undefined) return writeDurably(file, change(''));
    const [before, mode] = [await readGroupText(file), stats.mode & 0o644];
    if (!before.includes(originAnnotation)) await writeDurably(`${file}.before-git`, before, mode);
    // `editGroupFile` would follow a link, or fail to keep another owner such as root. Such a file is replaced instead.
    if (stats.isFile() && stats.uid === process.getuid?.()) await editGroupFile(file, change);
    else await underEditLock(file, async () => writeDurably(file, change(await readGroupText(file)), mode));
  },
});

/** Returns the first of STEM.yaml, STEM_.yaml, … that holds no other group. */
async function freeFile(stem: string, name: string): Promise<string> {
  const parsed = await readGroupFile(`${stem}.yaml`);
  return parsed.ok && parsed.group.metadata.name !== name ? freeFile(`${stem}_`, name) : `${stem}.yaml`;
}

export const databaseDestination = (store: Destination['store'], shared: Table): Destination => ({
  store,
  check: checkPortable,
  update: async (name, change) => {
    // Use a separate connection, so that no status write waits for this one.
    const table = shared.another();
    await changeSpec(table, name, ({ applied: _byApply, ...value }) => {
      const document = change(value.document ?? '');
      return withDocument(value, document, validGroup(document, name));
    }).finally(() => table.database.close());
  },
});
