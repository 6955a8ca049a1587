/** Detached containers that crash, while their units stay active without a process. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parseDocument } from 'yaml';
import { until } from '../../support/redis/until.ts';
import { importBot, installEngines } from './container-engines.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('crashing');
const [first, second, controller] = ['ct100', 'ct101', 'ct102'];
const nodes = [first, second];
const file = '/var/lib/understudy-controller/bots.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const onBoth = (script: string, input = '') => Promise.all(nodes.map((node) => on(node, script, input)));
const understudy = (args: string): Promise<string> => on(controller, `exec 2>&1; understudy ${args}`);

/** It crashes while there is a flag with its name. */
const bot = 'echo >>/flags/$NAME.starts; while [ ! -e /flags/$NAME ]; do /bin/sleep 0.5; done; exit 1';
const detached = 'Type=oneshot\nRemainAfterExit=yes\nWorkingDirectory=/opt';
const units = {
  composed: `${detached}\nExecStart=/usr/bin/docker compose up -d`,
  scripted: `${detached}\nExecStart=/bin/sh /opt/start.sh`,
};
const containers = 'opt-bot-1 scripted';
const script = `docker start scripted ||
  docker run -d --name scripted --restart always --network host -e NAME=scripted -v /srv:/flags bot`;
const service = (name: string, more: string): string =>
  `  ${name}: {image: bot, network_mode: host, volumes: ['/srv:/flags'], environment: [NAME=${name}], ${more}}`;
const composeFile = `services:
${service('bot', 'restart: unless-stopped')}
${service('sidecar', 'restart: always')}
${service('init', "command: [/bin/bash, -c, 'echo >>/flags/init.starts']")}`;
const allFlags = '/srv/bot /srv/sidecar /srv/scripted';

const readStatus = async () =>
  JSON.parse(await on(controller, `cat ${file.replace('yaml', 'status.json')}`)).status;
const isMet = async (wanted: string): Promise<boolean> =>
  (await readStatus()).conditions.some(
    ({ type, status }: Record<string, string>) => type === wanted && status === 'True',
  );
const startsOf = async (node: string, name: string): Promise<number> =>
  Number(await on(node, `wc -l </srv/${name}.starts`));
const running = (node: string): Promise<string> =>
  on(node, "docker ps --filter status=running --format '{{.Names}}' | sort | xargs");

async function eventually(what: string, isSo: () => Promise<boolean>): Promise<void> {
  await until(what, isSo, { everyMs: 1_000, timeoutMs: 180_000 }).catch(async (cause) => {
    throw new Error(await understudy('status || :'), { cause });
  });
}
const untilWorking = (node: string): Promise<void> =>
  eventually(
    `all work on ${node}`,
    async () =>
      (await running(node)) === 'opt-bot-1 opt-sidecar-1 scripted' &&
      (await isMet('Ready')) &&
      (await readStatus()).transition === undefined,
  );

before(async () => {
  await lab.up({ nodes: 3 });
  const prepare = async (node: string): Promise<void> => {
    await installEngines(lab, node);
    await importBot(lab, node, bot);
  };
  await Promise.all([...nodes.map(prepare), prepareController(lab, controller)]);
  for (const [name, lines] of Object.entries(units))
    await onBoth(
      `cat >/etc/systemd/system/${name}.service`,
      `[Unit]\nAfter=docker.service\n[Service]\n${lines}\n`,
    );
  await onBoth('cat >/opt/start.sh', script);
  await onBoth('cat >/opt/compose.yaml; systemctl daemon-reload', composeFile);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await understudy(`setup ${nodes.join(' ')} --name bots --yes`);
  const group = parseDocument(await on(controller, `cat ${file}`));
  group.setIn(
    ['spec', 'units'],
    Object.keys(units).map((name) => ({ name: `${name}.service` })),
  );
  await on(controller, `cat >${file}.new; mv ${file}.new ${file}`, String(group));
  await understudy('setup --yes');
  await untilWorking(first);
});
after(() => lab.clean());

test('a crashing sidecar is restarted, and the other containers are left alone', async () => {
  const startTimes = () => on(first, `docker inspect -f '{{.State.StartedAt}}' ${containers} opt-init-1`);
  const [earlier, starts] = [await startTimes(), await startsOf(first, 'sidecar')];
  await on(first, 'touch /srv/sidecar');
  await eventually('it has crashed often', async () => (await startsOf(first, 'sidecar')) > starts + 3);
  assert.ok(await isMet('Ready'));
  await on(first, 'rm /srv/sidecar');
  await untilWorking(first);
  assert.equal(await startTimes(), earlier);
});

test('a container that exits at its first start is restarted', async () => {
  await understudy('hold scripted.service');
  const starts = await startsOf(first, 'scripted');
  await on(first, 'touch /srv/scripted');
  await understudy('release scripted.service || :');
  await eventually('it is tried again', async () => (await startsOf(first, 'scripted')) > starts + 1);
  await on(first, 'rm /srv/scripted');
  await untilWorking(first);
});

test('a program whose containers keep crashing is reported as failed, and can be moved', async () => {
  await on(first, `touch ${allFlags}`);
  await eventually('both are reported', async () => {
    const status = await understudy('status || :');
    return Object.keys(units).every((name) => status.includes(`${name}.service cannot run on ${first}`));
  });
  assert.equal(await isMet('Ready'), false);
  await understudy(`switchover ${second} || :`);
  await untilWorking(second);
  assert.equal(await running(first), '');
});

test('a switchover to a node on which the containers crash is rolled back', async () => {
  assert.match(await understudy(`switchover ${first} || :`), /did not stay up on ct100/);
  await untilWorking(second);
  assert.equal(await running(first), '');
});

test('a teardown leaves a held program off, and prints a command that starts it', async () => {
  await understudy('hold scripted.service');
  const [advice = ''] = /systemctl enable --now .*/.exec(await understudy('teardown --yes')) ?? [];
  assert.equal(await running(second), 'opt-bot-1 opt-sidecar-1');
  await on(second, advice);
  assert.equal(await running(second), 'opt-bot-1 opt-sidecar-1 scripted');
});
