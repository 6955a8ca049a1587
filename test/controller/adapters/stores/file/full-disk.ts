import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileStore } from '../../../../../controller/adapters/stores/file/file-store.ts';

/** Fills the disk that this folder is on, then has a group's status written there: full-disk.test.ts runs it. */
const [, , folder = ''] = process.argv;
const store = new FileStore(join(folder, 'one.yaml'));
await store.start(() => undefined);
const write = async (epoch: number): Promise<string> =>
  (await store.writeStatus('one', { epoch }, store.get('one')?.version ?? '')).kind;
assert.equal(await write(1), 'done');
assert.throws(() => writeFileSync(join(folder, 'logs'), Buffer.alloc(100_000_000)), /ENOSPC/);
// A failover writes several times.
for (const epoch of [2, 3, 4]) assert.equal(await write(epoch), 'done');
await store.stop();
