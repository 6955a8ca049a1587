/** A standby on which the programs' containers are stopped, and have the restart policy `always`. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { importBot, installEngines } from './container-engines.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';
import { TickLogs } from './tick-logs.ts';

const lab = temporaryLab('stopped');
const [primary, standby, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [primary, standby];
const bots = ['composed', 'scripted', 'early', 'sleeping'];
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);
const logs = new TickLogs(lab, nodes, bots);
const slowly = { everyMs: 1_000, timeoutMs: 180_000 };

const bot = 'while :; do read -r now _ </proc/uptime; echo "$now" >>/log; /bin/sleep 0.3; done';
const unit = (command: string): string =>
  `[Unit]\nAfter=docker.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/opt\nExecStart=${command}\n`;
const runService = (name: string): string =>
  `docker run -d --name ${name} --restart always --network host bot /bin/sleep infinity`;
const startBot = (name: string): string =>
  `docker start ${name} || docker run -d --restart always --name ${name} --network host -v /var/log/${name}:/log bot`;
const files = {
  '/opt/early.sh': startBot('early'),
  '/opt/sleeping.sh': `docker start store; ${startBot('sleeping')}; exec sleep "\${1-infinity}"`,
  '/etc/systemd/system/sleeping.service':
    '[Unit]\nAfter=docker.service\n[Service]\nExecStart=/bin/sh /opt/sleeping.sh\nExecStop=/usr/bin/docker stop -t 0 sleeping\n',
  '/etc/systemd/system/early.service': unit('/bin/sh /opt/early.sh'),
  '/opt/compose.yaml': `services:
  bot: {image: bot, network_mode: host, restart: always, volumes: [/var/log/composed:/log]}
  trial: {image: bot, network_mode: host, restart: always, profiles: [trial]}`,
  '/opt/start.sh': `docker start database
docker start store || ${runService('store')}
docker start cache || ${runService('cache')}
${startBot('scripted')}`,
  '/etc/systemd/system/composed.service': unit('/usr/bin/docker compose up -d'),
  '/etc/systemd/system/scripted.service': unit('/bin/sh /opt/start.sh'),
};

/** Whether each container runs, and its restart policy. */
const statesOn = async (node: string, names: string): Promise<string[]> =>
  (
    await on(node, `docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' ${names}`)
  ).split('\n');

const untilHealthy = () =>
  until('the group is healthy', async () => /Healthy/.test(await understudy('status || :')), slowly);

let setupOutput = '';
before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot);
    for (const [path, text] of Object.entries(files)) await on(node, `cat >${path}`, text);
    await on(
      node,
      `cd /var/log; touch ${bots.join(' ')}; systemctl daemon-reload
      ${runService('database')}; ${runService('store')}`,
    );
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  await on(
    standby,
    `systemctl start composed scripted; systemctl stop composed scripted
    cd /opt; docker compose up -d trial
    docker stop -t 0 opt-bot-1 opt-trial-1 scripted cache database; : >/var/log/composed; : >/var/log/scripted`,
  );
  // A container that begins within 2 s of a unit counts as started by it. An engine starts such containers at a boot.
  await on(primary, `sh /opt/early.sh; sh /opt/sleeping.sh 3; systemctl start ${bots.join(' ')}`);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  setupOutput = await understudy(
    `setup ${nodes.join(' ')} --name bots ${bots.map((name) => `--unit ${name}.service`).join(' ')} --yes`,
  );
});
after(() => lab.clean());

test("setup takes the policies of the programs' stopped containers, and only reports a database", async () => {
  assert.deepEqual(await statesOn(standby, 'opt-bot-1 scripted database'), [
    'false no',
    'false no',
    'false always',
  ]);
  assert.match(setupOutput, /took the restart policy always from the stopped container scripted/);
  assert.match(setupOutput.replace(/\s+/g, ' '), /Count the container cache as part of scripted\.service/);
  for (const text of [setupOutput, await understudy('doctor || :')]) {
    const commands = new Set(text.replace(/\s+/g, ' ').match(/docker update \S+ \S+/g));
    assert.deepEqual([...commands], ['docker update --restart=no database']);
  }
});

test('a container that a deployment creates on the standby loses its policy', async () => {
  await on(standby, 'cd /opt; docker compose up -d --force-recreate --no-start');
  await until(
    'the policy is taken',
    async () => (await statesOn(standby, 'opt-bot-1'))[0] === 'false no',
    slowly,
  );
});

/** Leaves a new container of the program on the standby, which has run and has its policy. */
const tryByHand =
  'cd /opt; docker compose up -d --force-recreate; docker stop -t 0 opt-bot-1; : >/var/log/composed';

test('such a container loses its policy while no controller runs', async () => {
  await on(controller, 'systemctl stop understudy');
  await on(standby, tryByHand);
  await until(
    'the policy is taken',
    async () => (await statesOn(standby, 'opt-bot-1'))[0] === 'false no',
    slowly,
  );
});

test('a restart of the engine right after a deployment starts no program', async () => {
  await on(standby, `${tryByHand}; systemctl restart docker`);
  assert.deepEqual(await statesOn(standby, 'opt-bot-1'), ['false no']);
});

test('a reboot right after a deployment starts the stopped databases, and no program', async () => {
  await on(standby, `docker stop -t 0 store; ${tryByHand}`);
  await lab.shutdown(standby);
  await lab.boot(standby);
  await on(standby, 'systemctl start docker');
  await on(controller, 'systemctl start understudy');
  assert.deepEqual(await statesOn(standby, 'opt-bot-1 scripted database store'), [
    'false no',
    'false no',
    'true always',
    'true always',
  ]);
  assert.deepEqual(
    bots.flatMap((name) => logs.ticks(standby, name)),
    [],
  );
});

test('the node restarts such a container by its policy once the program works there', async () => {
  await untilHealthy();
  await logs.assertMoves(standby, () => understudy(`switchover ${standby}`));
  await on(standby, "kill -KILL $(docker inspect -f '{{.State.Pid}}' opt-bot-1 scripted)");
  await logs.untilWorking(standby);
  logs.assertNoOverlap();
  assert.deepEqual(
    await statesOn(standby, 'opt-trial-1'),
    ['false no'],
    'the unit does not start this service',
  );
});

test('a teardown gives those policies back', async () => {
  await untilHealthy();
  await understudy('teardown --yes');
  assert.deepEqual(await statesOn(standby, 'opt-bot-1 scripted'), ['true always', 'true always']);
  assert.deepEqual(await statesOn(primary, 'opt-bot-1 scripted early sleeping database store'), [
    'false no',
    'false no',
    'false no',
    'false no',
    'true always',
    'true always',
  ]);
  assert.equal(await on(primary, 'find /etc/systemd/system -name "understudy-policies-*"'), '');
});
