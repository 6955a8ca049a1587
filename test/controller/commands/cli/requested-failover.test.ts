import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { shippedFile } from '../../../../controller/ports/shipped-files.ts';
import { moveCosts, recordedFailoverCosts } from '../../../../controller/serve/render/move-cost.ts';
import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import { GroupStage } from './group-stage.ts';
import { views } from './views.ts';

test('a switchover from a dead primary says what it may lose, and asks only on a terminal', async (t) => {
  const stage = await GroupStage.start({ spec: '  failover: {mode: Manual}\n' });
  t.after(() => stage.stop());
  await stage.runController();
  await stage.pair.primary.kill();
  await stage.untilStatus('the failover to wait', ({ findings = [] }) =>
    findings.some(
      ({ reason, condition }) => reason === 'FailoverIsManual' && condition === 'PrimaryAvailable',
    ),
  );
  const warning = /This is a failover, .* Any writes that a accepted and b has not received will be lost\./;

  const before = await readFile(stage.file, 'utf8');
  const command = shellCommand([shippedFile('deploy/understudy'), '--file', stage.file, 'switchover', 'b']);
  const declined = spawnSync('script', ['-qec', command, '/dev/null'], {
    input: 'no\n',
    encoding: 'utf8',
    timeout: 60_000,
  });
  assert.equal(declined.status, 3, declined.stdout);
  assert.match(declined.stdout, warning);
  assert.match(declined.stdout, /Type yes to fail over to b.*Nothing was changed/s);
  assert.equal(await readFile(stage.file, 'utf8'), before);

  const { code, out, err } = await stage.command('switchover', 'b');
  assert.equal(code, 0, err);
  assert.match(err.split('\n')[0] ?? '', warning);
  assert.match(out, /^b is primary now/);
});

test('without a probe, status tells a failover from a switchover, in the same words', () => {
  const { blocked, healthy } = views;
  assert.ok(blocked && healthy);
  const { spec } = healthy.situation;
  assert.deepEqual(
    recordedFailoverCosts(spec, blocked.decision.status, 'ct101'),
    moveCosts(blocked, 'ct101'),
  );
  assert.equal(recordedFailoverCosts(spec, blocked.decision.status, 'ct100'), undefined);
  assert.equal(recordedFailoverCosts(spec, healthy.decision.status, 'ct101'), undefined);
});
