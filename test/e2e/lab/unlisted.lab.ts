/** Programs that the spec does not list, during `setup` and afterwards. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { printed } from '../../../reconcilers/facts/advice.ts';
import { until } from '../../support/redis/until.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('unlisted');
const controller = 'ct102';
const nodes = ['ct100', 'ct101'];
const file = '/var/lib/understudy-controller/quantshift.yaml';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const understudy = (args: string) => on(controller, `understudy ${args} 2>&1`);
const status = async (): Promise<Status> =>
  JSON.parse(await on(controller, 'understudy status --json || :')).status;

const dropIn = (bot: string): string => `/etc/systemd/system/quantshift-${bot}.service.d`;
const crashLoop = (bot: string): string => `mkdir -p ${dropIn(bot)}
  printf '[Service]\\nRestartSec=2\\nExecStartPre=/bin/test -e /run/mended\\n' >${dropIn(bot)}/crash.conf
  systemctl daemon-reload; systemctl start quantshift-${bot} || :`;

/** A service that repeats one command. Nothing in its unit shows that it uses Redis. */
const clientUnit = (command: string): string => `[Service]
ExecStart=/bin/sh -c 'REDISCLI_AUTH=$(cat /etc/quantshift/redis-password) exec redis-cli -r -1 -i 0.2 ${command}'
StandardOutput=null
Restart=always
RestartSec=1`;

before(async () => {
  await lab.up({ nodes: 3 });
  await on('ct100', `${crashLoop('equity')}\n${crashLoop('crypto')}`);
  await prepareController(lab, controller);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
});
after(() => lab.clean());

test('--unit lists a program of a new group, and names the group after it', async () => {
  const plan = await understudy('setup ct100 ct101 --unit quantshift-equity --dry-run --verbose');
  assert.match(plan, /name: quantshift\}.*- \{name: quantshift-equity\.service\}/s);
  assert.match(plan, /quantshift-crypto\.service is failing or still starting on ct100/);
});

test('setup does not call a group protected while programs that keep crashing are left out', async () => {
  for (const args of ['setup ct100 ct101 --name quantshift --yes', 'setup --yes']) {
    const said = await understudy(args);
    assert.doesNotMatch(said, /quantshift is protected/);
    assert.match(
      said,
      /need attention:.*--unit quantshift-crypto\.service.*--unit quantshift-equity\.service$/s,
    );
  }
});

test('setup asks about each of them, and keeps the answers', async () => {
  await on(
    'ct100',
    'touch /run/mended; systemctl stop quantshift-crypto; systemctl enable quantshift-crypto',
  );
  const answers = '(sleep 1; echo no; while sleep 0.5; do echo yes || exit; done)';
  const said = await on(controller, `${answers} | script -qec 'understudy setup' /dev/null`);
  assert.match(said, /quantshift is protected/);
  const spec = await on(controller, `cat ${file}`);
  assert.match(spec, /units: \[\{"name": "quantshift-equity\.service"\}\]/);
  assert.match(spec, /acknowledge: .*quantshift-crypto\.service/);
});

test('a writer that is installed later is reported and keeps running, and the advice lists it', async () => {
  for (const node of nodes)
    for (const [name, command] of Object.entries({ orders: 'incr orders', report: 'get orders' }))
      await on(node, `cat >/etc/systemd/system/${name}.service`, clientUnit(command));
  await on('ct100', 'systemctl daemon-reload; systemctl start orders report');
  const pid = await on('ct100', 'systemctl show -P MainPID orders');
  const unlisted = async () =>
    (await status()).findings?.filter(({ reason }) => reason === 'ProgramNotListed') ?? [];
  const finding = await until('the finding', async () => (await unlisted())[0], {
    timeoutMs: 120_000,
    everyMs: 2_000,
  });
  assert.deepEqual(
    (await unlisted()).map(({ fact }) => fact),
    ['orders.service runs on ct100 and writes to Redis, but is not in spec.units.'],
  );
  assert.match(await understudy('setup --yes'), /need attention:\norders\.service/);
  assert.match(
    await on(controller, `${finding.remedies?.map(printed)} --yes 2>&1`),
    /quantshift is protected/,
  );
  assert.equal(await on('ct100', 'systemctl show -P MainPID orders'), pid);
  await understudy('switchover ct101');
  const states = await Promise.all(nodes.map((node) => on(node, 'systemctl is-active orders || :')));
  assert.deepEqual(states, ['inactive', 'active']);
});
