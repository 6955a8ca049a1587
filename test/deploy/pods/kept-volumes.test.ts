/** Volumes that outlive their Secret, their group or their name. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { accepts, groupOfPods, manage, slowly, startPods } from './group.ts';
import { type Pod, PodNetwork, password } from './pod.ts';

const secret = 'the password of a new Secret';
const takes = async (pod: Pod, one: string): Promise<boolean> =>
  (await pod.cli('-a', one, 'ping')) === 'PONG';
const stop = (pods: readonly Pod[]) => Promise.all(pods.map((pod) => pod.terminate()));
const isSaved = (pod: Pod, pattern: RegExp): Promise<unknown> =>
  until(
    `${pattern} in the file`,
    async () => pattern.test(String(readFileSync(pod.file('data/redis.conf')))),
    slowly,
  );

async function writeEverywhere(primary: Pod, pods: readonly Pod[], key: string): Promise<void> {
  await accepts(primary, key);
  for (const pod of pods)
    await until(`${key} on ${pod.host}`, async () => (await pod.cli('get', key)) === '1');
}

for (const isBusyBox of [false, true])
  test(`a pod adds the mounted password to those that a controller has saved, once (BusyBox: ${isBusyBox})`, async (t) => {
    const pod = await (await PodNetwork.create(t)).pod(0, { isBusyBox });
    const restartWith = async (mounted: string): Promise<void> => {
      await pod.terminate();
      pod.write('auth/password', mounted);
      await pod.start();
    };
    await pod.start();
    await restartWith('second');
    assert.equal(await takes(pod, password), false);
    await pod.cli('config', 'rewrite');
    await restartWith(password);
    assert.ok(await takes(pod, 'second'));
    const { ino } = statSync(pod.file('data/redis.conf'));
    await restartWith(password);
    assert.equal(statSync(pod.file('data/redis.conf')).ino, ino);
  });

test('a pod starts with its saved password if the Secret is empty, or the new one cannot be saved', async (t) => {
  const pod = await (await PodNetwork.create(t)).pod(0);
  await pod.start();
  for (const mounted of ['', secret]) {
    await pod.terminate();
    if (mounted === secret) mkdirSync(pod.file('data/redis.conf.new'));
    pod.write('auth/password', mounted);
    void pod.launch();
    await until('the saved password', () => takes(pod, password));
    assert.equal(await takes(pod, 'any'), false);
  }
  assert.match(pod.log, /Redis starts with its saved passwords/);
});

test('a pod that restarts in a rotation accepts both passwords, and keeps its link without a controller', async (t) => {
  const group = await groupOfPods(t, { primary: 0, appendonly: 'no' });
  const [primary, standby] = group.pods;
  await isSaved(standby, /^replicaof /m);
  group.controller.kill('SIGSTOP');
  writeFileSync(group.passwordFile, secret);
  await standby.terminate();
  standby.write('auth/password', secret);
  await startPods([standby]);
  assert.ok(await takes(standby, password));
  await until('the link', () => standby.hook('ready'), slowly);
  group.controller.kill('SIGCONT');
  await until('the rotation', async () => group.status().passwordRotation?.formerUntil !== undefined, slowly);
  for (const pod of [primary, standby]) assert.ok((await takes(pod, password)) && (await takes(pod, secret)));
  await writeEverywhere(primary, group.pods, 'rotated');
});

for (const appendonly of ['no', 'yes'] as const) {
  test(`a new group with a new Secret opens the kept volumes, and fails over (appendonly: ${appendonly})`, async (t) => {
    const { network, pods, controller } = await groupOfPods(t, { primary: 1, appendonly });
    await writeEverywhere(pods[1], pods, 'kept');
    await isSaved(pods[0], /^replicaof 192/m);
    controller.kill('SIGKILL');
    await stop(pods);
    for (const pod of pods) pod.write('auth/password', secret);
    await startPods(pods);
    const group = manage(network, pods, { primary: 1, appendonly, secret });
    await group.settled();
    await writeEverywhere(pods[1], pods, 'new');
    process.kill(pods[1].firstPid, 'SIGKILL');
    await accepts(pods[0], 'later');
    assert.equal(await pods[0].cli('mget', 'kept', 'new'), '1\n1');
  });

  test(`a copy in another namespace leaves production alone, and keeps its data (appendonly: ${appendonly})`, async (t) => {
    const { network, pods } = await groupOfPods(t, { primary: 0, appendonly });
    await writeEverywhere(pods[0], pods, 'copied');
    await isSaved(pods[1], /^replicaof 192/m);
    // The group can fail over before its AOF is on.
    if (appendonly === 'yes') for (const pod of pods) await isSaved(pod, /^appendonly yes/m);
    const namespace = 'staging';
    const copies = [
      await network.pod(0, { namespace }),
      await network.pod(1, { namespace, isBusyBox: true }),
    ] as const;
    for (const [at, copy] of copies.entries()) {
      const source = pods[at] ?? assert.fail();
      await source.cli('save');
      copy.restoreVolumeOf(source);
      copy.write('auth/password', secret);
    }
    await writeEverywhere(pods[0], pods, 'production');
    const resyncs = async () => (await pods[0].cli('info', 'stats')).match(/^sync_.*/gm);
    const before = await resyncs();
    await startPods(copies);
    // No controller has saved the new name yet.
    await stop(copies);
    await startPods(copies);
    for (const copy of copies) {
      assert.equal((await copy.cli('role')).split('\n')[1], copy.host);
      assert.equal(await takes(copy, password), false);
      await until('a refused login', async () => copy.log.includes('Unable to AUTH'));
      assert.doesNotMatch(copy.log, /Retrying with SYNC/);
    }

    const group = manage(network, copies, { primary: 0, appendonly, secret });
    if (appendonly === 'yes') {
      // An AOF does not say which of the two was copied later.
      await until('the question', async () => group.logged().includes('SplitBrainUndecided'), slowly);
      assert.deepEqual(await once(group.understudy('accept-data-of', 'redis-0'), 'exit'), [0, null]);
    }
    await group.settled();
    await writeEverywhere(copies[0], copies, 'staging');
    await copies[1].terminate();
    await startPods([copies[1]]);
    await until('the link', () => copies[1].hook('ready'), slowly);
    for (const copy of copies) assert.equal(await copy.cli('exists', 'copied', 'staging'), '2');
    for (const copy of copies) assert.equal(await copy.cli('exists', 'production'), '0');
    assert.deepEqual(await resyncs(), before);
    assert.match(await pods[0].cli('info', 'replication'), /connected_slaves:1\s/);
  });
}

test('a copy under the same name in another cluster does not replicate from the original', async (t) => {
  const options = { primary: 0, appendonly: 'no' } as const;
  const { network, pods } = await groupOfPods(t, options);
  await writeEverywhere(pods[0], pods, 'copied');
  await isSaved(pods[1], /^replicaof 192/m);
  const copies = [
    await network.pod(0, { namespace: 'staging' }),
    await network.pod(1, { namespace: 'staging', isBusyBox: true }),
  ] as const;
  for (const [at, copy] of copies.entries()) {
    const source = pods[at] ?? assert.fail();
    await source.cli('save');
    copy.restoreVolumeOf(source);
    // One network cannot have a name twice, so the file gets the copy's name.
    const config = String(readFileSync(copy.file('data/redis.conf')));
    copy.write('data/redis.conf', config.replaceAll(source.host, copy.host));
  }
  await writeEverywhere(pods[0], pods, 'production');
  await startPods(copies);
  assert.equal((await copies[1].cli('role')).split('\n')[1], copies[1].host);
  const group = manage(network, copies, options);
  // The mark depends on the name too, so only here does it need this step.
  const mark = await until('the mark', async () => /accept-mark (\w+)/.exec(group.logged())?.[1], slowly);
  await once(group.understudy('accept-mark', mark), 'exit');
  await group.settled();
  for (const copy of copies) assert.equal(await copy.cli('keys', '*'), 'copied');
  assert.match(await pods[0].cli('info', 'replication'), /connected_slaves:1\s/);
});
