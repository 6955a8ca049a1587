// A port that closes each connection at once: a tunnel without its Redis, or a Redis with TLS at maxclients.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confirmFencedAnnotation, formatNodeAtEpoch } from '../../../crd/annotations.ts';
import type { TransitionRecord } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { RedisView, UnitState } from '../../../reconcilers/facts/observation.ts';
import { replacedPrimaryStops } from '../../../reconcilers/plan/replaced-primary.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';
import { groupOf, machine, type NodeOptions, now } from '../group-of.ts';

const dropped: RedisView = { state: 'unusable', detail: '', connection: 'dropped' };
const unitIs = (state: UnitState) =>
  machine('stopped', { redisUnit: plainUnit('redis-server.service', state) });

const failed: RedisView = { ...dropped, connection: 'failed' };
const ports: readonly (readonly [string, NodeOptions, RedisView['state']])[] = [
  ['drops connections beside a failed unit', { redis: dropped, host: unitIs('failed') }, 'refused'],
  ['drops connections beside a stopped unit', { redis: dropped, host: unitIs('stopped') }, 'refused'],
  ['drops connections beside a starting unit', { redis: dropped, host: unitIs('starting') }, 'refused'],
  ['speaks another protocol beside a failed unit', { redis: failed, host: unitIs('failed') }, 'refused'],
  ['drops connections beside a running unit', { redis: dropped, host: unitIs('running') }, 'unusable'],
  ['drops connections beside a stopping unit', { redis: dropped, host: unitIs('stopping') }, 'unusable'],
  ['drops connections beside a silent host', { redis: dropped, host: { state: 'silent' } }, 'unusable'],
  [
    "gives Redis's own error beside a failed unit",
    { redis: { state: 'unusable', detail: 'max number of clients' }, host: unitIs('failed') },
    'unusable',
  ],
  [
    'drops connections where Redis runs outside its unit',
    { redis: dropped, host: unitIs('failed'), recorded: { redisOutsideUnit: true } },
    'unusable',
  ],
];
for (const [what, ct101, state] of ports)
  test(`a port that ${what} counts as ${state}`, () => {
    assert.equal(nodeOf(groupOf({ nodes: { ct101 } }), 'ct101').redis.state, state);
  });

test('a replaced primary that has only just started behind its tunnel is not stopped again', () => {
  const stopsAfter = (ms: number): number => {
    const memory = { drops: { since: now - ms, until: now } };
    const ct101 = { redis: dropped, host: unitIs('running'), recorded: { inSync: undefined }, memory };
    const history = [{ kind: 'Failover', from: 'ct101', to: 'ct100' } as TransitionRecord];
    const group = groupOf({ nodes: { ct101 }, status: { history } });
    return replacedPrimaryStops(group, nodeOf(group, 'ct100')).length;
  };
  assert.deepEqual([stopsAfter(500), stopsAfter(3_000)], [0, 1]);
});

type Hosts = 'hosts' | 'no hosts' | 'no hosts and BestEffort';

async function tunnelled(hosts: Hosts, hasTunnel = true): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], hosts === 'hosts' ? 15 : 0);
  for (const server of group.world.servers.values()) Object.assign(server, { hasTunnel, hasTls: true });
  if (hosts !== 'hosts')
    group.edit({
      nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })),
      units: [],
      failover: { ...group.spec.failover, fencing: hosts === 'no hosts' ? 'Required' : 'BestEffort' },
    });
  assert.ok(await group.settle());
  group.world.write();
  await runLoop(group, 12);
  return group;
}

/** Seconds until the node is promoted, if it is. Fails if both nodes accept writes meanwhile. */
async function promotionSeconds(group: SimGroup, node = 'b', longest = 40): Promise<number | undefined> {
  const { world } = group;
  const begun = world.now;
  let seconds: number | undefined;
  const afterPass = (): void => {
    if (world.get(node).role === 'primary') seconds ??= Math.round((world.now - begun) / 1000);
    const open = [...world.servers.values()].filter((server) => takesWrites(server, world.now));
    assert.ok(open.length < 2, 'both nodes accept writes');
  };
  await runLoop(group, longest, { afterPass });
  return seconds;
}

const end = ({ world }: SimGroup, node: string, how: 'crashed' | 'stopped'): void =>
  endProcess(world.get(node), how, world.now);
const ready = ({ status }: SimGroup) => status.conditions?.find(({ type }) => type === 'Ready');

for (const [node, how] of [
  ['a', 'crashed'],
  ['a', 'stopped'],
  ['b', 'crashed'],
  ['b', 'stopped'],
] as const)
  test(`with hosts, a tunnel changes nothing when Redis on ${node} has ${how}`, async () => {
    const outcome = async (hasTunnel: boolean) => {
      const group = await tunnelled('hosts', hasTunnel);
      end(group, node, how);
      const seconds = await promotionSeconds(group, 'b', 20);
      const servers = [...group.world.servers.values()].map(({ process, role }) => [process, role]);
      const conditions = group.status.conditions?.map(({ reason }) => reason);
      return { seconds, servers, conditions, leases: group.status.nodes?.map(({ lease }) => lease?.closing) };
    };
    const direct = await outcome(false);
    assert.equal(direct.seconds !== undefined, node === 'a');
    assert.deepEqual(await outcome(true), direct);
  });

test('a primary whose host is silent too is replaced only after its watchdog has fenced it', async () => {
  const group = await tunnelled('hosts');
  group.world.cut('a', '@host', true);
  end(group, 'a', 'crashed');
  assert.ok(Number(await promotionSeconds(group)) > 15);
});

test('with BestEffort, one crash after another fails over behind tunnels, also under a new controller', async () => {
  const group = await tunnelled('no hosts and BestEffort');
  end(group, 'a', 'crashed');
  assert.ok(Number(await promotionSeconds(group, 'b', 10)) >= group.spec.failover.unreachableAfterSeconds);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 20);
  assert.equal(group.world.get('a').link, 'up');
  end(group, 'b', 'crashed');
  group.restart();
  assert.ok(await promotionSeconds(group, 'a', 15));
});

test('without a host, a restart behind a tunnel gets the grace of a clean stop', async () => {
  const group = await tunnelled('no hosts and BestEffort');
  group.edit({ failover: { ...group.spec.failover, stoppedGraceSeconds: 12 } });
  end(group, 'a', 'stopped');
  assert.ok(Number(await promotionSeconds(group, 'b', 15)) >= 12);
});

test('without a host or BestEffort, a port that drops connections proves nothing', async () => {
  const group = await tunnelled('no hosts');
  end(group, 'a', 'crashed');
  assert.equal(await promotionSeconds(group, 'b', 20), undefined);
  assert.equal(ready(group)?.reason, 'FencingMissing');
});

function lockOut(group: SimGroup): void {
  group.world.get('a').isFull = true;
  group.world.cut('a', '@', true);
}

function loseLink({ world }: SimGroup): void {
  Object.assign(world.get('b'), { linksAgainAt: world.now + 5_000 });
}

function restartStandby(group: SimGroup): void {
  end(group, 'b', 'stopped');
  startProcess(group.world.get('b'), group.world.now);
}

/** Each ends with a primary that runs, drops the controller's connections, and has no replica. */
const fullPrimaries: Record<string, (group: SimGroup) => Promise<void>> = {
  'has restarted': async (group) => {
    group.world.get('a').isFull = true;
    restartStandby(group);
    group.restart();
  },
  'has lost its link before the controller lost its own': async (group) => {
    loseLink(group);
    await runLoop(group, 2);
    lockOut(group);
    await runLoop(group, 1);
    group.world.cut('a', '@', false);
  },
  'has lost its link under an earlier controller': async (group) => {
    group.world.get('a').isFull = true;
    loseLink(group);
    await runLoop(group, 8);
    group.restart();
  },
  'has lost its link after the controller lost its own': async (group) => {
    group.world.get('a').isFull = true;
    group.restart();
    await runLoop(group, 5);
    loseLink(group);
  },
};
for (const [what, begin] of Object.entries(fullPrimaries))
  for (const hosts of ['hosts', 'no hosts and BestEffort'] as const)
    test(`with ${hosts}, a full primary with TLS stays although its standby ${what}`, async () => {
      const group = await tunnelled(hosts, false);
      await begin(group);
      assert.equal(await promotionSeconds(group, 'b', 20), undefined);
      const { world } = group;
      assert.deepEqual(
        [world.get('a').process, world.get('b').link, ready(group)?.reason],
        ['running', 'down', 'PrimaryUnusable'],
      );
    });

/** To the controller and the standby, a broken tunnel is a Redis that loses its connections and admits no new one. */
for (const hosts of ['hosts', 'no hosts', 'no hosts and BestEffort'] as const)
  test(`with ${hosts}, a tunnel that breaks and returns before a running Redis never leaves two writable primaries`, async () => {
    const group = await tunnelled(hosts);
    const { world } = group;
    const isReplaced = hosts === 'no hosts and BestEffort';
    world.get('a').isFull = true;
    loseLink(group);
    group.restart();
    assert.equal((await promotionSeconds(group, 'b', 25)) !== undefined, isReplaced);
    world.get('a').isFull = false;
    await promotionSeconds(group, 'b', 20);
    const [primary, standby] = isReplaced ? ['b', 'a'] : ['a', 'b'];
    assert.ok(takesWrites(world.get(primary), world.now));
    assert.equal(world.get(standby).link, 'up');
  });

test('where no witness can tell a crash from maxclients, confirm-off ends the wait', async () => {
  const group = await tunnelled('no hosts and BestEffort');
  group.world.get('a').isFull = true;
  group.restart();
  await runLoop(group, 5);
  end(group, 'a', 'crashed');
  assert.equal(await promotionSeconds(group, 'b', 10), undefined);
  assert.match(ready(group)?.message ?? '', /understudy confirm-off a/);
  group.annotations[confirmFencedAnnotation] = formatNodeAtEpoch({
    node: 'a',
    epoch: group.status.epoch ?? 0,
  });
  assert.notEqual(await promotionSeconds(group, 'b', 10), undefined);
});
