import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unitsOn } from '../../../../../reconcilers/facts/observation.ts';
import { until } from '../../../../support/redis/until.ts';
import { UnitFolderStage } from './unit-folder-stage.ts';

for (const [code, restart, result, state] of [
  [0, 'always', 'success', 'running'],
  [1, 'always', 'exit-code', 'running'],
  [75, 'always', 'success', 'running'],
  [75, 'on-failure', 'success', 'stopped'],
] as const)
  test(`an exit with ${code} under Restart=${restart} is known as ${result} when the unit is ${state}`, async (context) => {
    const stage = await UnitFolderStage.during(context);
    const once = `mkdir ${stage.directory}/once && exit ${code}; exec sleep 600`;
    await stage.writeShell('bot.service', once, `Restart=${restart}`, 'SuccessExitStatus=TEMPFAIL 3');
    const host = stage.host();
    await host.startUnits(['bot.service'], 1);
    const { lastExit } = await until(`it is ${state} after its exit`, async () =>
      unitsOn(await host.observe()).find((unit) => unit.lastExit !== undefined && unit.state === state),
    );
    assert.deepEqual([lastExit?.result, lastExit?.isOwn], [result, true]);
  });
