import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { restoreSteps } from '../../../../crd/requests/restore-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { nodeNames } from '../../../checkers/crash-points/crash-stage.ts';
import { restoreStage, sizes } from './restore-stage.ts';

/** The promotion takes milliseconds, so Replicate stands for the resync. */
const points = [...restoreSteps, 'the end'] as const;
const victims = ['the command', 'the controller', 'the primary', 'the standby'] as const;
/** UNDERSTUDY_PROOF=1 runs every combination. */
const brief = [
  'the command at StopPrograms',
  'the controller at Load',
  'the primary at Load',
  'the standby at Replicate',
];

function reached({ restores, currentPrimary }: Status): number {
  const step = restores?.open?.step ?? 'the end';
  if (restores === undefined) return -1;
  return points.indexOf(step) - Number(step === 'Replicate' && currentPrimary === 'a');
}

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
        if (victim === 'the primary' && point === 'Load')
          await stage.until(
            'the standby to leave',
            async () => (await stage.a.info('connected_slaves')) === '0',
          );
        const isRedis = victim === 'the primary' || victim === 'the standby';
        if (isRedis) process.kill(pid, 'SIGKILL');
        else (victim === 'the command' ? command : controller).child.kill('SIGKILL');
        if (victim === 'the controller') await controller.ended.then(runController);
        const { restores, internal } = await untilStatus(
          'a result',
          (status) => status.restores?.last !== undefined,
        );
        if (isRedis) {
          const isDown = ({ nodes = [] }: Status) => nodes.some(({ reachable }) => !reachable);
          if (point === 'the end') await untilStatus('the crash to be noticed', isDown);
          await stage.startRedis(node);
        }
        const failure = restores?.last?.failure;
        context.diagnostic(failure?.message ?? 'restored');
        if (!isRedis) assert.equal(failure, undefined);
        // A kill that is meant for a short step may come after the promotion.
        const isOnlyCopyLost = victim === 'the standby' && internal?.onlyCopy !== undefined;
        if (victim === 'the standby' && point === 'Replicate') assert.ok(isOnlyCopyLost);
        if (isOnlyCopyLost) {
          const { code, out, err } = await command.ended;
          assert.equal(code, 1);
          const [, id = ''] = /again, run: understudy restore (\S+)/.exec(out + err) ?? [];
          for (const name of nodeNames)
            await assert.rejects(stage.node(name).withClient((admin) => admin.set('lost', 1)));
          const again = await start('restore', id, '--yes').ended;
          assert.equal(again.code, 0, again.err);
          assert.match(out + err, /may give up the writes since the restore/);
          assert.match(again.err, /no new backup is taken/);
          assert.doesNotMatch(again.out + again.err, /today's data|stopping the programs/i);
          await endsWith(sizes.backup);
          assert.equal((await start('restore', '--undo', '--yes').ended).code, 0);
          return void (await endsWith(sizes.today));
        }
        if (victim === 'the primary' && failure !== undefined && internal?.onlyCopy && internal.sidelined) {
          const question = new RegExp(`run: understudy restore ${internal.onlyCopy.before}`);
          const { out, err } = await command.ended;
          assert.match(out + err, question);
          assert.doesNotMatch(out + err, /run: rm /);
          await untilStatus('the question', (status) => /It is back/.test(JSON.stringify(status.conditions)));
          await assert.rejects(stage.a.withClient((admin) => admin.set('lost', 1)));
          const undone = await start('restore', '--undo', '--yes').ended;
          assert.equal(undone.code, 0, undone.err);
          assert.match(undone.out, /^\w is primary with the data of \S+\n$/);
        }
        await endsWith(failure === undefined ? sizes.backup : sizes.today);
        const { code, err } = await command.ended;
        if (victim !== 'the command') assert.equal(code === 0, failure === undefined, err);
      });
    }
});

test('a lost primary that the controller has started accepts no write after that controller has exited', async (context) => {
  const { stage, controller, runController, start, untilStatus, endsWith } = await restoreStage(context);
  const pid = await stage.pidOf('a');
  const command = start('restore', 'latest', '--yes');
  await untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load');
  await stage.until('the standby to leave', async () => (await stage.a.info('connected_slaves')) === '0');
  process.kill(pid, 'SIGKILL');
  await untilStatus('the question', (status) => /It is back/.test(JSON.stringify(status.conditions)));
  await command.ended;
  await controller.stop();
  // A host opens a primary that no controller has probed for 3 to 6 s.
  await delay(8_000);
  await assert.rejects(
    stage.a.withClient((admin) => admin.set('lost', 1)),
    /NOREPLICAS/,
  );
  const next = runController();
  await stage.until('its successor', () => next.log.includes('RestoreInProgress'));
  const undone = await start('restore', '--undo', '--yes').ended;
  assert.equal(undone.code, 0, undone.err);
  await endsWith(sizes.today);
});

test('a command that dies while it supplies the backup stops no program', {
  skip: process.env.UNDERSTUDY_PROOF !== '1',
}, async (context) => {
  const { stage, start, untilStatus, endsWith, seen } = await restoreStage(context);
  const starts = await seen();
  const { child } = start('restore', 'latest', '--yes', '--to', `${stage.folder}/backups`);
  await untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load');
  child.kill('SIGKILL');
  const { restores } = await untilStatus('a result', (status) => status.restores?.last !== undefined);
  assert.equal(restores?.last?.failure?.kind, 'Failed');
  await endsWith(sizes.today);
  assert.deepEqual(await seen(), starts);
});

test('a rollback that has lost its supplier and both nodes waits for the same command', {
  skip: process.env.UNDERSTUDY_PROOF !== '1',
}, async (context) => {
  const { stage, start, untilStatus, endsWith } = await restoreStage(context);
  const restore = () => start('restore', 'latest', '--yes', '--to', `${stage.folder}/backups`);
  const pids = await Promise.all(nodeNames.map((name) => stage.pidOf(name)));
  const { child } = restore();
  await untilStatus('the stop', ({ restores }) => restores?.open?.step === 'StopPrograms');
  // The promotion waits for a standby that does not answer.
  process.kill(await stage.pidOf('b'), 'SIGSTOP');
  await untilStatus('the promotion', ({ restores }) => restores?.open?.step === 'Replicate');
  child.kill('SIGKILL');
  for (const pid of pids) process.kill(pid, 'SIGKILL');
  await untilStatus('the rollback', ({ restores }) => restores?.open?.failure !== undefined);
  assert.match((await restore().ended).err, /rolling back.*was not restored/s);
  await endsWith(sizes.today);
});
