/** The guide's recipe for programs in containers, with Docker, Compose and Podman under systemd. Needs root. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { parse, parseDocument } from 'yaml';
import type { Status } from '../../../crd/status.ts';
import { until } from '../../support/redis/until.ts';
import { importBot, installEngines } from './container-engines.ts';
import { guide } from './page-blocks.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';
import { TickLogs } from './tick-logs.ts';

const lab = temporaryLab('containers');
const [first, second, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [first, second];
const file = '/var/lib/understudy-controller/bots.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const onBoth = (script: string, input = '') => Promise.all(nodes.map((node) => on(node, script, input)));
/** Returns what the command prints, in one line. */
const understudy = async (args: string): Promise<string> =>
  (await on(controller, `exec 2>&1; understudy ${args}`)).replaceAll(/\s+/g, ' ');
const slowly = { everyMs: 500, timeoutMs: 180_000 };

const gateLine = /^\| shell \| `(.*)` \|$/m.exec(guide('programs'))?.[1];
/** Unless it is the warm bot, it ignores SIGTERM, so that every stop times out. The hosts share their uptime. */
const bot = (version: string): string => `[ "$NAME" = warm-bot ] || trap '' TERM
[ "$NAME" = compose-bot ] || exec 3<>/dev/tcp/127.0.0.1/6379
${gateLine}
while :; do read -r now _ </proc/uptime; echo "$now ${version}" >>/log; /bin/sleep 0.1; done`;

const printed = /```ini\n(# \S+bot.service[\s\S]*?)```/.exec(guide('programs'))?.[1] ?? '';
const recipe = printed
  .replace('--network host', '--network host -e NAME=%N -v /var/log/%N:/log')
  .replace(/TimeoutStopSec=\d+/, 'TimeoutStopSec=2\nRestart=always');
const units = {
  // Without ExecStopPost=, so that only the slice ends this container.
  'compose-bot': recipe.replace(
    /ExecStartPre[\s\S]*ExecStopPost.*/,
    'WorkingDirectory=/opt\nExecStart=/usr/bin/docker compose up --abort-on-container-exit',
  ),
  'docker-bot': recipe,
  'podman-bot': recipe.replace(/\[Unit\][\s\S]*?\n\n/, '').replaceAll('docker', 'podman'),
  'warm-bot': recipe,
};
const bots = Object.keys(units);
const install = (unit: string, text: string) =>
  onBoth(
    `touch /var/log/${unit.split('.')[0]}; cat >/etc/systemd/system/${unit}; systemctl daemon-reload`,
    text,
  );

const composeFile = `services:
  bot:
    image: bot
    network_mode: host
    stop_grace_period: 1h
    cgroup_parent: compose-bot.service.slice
    environment: [NAME=compose-bot, UNDERSTUDY_GATE]
    volumes: [/var/log/compose-bot:/log, /run/understudy-gates:/run/understudy-gates:ro]`;

const logs = new TickLogs(lab, nodes, bots);

const readStatus = async () =>
  JSON.parse(await on(controller, `cat ${file.replace('yaml', 'status.json')}`)).status;
const untilCondition = (type: string, field: string, value: string) =>
  until(
    `${type} has the ${field} ${value}`,
    async () =>
      (await readStatus()).conditions.some(
        (one: Record<string, string>) => one.type === type && one[field] === value,
      ),
    slowly,
  );
async function untilProtected(): Promise<void> {
  await untilCondition('Ready', 'status', 'True');
  await untilCondition('FailoverReady', 'status', 'True');
}

function untilWaiting(node: string, names: readonly string[]): Promise<unknown> {
  const waits = ({ nodes: all }: Status, name: string) =>
    all
      ?.find((one) => one.name === node)
      ?.units?.some((unit) => unit.name === `${name}.service` && unit.state === 'waiting');
  const areWaiting = async (): Promise<boolean> => {
    const status = await readStatus();
    return names.every((name) => waits(status, name));
  };
  return until(`${names} wait on ${node}`, areWaiting, slowly);
}

async function editSpec(changes: Record<string, unknown>): Promise<void> {
  const group = parseDocument(await on(controller, `cat ${file}`));
  for (const [path, value] of Object.entries(changes)) group.setIn(['spec', ...path.split('.')], value);
  await on(controller, `cat >${file}.new; mv ${file}.new ${file}`, String(group));
}
const specUnits = (more: Record<string, object>): object[] =>
  bots.map((name) => ({ name: `${name}.service`, ...more[name] }));
const warm = { standby: 'Warm' };

const sink = `require('http').createServer((request, response) => {
  request.on('data', (data) => fs.appendFileSync('/var/log/notices', data));
  request.on('end', () => fs.appendFile('/var/log/notices', '\\n', () => response.end()));
}).listen(8099, '127.0.0.1')`;
const notices = (pattern: RegExp): string[] =>
  logs.lines(controller, 'notices').filter((line) => pattern.test(line));

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot('v1'));
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  for (const [name, text] of Object.entries(units)) await install(`${name}.service`, text);
  await onBoth('cat >/opt/compose.yaml', composeFile);
  await on(first, `systemctl enable --now ${bots.join(' ')}`);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await on(controller, 'touch /var/log/notices; systemd-run /opt/node/bin/node -e "$(cat)"', sink);
  await logs.untilWorking(first);
});
afterEach(() => {
  logs.assertNoOverlap();
  assert.deepEqual(notices(/Overlapped|run twice|gate/), []);
});
after(() => lab.clean());

test('setup finds the programs that follow the recipe, and does not call the group protected beside one that does not', async () => {
  await on(first, 'docker run -d --name stray --network host bot');
  const text = await understudy(`setup ${nodes.join(' ')} --name bots --yes`);
  await on(first, 'docker rm -f stray');
  assert.deepEqual(parse(await on(controller, `cat ${file}`)).spec.units, specUnits({}));
  assert.match(text, /The container stray on ct100 uses Redis and is tied to no unit/);
  assert.doesNotMatch(text, /is protected/);
});

test('a warm container that cannot see its gate is not started on the standby, until it follows the recipe', async () => {
  await install('warm-bot.service', recipe.replace('--env UNDERSTUDY_GATE', ''));
  await on(controller, 'echo http://127.0.0.1:8099 >/etc/understudy/sink-url');
  await editSpec({
    units: specUnits({ 'warm-bot': warm }),
    'failover.leaseSeconds': 15,
    'failover.cooldownSeconds': 0,
  });
  await understudy('setup --yes');
  await on(first, 'systemctl restart warm-bot');
  await logs.untilWorking(first);
  assert.match(await understudy('status'), /warm-bot.service is cold.*understudy hold warm-bot/);
  await install('warm-bot.service', recipe);
  await on(first, 'systemctl restart warm-bot');
  await untilWaiting(second, ['warm-bot']);
  await editSpec({ notify: [{ webhook: { urlFrom: { file: '/etc/understudy/sink-url' } } }] });
  assert.match(await understudy('setup --yes'), /bots is protected/);
  assert.match(await on(second, 'docker ps'), /warm-bot/);
  assert.deepEqual(logs.ticks(second, 'warm-bot'), []);
});

test('no container outlives a stop that times out in a switchover', async () => {
  await logs.assertMoves(second, () => understudy(`switchover ${second}`));
});

test('the containers follow a crash of Redis', async () => {
  await untilProtected();
  await logs.assertMoves(first, () => on(second, 'systemctl kill --signal KILL redis-server'));
  await untilProtected();
});

test('the containers leave a node that reboots, and only the warm one starts there again', async () => {
  await logs.assertMoves(second, () => lab.shutdown(first));
  await lab.boot(first);
  await untilProtected();
  assert.equal(await on(first, "docker ps --format '{{.Names}}'; podman ps --quiet"), 'warm-bot');
});

test('a rollout is refused for cold containers, and brings warm ones a new image', async () => {
  assert.match(await understudy('rollout || :'), /compose-bot.service.*Warm/);
  await editSpec({ units: specUnits(Object.fromEntries(bots.map((name) => [name, warm]))) });
  assert.match(await understudy('setup --yes'), /bots is protected/);
  assert.match(await understudy('rollout || :'), /has not been seen to read its gate/);
  // The advice of status. A `systemctl restart` would leave the container of compose-bot running.
  for (const name of bots.filter((name) => name !== 'warm-bot'))
    await understudy(`hold ${name}.service && understudy release ${name}.service`);
  await untilWaiting(first, bots);
  await Promise.all(nodes.map((node) => importBot(lab, node, bot('v2'))));
  logs.moves++;
  await logs.assertMoves(second, () => understudy('rollout'));
  for (const node of nodes)
    for (const name of bots) assert.match(logs.lines(node, name).at(-1) ?? '', /v2$/, name);
  await untilProtected();
});

test('so far the changes of primary were notified, and no trouble with a program', () => {
  assert.notDeepEqual(notices(/PrimaryChanged/), []);
  assert.deepEqual(notices(/ProgramTrouble/), []);
});

test('no container outlives an expired lease, even if the engine hangs', async () => {
  await untilProtected();
  await on(second, 'systemctl kill --signal STOP --kill-whom main docker');
  await logs.assertMoves(first, () => lab.cut(second));
  await lab.heal(second);
  await on(second, 'systemctl kill --signal CONT --kill-whom main docker');
  await untilProtected();
});

test('no container comes back when its node boots after a power loss', async () => {
  await logs.assertMoves(second, () => lab.kill(first));
  await lab.boot(first);
  await on(first, 'systemctl start docker');
  await untilProtected();
});

test('a hold ends the container, and a release starts it', async () => {
  await understudy('hold compose-bot');
  await until('it has ended', async () => !(await on(second, 'docker ps')).includes('opt-bot'), slowly);
  await understudy('release compose-bot');
  await logs.untilWorking(second);
  await untilProtected();
});

test('a drill kills the containers, and not only their clients', async () => {
  const pids = async () => (await on(second, 'pgrep -f "^/bin/bash /bot.sh"')).split('\n');
  const earlier = await pids();
  await understudy('drill kill-programs --yes --target-seconds 120');
  await logs.untilWorking(second);
  assert.deepEqual(
    (await pids()).filter((pid) => earlier.includes(pid)),
    [],
  );
  await untilProtected();
});

test("a check runs in a container, a timer's container follows the primary, and a hung one is restarted", async () => {
  const oneshot = (command: string): string =>
    recipe.replace(/ bot\n/, ` bot ${command}\n`).replace('Restart=always', 'Type=oneshot');
  await install('bot-check.service', oneshot('/bin/cat /bot.sh'));
  await install('job.service', oneshot(''));
  await install('job.timer', '[Timer]\nOnCalendar=*:*:0/2\nAccuracySec=1');
  const heartbeat = { file: { path: '/var/log/warm-bot' }, staleAfterSeconds: 15 };
  const more = { 'warm-bot': { ...warm, heartbeat, check: 'bot-check.service' } };
  await editSpec({ units: [...specUnits(more), { name: 'job.timer' }] });
  assert.match(await understudy('setup --yes'), /bots is protected/);
  assert.match(await understudy('rehearse'), /passed/);
  await logs.untilWorking(second, ['job']);
  await on(second, `kill -STOP $(pgrep -P "$(docker inspect -f '{{.State.Pid}}' warm-bot)")`);
  await logs.untilWorking(second);
  await untilProtected();
  await logs.assertMoves(first, () => understudy(`switchover ${first}`));
  await logs.untilWorking(first, ['job']);
  assert.ok((logs.ticks(second, 'job').at(-1) ?? 0) < (logs.ticks(first, 'job')[0] ?? 0));
});
