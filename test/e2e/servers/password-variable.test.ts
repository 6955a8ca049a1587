/** The steps that `rotate-password` prints for a password in an environment variable, followed as printed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ControllerProcess, runCommand } from '../../support/controller/controller-process.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';

test('the steps for a password in a variable keep data, writes and failover, also after restarts', async (t) => {
  const [first, second] = ['first-password', 'second-password'];
  const server = { password: first, save: '3600 1', settings: { 'repl-diskless-sync-delay': '0' } };
  const stage = new RedisStage({ server });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.fill(2_000);
  let env: NodeJS.ProcessEnv = { REDIS_PASSWORD: first };
  const command = (...args: string[]) => runCommand(['--file', stage.file, ...args], { env });
  const writeGroup = (more: object = {}) =>
    stage.writeGroup({
      redis: { auth: { passwordFrom: { env: 'REDIS_PASSWORD' }, ...more } },
      failover: { fencing: 'BestEffort', stoppedGraceSeconds: 0 },
    });
  const startController = async () => {
    await stage.killController('SIGTERM');
    stage.controllers.push(
      new ControllerProcess(['run', '--file', stage.file, '--probe-ms', '200'], { env }),
    );
  };
  writeGroup();
  await startController();
  await stage.untilReady();

  const { err: steps } = await command('rotate-password');
  const [, former = ''] = /Set spec\.redis\.auth\.formerPasswordFrom to \{env: (\w+)\}/.exec(steps) ?? [];
  assert.match(steps, new RegExp(`current password in \\$${former} and the new one in \\$REDIS_PASSWORD`));
  writeGroup({ formerPasswordFrom: { env: former } });
  env = { REDIS_PASSWORD: second, [former]: first };
  await startController();
  await stage.untilStatus('both passwords', (status) => status.passwordRotation?.formerUntil !== undefined);
  await stage.a.fill(1, { prefix: 'with-first' });
  assert.match((await command('rotate-password', '--show')).out, /The new one is in \$REDIS_PASSWORD/);

  for (const node of stage.nodes) node.password = second;
  await stage.b.restart();
  await stage.untilReady();
  const finished = await command('rotate-password', '--finish');
  assert.equal(finished.code, 0, finished.err);

  writeGroup();
  env = { REDIS_PASSWORD: second };
  await stage.killController('SIGTERM');
  for (const node of stage.nodes) await node.restart();
  await startController();
  await stage.b.untilLinked();
  await stage.untilReady();
  await assert.rejects(stage.a.call('AUTH', first), /WRONGPASS/);
  await stage.a.fill(1, { prefix: 'with-second' });
  await stage.untilStatus('the standby to be seen in sync', ({ nodes }) => nodes?.[1]?.inSync);
  await stage.a.kill();
  await stage.untilPrimary(stage.b);
  assert.equal(await stage.b.keys(), 2_002);
});
