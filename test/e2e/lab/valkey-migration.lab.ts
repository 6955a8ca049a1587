/** The section of docs/maintenance.md that migrates a group to Valkey, on hosts whose bots write. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { atReadersPace, blocksOf, guide, unattended, yamlOf } from './page-blocks.ts';
import { cacheCompiledCode, prepareController, shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('valkey');
const controller = 'ct102';
const page = guide('maintenance');
const file = '/var/lib/understudy-controller/quantshift.yaml';
const on = (node: string, script: string) => shell(lab, node, script);

/**
 * The hosts reach no mirror. This leaves what Debian's package does: a user, a config and a running unit. The server
 * is that of deploy/bootstrap.sh, which cannot notify systemd.
 */
const installValkey = `useradd --system valkey
  cp /opt/understudy/.cache/conda/valkey-9/bin/valkey-server /usr/bin
  install -d -o valkey -g valkey /etc/valkey /var/lib/valkey /var/log/valkey
  echo 'bind 127.0.0.1' | install -o valkey -g valkey -m 640 /dev/stdin /etc/valkey/valkey.conf
  sed 's/redis/valkey/g; s/^Type=.*/Type=exec/' /lib/systemd/system/redis-server.service >/lib/systemd/system/valkey-server.service
  systemctl enable --now valkey-server`;

const status = async () => (await lab.ssh(controller, 'understudy status')).stdout.replaceAll(/\s+/g, ' ');
const sees = (what: RegExp) =>
  until(`status says ${what}`, async () => what.test(await status()), {
    timeoutMs: 120_000,
    everyMs: 1_000,
  }).catch(async (cause: unknown) => {
    throw new Error(`it says: ${await status()}`, { cause });
  });

async function migrate(node: string, address: string): Promise<void> {
  const [drain, replace, setup] = blocksOf(page, 'Migrate to Valkey').map(({ script }) =>
    unattended(script).replaceAll('ct101', node),
  );
  const entry = /redis: \{.*\}/.exec(yamlOf(page, '- name: ct101'))?.[0].replace('10.92.3.28', address);
  assert.ok(drain && replace && setup && entry);
  await atReadersPace(on(controller, drain));
  await atReadersPace(on(node, replace.replace('apt-get install -y valkey-server', installValkey)));
  await atReadersPace(on(controller, `sed -i 's/redis: {host: ${address},.*/${entry}/' ${file}`));
  await atReadersPace(on(controller, setup));
}

before(async () => {
  await lab.up({ nodes: 3 });
  await on('ct100', 'systemctl start quantshift-equity quantshift-crypto');
  await prepareController(lab, controller);
  await cacheCompiledCode(lab, controller);
  await on(controller, 'ln -s /opt/understudy/deploy/understudy /usr/local/bin');
  await lab.redis('n27', 'SET', 'order:1', 'one');
  await on(controller, 'understudy setup ct100 ct101 --yes');
});
after(() => lab.clean());

test('the standby runs Valkey beside a primary with Redis', async () => {
  await migrate('ct101', '10.92.3.28');
  await sees(/ct101 replica up up/);
});

test('the primary follows, and the data and the programs are where they were', async () => {
  await migrate('ct100', '10.92.3.27');
  await sees(/ct100 replica up up/);
  await on(controller, 'understudy failback');
  await sees(/Healthy: ct100 is primary, ct101 is in sync, 2 programs run on ct100/);
  assert.equal(await lab.redis('n27', 'GET', 'order:1'), 'one');
  for (const node of ['ct100', 'ct101']) {
    const unit = await on(node, 'systemctl show -p ExecStart,Restart valkey-server');
    assert.match(unit, /UNDERSTUDY_REDIS_OPTIONS/);
    assert.match(unit, /Restart=no/);
    assert.equal(await on(node, 'find /etc/systemd/system -path "*redis-server*understudy*"'), '');
  }
});

test('a crash of Valkey fails over', async () => {
  await on('ct100', 'systemctl kill -s KILL valkey-server');
  await sees(/ct101 is primary.*ct100 replica up up/);
});
