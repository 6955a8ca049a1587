import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timerFindings } from '../../../../reconcilers/doctor/group-checks.ts';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import { programsOf } from '../../../../reconcilers/facts/programs/rolling-out.ts';
import { unguardedUnits } from '../../../../reconcilers/findings/node-setup.ts';
import { startUnitsOn, stopElsewhere } from '../../../../reconcilers/plan/programs/unit-placement.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import { groupOf, machine } from '../../group-of.ts';

const name = 'report.timer';
const job = { name: 'report.service', enabledAtBoot: false };
const jobAlone = { state: 'stopping', onlyJobRuns: true } as const;

const node = (view: Partial<UnitView>) => ({
  host: machine('stopped', { units: [{ ...plainUnit(name, 'stopped'), job, ...view }] }),
});
const withTimer = (primary: Partial<UnitView>, standby: Partial<UnitView> = {}) =>
  groupOf({ spec: { units: [{ name }] }, nodes: { ct100: node(primary), ct101: node(standby) } });

test('a timer that was stopped on the primary is started again while its job still runs', () => {
  const group = withTimer(jobAlone);
  const { actions } = startUnitsOn(group, nodeOf(group, 'ct100'), []);
  assert.partialDeepStrictEqual(actions, [{ kind: 'startUnits', units: [name] }]);
});

test('a job that runs on the standby is stopped, and the timer waits for that', () => {
  const group = withTimer({}, jobAlone);
  const primary = nodeOf(group, 'ct100');
  assert.deepEqual(stopElsewhere(group, primary), [{ kind: 'stopUnits', node: 'ct101', units: [name] }]);
  assert.deepEqual(startUnitsOn(group, primary, []).actions, []);
});

test('a rollout does not wait for a timer to load', () => {
  assert.deepEqual(programsOf({ units: [{ name }, { name: 'bot.service' }] }), [{ name: 'bot.service' }]);
});

test('doctor reports a failed run on the primary, and a job that could start on the standby', () => {
  const failed = { ...job, failedWith: 'exit-code' };
  const group = withTimer(
    { state: 'running', job: failed },
    { job: { ...failed, enabledAtBoot: true, isUnguarded: true } },
  );
  assert.deepEqual(
    [...timerFindings({ group }), ...unguardedUnits(group)].map(
      ({ reason, subject }) => `${reason} ${subject}`,
    ),
    [
      'job-failed ct100/report.service',
      'job-at-boot ct101/report.service',
      'UnitUnguarded ct101/report.service',
    ],
  );
});
