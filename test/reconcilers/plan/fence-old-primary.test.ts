import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../reconcilers/action.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { NodeMemory } from '../../../reconcilers/facts/memory.ts';
import { fenceOldPrimary } from '../../../reconcilers/plan/fence-old-primary.ts';
import type { Analysis } from '../../../reconcilers/primary/analysis.ts';
import { endProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, fenceOf, groupOf, now, openSwitchover, unreachableFor, withFences } from '../group-of.ts';

const before = (seconds: number): number => now - seconds * 1000;

/** ct100 has been unreachable for so long, and no replica has acknowledged to it since. */
const unreachable = (seconds: number, memory: NodeMemory = {}, recorded = {}) => ({
  ...unreachableFor(seconds),
  recorded,
  memory: {
    hostUnreachableSince: before(seconds),
    redisDownSince: before(seconds),
    redisHeardAt: before(seconds),
    replicaContact: { ct101: { until: before(seconds), isOver: true } },
    reception: { ct101: { until: before(seconds) } },
    ...memory,
  },
});
const refusesAlone = {
  lastSeen: { replicationId: 'id-1', offset: 5_000, refusesAlone: true, time: ago(5) },
};
const noWatchdog = { lease: { state: 'absent', seconds: 0 } };
const unsupported = { lease: { state: 'armed', seconds: 15 } };
const failed = (failedFences: number) => ({ status: openSwitchover(), progress: { failedFences } });

/** What ct100 needs before ct101 may accept writes, and what the plan does for it. A wrong 'nothing' is a split brain. */
const cases: readonly (readonly [string, Analysis['fence'], GroupOptions, string])[] = [
  ['it is proved dead', 'none', {}, 'nothing'],
  ['it hangs, and its host answers', 'stopRedis', {}, 'stopRedis'],
  [
    'it hangs, and one order to stop it has failed',
    'stopRedis',
    { spec: withFences, ...failed(1) },
    'stopRedis',
  ],
  [
    'it hangs, and two orders to stop it have failed',
    'stopRedis',
    { spec: withFences, ...failed(2) },
    'outOfBand + stopRedis',
  ],
  ['it hangs, two orders have failed, and nobody can switch it off', 'stopRedis', failed(2), 'stopRedis'],
  ['its process is dead, and its host stops the programs', 'units', {}, 'nothing'],
  [
    'its process is dead, and its watch will stop the programs',
    'units',
    { nodes: { ct100: unreachable(5) } },
    'nothing',
  ],
  [
    'its process is dead, and nothing stops the programs',
    'units',
    { nodes: { ct100: unreachable(5, {}, noWatchdog) } },
    'waits: FencingMissing',
  ],
  [
    'it may be alive, and its lease runs',
    'everything',
    { nodes: { ct100: unreachable(19) } },
    'waits: WaitingForLease',
  ],
  [
    'it may be alive, and its lease is over',
    'everything',
    { nodes: { ct100: unreachable(22) } },
    'nothing, but no replica may return to it',
  ],
  [
    'it may be alive, and has refused writes without a replica for a second',
    'everything',
    { nodes: { ct100: unreachable(6, refusesAlone) } },
    'nothing, but no replica may return to it',
  ],
  [
    'it may be alive, and may not refuse writes yet',
    'everything',
    { nodes: { ct100: unreachable(4, refusesAlone) } },
    'waits: WaitingForLease',
  ],
  [
    'it may be alive with ct102, its replica, beside it',
    'everything',
    { nodes: { ct100: unreachable(60, refusesAlone), ct102: unreachableFor(60) } },
    'waits: FencingMissing',
  ],
  [
    'it may be alive, and its node script is unsupported',
    'everything',
    { nodes: { ct100: unreachable(60, { aloneSince: before(60) }, unsupported) } },
    'waits: FencingMissing',
  ],
  [
    'it may be alive, and no watch runs there',
    'everything',
    { nodes: { ct100: unreachable(600, {}, noWatchdog) } },
    'waits: FencingMissing',
  ],
  [
    'it may be alive, and the operator chose BestEffort',
    'everything',
    { nodes: { ct100: unreachable(5, {}, noWatchdog) }, failover: { fencing: 'BestEffort' } },
    'nothing, but no replica may return to it',
  ],
  [
    'a person has confirmed that it is off',
    'everything',
    { nodes: { ct100: unreachable(5) }, overrides: { confirmedFenced: { node: 'ct100', epoch: 3 } } },
    'nothing',
  ],
  [
    'it may be alive, and can be switched off',
    'everything',
    { nodes: { ct100: unreachable(5) }, spec: withFences },
    'outOfBand + waits: WaitingForLease',
  ],
  [
    'it can be switched off, and the operator chose BestEffort',
    'everything',
    {
      nodes: { ct100: unreachable(5, {}, noWatchdog) },
      spec: withFences,
      failover: { fencing: 'BestEffort' },
    },
    'outOfBand + nothing, but no replica may return to it',
  ],
  [
    'it can be switched off, and refuses writes already',
    'everything',
    { nodes: { ct100: unreachable(6, refusesAlone) }, spec: withFences },
    'outOfBand + nothing, but no replica may return to it',
  ],
  [
    'it may be booting',
    'everything',
    { nodes: { ct100: unreachable(5, { restartingAt: before(4) }) }, spec: withFences },
    'askWhetherOff + waits: WaitingForLease',
  ],
  [
    'it may be booting, and is not off',
    'everything',
    {
      nodes: { ct100: unreachable(5, { restartingAt: before(4), askedIfOffAt: before(3) }) },
      spec: withFences,
    },
    'waits: WaitingForLease',
  ],
  [
    'it should have booted by now',
    'everything',
    { nodes: { ct100: unreachable(5, { restartingAt: before(120) }) }, spec: withFences },
    'outOfBand + waits: WaitingForLease',
  ],
];

for (const [what, fence, options, expected] of cases)
  test(`to fence ct100 when ${what}: ${expected}`, () => {
    const group = groupOf(options);
    const analysis: Analysis = { verdict: 'dead', reason: 'PrimaryHostDown', fence };
    const found = fenceOldPrimary(group, nodeOf(group, 'ct100'), analysis);
    const { actions, power, byRefusal, waitsFor } = found;
    const nothing = byRefusal ? 'nothing, but no replica may return to it' : 'nothing';
    const named = (action: Effect) => (action.kind === 'fence' ? action.method : action.kind);
    const step = waitsFor === undefined ? (actions.map(named)[0] ?? nothing) : `waits: ${waitsFor.reason}`;
    assert.equal([...power.map(named), step].join(' + '), expected);
  });

async function fenced(names: readonly string[]): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  group.world.hasHypervisor = true;
  group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, fence: fenceOf(node.name) })) });
  assert.ok(await group.settle());
  return group;
}

async function run(group: SimGroup, forMs: number): Promise<void> {
  for (const end = group.world.now + forMs; group.world.now < end; group.world.advance(500))
    await group.pass();
}

test('a new controller does not wait for a lease that proves nothing: it fences at once', async () => {
  const group = await fenced(['a', 'b', 'c']);
  group.edit({ failover: { ...group.spec.failover, waitForReplicaSeconds: 0 } });
  group.restart();
  // c may be the replica of a on the far side of the same cut, and keep it going.
  for (const name of ['a', 'c']) isolate(group.world, name, true);
  await run(group, 10_000);
  assert.equal(group.status.currentPrimary, 'b');
  assert.ok(group.meddling.effects.includes('powerOff a'));
});

test('a machine whose Redis was stopped cleanly just before it fell silent restarts, and is not fenced', async () => {
  const group = await fenced(['a', 'b']);
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await run(group, 500);
  // It boots already, so its hypervisor says that it runs.
  isolate(group.world, 'a', true);
  await run(group, 15_000);
  assert.ok(!group.meddling.effects.includes('powerOff a'));
});
