import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { isReady, RedisStage } from '../../../support/redis/redis-stage.ts';

/** Two servers without a config file. The second starts as a replica. */
async function staged(t: TestContext, save: string) {
  const settings = { 'repl-diskless-sync-delay': '0' };
  const stage = new RedisStage({ server: { mode: 'no config file', password: '', save, settings } });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  const adopt = async (): Promise<{ said: string; isPaused: boolean }> => {
    rmSync(stage.file, { force: true });
    const { out } = await stage.command(
      'adopt',
      ...stage.nodes.map(({ port }) => `redis://127.0.0.1:${port}`),
    );
    return {
      said: out.replace(/\s+/g, ' '),
      isPaused: /paused: true/.test(readFileSync(stage.file, 'utf8')),
    };
  };
  return { stage, adopt };
}

test('a standby that starts as a replica pauses the group, and after the step a reboot loses nothing', async (t) => {
  const { stage, adopt } = await staged(t, '3600 1');
  const { a, b } = stage;
  await a.call('SET', 'before', 1);
  const { said, isPaused } = await adopt();
  assert.ok(isPaused, said);

  writeFileSync(b.configFile, readFileSync(b.configFile, 'utf8').replace(/^replicaof .*$/m, ''));
  await b.restart();
  const [command = '', ...args] = /REPLICAOF \S+ \d+/.exec(said)?.[0].split(' ') ?? [];
  await b.call(command, ...args);
  await b.untilLinked();
  assert.equal((await adopt()).isPaused, false);

  stage.startController();
  await stage.untilStatus('a ready group', isReady);
  await a.kill('SIGTERM');
  await stage.untilStatus('the failover', ({ currentPrimary }) => currentPrimary === 'node-2');
  await stage.until('a write', () => b.call('SET', 'after', 1).catch(() => undefined));
  await stage.killController('SIGTERM');
  await b.kill('SIGTERM');
  for (const server of [a, b]) await server.start();
  stage.startController();
  await stage.until('the write on the old primary', () => a.call('GET', 'after').catch(() => undefined));
  assert.equal(await b.call('EXISTS', 'before', 'after'), 2);
});

test('a cache is not paused, since a restart empties it in any role', async (t) => {
  const { adopt } = await staged(t, '');
  assert.equal((await adopt()).isPaused, false);
});
