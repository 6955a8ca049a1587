import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { awaitsLift } from '../../../reconcilers/fencing/isolated-writes.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import { fenceOf } from '../group-of.ts';

const alone = 'min-replicas-to-write';

/** Seconds of the loop's own rhythm, with clients that write all the time. */
const pass = (group: SimGroup, seconds: number): Promise<void> =>
  runLoop(group, seconds, { afterPass: () => group.world.write() });

const fenced = ({ nodes }: FailoverGroupSpec) => ({
  nodes: nodes.map((node) => ({ ...node, fence: fenceOf(node.name) })),
});
const bestEffort = ({ failover }: FailoverGroupSpec) => ({
  failover: { ...failover, fencing: 'BestEffort' as const },
});
const unitless = () => ({ units: [] });
const alwaysLeased = ({ failover }: FailoverGroupSpec) => ({
  units: [],
  failover: { ...failover, lease: 'Always' },
});

/** How an isolated primary could be got over, by the lease (s) and the rest of the spec, and what it is set to. */
const groups: readonly (readonly [string, number, (spec: FailoverGroupSpec) => object, string])[] = [
  ['its own watch ends its writes', 15, () => ({}), '1'],
  ['another machine can switch it off', 0, fenced, '1'],
  ['the operator chose BestEffort', 0, bestEffort, '1'],
  ['nothing ends its writes', 0, () => ({}), '0'],
  ['no watch is armed, since there are no units', 15, unitless, '0'],
  ['it has no units, and asks for a lease', 15, alwaysLeased, '1'],
];

for (const [what, leaseSeconds, change, value] of groups)
  test(`where ${what}, a primary is set to refuse writes alone: ${value}`, async () => {
    const group = new SimGroup(['a', 'b'], leaseSeconds);
    group.spec = { ...group.spec, ...change(group.spec) } as typeof group.spec;
    // As an operator may have left it in the config file.
    group.world.get('a').config[alone] = '1';
    assert.ok(await group.settle());
    assert.equal(group.world.get('a').config[alone], value);
  });

test('a standby that stalls for 2 s every 4 s costs its primary one CONFIG REWRITE, and status a few records', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const before = { effects: group.meddling.effects.length, writes: group.statusWrites };
  for (let round = 0; round < 10; round += 1) {
    group.world.hang('b');
    await pass(group, 2);
    group.world.wake('b');
    await pass(group, 2);
  }
  const rewrites = group.meddling.effects.slice(before.effects).filter((effect) => effect === 'persist a');
  assert.ok(rewrites.length <= 1, `${rewrites.length} rewrites`);
  assert.ok(group.statusWrites - before.writes <= 4, `${group.statusWrites - before.writes} records`);
});

test('a primary that was opened while its standby was away depends on it again once that is steady, and keeps it in its file', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { config } = group.world.get('a');
  group.world.hang('b');
  await pass(group, 5);
  assert.equal(config[alone], '0');
  // The file waits until it is clear that this lasts.
  assert.equal(group.world.get('a').savedConfig[alone], '1');
  assert.deepEqual(group.status.configNotSaved, ['a']);
  await pass(group, 35);
  assert.equal(group.world.get('a').savedConfig[alone], '0');
  group.world.wake('b');
  await pass(group, 5);
  assert.equal(config[alone], '0');
  await pass(group, 10);
  assert.equal(config[alone], '1');
  await pass(group, 35);
  assert.equal(group.world.get('a').savedConfig[alone], '1');
  assert.equal(group.status.configNotSaved, undefined);
});

test('a primary never refuses writes because its standby stalls or is gone', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  for (const seconds of [1, 3, 8, 30]) {
    group.world.hang('b');
    for (let second = 0; second < seconds; second += 1) {
      await pass(group, 1);
      const { acknowledged } = group.world;
      const { size } = acknowledged;
      group.world.write();
      assert.equal(acknowledged.size, size + 1, `in second ${second} of ${seconds}`);
    }
    group.world.wake('b');
    await pass(group, 12);
  }
});

test('status tells of a standby that is gone within 5 s, at once when its process has ended, and of one that stalled for 2 s not at all', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const inSync = () => group.condition('ReplicaInSync')?.status;
  const before = group.statusWrites;
  group.world.hang('b');
  await pass(group, 2);
  group.world.wake('b');
  await pass(group, 20);
  assert.equal(group.statusWrites, before);
  group.world.hang('b');
  await pass(group, 5);
  assert.equal(inSync(), 'False');
  group.world.wake('b');
  assert.ok(await group.settle());
  group.world.get('b').process = 'crashed';
  await group.pass();
  assert.equal(inSync(), 'False');
});

test('a lift is urgent while a fenced primary has no reachable standby', () => {
  const awaits = (refusesAlone: boolean, primary: boolean, standby: boolean): boolean =>
    awaitsLift({
      currentPrimary: 'a',
      primaryLastSeen: { replicationId: 'id-1', offset: 0, time: '', refusesAlone },
      nodes: [
        { name: 'a', role: 'primary', reachable: primary },
        { name: 'b', role: 'replica', reachable: standby, inSync: true },
      ],
    });
  assert.equal(awaits(true, true, false), true);
  assert.equal(awaits(true, true, true), false);
  assert.equal(awaits(true, false, false), false);
  assert.equal(awaits(false, true, false), false);
});
