import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const equity = 'quantshift-equity.service';
const crypto = 'quantshift-crypto.service';
const run = `root/run/understudy/${group}`;

onShells('take-over at the console', (stage) => {
  /** The watchdog has stopped the programs; the lease was over at uptime 900. */
  const set = async (until = '900') => {
    await stage().unit(equity);
    await stage().unit(crypto);
    await stage().put(`root/etc/understudy/${group}.conf`, `redis-unit r\nunit ${equity}\nunit ${crypto}\n`);
    await stage().put(`${run}/terms`, `abc1 3 6379 10.92.3.28:6379 ${equity}\n`);
    await stage().put(`${run}/lease`, `${until}\n`);
    await stage().put(`${run}/login`, 'default\nsecret\n');
    await stage().put('state/role', 'slave\n');
    await stage().put(
      'state/replication',
      '# Replication\r\nrole:slave\r\nmaster_host:10.92.3.28\r\nmaster_link_down_since_seconds:42\r\n',
    );
    await stage().put('state/min-replicas', '1000\n');
  };
  const takeOver = async (stdin = 'yes\n') => {
    const { code, stdout } = await stage().run(['take-over', group], { stdin });
    assert.equal(code, stdout.includes('done: ') ? 0 : 1);
    return stdout;
  };

  it('makes Redis primary, takes the watch off and starts the programs', async () => {
    await set();
    const said = await takeOver();
    assert.match(said, /^Last role .*: replica of 10.92.3.28.\nAge of its data: at least 42 s/);
    assert.match(said, /^A program that runs twice .* First power off every other node/m);
    assert.match(said, /done: .* quantshift-equity\.service quantshift-crypto\.service\n$/);
    assert.deepEqual([await stage().stateOf(equity), await stage().stateOf(crypto)], ['active', 'active']);
    assert.deepEqual(
      [await stage().get('state/role'), await stage().get('state/min-replicas')],
      ['master\n', '0\n'],
    );
    assert.ok(await stage().hasPermit(crypto));
    assert.equal(await stage().get(`${run}/terms`), undefined);
  });

  it('starts a guarded program whose gate no controller has opened', async () => {
    await set();
    await stage().put(`root/etc/systemd/system/${equity}.d/understudy.conf`, '');
    assert.match(await takeOver(), /done: /);
    assert.equal(await stage().stateOf(equity), 'active');
  });

  it('uses the password of the config file on a rebooted node without a start record', async () => {
    await set();
    await rm(join(stage().folder, run), { recursive: true });
    await stage().unit('r', 'active', { ExecStart: '{ argv[]=redis-server /redis.conf ; }' });
    await stage().put('root/redis.conf', 'requirepass filed\n');
    assert.match(await takeOver(), /done: /);
    assert.match((await stage().get('state/passwords')) ?? '', /^(filed\n)+$/);
  });

  it('works for a watchdog without programs, on a node where nothing is installed', async () => {
    await set();
    await rm(join(stage().root, `etc/understudy/${group}.conf`));
    await stage().put(`${run}/terms`, 'abc1 3 6379 10.92.3.28:6379\n');
    assert.match(await takeOver(), /done: this Redis is the primary now\n$/);
    assert.equal(await stage().get('state/min-replicas'), '0\n');
  });

  it('does nothing without a yes', async () => {
    await set();
    assert.match(await takeOver('y\n'), /nothing was changed\n$/);
    assert.match(await takeOver(''), /nothing was changed\n$/);
    assert.deepEqual(
      (await stage().called()).filter((line) => !/ (ping|info replication)$/.test(line)),
      [],
    );
  });

  it('does nothing while a controller renews the lease', async () => {
    await set('1010');
    assert.match(await takeOver(), /^refused LeaseInForce .*understudy switchover NODE\n$/);
    assert.deepEqual(await stage().called(), []);
  });

  it('starts no program beside a Redis that refuses, and says how to give the password', async () => {
    await set();
    await stage().put('state/refusal', 'NOAUTH Authentication required.\n');
    assert.match(await takeOver(), /refused RedisRefused NOAUTH .*REDISCLI_AUTH/);
    assert.equal(await stage().stateOf(equity), 'inactive');
  });
});
