/** The node script on a host like Ubuntu 26.04, with uutils, sudo-rs and soft reboots: `.ci/suite uutils`, as root. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { until } from '../../support/redis/until.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('uutils');
const bot = 'quantshift-equity.service';

async function on(command: string, input = ''): Promise<string> {
  const line = `export PATH=/usr/local/bin:/usr/sbin:/usr/bin:/opt/node/bin; cd /opt/understudy; ${command}`;
  const { code, stdout, stderr } = await lab.console('n27', ['sh', '-c', line], { input });
  assert.equal(code, 0, stdout + stderr);
  return stdout.trim();
}

/** As sshd runs the forced command of the controller's key. */
async function request(args: string, input?: string): Promise<string> {
  const forced = 'sudo -n /usr/local/lib/understudy/understudy-node --forced';
  const reply = await on(
    `SSH_ORIGINAL_COMMAND='understudy-node ${args}' runuser -u understudy -- ${forced}`,
    input,
  );
  assert.match(reply, /\ndone$/);
  return reply;
}
const observed = async (name: string): Promise<string | undefined> =>
  new RegExp(`^${name} (.*)`, 'm').exec(await request(`observe shop redis-server.service ${bot}`))?.[1];
const botState = () => on(`systemctl show -P ActiveState ${bot}`);

async function startWithLease(seconds: number): Promise<void> {
  await request(`start shop 1 ${bot}`);
  const end = Math.ceil(Number(await observed('uptime'))) + seconds;
  const login = `\n${await readFile(lab.passwordFile, 'utf8')}\n`;
  await request(`arm shop 1 ${end} ${await observed('boot')} abc 2 6379 - ${bot}`, login);
}

before(async () => {
  await lab.up();
  assert.equal(await on('readlink -f "$(command -v timeout)"'), '/usr/bin/coreutils');
  assert.match(await on('sudo --version 2>&1'), /^sudo-rs/);
  const args = `shop understudy redis-server.service /var/lib/redis ${bot}`;
  const key = await readFile(`${lab.privateKeyFile}.pub`, 'utf8');
  await on(`sh deploy/understudy-node-install ${args}`, key + (await NodeScript.read()).text);
  await on(`sh deploy/understudy-node-install --guard ${args}`);
});
after(() => lab.clean());

test("the config is read with the rights of Redis's unit", async () => {
  await on('echo user hidden >/root/private && echo include /root/private >>/etc/redis/redis.conf');
  const reply = await request('role-at-start shop /etc/redis/redis.conf');
  await on("sed -i '$d' /etc/redis/redis.conf");
  assert.deepEqual(reply.match(/(unread|user) .*/g), ['unread - /root/private']);
});

for (const tools of ['uutils alone', "GNU's timeout beside it"])
  test(`the watchdog fails closed and leaks no timer, with ${tools}`, async (t) => {
    if (tools !== 'uutils alone')
      await on('for name in timeout tail; do ln -s /usr/bin/$name /usr/local/bin/gnu$name; done');
    t.after(() => on('rm -f /usr/local/bin/gnutimeout /usr/local/bin/gnutail'));
    await lab.redis('n27', 'CONFIG', 'SET', 'min-replicas-to-write', fenceValues.off);
    await startWithLease(8);
    await until('the program is stopped', async () => (await botState()) !== 'active', {
      timeoutMs: 60_000,
      everyMs: 500,
    });
    assert.match(await lab.redis('n27', 'CONFIG', 'GET', 'min-replicas-to-write'), /1000/);
    await until('no orphan is left', async () => (await on('pgrep -P 1 tail || :')) === '', { everyMs: 200 });
    await request('disarm shop 1');
  });

test('the tests of the node script pass', async (t) => {
  const report = await on(
    'env -u NODE_TEST_CONTEXT UNDERSTUDY_PROPERTY_RUNS=500 node --test --test-concurrency=3 test/deploy/node-script/*.test.ts',
  );
  t.diagnostic(report.split('\n').slice(-8).join(' '));
});

// Last, because it unmounts Node and the checkout.
test('a soft reboot removes the permits and the lease, changes the boot ID and keeps the epoch', async () => {
  await startWithLease(600);
  const boot = await observed('boot');
  await on(
    `! systemctl start understudy-reset-shop && systemctl enable ${bot} && systemctl --no-block soft-reboot`,
  );
  const isBack = '[ "$(systemctl show -P SoftRebootsCount)" = 1 ] && systemctl is-active multi-user.target';
  await until('the host is back', () => on(isBack).then(Boolean, () => false), {
    timeoutMs: 120_000,
    everyMs: 500,
  });
  assert.equal(await botState(), 'inactive');
  assert.equal(await on(`systemctl show -P AssertResult ${bot}`), 'no');
  assert.doesNotMatch(await on('ls /run/understudy/shop'), /permits|lease|terms|login/);
  assert.notEqual(await observed('boot'), boot);
  assert.equal(await observed('epoch'), '1');
});
