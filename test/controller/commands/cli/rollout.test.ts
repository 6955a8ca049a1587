import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from './group-stage.ts';

test('understudy rollout replaces the running code, unless the new code fails to load', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-rollout-'));
  const [script, log] = [join(folder, 'bot.sh'), join(folder, 'worked')];
  const deploy = (version: string, load = 'true') =>
    writeFile(
      script,
      `${load} || exit 1\ncat "$UNDERSTUDY_GATE" >/dev/null || exit 1\necho ${version} >>${log}\nexec sleep 1000\n`,
    );
  const worked = (...versions: string[]) =>
    until(`${versions} to work`, async () => {
      const text = await readFile(log, 'utf8').catch(() => '');
      return text === `${versions.join('\n')}\n`;
    });
  await deploy('v1');
  const stage = await GroupStage.start({
    unit: true,
    program: `/bin/sh ${script}`,
    unitLines: '      standby: Warm\n',
  });
  t.after(async () => {
    await stage.stop();
    await rm(folder, { recursive: true, force: true });
  });
  const unattended = await stage.command('rollout', '--json');
  assert.partialDeepStrictEqual(JSON.parse(unattended.out), { exitCode: 3, reason: 'NoController' });
  await stage.runController();
  await worked('v1');

  await deploy('v2', 'false');
  const failed = await stage.command('rollout');
  assert.equal(failed.code, 1, failed.err);
  assert.match(failed.err, /bot\.service failed to load on b\..*\nThe primary is a\./);
  assert.match((await stage.command('status')).out, /Rollout\s+Failed on .*failed to load on b/s);
  await worked('v1');

  await deploy('v3');
  const done = await stage.command('rollout', '--json');
  assert.partialDeepStrictEqual(JSON.parse(done.out), { exitCode: 0, outcome: 'done', primary: 'a' });
  await worked('v1', 'v3', 'v3');

  await stage.untilStatus('the group to be ready', (status) => isTrue(status, 'Ready'));
  // A program that has not reached its gate keeps the rollout open.
  await deploy('v4', 'sleep 1000');
  const left = await stage.command('rollout', '--timeout', '0', '--json');
  assert.partialDeepStrictEqual(JSON.parse(left.out), { exitCode: 4, outcome: 'timeout' });
  await stage.untilStatus('the rollout to continue', ({ rollouts }) => rollouts?.open?.step === 'Load');
  const second = await stage.command('rollout', '--json');
  assert.partialDeepStrictEqual(JSON.parse(second.out), { exitCode: 3, reason: 'RolloutInProgress' });
});
