/** A local host's programs in containers of a real engine. Their units know nothing of Understudy. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import { releaseContainers } from '../../../controller/adapters/hosts/local/container-record.ts';
import { LocalHost } from '../../../controller/adapters/hosts/local/local-host.ts';
import { UnitFolder } from '../../../controller/adapters/hosts/local/unit-folder.ts';
import { unitsOn } from '../../../reconcilers/facts/observation.ts';
import { until } from '../../support/redis/until.ts';

const sh = (script: string): string => execFileSync('bash', ['-ec', script], { encoding: 'utf8' }).trim();
const running = (): string[] => sh("docker ps --filter ancestor=sleeper --format '{{.Names}}'").split('\n');
const bot = 'bot.service';
const redis = { host: '127.0.0.1', port: 7001 };
const slowly = { everyMs: 250, timeoutMs: 60_000 };
/** As PID 1 it gets no SIGTERM. */
const program = '--network none sleeper /bin/sleep 1000';
const composeFile = `services:
  bot: {image: sleeper, network_mode: none, command: /bin/sleep 1000, deploy: {restart_policy: {condition: any}}}`;

before(() => {
  sh(
    `{ echo /bin/sleep; ldd /bin/sleep | grep -oP '\\s\\K/\\S+'; } | tar -chT - 2>/dev/null | docker import - sleeper`,
  );
});

async function hostRunning(t: TestContext, script: string, ...settings: string[]) {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'understudy-local-')));
  const variables = ['PATH', 'DOCKER_HOST', 'DOCKER_CONFIG'].map(
    (name) => `${name}=${process.env[name] ?? ''}`,
  );
  const lines = [
    `ExecStart=/bin/sh ${directory}/start.sh`,
    `WorkingDirectory=${directory}`,
    'TimeoutStopSec=1',
    ...settings,
  ];
  writeFileSync(
    join(directory, bot),
    ['[Service]', ...lines, `Environment=${variables.join(' ')}`].join('\n'),
  );
  writeFileSync(join(directory, 'start.sh'), script);
  writeFileSync(join(directory, 'compose.yaml'), composeFile);
  const connect = () =>
    new LocalHost({ directory, units: [bot], redisUnit: 'redis.service', redis, peerPorts: [7002] });
  const host = connect();
  t.after(() => {
    host.close();
    sh('docker rm -f $(docker ps -aq --filter ancestor=sleeper)');
    rmSync(directory, { recursive: true, maxRetries: 10 });
  });
  sh(`docker run -d --name bystander --restart always --network none sleeper /bin/sleep 2000`);
  await host.startUnits([bot], 1);
  const isRunning = async () => (await host.observe()).state === 'answers' && running().length === 2;
  await until('the container runs', isRunning, slowly);
  return { host, connect, place: new UnitFolder(directory).place(bot) };
}

const scripts = {
  'docker run without a name': `exec docker run --rm ${program}`,
  'docker run -d and docker logs -f': `docker run -d --name bot ${program}\nexec docker logs -f bot`,
  'docker run -d and sleep': `NAME=bot\ndocker run -d --name "$NAME" ${program}\nexec sleep 1000`,
  'docker start -a': `docker create --name bot --restart always ${program}\ndocker start -a bot`,
  'docker compose up': 'docker compose up',
  'docker compose up -d': 'docker compose up -d\nsleep 1000',
};

for (const [name, script] of Object.entries(scripts))
  test(`a stop ends the container of ${name}, and no other`, async (t) => {
    const { host } = await hostRunning(t, script);
    assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
    assert.deepEqual(running(), ['bystander']);
    const policies =
      "docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' $(docker ps -aq --filter ancestor=sleeper)";
    // Compose may stop its container before the host has seen it run. The check of stopped containers covers that.
    const hasLostPolicy = async () =>
      (await host.observe()).state === 'answers' && sh(`${policies} | grep -c always`) === '1';
    await until('only the bystander has its policy', hasLostPolicy, slowly);
  });

test('a unit whose client has crashed is not stopped while its container runs, for the next controller either', async (t) => {
  const { host, connect } = await hostRunning(t, scripts['docker run -d and docker logs -f']);
  await host.kill([bot], 1);
  const next = connect();
  t.after(() => next.close());
  await until('it is left over', async () => unitsOn(await next.observe())[0]?.endedAs !== undefined, slowly);
  assert.deepEqual(await next.stopUnits([bot], 1), { kind: 'done' });
  assert.deepEqual(running(), ['bystander']);
});

test("a command in another's container leaves that running, and is no proof of a stop until it ends", async (t) => {
  sh(`docker run -d --name shared ${program}`);
  const { host } = await hostRunning(t, 'exec docker exec shared /bin/sleep 3000');
  const pid = () => sh("pgrep -xf '/bin/sleep 3000' || :");
  await until('the command runs', async () => pid() !== '', slowly);
  assert.match(JSON.stringify(await host.stopUnits([bot], 1)), /still runs in the container shared/);
  process.kill(Number(pid()));
  await until('it has stopped', async () => (await host.stopUnits([bot], 1)).kind === 'done', slowly);
  assert.deepEqual(running().sort(), ['bystander', 'shared']);
});

test('a restart of the unit ends the unnamed container that its killed client has left', async (t) => {
  const { host } = await hostRunning(
    t,
    scripts['docker run without a name'],
    'Restart=always',
    'RestartSec=3',
  );
  const earlier = running().find((name) => name !== 'bystander') ?? '';
  await host.kill([bot], 1);
  await until(
    'the earlier container is replaced',
    async () => {
      await host.observe();
      return running().length === 2 && !running().includes(earlier);
    },
    slowly,
  );
  assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
});

const stateOf = (name: string): string =>
  sh(`docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' ${name}`);

test('a container that is created while its unit is down loses its restart policy', async (t) => {
  const { host, connect, place } = await hostRunning(t, scripts['docker start -a']);
  assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
  sh(`docker rm bot; docker create --name bot --restart unless-stopped ${program}`);
  const next = connect();
  t.after(() => next.close());
  assert.deepEqual(await next.containerUnits([bot]), [
    { unit: bot, kind: 'stopped', container: 'bot', client: ['docker'], isOwn: true },
  ]);
  await until(
    'the policy is taken',
    async () => (await next.observe()) && stateOf('bot') === 'false no',
    slowly,
  );
  assert.match((await releaseContainers([place], false)).join(), /update --restart=unless-stopped bot$/);
  assert.equal(stateOf('bystander'), 'true always');
});

test('a teardown gives the restart policy back on the primary, and only names it on a standby', async (t) => {
  const { host, place } = await hostRunning(
    t,
    `exec docker run --name bot --restart on-failure:3 ${program}`,
  );
  await until(
    'the policy is taken',
    async () => (await host.observe()) && stateOf('bot') === 'true no',
    slowly,
  );
  assert.match((await releaseContainers([place], false)).join(), /update --restart=on-failure:3 bot$/);
  assert.equal(stateOf('bot'), 'true no');
  assert.deepEqual(await releaseContainers([place], true), [
    'restored the restart policy on-failure:3 of the container bot',
  ]);
  assert.equal(stateOf('bot'), 'true on-failure');
});

/** Runs a program whose script also starts a Redis below a shell for each of the options, and waits for them. */
async function hostWithRedis(t: TestContext, servers: Readonly<Record<string, string>>): Promise<LocalHost> {
  t.after(() => sh(`docker rm -f ${Object.keys(servers).join(' ')}`));
  const starts = Object.entries(servers).map(
    ([name, options]) =>
      `docker run -d --name ${name} --restart always ${options} redis:stand-in sh -c 'redis-server --port \${P:-6379}; :'`,
  );
  const { host } = await hostRunning(t, [...starts, `exec docker run --rm ${program}`].join('\n'));
  const hasStarted = (name: string): boolean => sh(`docker logs ${name}`).includes('Ready to accept');
  await until('Redis has started', async () => Object.keys(servers).every(hasStarted), slowly);
  return host;
}

for (const [how, options] of Object.entries({
  publishes: '-p 7001:6379',
  'listens on': '--network host -e P=7001',
}))
  test(`a stop ends the program's own Redis, but not the one that ${how} the group's port`, async (t) => {
    const host = await hostWithRedis(t, { group: options, peer: '-p 7002:6379', cache: '-p 7003:6379' });
    assert.deepEqual(await host.containerUnits([bot]), []);
    assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
    assert.deepEqual(['group', 'peer', 'cache'].map(stateOf), ['true always', 'true always', 'false no']);
  });

test("a Redis that may be the group's is left running, and the stop has no proof until it has ended", async (t) => {
  const host = await hostWithRedis(t, { unknown: '--network none' });
  assert.deepEqual(await host.containerUnits([bot]), [{ unit: bot, kind: 'redis' }]);
  assert.match(
    JSON.stringify(await host.stopUnits([bot], 1)),
    /unknown runs a Redis that may be the group's/,
  );
  assert.deepEqual([stateOf('unknown'), running()], ['true always', ['bystander']]);
  sh('docker kill unknown');
  assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
});
