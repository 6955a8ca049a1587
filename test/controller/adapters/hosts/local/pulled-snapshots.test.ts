import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PulledSnapshots } from '../../../../../controller/adapters/hosts/local/pulled-snapshots.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

async function storeOf(t: TestContext, content: () => AsyncIterable<Buffer>, reserveBytes = 0) {
  const stateDir = temporaryFolder(t);
  const open = async () => ({ replicationId: 'a1', offset: 17, content: content() });
  const options = { stateDir, group: 'g', node: 'b', recorded: [], open, reserveBytes };
  const store = new PulledSnapshots(options);
  const ended = () =>
    until('the end of the pull', async () => store.view().copying?.state !== 'running' && store.view());
  return { store, options, ended, folder: join(stateDir, '.preserved/g/b') };
}

const command = { epoch: 4, runId: 'r', isDisconnected: false };

const someData = async function* () {
  yield Buffer.from('data');
};

test('a pull returns before the data arrives, and is listed at the position that Redis named', async (t) => {
  const gate = Promise.withResolvers<void>();
  const { store, ended } = await storeOf(t, async function* () {
    yield Buffer.from('some ');
    await gate.promise;
    yield Buffer.from('data');
  });
  assert.deepEqual(await store.pull(command), { kind: 'done' });
  assert.partialDeepStrictEqual(store.view(), { copying: { state: 'running' } });
  assert.deepEqual(store.view().copies, []);
  assert.partialDeepStrictEqual(await store.pull(command), { kind: 'refused', reason: 'HostBusy' });
  gate.resolve();
  const [copy] = (await ended()).copies ?? [];
  assert.partialDeepStrictEqual(copy, { bytes: 9, epoch: 4, replicationId: 'a1', offset: 17 });
  assert.equal(await readFile(copy?.path ?? '', 'utf8'), 'some data');
});

test('a stream that breaks leaves no file, and neither does a killed controller after the next pull', async (t) => {
  const { store, ended, folder } = await storeOf(t, async function* () {
    yield Buffer.from('half');
    throw new Error('the connection was lost');
  });
  await store.pull(command);
  assert.match((await ended()).copying?.message ?? '', /the connection was lost/);
  await writeFile(join(folder, '.partial-of-another-process'), 'half');
  await store.pull(command);
  await ended();
  assert.deepEqual(await readdir(folder), []);
});

test('a pull fails rather than take the disk space that status needs', async (t) => {
  const { store, ended, folder } = await storeOf(t, someData, Number.MAX_SAFE_INTEGER);
  await store.pull(command);
  assert.match((await ended()).copying?.message ?? '', /nearly full/);
  assert.deepEqual(await readdir(folder), []);
});

test('a store that found no snapshot lists the one that it pulls later', async (t) => {
  const { store, ended } = await storeOf(t, someData);
  assert.deepEqual(store.view(), { copies: [] });
  await store.pull(command);
  assert.equal((await ended()).copies?.length, 1);
});

test('a pull deletes no snapshot of another replication ID', async (t) => {
  const { options, folder } = await storeOf(t, someData);
  for (const epoch of [1, 2, 3]) {
    const open = async () => ({ replicationId: `id${epoch}`, offset: 1, content: someData() });
    const store = new PulledSnapshots({ ...options, open });
    await store.pull({ ...command, epoch });
    await until('the end of the pull', async () => store.view().copying === undefined);
  }
  const epochs = (await readdir(folder)).flatMap((name) => /epoch(\d)/.exec(name)?.[1] ?? []);
  assert.deepEqual(epochs.sort(), ['1', '2', '3']);
});

test('closing the store abandons its pull', async (t) => {
  const { store, ended, folder } = await storeOf(t, someData);
  await store.pull(command);
  store.close();
  assert.equal((await ended()).copying?.state, 'failed');
  assert.deepEqual(await readdir(folder), []);
});

test('a snapshot in a previous state directory stays listed until it is dismissed', async (t) => {
  const [previous, current] = [await storeOf(t, someData), await storeOf(t, someData)];
  await previous.store.pull(command);
  const { copies = [] } = await previous.ended();
  const [path = ''] = copies.map((copy) => copy.path);
  assert.equal((await current.store.removeCopy(path)).kind, 'refused');
  const store = new PulledSnapshots({ ...current.options, recorded: [path] });
  assert.deepEqual(store.view().copies, copies);
  assert.deepEqual(await store.removeCopy(path), { kind: 'done' });
  assert.deepEqual(store.view().copies, []);
});
