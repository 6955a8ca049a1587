/** Which files a pod's Redis starts from, and who may read them. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { until } from '../../support/redis/until.ts';
import { type Pod, PodNetwork } from './pod.ts';

async function writablePod(t: TestContext, isBusyBox: boolean): Promise<Pod> {
  const pod = await (await PodNetwork.create(t)).pod(0, { isBusyBox });
  await pod.start();
  await pod.cli('config', 'set', 'min-replicas-to-write', fenceValues.off);
  return pod;
}

async function turnAofOn(pod: Pod): Promise<void> {
  await pod.cli('config', 'set', 'appendonly', 'yes');
  await until('the AOF', async () => /aof_rewrite_in_progress:0/.test(await pod.cli('info', 'persistence')));
  await pod.cli('config', 'rewrite');
}

/** Turns the AOF on, with a rewrite that takes that long for each key. */
async function slowRewrite(pod: Pod, seconds: number): Promise<void> {
  await pod.cli('config', 'set', 'rdb-key-save-delay', String(seconds * 1_000_000));
  await pod.cli('config', 'set', 'appendonly', 'yes');
  await pod.cli('config', 'set', 'rdb-key-save-delay', '0');
}

/** Saves the setting before the AOF is complete. */
async function beginAof(pod: Pod): Promise<void> {
  await slowRewrite(pod, 60);
  await pod.cli('config', 'rewrite');
}

async function killAndStart(pod: Pod): Promise<void> {
  await pod.kill();
  await pod.start();
  await pod.cli('config', 'set', 'min-replicas-to-write', fenceValues.off);
}

/** BusyBox may compare the times of files in whole seconds. */
const nextSecond = (): Promise<void> => delay(1_050);

for (const isBusyBox of [false, true]) {
  test(`a pod that is killed before its first AOF is complete starts from its snapshot (BusyBox: ${isBusyBox})`, async (t) => {
    const pod = await writablePod(t, isBusyBox);
    await pod.cli('set', 'order', 'saved');
    await pod.cli('save');
    await beginAof(pod);
    await killAndStart(pod);
    assert.equal(await pod.cli('get', 'order'), 'saved');
    await killAndStart(pod);
    assert.equal(await pod.cli('get', 'order'), 'saved');

    await turnAofOn(pod);
    await pod.cli('set', 'order', 'appended');
    await killAndStart(pod);
    assert.equal(await pod.cli('get', 'order'), 'appended');
  });

  test(`a pod loads no AOF that had stopped before its snapshot was saved (BusyBox: ${isBusyBox})`, async (t) => {
    const pod = await writablePod(t, isBusyBox);
    await pod.cli('set', 'order', 'stale');
    await turnAofOn(pod);
    await pod.cli('config', 'set', 'appendonly', 'no');
    await nextSecond();
    await pod.cli('set', 'order', 'saved');
    await pod.cli('save');
    await beginAof(pod);
    await killAndStart(pod);
    assert.equal(await pod.cli('get', 'order'), 'saved');
  });

  test(`only its own user may read the files of a pod, also those that were there (BusyBox: ${isBusyBox})`, async (t) => {
    const pod = await writablePod(t, isBusyBox);
    const open = (): string =>
      String(execFileSync('find', [pod.file('data'), '-mindepth', '1', '-perm', '/077']));
    await turnAofOn(pod);
    await pod.cli('save');
    assert.equal(open(), '');
    await pod.terminate();
    execFileSync('chmod', ['-R', 'go+rX', pod.file('data')]);
    await pod.start();
    assert.equal(open(), '');
  });
}

test('a pod loads its AOF, although a snapshot that began before the last write is newer', async (t) => {
  const pod = await writablePod(t, false);
  await turnAofOn(pod);
  await pod.cli('save');
  await pod.cli('set', 'order', 'appended');
  await nextSecond();
  appendFileSync(pod.file('data/dump.rdb'), '\0');
  await killAndStart(pod);
  assert.equal(await pod.cli('get', 'order'), 'appended');
});

test('a pod that is stopped during its first AOF saves its snapshot, and exits', {
  timeout: 50_000,
}, async (t) => {
  const pod = await writablePod(t, false);
  await pod.cli('set', 'order', 'unsaved');
  await slowRewrite(pod, 60);
  await pod.terminate();
  await pod.start();
  assert.equal(await pod.cli('get', 'order'), 'unsaved');
});

test('a pod that is stopped while its AOF begins again exits once that is complete', {
  timeout: 50_000,
}, async (t) => {
  const pod = await writablePod(t, true);
  await turnAofOn(pod);
  await pod.cli('config', 'set', 'appendonly', 'no');
  await pod.cli('set', 'order', 'unsaved');
  await slowRewrite(pod, 3);
  await pod.terminate();
  await pod.start();
  assert.equal(await pod.cli('get', 'order'), 'unsaved');
});
