import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stringify } from 'yaml';
import { mainEvents } from '../../../../reconcilers/report/timeline/routine.ts';
import { endProcess } from '../../../support/node/server.ts';
import { TimelineStage } from './timeline-stage.ts';

async function crash(stage: TimelineStage, node: string): Promise<void> {
  const { world } = stage.group;
  endProcess(world.get(node), 'crashed', world.now);
  await stage.run(5);
}

async function reboot(stage: TimelineStage, node: string): Promise<void> {
  const { world } = stage.group;
  for (const unit of world.host(node).units.keys()) world.stopUnit(node, unit);
  world.host(node).leaving = 'waits';
  await stage.run(1);
  endProcess(world.get(node), 'stopped', world.now);
  for (const isOn of [false, true]) {
    world.power(node, isOn);
    await stage.run(isOn ? 4 : 2);
  }
}

const ofCrash = 'PrimaryProcessDead FailoverStarted FailoverCompleted (RepairStarted )?Converged';
const ofReboot =
  'UnitsNotRunning SwitchoverStarted SwitchoverCompleted Converged CandidateUnreachable Converged';

test('after 14 crashes and reboots, each of the last ten is a handful of events, and status has stayed short', async () => {
  const stage = await TimelineStage.settled();
  for (let change = 0; change < 14; change += 1)
    await (change % 2 === 0 ? crash : reboot)(stage, stage.stored.status.currentPrimary ?? '');
  const shown = mainEvents(stage.events);
  assert.match(shown.map(({ reason }) => reason).join(' '), new RegExp(`( ?${ofCrash} ${ofReboot}){5}$`));
  assert.ok(shown.some(({ message }) => message === 'The group is ready. Still open: FailedOver.'));
  assert.deepEqual(
    stage.events.slice(-20).map(({ reason }) => reason),
    stage.emitted.slice(-20).map(({ reason }) => reason),
  );
  // `kubectl describe` prints status much as YAML does, with a line for each value.
  const lines = stringify(stage.stored.status, { lineWidth: 0, aliasDuplicateObjects: false }).split(
    '\n',
  ).length;
  assert.ok(lines <= 1_450, `${lines} lines`);
});
