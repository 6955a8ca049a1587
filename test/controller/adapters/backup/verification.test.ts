import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { inBlocks, oneChunk } from '../../../../controller/adapters/backup/chunks.ts';
import { Damaged } from '../../../../controller/adapters/backup/failures.ts';
import { inStore } from '../../../../controller/adapters/backup/in-store.ts';
import { serialQueue } from '../../../../controller/adapters/backup/load-queue.ts';
import { whyNotLoadable } from '../../../../controller/adapters/backup/loadable.ts';
import { type Backup, isGood } from '../../../../controller/adapters/backup/manifest.ts';
import { inspectRdb, type RdbSummary } from '../../../../controller/adapters/backup/rdb/read-rdb.ts';
import { takeBackup } from '../../../../controller/adapters/backup/take-backup.ts';
import { retryingNode } from '../../../../controller/adapters/restore/restore-jobs.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import { propertyRuns } from '../../../properties/property-runs.ts';
import { putRedisOnPath } from '../../../support/redis/redis-binary.ts';
import { until } from '../../../support/redis/until.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { BackupStage, setEnv } from './backup-stage.ts';

test('a backup is verified and restored where no server can load it', async (t) => {
  const stage = await BackupStage.start(t, ['rdbchecksum no']);
  const folder = temporaryFolder(t);
  await writeFile(join(folder, 'redis-server'), `#!/bin/sh\necho "Can't handle RDB format version 10"`, {
    mode: 0o755,
  });
  setEnv(t, 'PATH', folder + delimiter + process.env.PATH);
  await stage.servers.a.fill(10);
  const { backup } = await stage.backUp();
  assert.ok(isGood(backup));
  assert.match(backup.notLoaded ?? '', /RDB format version/);
  assert.equal((await stage.restore({ replace: true })).restored, 10);
  await stage.servers.a.call('FLUSHALL');
  assert.match((await stage.backUp()).warnings.join(), /shrunk from 10 keys .* to 0 keys/);
});

test('"latest" finds a backup that could not be read back, but not a damaged one', async (t) => {
  const stage = await BackupStage.start(t);
  const readingBack = (read: () => AsyncIterable<Buffer>): Promise<Backup> =>
    inStore(stage, (store) =>
      takeBackup({
        loads: serialQueue(),
        group: stage.group,
        status: {},
        nodes: stage.nodes,
        store: Object.assign(store, { read }),
      }),
    );
  const unverified = await readingBack(() => {
    throw new Error('timed out');
  });
  const damaged = await readingBack(() => oneChunk('something else'));
  assert.deepEqual([isGood(unverified), unverified.damaged, damaged.damaged], [false, false, true]);
  assert.equal((await stage.latest()).id, unverified.id);
});

test('a backup is damaged if the store changes a byte', async (t) => {
  const stage = await BackupStage.start(t);
  const backup = await inStore(stage, (store) => {
    const write = store.write.bind(store);
    const spoiling = async (name: string, content: AsyncIterable<Buffer>): Promise<void> => {
      const bytes = await buffer(content);
      // gzip's own checksum does not cover the time in its header.
      await write(name, inBlocks([name.endsWith('.gz') ? bytes.fill(1, 4, 5) : bytes], 256));
    };
    return takeBackup({
      loads: serialQueue(),
      group: stage.group,
      status: {},
      nodes: stage.nodes,
      store: Object.assign(store, { write: spoiling }),
    });
  });
  assert.equal(backup.damaged, true);
  assert.match(backup.problem ?? '', /checksum differs/);
});

test('an RDB file with any changed or missing byte is damaged', async (t) => {
  const stage = await BackupStage.start(t);
  await stage.servers.a.fill(20, { prefix: 'a'.repeat(40) });
  await stage.backUp();
  const rdb = await buffer((await stage.latest()).open());
  for (let size = 1; size <= rdb.length; size += 1)
    assert.equal((await inspectRdb(inBlocks([rdb], size))).keys, 20);
  const property = fc.property(fc.nat(rdb.length - 1), fc.integer({ min: 1, max: 255 }), async (at, flip) => {
    for (const spoiled of [rdb.subarray(0, at), Buffer.from(rdb).fill(rdb.readUInt8(at) ^ flip, at, at + 1)])
      await assert.rejects(inspectRdb(inBlocks([spoiled], 256)), Damaged);
  });
  await fc.assert(property, { ...propertyRuns(), numRuns: 300 });
});

test('a node is checked for the version, databases and modules that a file needs', async (t) => {
  const stage = await BackupStage.start(t);
  await stage.backUp();
  const summary = await inspectRdb((await stage.latest()).open());
  const why = async (change: Partial<RdbSummary>): Promise<string> =>
    (await whyNotLoadable(
      { ...summary, ...change },
      retryingNode(stage.nodes[1] as GroupNode, new AbortController().signal),
    )) ?? 'loadable';
  assert.equal(await why({}), 'loadable');
  t.mock.method((stage.nodes[1] as GroupNode).redis, 'observe', async () => ({ state: 'silent' }), {
    times: 2,
  });
  assert.equal(await why({}), 'loadable', 'after two timeouts');
  assert.match(await why({ version: 40, writer: '20.2.1' }), /b runs .* needs \w+ 20.2 or later/);
  assert.match(await why({ databases: 17 }), /b has 16 databases/);
  assert.match(await why({ modules: ['ReJSON-RL'] }), /module for ReJSON-RL/);
});

for (const moment of ['unpacking', 'serving'])
  test(`a process that is killed while ${moment} data leaves no temporary file`, async (t) => {
    putRedisOnPath();
    const folder = temporaryFolder(t);
    const program = `
      import { usingTemporaryServer } from '${import.meta.resolve('../../../../controller/adapters/backup/temporary-server.ts')}';
      const reach = (now) => now === '${moment}' && process.kill(process.pid, 'SIGKILL');
      async function* open() {
        yield Buffer.from('REDIS0009\\xff'.padEnd(18, '\\0'), 'latin1');
        reach('unpacking');
      }
      await usingTemporaryServer({ memoryBytes: 0, open }, () => reach('serving'));`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
      env: { ...process.env, TMPDIR: folder },
    });
    assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL']);
    await until('the folder to be empty', async () => (await readdir(folder)).length === 0);
  });
