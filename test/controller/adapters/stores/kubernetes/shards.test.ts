import assert from 'node:assert/strict';
import os from 'node:os';
import { type TestContext, test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { stderrLog } from '../../../../../controller/adapters/log/log.ts';
import type { KubeObject } from '../../../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { KubernetesStore } from '../../../../../controller/adapters/stores/kubernetes/kubernetes-store.ts';
import {
  type Claim,
  Contest,
  claimOn,
  holdMs,
  takeoverMs,
} from '../../../../../controller/adapters/stores/kubernetes/shards/claim.ts';
import { shardedName, shardOf } from '../../../../../controller/adapters/stores/kubernetes/shards/shard.ts';
import { shardStore } from '../../../../../controller/commands/daemon/kubernetes/shard-store.ts';
import type { GroupNode } from '../../../../../controller/ports/group-nodes.ts';
import { ScriptedApi } from '../../../../e2e/kubernetes/scripted-api.ts';
import { group } from '../../../conformance/store.suite.ts';

const key = 'ns/one';
const shard = shardOf('shard=a', 'ops');

/** A leader that holds a group, and whose watch reports nothing more. `listed` answers its renewals. */
async function withLaggingWatch(context: TestContext, listed: (claim: Claim) => Claim[]) {
  context.mock.timers.enable({ apis: ['Date', 'setInterval'] });
  context.mock.method(os, 'uptime', () => Date.now() / 1000);
  const api = new ScriptedApi();
  const annotations = { 'shard.understudy.dev/holder': shard.id };
  const metadata = { ...api.object('one').metadata, uid: 'u1', generation: 1, annotations };
  const object: KubeObject = { ...group('one', 'a'), metadata };
  api.objects = [object];
  api.answer = async () => object;
  const mirror = new KubernetesStore(api.access, 'ns');
  const released: string[] = [];
  const store = shardStore({
    ...{ shard, store: mirror, term: { leftMs: () => 15_000 }, log: stderrLog('silent') },
    onFault: assert.ifError,
    api: {
      matching: async () => new Map(listed(claimOn(object)).map((claim) => [claim.uid, claim])),
      claimed: async () => [key],
      release: async (one) => void released.push(one),
    },
  });
  context.after(() => Promise.all([store.stop(), mirror.close()]));
  await store.start(() => undefined);
  const stored = store.get(key);
  assert.ok(stored !== undefined);
  const node = { name: 'a', redis: { promote: async () => ({ kind: 'done' }) } } as unknown as GroupNode;
  const [guarded] = await store.guard(async () => [node])(stored.group, {});
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 1_000) {
      context.mock.timers.tick(1_000);
      await settled();
    }
  };
  return { api, store, released, pass, promote: async () => (await guarded?.redis.promote())?.kind };
}

test('a confirmed claim lasts without any write', async (context) => {
  const { api, pass, promote } = await withLaggingWatch(context, (claim) => [claim]);
  await pass(3 * holdMs);
  assert.equal(await promote(), 'done');
  assert.ok(!api.asked.includes('PATCH'));
});

const unseen: Readonly<Record<string, (claim: Claim) => Claim[]>> = {
  'a new label': () => [],
  'a challenge': (claim) => [{ ...claim, challenge: 'ops/other 1' }],
  'another holder': (claim) => [{ ...claim, holder: 'ops/other' }],
};
for (const [change, listed] of Object.entries(unseen))
  test(`a leader whose watch misses ${change} stops before another shard may take over`, async (context) => {
    const { store, released, pass, promote } = await withLaggingWatch(context, listed);
    await pass(takeoverMs - 5_000);
    assert.equal(await promote(), 'refused');
    assert.equal((await store.writeStatus(key, {}, '2')).kind, 'refused');
    assert.deepEqual([store.get(key), store.keys(), released], [undefined, [], []]);
    store.handOver(key);
    assert.deepEqual(released, [key]);
  });

test('connections of an expired claim stay barred when the shard claims the group again', async (context) => {
  const { store, pass, promote } = await withLaggingWatch(context, () => []);
  await pass(holdMs);
  store.handOver(key);
  await pass(1_000);
  assert.notEqual(store.get(key), undefined);
  assert.equal(await promote(), 'refused');
});

test('only one and the same challenge counts towards a takeover', () => {
  const contest = new Contest();
  assert.equal(contest.next({ challenge: undefined }, 0), 'challenge');
  assert.equal(contest.next({ challenge: 'x' }, 0), 'wait');
  assert.equal(contest.next({ challenge: 'x' }, takeoverMs - 1), 'report');
  assert.equal(contest.next({ challenge: 'y' }, takeoverMs), 'wait');
  assert.equal(contest.next({ challenge: 'y' }, 2 * takeoverMs), 'take');
});

test('an answered challenge is not repeated at once', () => {
  const contest = new Contest();
  contest.next({ challenge: 'x' }, 0);
  assert.equal(contest.next({ challenge: undefined }, 1), 'overlap');
  assert.equal(contest.next({ challenge: undefined }, 2), 'wait');
  assert.equal(contest.next({ challenge: undefined }, 60_000), 'challenge');
});

test('each selector has its own names, and a controller without one keeps the plain names', () => {
  assert.notEqual(shardedName('lease', 'shard=a'), shardedName('lease', 'shard=b'));
  assert.equal(shardedName('lease', undefined), 'lease');
});
