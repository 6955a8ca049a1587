import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionRecord } from '../../../crd/status.ts';
import { firstFinding } from '../../../reconcilers/checklist.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { chooseSuccessor } from '../../../reconcilers/primary/choose-successor.ts';
import {
  policyGuards,
  temporaryGuards,
  whyNotFailOver,
  whyNotSwitchOver,
} from '../../../reconcilers/primary/guards.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import {
  ago,
  crashed,
  type GroupOptions,
  groupOf,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const record = (seconds: number, change: Partial<TransitionRecord> = {}): TransitionRecord => ({
  kind: 'Failover',
  from: 'ct101',
  to: 'ct100',
  epoch: 3,
  cause: 'PrimaryProcessDead',
  startTime: ago(seconds),
  completionTime: ago(seconds),
  ...change,
});

const dead = { ct100: crashed };
/** Unresponsive for longer than failover.unreachableAfterSeconds, but not for twice as long. */
const unreachable = {
  ct100: unreachableFor(6),
  ct101: { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 6 }) },
};
const manual = { mode: 'Manual' } as const;
const askedFor = { primary: 'ct101' };
const failedOver = (seconds: number) => ({ lastTransition: record(seconds) });

/** ct100 has crashed and ct101 can take over. failover.cooldownSeconds is 10. */
const failovers: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['nothing is in the way', {}, undefined],
  ['failover.mode is Manual', { failover: manual }, 'FailoverIsManual'],
  ['a person asks for ct101 in mode Manual', { failover: manual, spec: askedFor }, undefined],
  [
    'a person asks for a failback to ct101 in mode Manual',
    {
      failover: manual,
      spec: askedFor,
      status: { lastRequestedPrimary: 'ct101' },
      overrides: { failbackEpoch: 3 },
    },
    undefined,
  ],
  [
    'a person has promoted ct101 already in mode Manual',
    { failover: manual, nodes: { ...dead, ct101: { redis: primaryView() } } },
    undefined,
  ],
  ['ct100 has crashed 4 s after a failover', { status: failedOver(4) }, undefined],
  ['ct100 is silent 7 s after a failover', { nodes: unreachable, status: failedOver(7) }, 'CoolingDown'],
  ['ct100 is silent 10 s after a failover', { nodes: unreachable, status: failedOver(10) }, undefined],
  [
    'ct100 is silent 7 s after a failover, and confirmed to be off',
    {
      nodes: unreachable,
      status: failedOver(7),
      overrides: { confirmedFenced: { node: 'ct100', epoch: 3 } },
    },
    undefined,
  ],
  [
    'a person asks for ct101 7 s after a failover',
    { nodes: unreachable, status: failedOver(7), spec: askedFor },
    undefined,
  ],
  [
    'the last failover is an hour ahead, by a clock that was wrong',
    { nodes: unreachable, status: failedOver(-3600) },
    undefined,
  ],
  [
    'the last change was a switchover, 7 s ago',
    { nodes: unreachable, status: { lastTransition: record(7, { kind: 'Switchover' }) } },
    undefined,
  ],
  [
    'ct100 has restarted by itself since the failover 4 s ago',
    {
      nodes: unreachable,
      status: {
        lastTransition: record(1, { kind: 'Adoption', cause: 'PrimaryRestartedStale' }),
        history: [record(1, { kind: 'Adoption', cause: 'PrimaryRestartedStale' }), record(4)],
      },
    },
    'CoolingDown',
  ],
  [
    'ct100 came back empty and ct101 holds what it lost, in mode Manual and 4 s after a failover',
    {
      failover: manual,
      status: failedOver(4),
      nodes: { ct100: { redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 0 }) } },
    },
    undefined,
  ],
];

for (const [what, options, reason] of failovers)
  test(`when ${what}, ${reason === undefined ? 'the failover is made' : `it waits: ${reason}`}`, () => {
    const group = groupOf({ nodes: dead, ...options });
    const found = whyNotFailOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101') });
    assert.equal(found?.reason, reason);
    // What holds a failover up always has a way past it.
    if (found !== undefined) assert.match(found.message, /run: understudy switchover ct101$/);
  });

test('a failover that cools down is due again as soon as that is over', () => {
  const group = groupOf({ nodes: unreachable, status: failedOver(9) });
  const found = whyNotFailOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101') });
  assert.equal(found?.retryInMs, 1_000);
});

test('while all is well the same guards say what would hold a failover up', () => {
  const ask = (options: GroupOptions) =>
    firstFinding([...policyGuards, ...temporaryGuards], { group: groupOf(options), from: undefined })?.reason;
  assert.equal(ask({}), undefined);
  assert.equal(ask({ failover: manual }), 'FailoverIsManual');
  assert.equal(ask({ status: failedOver(4) }), undefined);
});

const attempt = (change: object = {}) => ({
  failedAttempt: {
    to: 'ct101',
    count: 1,
    reason: 'CatchUpTimeout',
    message: 'ct101 did not catch up.',
    time: ago(2),
    retryTime: ago(-3),
    ...change,
  },
});
const hostUnreachable = (seconds: number) => ({
  ct100: { host: { state: 'silent' } as const, memory: { hostUnreachableSince: now - seconds * 1000 } },
});
const linkDown = { ct101: { redis: replicaOf('ct100', { link: 'down' }) } };
const writable = { ct100: { redis: primaryView({ config: { 'replica-read-only': 'no' } }) } };

/** Somebody asks for ct101 while ct100 is well. */
const switchovers: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['nothing is in the way', {}, undefined],
  ['the last attempt failed 2 s ago', { status: attempt() }, 'RetryingLater'],
  ['the last attempt was for ct102', { status: attempt({ to: 'ct102' }) }, undefined],
  ['the next attempt is due', { status: attempt({ retryTime: ago(0) }) }, undefined],
  [
    'the next attempt is an hour ahead, by a clock that was wrong',
    { status: attempt({ retryTime: ago(-3600) }) },
    undefined,
  ],
  ['ct101 has lost its link', { nodes: linkDown }, 'CandidateLinkDown'],
  [
    'ct100’s host is silent, so its programs cannot be stopped',
    { nodes: hostUnreachable(1) },
    'OldPrimaryHostSilent',
  ],
  [
    'ct100’s host is silent, and there are no programs',
    { nodes: hostUnreachable(1), spec: { units: [] } },
    undefined,
  ],
  ['ct102 is silent, and may run programs', { nodes: { ct102: unreachableFor(5) } }, 'OldPrimaryHostSilent'],
  [
    'ct102 is silent, and a person has confirmed that it is off',
    { nodes: { ct102: unreachableFor(5) }, overrides: { confirmedFenced: { node: 'ct102', epoch: 3 } } },
    undefined,
  ],
  ['ct100 would take writes as a replica and drop them', { nodes: writable }, 'ReplicaWritable'],
  [
    'it is under way, and an earlier attempt is not due again',
    { status: { ...openSwitchover(), ...attempt() } },
    undefined,
  ],
  [
    'it is under way, and ct100’s host has been silent for 1 s',
    { status: openSwitchover(), nodes: hostUnreachable(1) },
    undefined,
  ],
  [
    'it is under way, and ct100’s host has been silent for 6 s',
    { status: openSwitchover(), nodes: hostUnreachable(6) },
    'OldPrimaryHostSilent',
  ],
  [
    'it is under way, and ct101 has lost its link',
    { status: openSwitchover(), nodes: linkDown },
    'CandidateLinkDown',
  ],
  [
    'it is under way, and ct100 would take writes as a replica',
    { status: openSwitchover(), nodes: writable },
    'ReplicaWritable',
  ],
];

for (const [what, options, reason] of switchovers)
  test(`a switchover ${reason === undefined ? 'goes ahead' : `waits (${reason})`} when ${what}`, () => {
    const group = groupOf(options);
    const found = whyNotSwitchOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101') });
    assert.equal(found?.reason, reason);
  });

const cases: readonly (readonly [string, GroupOptions, number | undefined])[] = [
  ['waits for the rest of waitForReplicaSeconds', {}, 20_000],
  ['does not wait if that is turned off', { failover: { waitForReplicaSeconds: 0 } }, undefined],
  ['does not wait once the time is over', { failover: { waitForReplicaSeconds: 10 } }, undefined],
  ['does not wait when it is requested', { spec: { primary: 'ct101' } }, undefined],
];

for (const [what, options, retryInMs] of cases)
  test(`with an unreachable replica, a failover ${what}`, () => {
    const nodes = { ct100: unreachableFor(10), ct102: unreachableFor(10) };
    const group = groupOf({ nodes, failover: { waitForReplicaSeconds: 30 }, ...options });
    assert.equal(
      whyNotFailOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101') })?.retryInMs,
      retryInMs,
    );
  });

test('the remaining replica may still take over after a long wait', () => {
  const redis = replicaOf('ct100', { link: 'down', linkDownSeconds: 301 });
  const nodes = {
    ct100: { redis: { state: 'refused' }, host: { state: 'none' }, recorded: { lease: undefined } },
    ct101: { redis },
    ct102: unreachableFor(301),
  } as const;
  const takesOver = (waitForReplicaSeconds: number): boolean => {
    const group = groupOf({ nodes, failover: { waitForReplicaSeconds } });
    return 'name' in chooseSuccessor(group, nodeOf(group, 'ct100'));
  };
  assert.deepEqual([takesOver(0), takesOver(300)], [false, true]);
});

/** ct100's program takes 90 s to stop, and one probe of its host gets no answer for so long (ms). */
async function switchover(unreachableMs: number): Promise<SimGroup> {
  const group = await settledGroup(['ct100', 'ct101']);
  const { world } = group;
  const unit = [...world.host('ct100').units.values()][0];
  assert.ok(unit !== undefined);
  unit.kind = 'slow';
  group.edit({ primary: 'ct101' });
  const pass = async (): Promise<void> => {
    await group.pass();
    world.advance(500);
  };
  for (let count = 0; count < 10; count += 1) await pass();
  world.cut('@host', 'ct100', true);
  for (let ms = 0; ms < unreachableMs; ms += 500) await pass();
  world.cut('@host', 'ct100', false);
  await pass();
  return group;
}

test('a host that misses a look while its program is stopping does not end the switchover', async () => {
  const group = await switchover(1_000);
  assert.equal(group.status.failedAttempt, undefined);
  assert.ok(await group.settle(400));
  assert.equal(group.status.currentPrimary, 'ct101');
});

test('a host that stays silent ends it', async () => {
  const group = await switchover(10_000);
  assert.equal(group.status.failedAttempt?.reason, 'OldPrimaryHostSilent');
});
