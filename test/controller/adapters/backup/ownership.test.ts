import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { withNewId } from '../../../../controller/adapters/backup/backup-id.ts';
import { oneChunk } from '../../../../controller/adapters/backup/chunks.ts';
import { DirectoryStore } from '../../../../controller/adapters/backup/directory-store.ts';
import { findCopy } from '../../../../controller/adapters/backup/find-copy.ts';
import type { Backup } from '../../../../controller/adapters/backup/manifest.ts';
import { isOwn, isProvedOwn } from '../../../../controller/adapters/backup/ownership.ts';
import { snapshotPlaces } from '../../../../controller/adapters/backup/preserved/snapshot-places.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const secrets = { read: () => assert.fail('no secret is needed') };
const groupAt = (directory: string) =>
  ({
    metadata: { name: 'main' },
    spec: {
      nodes: ['a', 'b'].map((host) => ({ redis: { host, port: 1 } })),
      backup: { to: { directory } },
    },
  }) as FailoverGroup;
const status: Status = {
  groupId: 'ours',
  primaryReplicationId: 'now',
  lineage: ['now', 'earlier'].map((replicationId) => ({ replicationId, node: 'a' })),
  backups: { last: { time: '2030-01-01T00:00:00Z', id: 'recorded' } },
};
const [here, elsewhere] = [{ addresses: ['a:1', 'gone:1'] }, { addresses: ['x:1', 'y:1'] }];

const backupWith = (fields: Partial<Backup>): Backup => ({
  id: 'id',
  format: 1,
  group: 'main',
  node: 'a',
  time: '2030-01-01T00:00:00Z',
  replicationId: 'unknown',
  offset: 1,
  server: 'Redis 7.0.15',
  memoryBytes: 1,
  rdbBytes: 1,
  bytes: 1,
  sha256: '',
  keys: 1,
  ...fields,
});

const [own, spared, other] = [
  'counts for retention and latest',
  'counts only for latest',
  'counts for neither',
];
for (const [name, fields, expected] of [
  ["with the group's ID", { ...here, groupId: 'ours' }, own],
  ['of another group with the same addresses', { ...here, groupId: 'theirs' }, other],
  ["of a clone with the group's ID", { ...elsewhere, groupId: 'ours', replicationId: 'earlier' }, other],
  ['of the current data, from before a new setup', { groupId: 'former', replicationId: 'now' }, own],
  ['without an ID, of earlier data at these addresses', { ...here, replicationId: 'earlier' }, own],
  ['without an ID, of unknown data at these addresses', here, other],
  ['that names no group, of the current data', { replicationId: 'now' }, own],
  ['that names no group, of earlier data', { replicationId: 'earlier' }, spared],
  ['that names no group, and that status records', { id: 'recorded' }, spared],
  ['that names no group, of unknown data', {}, other],
] as const)
  test(`a backup ${name} ${expected}`, () => {
    const [owner, backup] = [{ group: groupAt(''), status }, backupWith(fields)];
    assert.deepEqual(
      [isProvedOwn(owner, backup, 'now'), isOwn(owner, backup)],
      [expected === own, expected !== other],
    );
  });

/** Stores manifests with the IDs 0, 1 and so on. The last one is the newest. */
async function folderWith(t: TestContext, ...backups: Partial<Backup>[]): Promise<string> {
  const folder = temporaryFolder(t);
  await mkdir(join(folder, 'main'));
  for (const [id, fields] of backups.entries())
    await writeFile(join(folder, `main/${id}.json`), JSON.stringify(backupWith(fields)));
  return folder;
}

const find = async (folder: string, wanted?: string, to?: string): Promise<string> =>
  (await findCopy({ group: groupAt(folder), secrets, nodes: [], to }, status, wanted)).id;

test('"latest" passes over the newer backup of another group, which its ID still finds', async (t) => {
  const folder = await folderWith(t, { ...here, groupId: 'ours' }, { ...here, groupId: 'theirs' });
  assert.deepEqual([await find(folder, 'latest'), await find(folder, '1')], ['0', '1']);
});

test('after a rebuild, "latest" gives the command for the newest backup', async (t) => {
  const folder = await folderWith(t, {}, { ...elsewhere, groupId: 'former' });
  await assert.rejects(find(folder, 'latest'), /taken from x:1, y:1\. .* run: understudy restore 1$/);
});

test('"latest" means the backup of a migration only in a folder of its own', async (t) => {
  const folder = await folderWith(t, { ...elsewhere, replicationId: 'rehearsed' }, elsewhere);
  assert.equal(await find('/usual', 'latest', folder), '1');
  await assert.rejects(find(folder, 'latest', folder), /No backup in this store is known/);
  await assert.rejects(find('/usual', 'latest', await folderWith(t, {}, elsewhere)), /No backup in this/);
});

test('--undo does not undo the restore of another group', async (t) => {
  const folder = await folderWith(t, { ...here, groupId: 'theirs', before: 'x' });
  await writeFile(join(folder, 'main/0.undo'), 'x');
  await assert.rejects(find(folder), /Nothing was restored lately/);
});

test('two backups that begin in the same second get different IDs', async (t) => {
  const store = new DirectoryStore(temporaryFolder(t));
  const backUp = () => withNewId(store, 'a', ({ id }) => store.write(`${id}.rdb.gz`, oneChunk('')));
  await Promise.all([backUp(), backUp()]);
  assert.equal((await readdir(store.place)).length, 2);
});

test('a group sees only its own preserved snapshots in a shared store', async (t) => {
  const group = groupAt(temporaryFolder(t));
  const open = (...recorded: string[]) =>
    snapshotPlaces({ group, secrets, node: 'a', recorded, checkedOptions: assert.fail })[0]?.open() ??
    assert.fail('there is no place');
  const [production, staging] = [await open(), await open()];
  await production.write('one.rdb_label', oneChunk(''));
  await staging.write('two.rdb_label', oneChunk(''));
  assert.deepEqual(await staging.names(), ['two.rdb_label']);
  assert.deepEqual(await (await open('backups:preserved/a/one.rdb')).names(), ['one.rdb_label']);
});
