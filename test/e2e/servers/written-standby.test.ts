import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { advising, paste } from '../../checkers/advice/shell.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

test('a client that keeps writing to the standby is reported, and the advised command lists it', async (t) => {
  const stage = new RedisStage({ server: { password: '' }, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  stage.writeGroup();
  stage.startController();
  await stage.untilReady();
  const repeated = ['-p', String(stage.b.endpoint.port), '-r', '-1', '-i', '0.2', 'incr', 'orders'];
  const writer = spawn('redis-cli', repeated, { stdio: 'ignore' });
  t.after(() => writer.kill());
  const { subject, remedies = [] } = await stage.until(
    'the finding',
    (status) => advising('StandbyGetsWrites', status),
    { timeoutMs: 90_000, everyMs: 200 },
  );
  assert.equal(subject, 'b');
  assert.match((await stage.command('status')).out, /keeps writing to the standby b/);
  assert.match(await paste(remedies.map(printed).join(), {}, stage.folder), /cmd=incr/);
});
