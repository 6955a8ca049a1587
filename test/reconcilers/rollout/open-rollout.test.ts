import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation, drillAnnotation, holdAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { whyNoDrill } from '../../../reconcilers/drill/due-drill.ts';
import { derive } from '../../../reconcilers/facts/derive.ts';
import { placement } from '../../../reconcilers/restore/open-restore.ts';
import { RolloutStage } from './rollout-stage.ts';

const withoutGate = (node: string) => (stage: RolloutStage) => {
  for (const unit of stage.programsOn(node)) {
    if (unit.gate === 'closed') unit.state = 'stopped';
    delete unit.gate;
  }
};

const obstacles: readonly (readonly [string, string, (stage: RolloutStage) => unknown])[] = [
  ['the group is paused', 'Paused', ({ group }) => group.edit({ paused: true })],
  ['the group has no programs', 'NoUnits', ({ group }) => group.edit({ units: [] })],
  [
    'one program is cold',
    'UnitNotWarm',
    ({ group }) => group.edit({ units: group.spec.units.with(1, { name: 'bot-b.service' }) }),
  ],
  [
    'a program is held',
    'UnitHeld',
    ({ group }) => Object.assign(group.annotations, { [holdAnnotation]: 'bot-a.service' }),
  ],
  ['another primary is requested', 'SwitchoverInProgress', ({ group }) => group.edit({ primary: 'b' })],
  [
    'a drill begins',
    'DrillInProgress',
    ({ group }) =>
      Object.assign(group.annotations, {
        [drillAnnotation]: formatDrillRequest({ kind: 'switchover', at: group.world.now }),
      }),
  ],
  [
    'the only standby is drained',
    'NodeDrained',
    ({ group }) => Object.assign(group.annotations, { [drainAnnotation]: 'b' }),
  ],
  ['the standby is off', 'CandidateUnreachable', ({ group }) => group.world.power('b', false)],
  [
    'the primary could not be promoted again',
    'CandidatePriorityZero',
    ({ group }) => Object.assign(group.world.get('a').config, { 'replica-priority': '0' }),
  ],
  ['the standby has no gate', 'GateMissing', withoutGate('b')],
  ['the primary has no gate', 'GateMissing', withoutGate('a')],
];

for (const [obstacle, reason, cause] of obstacles)
  test(`a rollout is refused when ${obstacle}`, async () => {
    const stage = await RolloutStage.start();
    cause(stage);
    stage.request();
    await stage.seconds(8);
    const { refused, ...others } = stage.group.status.rollouts ?? {};
    assert.deepEqual([refused?.reason, others], [reason, {}]);
  });

test('a refused request does not begin once its obstacle is gone', async () => {
  const stage = await RolloutStage.start();
  stage.group.edit({ paused: true });
  stage.request();
  await stage.seconds(2);
  stage.group.edit({ paused: false });
  await stage.seconds(10);
  assert.deepEqual(Object.keys(stage.group.status.rollouts ?? {}), ['refused']);
});

test('an open rollout refuses a drill, a restore and another rollout, and continues', async () => {
  const stage = await RolloutStage.start();
  const { group } = stage;
  stage.request();
  await stage.untilStep('Load', 'b');
  assert.equal(whyNoDrill(await group.situation(), 'switchover')?.reason, 'RolloutInProgress');
  assert.match(JSON.stringify(placement(derive(await group.situation()), undefined)), /A rollout is running/);
  stage.request();
  await stage.until(() => group.status.rollouts?.last !== undefined);
  const { refused, last } = group.status.rollouts ?? {};
  assert.deepEqual([refused?.reason, last?.outcome], ['RolloutInProgress', 'Completed']);
});
