/** `teardown` where `setup` has not run: for a plain controller process, and for a group without SSH. Needs root. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { addOrders, checkOrders, makeBare } from './bare-redis.ts';
import { blocksOf, guide } from './page-blocks.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('without-service');
const controller = 'ct102';
const nodes = ['ct100', 'ct101'];
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);
const command = '/opt/understudy/deploy/understudy --file /root/group.yaml';
const understudy = (args: string) => on(controller, `${command} ${args}`);

before(async () => {
  await lab.up({ nodes: 3 });
  for (const node of nodes) {
    await makeBare(lab, node);
    await on(node, 'systemctl start redis-server');
    for (const { script } of blocksOf(guide('two-hosts'), 'Prepare the nodes'))
      await on(node, script.replace(' quantshift-kraken', ''));
  }
  await addOrders(lab, 'ct100');
  await on('ct100', 'systemctl start quantshift-equity quantshift-crypto');
  const isConnected = async () =>
    (await lab.redis('ct100', 'CLIENT', 'LIST')).match(/cmd=set /g)?.length === 2;
  await until('the programs are connected', isConnected, { everyMs: 200 });
  await prepareController(lab, controller);
  await cacheCompiledCode(lab, controller);
  await on(
    controller,
    `install -d -m 700 /etc/understudy
    tee /root/.ssh/known_hosts >/etc/understudy/known-hosts
    ssh-keyscan -t ed25519 ct100 ct101 >>/root/.ssh/known_hosts
    ssh-keygen -q -t ed25519 -N '' -f /etc/understudy/ssh-key`,
    readFileSync(lab.knownHostsFile, 'utf8'),
  );
  await understudy('adopt ct100 ct101');
  for (const node of nodes) await understudy(`node install --node ${node} --identity ~/.ssh/id_ed25519`);
  await on(controller, `sed -i 's/^spec:/spec:\\n  switchover: {trialSeconds: 1}/' /root/group.yaml`);
  await on(controller, `systemd-run --quiet --unit=plain --setenv=HOME=/root ${command} run`);
  await understudy('resume');
  const isHealthy = async () => /Healthy/.test((await lab.ssh(controller, `${command} status`)).stdout);
  await until('the group is healthy', isHealthy, { timeoutMs: 180_000, everyMs: 1_000 });
});
after(() => lab.clean());

test('a teardown stops no program, and the primary then boots and works without its standby', async () => {
  await understudy('switchover ct101');
  const processes = () => on('ct101', 'systemctl show -P MainPID redis-server quantshift-equity');
  const running = await processes();
  assert.match(await understudy('teardown --yes'), /no longer managed\. ct101 stays primary/);
  await on(controller, 'systemctl stop plain');
  assert.equal(await processes(), running);
  assert.equal(await on('ct100', 'systemctl show -P UnitFileState quantshift-equity'), 'disabled');
  assert.equal(await on('ct101', 'systemctl show -P Restart redis-server'), 'always');
  for (const node of nodes) await lab.shutdown(node);
  await lab.boot('ct101');
  await on('ct101', 'systemctl is-system-running --wait || :; systemctl is-active quantshift-equity');
  assert.match(await lab.redis('ct101', 'SET', 'written', 'alone'), /OK/);
  await lab.boot('ct100');
  const hasCopy = async () => /alone/.test(await lab.redis('ct100', 'GET', 'written').catch(() => ''));
  await until('the standby replicates', hasCopy, { everyMs: 500 });
  for (const node of nodes) await checkOrders(lab, node);
});

test('the service gives up a group without SSH too, and its primary restarts without the standby', async () => {
  const installed = '/opt/understudy/deploy/understudy';
  await on(
    controller,
    `install -d /var/lib/understudy-controller
    cp /opt/understudy/deploy/systemd/*.service /etc/systemd/system
    ${installed} adopt redis://10.92.3.28 redis://10.92.3.27 --password-from /etc/understudy/redis-password --file /var/lib/understudy-controller/main.yaml
    sed -i '/^  paused:/d' /var/lib/understudy-controller/main.yaml
    systemctl daemon-reload
    systemctl enable --now understudy`,
  );
  const isFenced = async () =>
    /\n1$/.test(await lab.redis('ct101', 'CONFIG', 'GET', 'min-replicas-to-write'));
  await until('the write fence', isFenced, { timeoutMs: 120_000, everyMs: 500 });
  assert.match(await on(controller, `${installed} teardown --yes`), /is no longer managed/);
  assert.doesNotMatch(await lab.redis('ct100', 'CONFIG', 'GET', 'masteruser'), /understudy/);
  await on('ct100', 'systemctl stop redis-server');
  await on('ct101', 'systemctl restart redis-server');
  assert.match(await lab.redis('ct101', 'SET', 'written', 'again'), /OK/);
  await checkOrders(lab, 'ct101');
});
