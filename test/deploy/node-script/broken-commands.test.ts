import { spawn } from 'node:child_process';
import { mkdir, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { group, NodeStage, shells } from './node-stage.ts';

const unit = 'bot@1.service';
const redisUnit = 'redis-server.service';
const run = `root/run/understudy/${group}`;
const cgroup = `root/sys/fs/cgroup/system.slice/system-bot.slice/${unit}/worker`;

/** The hanging one ignores SIGTERM, and its child holds its output open until the stage is removed. */
const faults = {
  fails: '#!/bin/sh\nexit 1\n',
  hangs: `#!/bin/sh\ntrap '' TERM\n(while [ -e "$0" ]; do /bin/sleep 1; done)\nexit 1\n`,
};

/** A real Redis, a real clock, and a program that ignores SIGTERM, on a node whose lease has expired. */
async function expiredNode(t: TestContext, shell: readonly string[]) {
  const [stage, redis] = await Promise.all([NodeStage.set(shell), RedisServer.start()]);
  const bot = spawn('sh', ['-c', "trap '' TERM; read -r _"]);
  let watchdog: Promise<unknown> | undefined;
  t.after(async () => {
    bot.kill('SIGKILL');
    await rm(join(stage.folder, run, 'terms'));
    await rm(join(stage.root, 'sys'), { recursive: true });
    await Promise.race([watchdog, delay(20_000, undefined, { ref: false })]);
    await Promise.all([stage.strike(), redis.stop()]);
  });
  for (const file of ['stubs/sleep', 'root/proc/uptime']) await rm(join(stage.folder, file));
  await symlink('/proc/uptime', join(stage.root, 'proc/uptime'));
  await mkdir(join(stage.root, 'bin'));
  await symlink('/bin/bash', join(stage.root, 'bin/bash'));
  await stage.useReal('redis-cli');
  await stage.unit(unit, 'active');
  await stage.put(`${cgroup}/cgroup.procs`, `${bot.pid}\n`);
  await stage.put(`${run}/terms`, `ab 1 ${redis.port} - ${unit}\n`);
  await stage.put(`${run}/lease`, '1\n');
  await stage.put(`${run}/login`, `default\n${redis.password}\n`);
  await stage.put(`${run}/permits/${unit}`, '');
  await stage.unit(redisUnit, 'active', { MainPID: String(redis.pid) });
  await stage.put(`root/sys/fs/cgroup/system.slice/${redisUnit}/cgroup.procs`, `${redis.pid}\n`);
  await stage.put(`${run}/redis-unit`, `${redisUnit}\n`);
  const admin = await redis.admin();
  const fenced = async (how: 'closed' | 'stopped'): Promise<void> => {
    watchdog = stage.run(['watch', group]);
    await until('the program is killed', async () => bot.signalCode === 'SIGKILL', { timeoutMs: 30_000 });
    await stage.put(`${cgroup}/cgroup.procs`, '');
    const isClosed = async () => (await admin.set('key', '1').catch(String)).includes('NOREPLICAS');
    const isStopped = async () => redis.pid === undefined;
    await until(`Redis is ${how}`, how === 'closed' ? isClosed : isStopped, { timeoutMs: 30_000 });
  };
  return { stage, fenced };
}

for (const shell of shells)
  describe(`the watchdog closes or stops Redis and kills the program, in ${shell.join(' ')}`, {
    concurrency: 4,
  }, () => {
    for (const [fault, text] of Object.entries(faults)) {
      for (const command of ['systemctl', 'redis-cli', 'timeout', 'sleep', 'tail', 'rm', 'renice'])
        it(`when ${command} ${fault}`, async (t) => {
          const { stage, fenced } = await expiredNode(t, shell);
          await stage.command(command, text);
          await fenced(command === 'redis-cli' ? 'stopped' : 'closed');
        });

      it(`when every command in its PATH ${fault}`, async (t) => {
        const { stage, fenced } = await expiredNode(t, shell);
        for (const command of 'systemctl redis-cli timeout sleep tail rm mkdir hostname getent'.split(' '))
          await stage.command(command, text);
        await fenced('stopped');
      });
    }

    it('when it cannot write its state', async (t) => {
      const { stage, fenced } = await expiredNode(t, shell);
      for (const file of ['state', 'refusing', 'refusal', 'ended', 'started'])
        await mkdir(join(stage.folder, run, file));
      await fenced('closed');
    });
  });
