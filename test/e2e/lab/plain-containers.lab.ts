/** Programs in containers whose units know nothing of Understudy, with Docker, Compose and Podman. Needs root. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { parseDocument } from 'yaml';
import { until } from '../../support/redis/until.ts';
import { importBot, installEngines } from './container-engines.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('plain');
const [first, second, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [first, second];
const file = '/var/lib/understudy-controller/bots.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const onBoth = (script: string, input = '') => Promise.all(nodes.map((node) => on(node, script, input)));
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);
const slowly = { everyMs: 1_000, timeoutMs: 180_000 };

/** As PID 1 it gets no SIGTERM. The hosts share their uptime. */
const bot = 'while :; do read -r now _ </proc/uptime; echo "$now" >>/log; /bin/sleep 0.5; done';
const options = (name: string): string => `--network host -v /var/log/${name}:/log bot`;
const docker = '/usr/bin/docker';
const units = {
  unnamed: `ExecStart=${docker} run --rm ${options('unnamed')}`,
  followed: `ExecStartPre=-${docker} rm -f %N
ExecStartPre=${docker} run -d --name %N ${options('followed')}
ExecStart=${docker} logs -f %N`,
  attached: `ExecStart=${docker} start -a %N`,
  scripted: 'ExecStart=/bin/sh /opt/start.sh',
  composed: `Type=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/opt\nExecStart=${docker} compose up -d`,
  podman: `ExecStart=/usr/bin/podman run --rm ${options('podman')}`,
};
const bots = Object.keys(units);
const script = `NAME=scripted
docker rm -f "$NAME"
docker run -d --name "$NAME" ${options('scripted')}
exec sleep infinity`;
const composeFile = `services:
  bot:
    image: bot
    network_mode: host
    volumes: [/var/log/composed:/log]
    deploy: {restart_policy: {condition: any}}`;

const uptime = (): number => Number.parseFloat(readFileSync('/proc/uptime', 'utf8'));
/** The uptimes at which the bot has worked on the node. */
const ticks = (node: string, name: string, since = 0): number[] =>
  readFileSync(join(lab.disk(node), 'var/log', name), 'utf8')
    .split('\n')
    .map((line) => Number.parseFloat(line))
    .filter((at) => at > since);

async function untilWorking(node: string): Promise<void> {
  const since = uptime();
  const isWorking = (name: string): boolean => ticks(node, name, since).length > 4;
  await until(`all work on ${node}`, async () => bots.every(isWorking), slowly).catch(async (cause) => {
    const idle = bots.filter((name) => !isWorking(name));
    throw new Error(`${idle} do not work: ${await understudy('status || :')}`, { cause });
  });
}

let moves = 0;
async function assertMoves(to: string, move: () => Promise<unknown>): Promise<void> {
  await untilProtected();
  moves++;
  await move();
  await untilWorking(to);
}

/** Copies that work side by side take turns twice a second. A move takes one turn. */
function assertNoOverlap(): void {
  for (const name of bots) {
    const all = nodes
      .flatMap((node) => ticks(node, name).map((at) => ({ node, at })))
      .sort((a, b) => a.at - b.at);
    const turns = all.filter(({ node }, index) => index > 0 && node !== all[index - 1]?.node);
    assert.ok(turns.length <= moves, `${name} changed nodes ${turns.length} times, in ${moves} moves`);
  }
}

async function untilProtected(): Promise<void> {
  const isProtected = async (): Promise<boolean> => {
    const { conditions } = JSON.parse(
      await on(controller, `cat ${file.replace('yaml', 'status.json')}`),
    ).status;
    const met = conditions.flatMap((one: Record<string, string>) => (one.status === 'True' ? one.type : []));
    return met.includes('Ready') && met.includes('FailoverReady');
  };
  await until('the group is protected', isProtected, slowly).catch(async (cause) => {
    throw new Error(await understudy('status || :'), { cause });
  });
}

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot);
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  for (const [name, lines] of Object.entries(units))
    await onBoth(
      `touch /var/log/${name}; cat >/etc/systemd/system/${name}.service`,
      `[Unit]\nAfter=docker.service\n[Service]\nTimeoutStopSec=2\n${lines}\n`,
    );
  await onBoth('cat >/opt/start.sh', script);
  await onBoth('cat >/opt/compose.yaml', composeFile);
  await onBoth(`systemctl daemon-reload
    docker create --name attached --restart always ${options('attached')}
    docker run -d --name bystander --restart always --network host bot /bin/sleep infinity`);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await understudy(`setup ${nodes.join(' ')} --name bots --yes`);
  const group = parseDocument(await on(controller, `cat ${file}`));
  group.setIn(
    ['spec', 'units'],
    bots.map((name) => ({ name: `${name}.service` })),
  );
  group.setIn(['spec', 'failover', 'leaseSeconds'], 15);
  group.setIn(['spec', 'failover', 'cooldownSeconds'], 0);
  await on(controller, `cat >${file}.new; mv ${file}.new ${file}`, String(group));
  assert.doesNotMatch(await understudy('setup --yes'), /runs a container/);
  await untilWorking(first);
});
afterEach(assertNoOverlap);
after(() => lab.clean());

test('no container outlives its unit in a switchover', async () => {
  await assertMoves(second, () => understudy(`switchover ${second}`));
});

test('a container whose restart policy was taken from the engine is still restarted', async () => {
  await on(second, "kill -KILL $(docker inspect -f '{{.State.Pid}}' opt-bot-1)");
  await untilWorking(second);
});

test('no container outlives a crash of Redis', async () => {
  await assertMoves(first, () => on(second, 'systemctl kill --signal KILL redis-server'));
});

test('no container outlives an expired lease, even if the engine hangs', async () => {
  await assertMoves(second, async () => {
    await on(first, 'systemctl kill --signal STOP --kill-whom main docker');
    await lab.cut(first);
  });
  await lab.heal(first);
  await on(first, 'systemctl kill --signal CONT --kill-whom main docker');
  await untilProtected();
});

test('no restart policy starts a container when its node boots after a power loss', async () => {
  await assertMoves(first, () => lab.kill(second));
  await lab.boot(second);
  await on(second, 'systemctl start docker');
  await untilProtected();
});

test('a container of no unit has kept running, with its restart policy', async () => {
  const state = "docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' bystander";
  assert.deepEqual(await onBoth(state), ['true always', 'true always']);
});
