// A Redis that serves its clients and turns new connections away: at maxclients, or with another password.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionRecord } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { nodeMemory } from '../../../reconcilers/facts/memory.ts';
import { cannotBeClosed } from '../../../reconcilers/fencing/lease.ts';
import { leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import { killsAfterFailedStop, replacedPrimaryStops } from '../../../reconcilers/plan/replaced-primary.ts';
import { withoutNodeFields } from '../../../reconcilers/transition/progress.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { endProcess, isShut, takesWrites } from '../../support/node/server.ts';
import { killWatchdogUnit, restartWatchdog } from '../../support/node/watchdog.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';
import { ago, groupOf, machine, type NodeOptions, now, primaryView } from '../group-of.ts';

async function groupWithWatchdog({ hasHook = true } = {}): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 15);
  if (hasHook) for (const server of group.world.servers.values()) server.hook = { journal: [] };
  assert.ok(await group.settle());
  group.world.write();
  await runLoop(group, 2);
  return group;
}

function cut({ world }: SimGroup, isCut: boolean, ends = ['b', '@', '@host']): void {
  for (const end of ends) world.cut('a', end, isCut);
}

async function fill(group: SimGroup, node = 'a'): Promise<void> {
  group.world.get(node).isFull = true;
  await runLoop(group, 2);
}

/** Seconds until b is promoted, if it is. Fails if both nodes accept writes meanwhile. */
async function promotionSeconds(group: SimGroup): Promise<number | undefined> {
  const { world } = group;
  const begun = world.now;
  let seconds: number | undefined;
  const afterPass = (): void => {
    if (world.get('b').role !== 'primary') return;
    seconds ??= Math.round((world.now - begun) / 1000);
    assert.ok(isShut(world.get('a'), world.now), `both accept writes after ${seconds} s`);
  };
  await runLoop(group, 45, { afterPass });
  return seconds;
}

const readiness = ({ status }: SimGroup) => status.conditions?.find(({ type }) => type === 'FailoverReady');

test('a power loss right after a restart of the controller is failed over as fast as any other', async () => {
  const [usual, restarted] = [await groupWithWatchdog(), await groupWithWatchdog()];
  restarted.restart();
  await runLoop(restarted, 1);
  for (const { world } of [usual, restarted]) world.power('a', false);
  const seconds = await promotionSeconds(usual);
  assert.ok(Number(seconds) < 8, `${seconds} s`);
  assert.equal(await promotionSeconds(restarted), seconds);
});

test('no failover relies on the lease of a watchdog that cannot identify Redis', async () => {
  const group = await groupWithWatchdog();
  group.world.host('a').findsNoRedis = true;
  killWatchdogUnit(group.world.watchdogNode('a'));
  await runLoop(group, 5);
  assert.equal(readiness(group)?.reason, 'FencingMissing');
  assert.match(readiness(group)?.message ?? '', /cannot identify a server/);
  cut(group, true);
  // A new controller has not seen the write fence, which leaves the lease as the only proof.
  group.restart();
  assert.equal(await promotionSeconds(group), undefined);
});

const controllers: Record<string, (group: SimGroup) => Promise<void>> = {
  'has kept its connection': async () => undefined,
  'is turned away': async (group) => {
    group.restart();
    await runLoop(group, 3);
  },
};
for (const [which, change] of Object.entries(controllers))
  test(`a controller that ${which} waits for the lease of a full primary, as FailoverReady says`, async () => {
    const group = await groupWithWatchdog();
    await fill(group);
    await change(group);
    assert.equal(readiness(group)?.status, 'False');
    const announced = Number(/writes would wait about (\d+) s/.exec(readiness(group)?.message ?? '')?.[1]);
    cut(group, true);
    killWatchdogUnit(group.world.watchdogNode('a'));
    const seconds = Number(await promotionSeconds(group));
    assert.ok(
      seconds >= 15 + leaseTimes.redisStopMs / 1000 && seconds <= announced,
      `${seconds} s of ${announced}`,
    );
  });

for (const [which, change] of Object.entries(controllers))
  test(`under a controller that ${which}, a full primary accepts writes after its standby has crashed`, async () => {
    const group = await groupWithWatchdog();
    const { world } = group;
    await fill(group);
    await change(group);
    endProcess(world.get('b'), 'crashed', world.now);
    await runLoop(group, 45, { afterPass: () => assert.ok(takesWrites(world.get('a'), world.now)) });
    cut(group, true);
    await promotionSeconds(group);
    assert.ok(isShut(world.get('a'), world.now));
  });

for (const [how, seconds] of Object.entries({ 'woken its fence': 6, 'been closed by its watchdog': 30 }))
  test(`a full primary that has ${how} accepts writes again once a controller is back, twice in a row`, async () => {
    const group = await groupWithWatchdog();
    const { world } = group;
    for (const _ of ['first', 'second']) {
      await fill(group);
      endProcess(world.get('b'), 'crashed', world.now);
      group.restart();
      for (let second = 0; second < seconds; second += 1) world.advance(1_000);
      assert.equal(takesWrites(world.get('a'), world.now), false);
      await runLoop(group, 5);
      assert.ok(takesWrites(world.get('a'), world.now));
      await runLoop(group, 90);
    }
    assert.equal(world.get('a').incarnation, 0);
  });

test('a controller that knows the full primary only from status waits for the stop of its Redis', async () => {
  const group = await groupWithWatchdog();
  await fill(group);
  cut(group, true);
  group.restart();
  assert.ok(Number(await promotionSeconds(group)) >= 15 + leaseTimes.redisStopMs / 1000);
});

test('a promotion relies on the write fence again once Redis has room', async () => {
  const group = await groupWithWatchdog();
  await fill(group);
  group.world.get('a').isFull = false;
  await runLoop(group, 35);
  assert.equal(readiness(group)?.status, 'True');
  cut(group, true);
  assert.ok(Number(await promotionSeconds(group)) < 8);
});

test('a waker that is lost while only the host answers is no longer relied on', async () => {
  const group = await groupWithWatchdog();
  cut(group, true, ['@']);
  await runLoop(group, 2);
  group.world.get('a').isFull = true;
  killWatchdogUnit(group.world.watchdogNode('a'));
  await runLoop(group, 3);
  cut(group, true);
  assert.ok(Number(await promotionSeconds(group)) > 15);
});

test('if the watchdog cannot stop Redis, the fence of a full primary is awake, and a promotion relies on it', async () => {
  const group = await groupWithWatchdog();
  group.world.host('a').hasRedisUnit = false;
  const lag = () => group.world.get('a').config['min-replicas-max-lag'];
  assert.equal(lag(), '0');
  await fill(group);
  assert.equal(lag(), '3');
  cut(group, true);
  restartWatchdog(group.world.watchdogNode('a'));
  assert.ok(Number(await promotionSeconds(group)) < 8);
});

test('if the watchdog cannot stop Redis, no controller promotes beside a primary that has turned it away', async () => {
  const group = await groupWithWatchdog();
  group.world.host('a').hasRedisUnit = false;
  group.world.get('a').isFull = true;
  group.restart();
  await runLoop(group, 3);
  assert.match(readiness(group)?.message ?? '', /would wait for an operator/);
  cut(group, true);
  assert.equal(await promotionSeconds(group), undefined);
  group.restart();
  assert.equal(await promotionSeconds(group), undefined);
});

test("a new primary is not credited with its predecessor's write fence", () => {
  const probe = { replicationId: 'id-1', offset: 5_000, time: ago(1), refusesAlone: true };
  assert.equal(withoutNodeFields(probe)?.refusesAlone, undefined);
});

/** b has replaced a, which is full, has a write of its own, and is still cut off. */
async function afterFailover(group: SimGroup, losesWaker = false): Promise<SimGroup> {
  await fill(group);
  if (losesWaker) restartWatchdog(group.world.watchdogNode('a'));
  cut(group, true);
  group.world.write();
  assert.ok(await promotionSeconds(group));
  return group;
}

for (const [who, losesWaker] of Object.entries({ 'a new controller': false, 'its watchdog': true }))
  test(`a replaced primary that ${who} stops comes back as a replica, with its writes preserved`, async () => {
    const group = await afterFailover(await groupWithWatchdog(), losesWaker);
    assert.equal(group.world.get('a').process, losesWaker ? 'stopped' : 'running');
    group.restart();
    cut(group, false);
    assert.ok(await group.settle());
    assert.deepEqual([group.world.get('a').of, group.preserved.length], ['b', 1]);
  });

for (const [hasHook, end] of [
  [true, 'running'],
  [false, 'stopped'],
] as const)
  test(`${hasHook ? 'with' : 'without'} the start hook, one that turns the controller away again is left ${end}`, async () => {
    const group = await afterFailover(await groupWithWatchdog({ hasHook }));
    const server = group.world.get('a');
    cut(group, false);
    const afterPass = (): void => {
      server.isFull = server.process === 'running';
    };
    await runLoop(group, 5, { afterPass });
    const { incarnation } = server;
    assert.ok(incarnation > 0, 'it was never restarted');
    await runLoop(group, 45, { afterPass });
    assert.deepEqual(
      [server.incarnation, server.process, takesWrites(server, group.world.now)],
      [incarnation, end, false],
    );
  });

test('a full primary and a full standby that was once replaced keep their clients under a new controller', async () => {
  const group = await afterFailover(await groupWithWatchdog());
  cut(group, false);
  assert.ok(await group.settle());
  for (const node of ['a', 'b']) {
    const server = group.world.get(node);
    const { incarnation } = server;
    await fill(group, node);
    restartWatchdog(group.world.watchdogNode(node));
    group.restart();
    await runLoop(group, 60);
    assert.deepEqual([server.incarnation, server.process], [incarnation, 'running']);
    assert.equal(group.status.nodes?.find(({ name }) => name === node)?.lease?.state, 'armed');
  }
});

/** a has fenced itself by a stop while no controller ran, with a write that b lacks. */
async function stoppedInIsolation(): Promise<SimGroup> {
  const group = await groupWithWatchdog();
  const { world } = group;
  await fill(group);
  restartWatchdog(world.watchdogNode('a'));
  cut(group, true);
  world.write();
  group.restart();
  for (let second = 0; second < 25; second += 1) world.advance(1_000);
  assert.equal(world.get('a').process, 'stopped');
  return group;
}

test('a primary that its watchdog has stopped is started again, and keeps its role and its writes', async () => {
  const group = await stoppedInIsolation();
  cut(group, false);
  assert.ok(await group.settle());
  const { status, world } = group;
  assert.deepEqual([status.currentPrimary, world.writesOn('b')], ['a', [...world.acknowledged]]);
});

test('a stop by the watchdog does not hold up a failover, as a clean stop would', async () => {
  const group = await stoppedInIsolation();
  cut(group, false, ['@host']);
  assert.ok(await promotionSeconds(group));
});

test('a later stop by a person is left alone', async () => {
  const group = await stoppedInIsolation();
  cut(group, false);
  assert.ok(await group.settle());
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await runLoop(group, 30);
  assert.equal(group.world.get('a').process, 'stopped');
});

const failover = { kind: 'Failover', from: 'ct101', to: 'ct100' } as TransitionRecord;
const wrongPassword: NodeOptions = {
  redis: { state: 'unauthorised', detail: 'WRONGPASS' },
  recorded: { inSync: undefined },
};
const attached = { host: 'ct101', port: 6379, state: 'syncing', offset: 0, lagSeconds: 0 } as const;
const stops: readonly (readonly [string, boolean, Record<string, NodeOptions>, TransitionRecord[]?])[] = [
  ['was replaced in a failover', true, {}],
  ['was never the primary', false, {}, []],
  ['has handed over', false, {}, [{ ...failover, kind: 'Switchover' }]],
  ['has been in sync since', false, { ct101: { ...wrongPassword, recorded: {} } }],
  [
    'was last seen as a replica',
    false,
    { ct101: { ...wrongPassword, memory: { knownRole: 'replica of ct100' } } },
  ],
  ['is attached to the primary', false, { ct100: { redis: primaryView({ replicas: [attached] }) } }],
  [
    "has the primary's address",
    false,
    { ct101: { ...wrongPassword, redis: { state: 'unusable', detail: '', sameServerAs: 'ct100' } } },
  ],
];
for (const [what, isStopped, nodes, history = [failover]] of stops)
  test(`a node that turns the controller away and ${what} is ${isStopped ? '' : 'not '}stopped`, () => {
    const group = groupOf({ nodes: { ct101: wrongPassword, ...nodes }, status: { history } });
    const expected = isStopped ? [{ kind: 'stopReplaced', node: 'ct101' }] : [];
    assert.deepEqual(replacedPrimaryStops(group, nodeOf(group, 'ct100')), expected);
  });

test('a replaced primary that still replies long after its stop is killed, and one that saves is not', () => {
  const kills = (redis: NodeOptions['redis'] = { state: 'silent' }, seconds = 20): number => {
    const host = machine('stopped', { redisUnit: plainUnit('redis-server.service', 'stopping') });
    const memory = { redisProcess: { says: 'stopping', since: now - seconds * 1000 } } as const;
    const nodes = { ct101: { ...wrongPassword, redis, host, memory } };
    const group = groupOf({ nodes, status: { history: [failover] } });
    return killsAfterFailedStop(group, nodeOf(group, 'ct100')).length;
  };
  assert.deepEqual([kills(wrongPassword.redis), kills(wrongPassword.redis, 5), kills()], [1, 0, 0]);
});

test("after any node has rejected the credentials, no promotion counts on the watchdog's stop of Redis", () => {
  const host = machine('running', { lease: { state: 'armed', stopsRedis: true } });
  const full: NodeOptions = { redis: { state: 'unusable', detail: 'maxclients' }, host };
  const afterProbe = (nodes: Record<string, NodeOptions>) =>
    nodeMemory(noteProbe(groupOf({ nodes })), 'ct100');
  const waitsInPartition = (nodes: Record<string, NodeOptions>): boolean => {
    const cutOff = { redis: { state: 'silent' }, host: { state: 'silent' } } as const;
    const memory = afterProbe({ ct100: { ...cutOff, memory: afterProbe(nodes) } });
    return cannotBeClosed(nodeOf(groupOf({ nodes: { ct100: { ...cutOff, memory } } }), 'ct100'));
  };
  assert.equal(waitsInPartition({ ct100: full }), false);
  assert.equal(waitsInPartition({ ct100: { ...wrongPassword, host } }), true);
  assert.equal(waitsInPartition({ ct100: full, ct101: wrongPassword }), true);
});
