/** Programs whose scripts name their containers by variables, beside a database that they all start. Needs root. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { importBot, installEngines } from './container-engines.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';
import { TickLogs } from './tick-logs.ts';

const lab = temporaryLab('variables');
const [first, second, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [first, second];
const bots = ['joined', 'composed', 'unclear', 'working', 'waiting'];
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);
const logs = new TickLogs(lab, nodes, bots);

const bot = 'while :; do read -r now _ </proc/uptime; echo "$now" >>/log; /bin/sleep 0.3; done';
const startOrCreate = (variable: string, log: string): string =>
  `docker start "$${variable}" || docker run -d --restart always --name "$${variable}" --network host -v /var/log/${log}:/log bot`;
/** Each program's start and stop. The node cannot know the output of a command. */
const scripts = {
  joined: [startOrCreate('NAME', 'joined'), 'docker stop -t 0 "$NAME"'],
  composed: ['$COMPOSE up -d', '$COMPOSE stop -t 0'],
  working: [`ID=$(echo working-prod)\n${startOrCreate('ID', 'working')}`, ':'],
  waiting: [`ID=$(echo waiting-prod)\n${startOrCreate('ID', 'waiting')}`, ':'],
  unclear: [
    `ID=$(echo unclear-prod)\n${startOrCreate('ID', 'unclear')}`,
    'docker stop -t 0 "$(echo unclear-prod)"',
  ],
};
const files = new Map([
  ['/etc/default/bots', 'APP=joined'],
  [
    '/opt/vars.sh',
    'DB=database\n. /etc/default/bots\nNAME="$APP-app"\nCOMPOSE="docker compose -f /opt/compose.yaml"',
  ],
  [
    '/opt/compose.yaml',
    'services:\n  bot: {image: bot, network_mode: host, restart: always, volumes: [/var/log/composed:/log]}',
  ],
]);
for (const [name, [start, stop]] of Object.entries(scripts)) {
  files.set(`/opt/start-${name}.sh`, `. /opt/vars.sh\ndocker start "$DB"\n${start}`);
  files.set(`/opt/stop-${name}.sh`, `. /opt/vars.sh\n${stop}`);
  files.set(
    `/etc/systemd/system/${name}.service`,
    `[Unit]\nAfter=docker.service\n[Service]\nType=oneshot\nRemainAfterExit=yes
ExecStart=/bin/sh /opt/start-${name}.sh\nExecStop=/bin/sh /opt/stop-${name}.sh\n`,
  );
}

const stateFormat = '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}';

async function isProtected(): Promise<boolean> {
  const { status } = JSON.parse(await on(controller, 'cat /var/lib/understudy-controller/bots.status.json'));
  const isTrue = (type: string): boolean =>
    status.conditions.some((one: Record<string, string>) => one.type === type && one.status === 'True');
  return ['Ready', 'FailoverReady'].every(isTrue);
}
const untilProtected = () =>
  until('the group is protected', isProtected, { everyMs: 1_000, timeoutMs: 180_000 });

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot);
    for (const [path, text] of files) await on(node, `cat >${path}`, text);
    await on(
      node,
      `cd /var/log; touch ${bots.join(' ')}; systemctl daemon-reload; systemctl enable docker
      docker run -d --name database --restart always --network host bot /bin/sleep infinity`,
    );
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  // The containers are older than their units, as after a boot.
  await on(first, `for name in ${bots.join(' ')}; do sh /opt/start-$name.sh; done; sleep 4`);
  await on(first, `systemctl start ${bots.join(' ')}`);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  const units = bots.map((name) => `--unit ${name}.service`).join(' ');
  const said = await understudy(`setup ${nodes.join(' ')} --name bots ${units} --yes`);
  assert.match(said, /is installed, and ct100 is primary/);
  assert.deepEqual(
    new Set(said.match(/\S+(?=\s+on\s+ct100\s+runs\s+a\s+container)/g)),
    new Set(['unclear.service', 'working.service', 'waiting.service']),
  );
});
afterEach(async () => {
  logs.assertNoOverlap();
  const events = await understudy('events');
  assert.doesNotMatch(
    events,
    /may have run on both|(?<!waiting.service ended on ct100, but )may still be running/,
  );
  for (const node of nodes)
    assert.equal(await on(node, `docker inspect -f '${stateFormat}' database`), 'true always');
});
after(() => lab.clean());

test("a unit's own stop shows which container is its program", async () => {
  await understudy('hold unclear.service');
  assert.equal(await on(first, `docker inspect -f '${stateFormat}' unclear-prod`), 'false no');
  await understudy('release unclear.service');
  await logs.untilWorking(first);
});

/** Waits until status gives the step after `fact`, and takes it. */
async function nameContainer(name: string, fact: string): Promise<void> {
  const step = new RegExp(`${fact}.*? Add the line (ExecStop=.*?) NAME .*? run (systemctl daemon-reload)`);
  const [, line, reload] = await until(
    'status has the step',
    async () => step.exec((await understudy('status --verbose || :')).replace(/\s+/g, ' ')) ?? undefined,
    { everyMs: 1_000, timeoutMs: 120_000 },
  );
  await on(first, `echo '${line} ${name}-prod' >>/etc/systemd/system/${name}.service; ${reload}`);
}

test('the step in status frees a program whose stop is in doubt', async () => {
  await on(first, 'systemctl stop waiting');
  await nameContainer('waiting', 'waiting.service has stopped, but it is unclear');
  await until(
    'the unit runs again',
    async () => (await on(first, 'systemctl is-active waiting || :')) === 'active',
    { everyMs: 1_000, timeoutMs: 120_000 },
  );
  await logs.untilWorking(first);
});

test('the step in status protects a working program whose container is unclear', async () => {
  await nameContainer('working', 'is the program of working.service');
  await untilProtected();
  assert.equal(await on(first, `docker inspect -f '${stateFormat}' working-prod`), 'true no');
});

test('a container that is created again by hand is still the program', async () => {
  await on(first, 'docker rm -f unclear-prod; sh /opt/start-unclear.sh');
  await until(
    'it has lost its restart policy',
    async () => (await on(first, `docker inspect -f '${stateFormat}' unclear-prod`)) === 'true no',
    { everyMs: 1_000, timeoutMs: 120_000 },
  );
  await untilProtected();
});

test('the programs leave a node that loses its power, and do not come back when it boots', async () => {
  await logs.assertMoves(second, () => lab.kill(first));
  await lab.boot(first);
  await on(first, 'systemctl start docker');
  assert.equal(await on(first, "docker ps --format '{{.Names}}'"), 'database');
  await untilProtected();
});

for (const [node, what] of [
  [first, 'a switchover'],
  [second, 'the switchover back'],
] as const)
  test(`the programs follow ${what}, and the database stays`, async () => {
    await logs.assertMoves(node, () => understudy(`switchover ${node}`));
    await untilProtected();
  });
