/** Plays the rollouts of a StatefulSet, with the controller. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { TlsAuthority } from '../../support/redis/tls-authority.ts';
import { until } from '../../support/redis/until.ts';
import { accepts, groupOfPods, type Options, slowly } from './group.ts';
import type { Pod } from './pod.ts';

/** Each pod must be ready before the next is replaced. `beforeStop` runs between a pod's stop hook and its SIGTERM. */
async function rollOut(pods: readonly Pod[], edit: (pod: Pod) => unknown, beforeStop: (pod: Pod) => unknown) {
  for (const pod of pods.toReversed()) {
    await pod.hook('stop');
    await beforeStop(pod);
    await pod.terminate();
    await edit(pod);
    pod.startSidecar();
    void pod.launch();
    await until(`${pod.host} to be ready`, () => pod.hook('ready'), slowly);
  }
}

const cases: readonly (Options & { readonly turns: 'on' | 'off' })[] = [
  { turns: 'on', primary: 0, appendonly: 'yes' },
  { turns: 'on', primary: 1, appendonly: 'no' },
  { turns: 'off', primary: 0, appendonly: 'no' },
  { turns: 'off', primary: 1, appendonly: 'yes' },
];

for (const options of cases)
  test(`turning TLS ${options.turns} keeps the last write of the primary, pod ${options.primary}`, async (t) => {
    const authority = await TlsAuthority.create();
    t.after(() => authority.remove());
    const [before, after] = options.turns === 'on' ? [undefined, authority] : [authority, undefined];
    const { pods, apply, settled } = await groupOfPods(t, options, before);
    const primary = pods[options.primary] ?? assert.fail();
    assert.equal(await primary.cli('set', 'first', '1'), 'OK');
    apply(after);
    const writeAlone = async (pod: Pod): Promise<void> => {
      if (pod !== primary) return;
      // As in the seconds before its write fence notices that the standby is gone.
      await pod.cli('config', 'set', 'min-replicas-to-write', fenceValues.off);
      assert.equal(await pod.cli('set', 'last', '2'), 'OK');
    };
    await rollOut(pods, (pod) => pod.mountTls(after), writeAlone);
    await until('a write', async () => (await primary.cli('set', 'next', '3')) === 'OK', slowly);
    await settled();
    for (const pod of pods) assert.equal(await pod.cli('mget', 'first', 'last'), '1\n2');
  });

test('a primary that was killed with an AOF returns without a snapshot, since it has nothing of its own', async (t) => {
  const { pods, settled, logged } = await groupOfPods(t, { primary: 0, appendonly: 'yes' });
  const [old = assert.fail(), successor = assert.fail()] = pods;
  await accepts(old, 'first');
  await until('the write on the standby', async () => (await successor.cli('get', 'first')) === '1');
  process.kill(old.firstPid, 'SIGKILL');
  await until('a promotion', async () => (await successor.cli('role')).startsWith('master'), slowly);
  await old.start();
  await until('the link', () => old.hook('ready'), slowly);
  await settled();
  assert.match(logged(), /"action":"repoint","node":"redis-0"/);
  assert.doesNotMatch(logged(), /"action":"preserve"/);
});

test('a promoted pod that restarts keeps its writes when the old primary returns, and when both restart', async (t) => {
  const { network, controller, pods, settled } = await groupOfPods(t, { primary: 0, appendonly: 'yes' });
  const successor = pods[1] ?? assert.fail();
  network.plug(0, 'down');
  await accepts(successor, 'promoted');
  const savedRole = () => String(readFileSync(successor.file('data/redis.conf')));
  await until('the saved role', async () => !/^replicaof /m.test(savedRole()), slowly);
  await successor.terminate();
  // The old primary is back for its successor before the controller reaches it.
  controller.kill('SIGSTOP');
  network.plug(0, 'up');
  successor.log = '';
  successor.startSidecar();
  await successor.start();
  const hasTried = async () => /Unable to AUTH|Finished with success/.test(successor.log);
  await until('an attempt to resync', hasTried, slowly);
  assert.equal(await successor.cli('get', 'promoted'), '1');
  controller.kill('SIGCONT');
  await accepts(successor, 'restarted');
  await settled();
  for (const pod of pods) assert.equal(await pod.cli('mget', 'promoted', 'restarted'), '1\n1');

  await Promise.all(pods.map((pod) => pod.terminate()));
  for (const pod of pods) pod.startSidecar();
  await Promise.all(pods.map((pod) => pod.start()));
  await settled();
  for (const pod of pods) assert.equal(await pod.cli('mget', 'promoted', 'restarted'), '1\n1');
});
