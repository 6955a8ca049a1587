import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Observer } from '../../../../controller/loop/pass/observe.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { RedisNodePort } from '../../../../controller/ports/redis-node.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { redisProblem } from '../../../../reconcilers/facts/why-unusable.ts';
import { serverView } from '../../../support/world/server-view.ts';

/** A node whose answers come when the test gives them. */
function slowNode(name: string): { node: GroupNode; asked: () => number; answer: (view: RedisView) => void } {
  let asked = 0;
  let give: (view: RedisView) => void = () => undefined;
  const redis = {
    observe: () => {
      asked += 1;
      return new Promise<RedisView>((resolve) => {
        give = resolve;
      });
    },
  } as unknown as RedisNodePort;
  return {
    node: { name, endpoint: { host: name, port: 1 }, redis },
    asked: () => asked,
    answer: (view) => give(view),
  };
}

const atOnce = { now: () => 0, sleep: async () => undefined };

test('a Redis or host that was silent last time gets only a short time, so that it does not delay the others', async () => {
  const { node, answer } = slowNode('a');
  const observer = new Observer(atOnce);
  const first = observer.observe([node]);
  answer({ state: 'silent' });
  assert.equal((await first).nodes[0]?.redis.state, 'silent');
  const second = await observer.observe([node]);
  assert.equal(second.nodes[0]?.redis.state, 'silent', 'nothing came within the grace');
});

test('at most one question to a witness is under way, and its late answer serves the look that waits then', async () => {
  const { node, asked, answer } = slowNode('a');
  const patient = { now: () => 0, sleep: () => new Promise<void>(() => undefined) };
  const observer = new Observer(patient);
  const probes = [observer.observe([node]), observer.observe([node])];
  answer({ state: 'loading' });
  const seen = await Promise.all(probes);
  assert.equal(asked(), 1);
  assert.deepEqual(
    seen.map((probe) => probe.nodes[0]?.redis.state),
    ['loading', 'loading'],
  );
});

test('a node without a way to its machine has no host, and is not called silent for it', async () => {
  const { node, answer } = slowNode('a');
  const probe = new Observer(atOnce).observe([node]);
  answer({ state: 'refused' });
  assert.deepEqual((await probe).nodes[0]?.host, { state: 'none' });
});

test('two addresses that lead to one server are one node: it would be made a replica of itself', async () => {
  const view: RedisView = { ...serverView, role: 'primary', replicationId: 'id-1', offset: 5, replicas: [] };
  const nodes = ['a', 'b', 'c'].map(slowNode);
  const probe = new Observer(atOnce).observe(nodes.map(({ node }) => node));
  for (const [at, { answer }] of nodes.entries()) answer({ ...view, runId: at === 2 ? 'other run' : 'run' });
  const [a, b, c] = (await probe).nodes.map(({ redis }) => redis);
  assert.deepEqual([a?.state, c?.state], ['answers', 'answers']);
  assert.deepEqual(b, { state: 'unusable', detail: 'it is the same server as a', sameServerAs: 'a' });
  assert.match(redisProblem(b ?? view), /the address of a's Redis.*fix its redis\.host/);
});

test('every fifth look asks all nodes for everything at once, since their settings are compared', async () => {
  const asked: (boolean | undefined)[][] = [];
  const nodes = ['a', 'b'].map((name, at): GroupNode => {
    const observe = async (mayRecall?: boolean): Promise<RedisView> => {
      asked[at] = [...(asked[at] ?? []), mayRecall];
      return { state: 'loading' };
    };
    return { name, endpoint: { host: name, port: 1 }, redis: { observe } as unknown as RedisNodePort };
  });
  const observer = new Observer(atOnce);
  for (let probe = 0; probe < 7; probe += 1) await observer.observe(nodes);
  const inTurn = [false, true, true, true, true, false, true];
  assert.deepEqual(asked, [inTurn, inTurn]);
});

test('a silent node whose answer misses the short wait asks for another pass, and one that stays silent does not', async () => {
  const { node, answer } = slowNode('a');
  let returns = 0;
  const observer = new Observer(atOnce);
  observer.onLateAnswer = () => {
    returns += 1;
  };
  for (const state of ['silent', 'silent', 'loading', 'loading'] as const) {
    const probe = observer.observe([node]);
    await turn();
    answer({ state });
    await probe;
    await turn();
    assert.equal(returns, state === 'silent' ? 0 : 1);
  }
});

test('a look that timed out while the controller was absent is repeated, with its full time', async () => {
  const { node, asked, answer } = slowNode('a');
  const absences: { from: number; to: number }[] = [];
  const probe = new Observer({
    ...atOnce,
    now: () => absences[0]?.to ?? 0,
    absences: () => [...absences],
  }).observe([node]);
  absences.push({ from: 0, to: 4_000 });
  answer({ state: 'silent' });
  await turn();
  answer({ state: 'loading' });
  const seen = await probe;
  assert.deepEqual([asked(), seen.nodes[0]?.redis.state, seen.absences], [2, 'loading', absences]);
});

/** An observer whose clock moves only while the controller is absent. */
function stallingObserver() {
  const absences: { from: number; to: number }[] = [];
  const now = (): number => absences.at(-1)?.to ?? 0;
  return {
    observer: new Observer({ now, sleep: () => turn(), absences: () => [...absences] }),
    stall: (ms: number) => absences.push({ from: now(), to: now() + ms }),
  };
}

for (const [stalls, probes] of [
  [[800], 1],
  [[4_000, 0], 2],
  [[4_000, 4_000, 4_000], 3],
] as const)
  test(`answers that waited for ${stalls.join(', ')} ms end the observation with probe ${probes}`, async () => {
    const { node, asked, answer } = slowNode('a');
    const { observer, stall } = stallingObserver();
    const seen = observer.observe([node]);
    for (const ms of stalls) {
      stall(ms);
      answer({ state: 'loading' });
      await turn();
    }
    await seen;
    assert.equal(asked(), probes);
  });

test('the answer to a probe from before an absence does not serve a pass after it', async () => {
  const { node, answer } = slowNode('a');
  const { observer, stall } = stallingObserver();
  const first = observer.observe([node]);
  answer({ state: 'silent' });
  await first;
  await observer.observe([node]);
  stall(60_000);
  const seen = observer.observe([node]);
  answer({ state: 'refused' });
  await turn();
  answer({ state: 'loading' });
  assert.equal((await seen).nodes[0]?.redis.state, 'loading');
});
