import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../crd/status.ts';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../reconcilers/facts/observation.ts';
import { runAfter, runAfterStart, type UnitRun } from '../../../reconcilers/facts/programs/unit-run.ts';
import type { Pass } from '../../../reconcilers/findings/reported.ts';
import { describeChange } from '../../../reconcilers/report/change-lines.ts';
import { changeInProgress } from '../../../reconcilers/report/primary-as-requested.ts';
import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';
import { isOnTrial, withoutFailedChange } from '../../../reconcilers/transition/roll-back.ts';
import { simAddressUnit } from '../../support/node/held-address.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { takesWrites } from '../../support/node/server.ts';
import { type SimGroup, units } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import {
  ago,
  type GroupOptions,
  groupOf,
  machine,
  now,
  openSwitchover,
  primaryView,
  replicaOf,
} from '../group-of.ts';

const open = (change: Partial<Transition> = {}) => ({ status: openSwitchover(change) });
const refused = (reason: string) => ({ refusal: { reason, message: 'ct101 did not catch up.' } });
const tried = (unknowns: number) => ({ unknowns, doubt: 'no answer in time' });

/** ct101 is primary and ct100 replicates from it. */
const handedOver = {
  ct100: { redis: replicaOf('ct101'), host: machine('stopped') },
  ct101: { redis: primaryView(), host: machine('running') },
};
const crash: UnitRun = { ends: 1, crashes: 1, upSince: now };
const programEnded = {
  ...handedOver,
  ct101: { ...handedOver.ct101, memory: { unitRuns: { [units[0] ?? '']: crash } } },
};
const failedUnit: UnitView = {
  name: units[0] ?? '',
  state: 'failed',
  restarts: 0,
  result: 'exit-code',
} as UnitView;
const oldCrash = runAfter(
  runAfter(runAfterStart(undefined, now - 61_000), failedUnit, now - 60_000),
  failedUnit,
  now,
);
const notStartedYet = {
  ...handedOver,
  ct101: {
    redis: primaryView(),
    host: machine('failed'),
    memory: { unitRuns: { [failedUnit.name]: oldCrash } },
  },
};
const outOfSync = { ...programEnded, ct100: { redis: replicaOf('ct101', { link: 'down' }) } };
const fullDisk = { ...programEnded, ct100: { redis: replicaOf('ct101', { diskFailing: true }) } };

type End = 'goes on' | 'is rolled back' | 'is rolled back for good' | 'is reverted';

/** A switchover from ct100 to ct101 is under way; ct100 is primary still unless `nodes` say otherwise. */
const cases: readonly (readonly [string, GroupOptions, End])[] = [
  ['nothing has failed', { ...open(), progress: {} }, 'goes on'],
  ['ct101 did not catch up', { ...open(), progress: refused('CatchUpTimeout') }, 'is rolled back'],
  [
    'Redis refuses a command, which only a person can change',
    { ...open(), progress: refused('NotAuthorised') },
    'is rolled back for good',
  ],
  ['a step ended unknown twice', { ...open(), progress: tried(2) }, 'goes on'],
  ['a step ended unknown three times', { ...open(), progress: tried(3) }, 'is rolled back'],
  [
    'what failed was another change',
    { ...open(), progress: { ...refused('CatchUpTimeout'), epoch: 3 } },
    'goes on',
  ],
  [
    'it is a failover: there is no old primary to go back to',
    { ...open({ kind: 'Failover' }), progress: refused('CatchUpTimeout') },
    'goes on',
  ],
  [
    'a step failed after ct101 had become primary',
    { ...open(), progress: refused('CatchUpTimeout'), nodes: handedOver },
    'goes on',
  ],
  [
    'both are primary, so nobody knows yet whose writes count',
    { ...open(), progress: refused('CatchUpTimeout'), nodes: { ct101: { redis: primaryView() } } },
    'goes on',
  ],
  ['the programs run on ct101', { ...open(), progress: {}, nodes: handedOver }, 'goes on'],
  [
    'a program ended on ct101 only in an earlier attempt',
    { ...open(), progress: {}, nodes: notStartedYet },
    'goes on',
  ],
  ['a program ended on ct101', { ...open(), progress: {}, nodes: programEnded }, 'is reverted'],
  [
    'a program could not be started on ct101',
    { ...open(), progress: { unitsRefusal: refused('UnitsNotRunning').refusal }, nodes: handedOver },
    'is reverted',
  ],
  [
    'a program ended on ct101, and ct100 would lose writes',
    { ...open(), progress: {}, nodes: outOfSync },
    'goes on',
  ],
  [
    'a program ended on ct101, and ct100 cannot save',
    { ...open(), progress: {}, nodes: fullDisk },
    'goes on',
  ],
  [
    'a program ended on ct101, and ct100 was left because it refused writes',
    { ...open({ cause: 'PrimaryRefusesWrites' }), progress: {}, nodes: programEnded },
    'goes on',
  ],
  [
    'a program ended, and this change is itself the way back',
    { ...open({ cause: 'PutBack' }), progress: {}, nodes: programEnded },
    'goes on',
  ],
  [
    'a program ended after a failover',
    { ...open({ kind: 'Failover' }), progress: {}, nodes: programEnded },
    'goes on',
  ],
];

function endOf(options: GroupOptions): End {
  const { transition, failedAttempt, currentPrimary } = withoutFailedChange(groupOf(options));
  if (transition !== undefined) return 'goes on';
  assert.equal(failedAttempt?.to, 'ct101');
  if (failedAttempt.back !== undefined) {
    assert.deepEqual([failedAttempt.back, currentPrimary], ['ct100', 'ct101']);
    return 'is reverted';
  }
  assert.equal(currentPrimary, 'ct100');
  return waitsForPerson(failedAttempt) ? 'is rolled back for good' : 'is rolled back';
}

for (const [what, options, end] of cases)
  test(`a change ${end} when ${what}`, () => assert.equal(endOf(options), end));

test('each attempt that fails makes the next one wait for longer, up to 5 minutes', () => {
  const retryAfter = (count: number) => {
    const before = {
      to: 'ct101',
      count,
      reason: 'CatchUpTimeout',
      message: '',
      time: ago(9),
      retryTime: ago(4),
    };
    const status = { ...openSwitchover(), ...(count === 0 ? {} : { failedAttempt: before }) };
    const { failedAttempt } = withoutFailedChange(groupOf({ status, progress: refused('CatchUpTimeout') }));
    return (Date.parse(failedAttempt?.retryTime ?? '') - now) / 1000;
  };
  assert.deepEqual([0, 1, 2, 9].map(retryAfter), [5, 10, 20, 300]);
});

const ended: UnitView = {
  name: 'report.service',
  state: 'stopped',
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
};

/** Whether a switchover still waits an hour after the last change where the host also has this unit, and the spec wants it. */
async function waitsWith(unit: UnitView): Promise<boolean> {
  const sim = await settledGroup(['a', 'b']);
  const seen = await sim.situation();
  const nodes = seen.observation.nodes.map((node) =>
    node.host.state === 'answers'
      ? { ...node, host: { ...node.host, units: [...node.host.units, unit] } }
      : node,
  );
  const spec = { ...seen.spec, units: [...seen.spec.units, { name: unit.name }] };
  const group = derive({ ...seen, spec, observation: { nodes }, now: seen.now + 3_600_000 });
  return isOnTrial(nodeOf(group, 'a'), group);
}

test('a switchover does not wait until a unit runs that only runs once', async () => {
  assert.equal(await waitsWith(ended), true);
  assert.equal(await waitsWith({ ...ended, runsOnce: true }), false);
});

test('a switchover does not wait until the clients’ address has proved itself, only for programs', async () => {
  assert.equal(await waitsWith(plainUnit('new.service', 'running')), true);
  assert.equal(await waitsWith(plainUnit(simAddressUnit, 'running')), false);
});

/** b is in the trial of a switchover, and the disks of these nodes have just failed. */
async function refusingInTrial(names: readonly string[], failing: readonly string[]): Promise<SimGroup> {
  const group = await settledGroup(names);
  for (const unit of group.world.host('b').units.values()) unit.hasTrial = true;
  group.edit({ primary: 'b', switchover: { ...group.spec.switchover, trialSeconds: 60 } });
  await runLoop(group, 3);
  assert.deepEqual([group.status.currentPrimary, group.status.transition?.to], ['b', 'b']);
  for (const name of failing) group.world.get(name).isDiskBlocking = true;
  return group;
}

test('a new primary that refuses writes is left during its trial, and the downtime is reported', async () => {
  const group = await refusingInTrial(['a', 'b'], ['b']);
  await runLoop(group, 5);
  assert.ok(takesWrites(group.world.get('a'), group.world.now));
  await runLoop(group, 30);
  const { currentPrimary, failedAttempt, lastTransition } = group.status;
  assert.deepEqual([currentPrimary, failedAttempt?.reason], ['a', 'PrimaryRefusesWrites']);
  assert.match(
    String(lastTransition && describeChange(lastTransition).downtime),
    /no writes for [2-4](\.\d+)? s/,
  );
  assert.deepEqual(group.world.violations, []);
});

test('a third node takes over during the trial if the old primary would refuse writes too', async () => {
  const group = await refusingInTrial(['a', 'b', 'c'], ['a', 'b']);
  await runLoop(group, 9);
  assert.ok(takesWrites(group.world.get('c'), group.world.now));
});

test('a refusal of a moment does not end the trial', async () => {
  const group = await refusingInTrial(['a', 'b'], ['b']);
  await runLoop(group, 1);
  group.world.get('b').isDiskBlocking = false;
  await runLoop(group, 10);
  assert.deepEqual([group.status.failedAttempt, group.status.transition?.to], [undefined, 'b']);
});

test('a trial promises the way back only while the old primary could take over', () => {
  const said = (nodes: NonNullable<GroupOptions['nodes']>): string => {
    const group = groupOf({ ...open(), progress: {}, nodes });
    return changeInProgress({ group, verdict: { current: 'ct101' } } as Pass)?.message ?? '';
  };
  assert.match(said(programEnded), /ct100 becomes primary again/);
  assert.match(said(outOfSync), /watches them until \S+\.$/);
});
