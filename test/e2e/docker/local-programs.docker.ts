/** A local host's programs in containers of a real engine. Their units know nothing of Understudy. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import { LocalHost } from '../../../controller/adapters/hosts/local/local-host.ts';
import { unitsOn } from '../../../reconcilers/facts/observation.ts';
import { until } from '../../support/redis/until.ts';

const sh = (script: string): string => execFileSync('bash', ['-ec', script], { encoding: 'utf8' }).trim();
const running = (): string[] => sh("docker ps --filter ancestor=sleeper --format '{{.Names}}'").split('\n');
const bot = 'bot.service';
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
  const connect = () => new LocalHost({ directory, units: [bot], redisUnit: 'redis.service' });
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
  return { host, connect };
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
    assert.equal(sh(`${policies} | grep -c always`), '1');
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

test('a Redis below a shell outlasts the program whose script has started it', async (t) => {
  t.after(() => sh('docker rm -f cache'));
  const cache =
    "docker run -d --name cache --restart always --network none redis:stand-in sh -c 'redis-server; :'";
  const { host } = await hostRunning(t, `${cache}\nexec docker run --rm ${program}`);
  assert.deepEqual(await host.stopUnits([bot], 1), { kind: 'done' });
  assert.equal(
    sh("docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' cache"),
    'true always',
  );
});
