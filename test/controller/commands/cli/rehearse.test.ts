import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { GroupStage } from './group-stage.ts';

test('understudy rehearse runs the checks on the standby, and fails when it could not take over', async (t) => {
  const stage = await GroupStage.start({ unit: true, unitLines: '      check: bot-check.service\n' });
  t.after(() => stage.stop());
  const unit = join(stage.folder, 'b', 'bot-check.service');
  const write = (script: string) =>
    writeFile(unit, `[Service]\nType=oneshot\nExecStart=/bin/sh -c '${script}'\n`);
  await write('exit 0');
  await stage.runController();
  await stage.untilStatus('the first check', (status) => isTrue(status, 'FailoverReady'));

  const passed = await stage.command('rehearse');
  assert.equal(passed.code, 0, passed.err);
  assert.match(passed.out, /^A failover would succeed now: every check passed on b\./);

  await write('echo No module named ccxt; exit 1');
  const failed = await stage.command('rehearse', '--json');
  assert.equal(failed.code, 3, failed.err);
  const { outcome, message } = JSON.parse(failed.out) as Record<string, string>;
  assert.equal(outcome, 'refused');
  assert.match(message ?? '', /b: bot-check\.service failed\. Its last words: .*No module named ccxt/);
  await stage.untilStatus('the failure', ({ findings }) => findings?.[0]?.reason === 'CheckFailed');
  assert.match((await stage.command('doctor', '--json')).out, /on b ends with:.*No module named ccxt/);
  const report = join(stage.folder, 'report.json');
  await stage.command('doctor', '--report', report);
  assert.doesNotMatch(await readFile(report, 'utf8'), /ccxt/);
  for (const command of ['status', 'events'])
    assert.doesNotMatch((await stage.command(command, '--json')).out, /ccxt/, command);

  await rm(unit);
  const missing = await stage.command('rehearse');
  assert.equal(missing.code, 3);
  assert.match(missing.err, /bot-check\.service/);
});
