import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { NodeStage } from './node-stage.ts';

interface Start {
  readonly config?: readonly string[];
  /** What `ss` calls the process. */
  readonly name?: string;
  /** false: the unit runs other programs too, as a supervisor does. */
  readonly hasOwnUnit?: boolean;
}

/** Surveys a machine with a real Redis, and a real Sentinel that monitors it. */
async function machine(t: TestContext, { config = [], name = 'redis-server', hasOwnUnit = true }: Start) {
  const redis = await RedisServer.start({ password: '' });
  t.after(() => redis.stop());
  const sentinel = await RedisServer.start({
    password: '',
    mode: 'sentinel',
    config: [...config, `sentinel monitor shop ${redis.host} ${redis.port} 1`],
  });
  t.after(() => sentinel.stop());
  const stage = await NodeStage.set(['dash']);
  t.after(() => stage.strike());
  const listeners = [];
  for (const [{ pid, port }, process, unit] of [
    [redis, 'redis-server', 'redis-server.service'],
    [sentinel, name, 'watcher.service'],
  ] as const) {
    await stage.put(`root/proc/${pid}/cmdline`, await readFile(`/proc/${pid}/cmdline`, 'utf8'));
    await stage.put(`root/proc/${pid}/cgroup`, `0::/system.slice/${unit}\n`);
    listeners.push(`LISTEN 0 1 127.0.0.1:${port} *:* users:(("${process}",pid=${pid},fd=6))`);
  }
  await stage.command('ss', `#!/bin/sh\necho '${listeners.join('\n')}'`);
  const [pid, start] = hasOwnUnit ? [sentinel.pid, 'redis-server /s.conf --sentinel'] : [1, 'supervisord'];
  await stage.command(
    'systemctl',
    `#!/bin/sh\ncase $* in *MainPID*watcher*) echo ${pid} ;; *ExecStart*watcher*) echo '{ argv[]=${start} ; }' ;; esac`,
  );
  await stage.useReal('redis-cli');
  const reported = async (word: string, port = '-'): Promise<string[]> =>
    (await stage.survey(['redis', port, 'salt'])).stdout.match(new RegExp(`(?<=^${word} ).*`, 'gm')) ?? [];
  return { redis, sentinel, told: reported };
}

for (const [how, start] of Object.entries<Start>({
  'as redis-server --sentinel': {},
  'as redis-sentinel': { name: 'redis-sentinel' },
  'without a process title': { config: ['set-proc-title no'] },
  'with a title that hides its mode': { config: ['proc-title-template "watcher {port}"'] },
}))
  test(`a Sentinel that was started ${how} is no Redis, and is named by its unit`, async (t) => {
    const { redis, told } = await machine(t, start);
    assert.deepEqual([await told('port'), await told('sentinel')], [[`${redis.port}`], ['watcher.service']]);
  });

test('a Sentinel under a supervisor is no Redis, and the supervisor is no Sentinel', async (t) => {
  const { redis, told } = await machine(t, { hasOwnUnit: false });
  assert.deepEqual([await told('port'), await told('sentinel')], [[`${redis.port}`], []]);
});

test("a Sentinel's port that is asked for tells its mode", async (t) => {
  const { sentinel, told } = await machine(t, {});
  assert.match((await told('info', `${sentinel.port}`)).join(), /_mode:sentinel/);
});

test("a Sentinel's connections are told apart from those of clients", async (t) => {
  const { redis, told } = await machine(t, {});
  const clients = () => redis.withClient((client) => client.call('CLIENT', 'LIST'));
  await until('both links', async () => String(await clients()).match(/name=sentinel-/g)?.length === 2);
  const port = `${redis.port}`;
  assert.equal((await told('sentinel-link', port)).length, 2);
  assert.doesNotMatch((await told('client', port)).join(), /sentinel/);
});
