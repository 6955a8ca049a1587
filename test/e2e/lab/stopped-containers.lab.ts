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
const bots = ['composed', 'scripted'];
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);
const logs = new TickLogs(lab, nodes, bots);
const slowly = { everyMs: 1_000, timeoutMs: 180_000 };

const bot = 'while :; do read -r now _ </proc/uptime; echo "$now" >>/log; /bin/sleep 0.3; done';
const unit = (command: string): string =>
  `[Unit]\nAfter=docker.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/opt\nExecStart=${command}\n`;
const files = {
  '/opt/compose.yaml': `services:
  bot: {image: bot, network_mode: host, restart: always, volumes: [/var/log/composed:/log]}
  trial: {image: bot, network_mode: host, restart: always, profiles: [trial]}`,
  '/opt/start.sh': `docker start database
docker start scripted || docker run -d --restart always --name scripted --network host -v /var/log/scripted:/log bot`,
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
      `touch /var/log/composed /var/log/scripted; systemctl daemon-reload
      docker run -d --name database --restart always --network host bot /bin/sleep infinity`,
    );
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  await on(
    standby,
    `systemctl start composed scripted; systemctl stop composed scripted
    cd /opt; docker compose up -d trial
    docker stop -t 0 opt-bot-1 opt-trial-1 scripted database; : >/var/log/composed; : >/var/log/scripted`,
  );
  // A container that begins within 2 s of a unit counts as started by it.
  await on(primary, 'sleep 3; systemctl start composed scripted');
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  setupOutput = await understudy(
    `setup ${nodes.join(' ')} --name bots --unit composed.service --unit scripted.service --yes`,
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

test('a reboot of the standby starts its database, and no program', async () => {
  await lab.shutdown(standby);
  await lab.boot(standby);
  await on(standby, 'systemctl start docker');
  assert.deepEqual(await statesOn(standby, 'opt-bot-1 scripted database'), [
    'false no',
    'false no',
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
  assert.deepEqual(await statesOn(primary, 'opt-bot-1 scripted database'), [
    'false no',
    'false no',
    'true always',
  ]);
});
