import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProgramWatch } from '../../../../controller/commands/cli/sync/commit-effect.ts';
import type { Status } from '../../../../crd/status.ts';
import { understudy } from '../../../../reconcilers/facts/operator-command.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { followedStage } from './followed-stage.ts';

test('sync calls a commit in force only if its programs can run on every node', async (t) => {
  const { stage, commit, run, until, sync } = await followedStage(t, { hosts: true });
  const commitWith = (...names: string[]) =>
    commit({ units: names.map((name) => ({ name: `${name}.service` })), switchover: { trialSeconds: 4 } });
  for (const name of ['bot', 'second', 'half']) stage.addUnit(`${name}.service`, () => '/bin/sleep 600');
  stage.addUnit('broken.service', () => '/bin/sh -c "sleep 1; exit 1"');
  rmSync(join(stage.hostDirectory('b'), 'half.service'));
  commitWith('bot');
  run();
  await until('a ready group', isReady);

  commitWith('bot', 'missing');
  assert.match(
    await sync(1),
    /^The commit is stored, but a program cannot run.*missing\.service is not installed/,
  );
  commitWith('bot', 'half');
  assert.match(await sync(1), /half\.service is not installed on b/);
  commitWith('bot', 'broken');
  assert.match(await sync(1), /a program cannot run.*broken\.service/);
  commitWith('bot', 'second');
  assert.equal(await sync(), 'In force. a is primary.');
});

test('a finding that only setup can mend is a refusal, unless no commit causes it', () => {
  const verdictOn = (reason: string) => {
    const finding = { reason, subject: 'a', severity: 'warning', message: 'Run it.' } as const;
    const status = {
      findings: [{ ...finding, remedies: [understudy({}, 'setup')] }],
      conditions: [{ type: 'UnitsPlaced', status: 'True' }],
    } as Status;
    return new ProgramWatch().note(status, 0, 0);
  };
  assert.partialDeepStrictEqual(verdictOn('UnitNotSetUp'), { code: 3, document: { needsSetup: true } });
  assert.equal(verdictOn('script'), true);
});
