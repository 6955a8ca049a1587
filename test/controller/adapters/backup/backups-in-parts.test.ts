import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { backupsIn, removeOld } from '../../../../controller/adapters/backup/backups.ts';
import { DirectoryStore } from '../../../../controller/adapters/backup/directory-store.ts';

const texts = { group: 'g', node: 'a', time: '', replicationId: '', server: '', sha256: '', before: 'x' };
const manifest = JSON.stringify({ ...texts, format: 2, offset: 0, memoryBytes: 1, rdbBytes: 1, bytes: 1 });

for (const [what, more, listed, left] of [
  ['a first part that was never finished is listed and kept', [], 1, 2],
  ['a backup with both parts is listed and kept', ['aof.gz', 'undo'], 1, 4],
  ['an undo backup that has lost its second part is kept, but not listed', ['undo'], 0, 3],
] as const)
  test(what, async (t) => {
    const store = new DirectoryStore(await mkdtemp(join(tmpdir(), 'understudy-parts-')));
    t.after(() => rm(store.place, { recursive: true }));
    for (const end of ['parts', 'base.gz', ...more])
      await writeFile(join(store.place, `20200101T000000Z-a.${end}`), manifest);
    const backups = await backupsIn(store);
    await removeOld(store, backups, 1);
    assert.deepEqual([backups.length, (await store.names()).length], [listed, left]);
  });
