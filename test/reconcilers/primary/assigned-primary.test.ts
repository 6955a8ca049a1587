/** A controller that has lost its status, or has an old one, asks the nodes' start records for the primary. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import { closeRivals } from '../../../reconcilers/plan/rival-primaries.ts';
import { expectedPrimary } from '../../../reconcilers/primary/expected-primary.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { afterTakeOver } from '../../support/node/start-hook.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites } from '../../support/world/sim-steps.ts';
import { groupOf, machine, type NodeOptions, primaryView, replicaOf } from '../group-of.ts';

async function hooked(names = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  for (const server of group.world.servers.values()) server.hook = { journal: [] };
  assert.ok(await group.settle());
  await runWithWrites(group, 3_000);
  return group;
}

/** a has lost power with a write of its own, and b has replaced it. a is still assigned as the primary. */
async function failedOver(names?: string[]) {
  const group = await hooked(names);
  const { world } = group;
  const backup = structuredClone(group.status);
  const [a, b] = [world.get('a'), world.get('b')];
  for (const name of world.servers.keys()) world.cut('a', name, name !== 'a');
  world.write();
  a.snapshot = a.data;
  world.power('a', false);
  for (const name of world.servers.keys()) world.cut('a', name, false);
  await runWithWrites(group, 90_000);
  assert.equal(group.status.currentPrimary, 'b');
  return { group, world, a, b, backup };
}

function rebuild(group: SimGroup, status = {}): void {
  group.status = status;
  group.restart();
}

function assertAllKept({ world, preserved, status }: SimGroup): void {
  const kept = [...world.writesOn(status.currentPrimary ?? ''), ...preserved.flat()];
  assert.deepEqual(new Set(kept), world.acknowledged);
  assert.deepEqual(world.violations, []);
}

for (const record of ['no', 'an old'])
  test(`with ${record} status, the primary of the higher epoch stays, and the old one is closed and preserved`, async () => {
    const { group, world, a, b, backup } = await failedOver();
    world.cut('a', 'b', true);
    world.power('a', true);
    world.advance(4_000);
    world.write();
    world.cut('a', 'b', false);
    const own = world.writesOn('b');
    rebuild(group, record === 'no' ? {} : backup);
    await group.pass();
    assert.equal(group.status.currentPrimary, 'b');
    assert.deepEqual([takesWrites(a, world.now), takesWrites(b, world.now)], [false, true]);
    assert.ok(await group.settle());
    assert.deepEqual(world.writesOn('b'), own);
    assertAllKept(group);
  });

test('without status, a primary that runs the programs is adopted while the old one is still off', async () => {
  const { group, world } = await failedOver();
  rebuild(group);
  await runWithWrites(group, 5_000);
  assert.equal(group.status.currentPrimary, 'b');
  world.power('a', true);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  assertAllKept(group);
});

test('without status, an old primary that returns alone waits for the node that may have replaced it', async () => {
  const { group, world } = await failedOver();
  world.power('b', false);
  world.power('a', true);
  rebuild(group);
  await runLoop(group, 60);
  assert.equal(group.condition('Ready')?.reason, 'NoPrimaryKnown');
});

test('without status, a take-over that the old primary knows nothing of is not undone', async () => {
  const group = await hooked();
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  world.cut('a', 'b', true);
  world.write();
  a.snapshot = a.data;
  world.power('a', false);
  world.cut('a', 'b', false);
  world.promote(b);
  b.config['min-replicas-to-write'] = '0';
  afterTakeOver(b);
  world.write();
  world.power('a', true);
  rebuild(group);
  await runLoop(group, 30);
  assert.deepEqual([group.condition('Ready')?.reason, b.role], ['SplitBrainUndecided', 'primary']);
});

for (const files of ['no', 'old'])
  test(`without status, the replica takes over from an assigned primary that has restarted with ${files} files`, async () => {
    const group = await hooked();
    const { world } = group;
    const a = world.get('a');
    const saved = files === 'no' ? emptyData('a-empty') : a.data;
    await runWithWrites(group, 2_000);
    endProcess(a, 'crashed', world.now);
    a.snapshot = saved;
    startProcess(a, world.now);
    rebuild(group);
    assert.ok(await group.settle());
    assert.deepEqual(world.writesOn(group.status.currentPrimary ?? ''), [...world.acknowledged]);
  });

type Host = Parameters<typeof machine>[1];
const assigned = (role: 'primary' | 'standby', epoch: number, more: Host = {}) =>
  machine('stopped', { assignment: { role, epoch }, ...more });
const own = (replicationId: string, more: Partial<PrimaryView> = {}) =>
  primaryView({ replicationId, ...more });
const fence = (value: string) => ({ config: { 'min-replicas-to-write': value } });
const promotion = {
  event: 'promotion',
  replicationId: 'old',
  previousReplicationId: 'x',
  offset: 1,
} as const;
const down = { state: 'refused' } as const;
const away = { redis: { state: 'silent' }, host: { state: 'silent' } } as const;
const running = { units: (machine('running') as Required<NonNullable<Host>>).units };

/** ct100 is the primary of epoch 5, and ct101 that of epoch 6, but for `nodes`. */
function lostStatus(nodes: Record<string, NodeOptions>) {
  const ct100 = { redis: own('old'), host: assigned('primary', 5), ...nodes.ct100 };
  const ct101 = { redis: own('new'), host: assigned('primary', 6), ...nodes.ct101 };
  return { ...groupOf({ nodes: { ...nodes, ct100, ct101 } }), status: {} };
}

const cases: readonly (readonly [string, Record<string, NodeOptions>, string])[] = [
  ['both run', {}, 'ct101'],
  ['the older one is down, and its host answers', { ct100: { redis: down } }, 'ct101'],
  [
    'the older one was replaced, and has started closed',
    { ct100: { redis: own('old', fence('1002')), host: assigned('standby', 6) } },
    'ct101',
  ],
  ['the older one is away', { ct100: away }, 'NoPrimaryKnown'],
  [
    'the older one is away, and a third node is in sync with the newer one',
    { ct100: away, ct102: { redis: replicaOf('ct101', { replicationId: 'new' }) } },
    'ct101',
  ],
  ['the newer one is down', { ct101: { redis: down } }, 'NoPrimaryKnown'],
  [
    'the newer one has just restarted, and the other is down',
    { ct100: { redis: down }, ct101: { redis: own('new', fence('1002')) } },
    'NoPrimaryKnown',
  ],
  ['the newer one is empty', { ct101: { redis: own('new', { keys: 0 }) } }, 'ct100'],
  ['the newer one has few keys', { ct101: { redis: own('new', { keys: 1 }) } }, 'SplitBrainUndecided'],
  ['their epochs are equal', { ct100: { host: assigned('primary', 6) } }, 'SplitBrainUndecided'],
  ['one has no start hook', { ct100: { host: machine('stopped') } }, 'SplitBrainUndecided'],
  ['one has no record yet', { ct100: { host: assigned('primary', 0) } }, 'SplitBrainUndecided'],
  ['a promotion was not saved', { ct100: { host: assigned('standby', 5) } }, 'SplitBrainUndecided'],
  [
    'a promotion was not saved, and the controller has closed that node since',
    { ct100: { redis: own('old', fence('1001')), host: assigned('standby', 5) } },
    'SplitBrainUndecided',
  ],
  [
    'the older one was promoted by hand',
    { ct100: { host: assigned('primary', 5, { journal: [promotion] }) } },
    'SplitBrainUndecided',
  ],
  [
    'somebody has started the programs on the older one',
    { ct100: { host: assigned('primary', 5, running) } },
    'SplitBrainUndecided',
  ],
  [
    'the controller has closed the newer one',
    { ct101: { redis: own('new', fence('1001')) } },
    'SplitBrainUndecided',
  ],
  [
    'a standby of a still higher epoch follows the other',
    { ct102: { redis: replicaOf('ct100', { replicationId: 'old' }), host: assigned('standby', 7) } },
    'SplitBrainUndecided',
  ],
  [
    'they carry the marks of two groups',
    {
      ct100: { redis: own('old', { guard: { isOn: true, groupId: 'ours' } }) },
      ct101: { redis: own('new', { guard: { isOn: true, groupId: 'theirs' } }) },
    },
    'SplitBrainUndecided',
  ],
];

for (const [when, nodes, outcome] of cases)
  test(`of two assigned primaries, without status: ${outcome} when ${when}`, () => {
    const expected = expectedPrimary(lostStatus(nodes));
    assert.equal(expected.kind === 'node' ? expected.node : expected.finding.reason, outcome);
  });

const restored: readonly (readonly [string, Record<string, NodeOptions>, string])[] = [
  ['the recorded one has started closed', { ct100: { redis: own('old', fence('1002')) } }, 'ct101'],
  ['the recorded one is down', { ct100: { redis: down } }, 'ct101'],
  ['only the other runs the programs', { ct101: { host: assigned('primary', 6, running) } }, 'ct101'],
  ['the recorded one is open, and nothing shows that the other is in use', {}, 'ct100'],
];

for (const [when, nodes, outcome] of restored)
  test(`with a status that is older than an assignment: ${outcome} when ${when}`, () => {
    const status = { epoch: 5, currentPrimary: 'ct100', primaryReplicationId: 'old' };
    assert.partialDeepStrictEqual(expectedPrimary({ ...lostStatus(nodes), status }), { node: outcome });
  });

test('while a third node is awaited, the primary of the lower epoch is closed', () => {
  const closed = closeRivals(lostStatus({ ct102: away }), undefined);
  assert.partialDeepStrictEqual(closed, [{ kind: 'applyConfig', node: 'ct100' }]);
});

test('a new status begins above the epoch of every assignment', async () => {
  const group = await hooked();
  Object.assign(group.world.get('b').hook ?? assert.fail(), { epoch: 40 });
  rebuild(group);
  assert.ok(await group.settle());
  assert.ok((group.status.epoch ?? 0) > 40);
});
