/**
 * A program in a Compose project that also has a private cache and, on one node, the group's Redis. The program's
 * container runs a Redis of its own too. Needs root.
 */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { parseDocument } from 'yaml';
import { until } from '../../support/redis/until.ts';
import { areTrue } from '../scenarios/installation.ts';
import { importBot, importRedisBot, installEngines } from './container-engines.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';
import { TickLogs } from './tick-logs.ts';

const lab = temporaryLab('composed');
const [native, composed, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [native, composed];
const file = '/var/lib/understudy-controller/bots.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);
const logs = new TickLogs(lab, nodes, ['bot']);

const bot = `/bin/redis-server --port 6391 --save '' &
while :; do read -r now _ </proc/uptime; echo "$now" >>/log; /bin/sleep 0.3; done`;
const common = 'image: redis-bot, network_mode: host';
const composeFile = `services:
  bot: {${common}, restart: always, command: /bin/bash /bot.sh, volumes: [/var/log/bot:/log]}
  cache: {${common}, restart: 'on-failure:3', command: /bin/redis-server --port 6392}`;
const redisService = `
  redis:
    {${common}, restart: unless-stopped, command: /bin/redis-server /etc/redis/redis.conf --daemonize no,
     volumes: [/etc/redis:/etc/redis, /var/lib/redis:/var/lib/redis, /var/log/redis:/var/log/redis]}`;
const unit = (lines: string): string =>
  `[Unit]\nAfter=docker.service\n[Service]\nWorkingDirectory=/opt\nTimeoutStopSec=15\n${lines}\n`;

/** Whether each container runs, and its restart policy. */
const containersOn = async (node: string): Promise<string[]> => {
  const format =
    '{{.Name}} {{.State.Running}} {{.HostConfig.RestartPolicy.Name}} {{.HostConfig.RestartPolicy.MaximumRetryCount}}';
  return (await on(node, `docker inspect -f '${format}' $(docker ps -aq) | sort`)).split('\n');
};
const stopped = ['/opt-bot-1 false no 0', '/opt-cache-1 false no 0'];
const groupsRedis = '/opt-redis-1 true unless-stopped 0';

async function untilProtected(): Promise<void> {
  const isProtected = async (): Promise<boolean> => {
    const { status } = JSON.parse(await on(controller, `cat ${file.replace('yaml', 'status.json')}`));
    return areTrue(status, 'Ready', 'FailoverReady');
  };
  await until('the group is protected', isProtected, { everyMs: 1_000, timeoutMs: 180_000 }).catch(
    async (cause) => {
      throw new Error(await understudy('status || :'), { cause });
    },
  );
}

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot);
    await importRedisBot(lab, node);
    await on(
      node,
      'touch /var/log/bot; cat >/opt/compose.yaml',
      composeFile + (node === composed ? redisService : ''),
    );
    const start = 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/usr/bin/docker compose up -d';
    await on(node, 'cat >/etc/systemd/system/bot.service; systemctl daemon-reload', unit(start));
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await understudy(`setup ${nodes.join(' ')} --name bots --yes`);
  await on(controller, 'systemctl stop understudy');
  await on(
    composed,
    `systemctl stop redis-server; cat >/etc/systemd/system/redis-server.service
    systemctl daemon-reload; systemctl start redis-server`,
    unit('ExecStart=/usr/bin/docker compose up redis'),
  );
  const group = parseDocument(await on(controller, `cat ${file}`));
  group.setIn(['spec', 'units'], [{ name: 'bot.service' }]);
  group.setIn(['spec', 'failover'], { cooldownSeconds: 0 });
  await on(controller, `cat >${file}; systemctl start understudy`, String(group));
  assert.doesNotMatch(await understudy('setup --yes'), /runs a container/);
  await logs.untilWorking(native);
});
afterEach(() => logs.assertNoOverlap());
after(() => lab.clean());

test("containers with a Redis of their own follow a crash of the group's", async () => {
  await untilProtected();
  await logs.assertMoves(composed, () => on(native, 'systemctl kill --signal KILL redis-server'));
  assert.deepEqual(await containersOn(native), stopped);
});

test("the group's Redis outlasts a stop of the program in whose project it is", async () => {
  await untilProtected();
  assert.doesNotMatch(await understudy('doctor || :'), /runs a container/);
  const pid = () => on(composed, "docker inspect -f '{{.State.Pid}}' opt-redis-1");
  const earlier = await pid();
  await logs.assertMoves(native, () => understudy(`switchover ${native}`));
  assert.deepEqual(await containersOn(composed), [...stopped, groupsRedis]);
  assert.equal(await pid(), earlier);
});

test("a slow teardown keeps the programs, gives their policies back, and names the standby's containers", async () => {
  await untilProtected();
  // Together, the uninstaller's reloads of systemd then outlast the lease.
  await on(native, 'install -D /dev/stdin /etc/systemd/system-generators/slow', '#!/bin/sh\nsleep 7\n');
  const text = await understudy('teardown --yes');
  const working = ['/opt-bot-1 true always 0', '/opt-cache-1 true on-failure 3'];
  assert.deepEqual(await containersOn(native), working);
  assert.deepEqual(await containersOn(composed), [...stopped, groupsRedis]);
  const advice = text.match(/docker update .*/g) ?? [];
  await on(composed, advice.join('\n'));
  const restored = working.map((line) => line.replace('true', 'false'));
  assert.deepEqual(await containersOn(composed), [...restored, groupsRedis]);
});
