import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { restoreSteps } from '../../../crd/requests/restore-request.ts';
import type { Status } from '../../../crd/status.ts';
import { restoreStage, sizes } from './restore-stage.ts';

const points = [...restoreSteps, 'the end'] as const;
const victims = ['the command', 'the controller', 'the primary', 'the standby'] as const;
/** UNDERSTUDY_PROOF=1 runs every combination. */
const brief = [
  'the command at StopPrograms',
  'the controller at Load',
  'the primary at Load',
  'the standby at Replicate',
];

const reached = ({ restores }: Status): number =>
  restores === undefined ? -1 : points.indexOf(restores.open?.step ?? 'the end');

describe("a restore ends with the backup's data or today's, and programs start on nothing else", {
  concurrency: 2,
}, () => {
  for (const victim of victims)
    for (const [index, point] of points.entries()) {
      if (process.env.UNDERSTUDY_PROOF !== '1' && !brief.includes(`${victim} at ${point}`)) continue;
      test(`when ${victim} is killed at ${point}`, async (context) => {
        const { stage, controller, runController, start, untilStatus, endsWith } =
          await restoreStage(context);
        const node = victim === 'the primary' ? 'a' : 'b';
        const pid = await stage.pidOf(node);
        const command = start('restore', 'latest', '--yes');
        await untilStatus(point, (status) => reached(status) >= index);
        const isRedis = victim === 'the primary' || victim === 'the standby';
        if (isRedis) process.kill(pid, 'SIGKILL');
        else (victim === 'the command' ? command : controller).child.kill('SIGKILL');
        if (victim === 'the controller') await controller.ended.then(runController);
        const { restores } = await untilStatus('a result', (status) => status.restores?.last !== undefined);
        if (isRedis) {
          const isDown = ({ nodes = [] }: Status) => nodes.some(({ reachable }) => !reachable);
          if (point === 'the end') await untilStatus('the crash to be noticed', isDown);
          await stage.startRedis(node);
        }
        const failure = restores?.last?.failure;
        context.diagnostic(failure?.message ?? 'restored');
        if (!isRedis) assert.equal(failure, undefined);
        await endsWith(failure === undefined ? sizes.backup : sizes.today);
        const { code, err } = await command.ended;
        if (victim !== 'the command') assert.equal(code === 0, failure === undefined, err);
      });
    }
});

test('a rollback that has lost its supplier and the primary waits for the same command', {
  skip: process.env.UNDERSTUDY_PROOF !== '1',
}, async (context) => {
  const { stage, start, untilStatus, endsWith } = await restoreStage(context);
  const restore = () => start('restore', 'latest', '--yes', '--to', `${stage.folder}/backups`);
  const pid = await stage.pidOf('a');
  const { child } = restore();
  await untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load');
  child.kill('SIGKILL');
  process.kill(pid, 'SIGKILL');
  await untilStatus('the rollback', ({ restores }) => restores?.open?.failure !== undefined);
  assert.match((await restore().ended).err, /rolling back.*was not restored/s);
  await endsWith(sizes.today);
});
