import assert from 'node:assert/strict';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { loginInput } from '../../../controller/adapters/hosts/ssh/lease-command.ts';
import { Secret } from '../../../controller/ports/secret.ts';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'quantshift-equity.service';
const redis = 'redis-server.service';
const run = `root/run/understudy/${group}`;
const watchdog = `understudy-lease-${group}.service`;
const otherBoot = bootId.replace('0b', '1b');

const armed = (changes: Readonly<Record<number, string>> = {}) =>
  ['arm', group, '3', '1010.5', bootId, 'abc1', '3', '6379', '10.92.3.28:6379', unit].map(
    (word, at) => changes[at] ?? word,
  );

onShells('arm', (stage) => {
  it('tells the watch what it needs, keeps the login for root, and starts it as a service of its own', async () => {
    const ended = await stage().run(armed(), { stdin: 'default\nsecret word\n' });
    assert.equal(verdict(ended), 'done');
    assert.equal(await stage().get(`${run}/lease`), '1010.5\n');
    assert.equal(await stage().get(`${run}/terms`), `abc1 3 6379 10.92.3.28:6379 ${unit}\n`);
    assert.equal(await stage().get(`${run}/login`), 'default\nsecret word\n');
    assert.equal((await stat(join(stage().folder, run, 'login'))).mode & 0o777, 0o600);
    assert.equal((await stat(join(stage().folder, run))).mode & 0o777, 0o700);
    const started = (await stage().called()).find((line) => line.startsWith('systemd-run'));
    assert.match(started ?? '', /--unit=understudy-lease-quantshift\.service .*--property=Restart=always/);
    assert.match(started ?? '', /\/bin\/sh \S+\/understudy-node watch quantshift$/);
    assert.match((await stage().get(`${run}/understudy-node`)) ?? '', /^#!\/bin\/sh\n/);
    assert.doesNotMatch((await stage().called()).join('\n'), /secret/);
  });

  it('starts a watchdog without programs, which promises to stop Redis only on a recorded primary', async () => {
    assert.equal(verdict(await stage().run(armed().slice(0, -1), { stdin: '\n\n' })), 'done');
    await stage().unit(watchdog, 'active', { MainPID: '77' });
    await stage().put(`${run}/started`, '77 abc1\n');
    const stopsRedis = async () => {
      const { stdout } = await stage().run(['observe', group, redis, '--lease', '1020', bootId, '3']);
      assert.match(stdout, /^lease armed 1020 abc1/m);
      return / stops-redis/.test(stdout);
    };
    const record = `root/var/lib/understudy/${group}/start/record`;
    assert.equal(await stopsRedis(), false);
    await stage().put(record, '- 10.92.3.28:6379 0 6379 -\n');
    assert.equal(await stopsRedis(), false);
    await stage().put(record, '- - 1 6379 -\n');
    assert.equal(await stopsRedis(), true);
  });

  it('with TLS takes the certificate, or the authorities of the system', async () => {
    await stage().run(armed(), { stdin: 'default\nsecret\n-----BEGIN\nabc\n-----END\n' });
    assert.equal(await stage().get(`${run}/ca`), '-----BEGIN\nabc\n-----END\n');
    await stage().run(armed(), { stdin: 'default\nsecret\n\n' });
    assert.equal(await stage().get(`${run}/ca`), '');
    await stage().run(armed(), { stdin: 'default\nsecret\n' });
    assert.equal(await stage().get(`${run}/ca`), undefined);
  });

  it('is refused after a reboot', async () => {
    const ended = await stage().run(armed({ 4: otherBoot }), { stdin: '\n\n' });
    assert.match(verdict(ended), /^refused OtherBoot /);
    assert.deepEqual(await stage().called(), []);
  });

  it('does not know when the service cannot be started', async () => {
    await stage().command('systemd-run', '#!/bin/sh\necho Failed to start it. >&2\nexit 1\n');
    const ended = await stage().run(armed(), { stdin: '\n\n' });
    assert.equal(verdict(ended), 'unknown the watch cannot be started: Failed to start it.');
  });

  it('replaces a running watchdog in one job of systemd', async () => {
    await stage().run(armed(), { stdin: '\n\n' });
    await stage().put('state/log', '');
    assert.equal(verdict(await stage().run(armed(), { stdin: '\n\n' })), 'done');
    assert.deepEqual(await stage().called(), ['systemctl restart -- understudy-lease-quantshift.service']);
  });

  /** Arms again, beside a watchdog that started with the options hash abc1. Returns the commands that changed something. */
  const armAgain = async (args: string[], properties: Readonly<Record<string, string>> = {}) => {
    await stage().run(armed(), { stdin: 'default\nold\n' });
    await stage().unit(watchdog, 'active', { MainPID: '77', ...properties });
    await stage().put(`${run}/started`, '77 abc1\n');
    await stage().put('state/log', '');
    assert.equal(verdict(await stage().run(args, { stdin: 'default\nnew\n' })), 'done');
    return (await stage().called()).map((line) => line.split(' --')[0]);
  };

  it('gives a watchdog whose terms are unchanged the lease and the password, without a restart', async () => {
    assert.deepEqual(await armAgain(armed({ 3: '1020' })), []);
    assert.equal(await stage().get(`${run}/lease`), '1020\n');
    assert.equal(await stage().get(`${run}/login`), 'default\nnew\n');
  });

  it('stores a client certificate apart from the CA, and deletes it when the group has none', async () => {
    const client = new Secret('CERTIFICATE\nKEY\n');
    for (const access of [{ ca: 'CA', client }, { ca: '', client }, { ca: 'CA' }, { ca: 'CA', client }, {}]) {
      assert.equal(
        verdict(await stage().run(armed(), { stdin: loginInput({ redisPort: 1, ...access }) })),
        'done',
      );
      assert.equal((await stage().get(`${run}/ca`))?.trim(), access.ca);
      assert.equal(await stage().get(`${run}/client.pem`), access.client?.reveal());
    }
  });

  it('restarts a watchdog with other terms, and one that another script has started', async () => {
    assert.deepEqual(await armAgain(armed({ 5: 'abc2' })), ['systemctl restart']);
    assert.deepEqual(await armAgain(armed(), { MainPID: '777' }), ['systemctl restart']);
  });

  it('replaces a unit that a shutdown would stop', async () => {
    assert.deepEqual(await armAgain(armed(), { DefaultDependencies: 'yes' }), [
      'systemctl stop',
      'systemd-run',
    ]);
    assert.match((await stage().called()).at(-1) ?? '', /KillMode=control-group .*DefaultDependencies=no /);
  });

  it('is taken back by disarm, login and all', async () => {
    await stage().run(armed(), { stdin: 'default\nsecret\n# client\nKEY\n\nCA\n' });
    assert.equal(verdict(await stage().run(['disarm', group, '3'])), 'done');
    for (const file of ['login', 'lease', 'terms', 'state', 'ca', 'client.pem'])
      assert.equal(await stage().get(`${run}/${file}`), undefined, file);
    assert.ok((await stage().called()).includes('systemctl stop -- understudy-lease-quantshift.service'));
  });
});

onShells('observe', (stage) => {
  const observe = async (...args: string[]) => stage().run(['observe', group, redis, unit, ...args]);
  const lease = async (...args: string[]) => /^lease (.*)$/m.exec((await observe(...args)).stdout)?.[1];
  const arm = async () => stage().run(armed(), { stdin: 'default\nsecret\n' });

  it('shows boot, uptime, epoch, room, and every unit, with one look at systemd, and changes nothing', async () => {
    await stage().unit(redis, 'active', { MainPID: '12', TasksCurrent: '1' });
    await stage().put(`root/var/lib/understudy/${group}/epoch`, '7\n');
    await stage().put('root/proc/12/stat', `12 (redis server) S ${'0 '.repeat(10)}30 12 0 0\n`);
    const ended = await observe();
    assert.equal(verdict(ended), 'done');
    const lines = ended.stdout.split('\n');
    assert.deepEqual(lines.slice(1, 4), [`boot ${bootId}`, 'uptime 1000.00', 'epoch 7']);
    assert.match(lines[4] ?? '', /^disk \d+$/);
    assert.deepEqual(lines.slice(5, 9), ['cpu 42', 'lease absent - -', 'script piped', 'keeps-mark']);
    assert.deepEqual(lines.slice(9, 13), ['unit 0', `Id=${redis}`, 'LoadState=loaded', 'ActiveState=active']);
    const second = lines.indexOf('unit 1');
    assert.deepEqual(lines.slice(second + 1, second + 3), [`Id=${unit}`, 'LoadState=not-found']);
    assert.equal(lines.filter((line) => line.startsWith('Id=')).length, 2);
    assert.equal(((await stage().get('state/log')) ?? '').trim().split('\n').length, 1);
    assert.equal(await stage().get(`${run}/lock`), undefined);
  });

  it('shows how long a unit may take to stop, and of which type it is', async () => {
    const facts = { TimeoutStopUSec: '2min 30s', Type: 'oneshot', RemainAfterExit: 'no' };
    await stage().unit(unit, 'deactivating', facts);
    const lines = (await observe()).stdout.split('\n');
    const own = lines.slice(lines.indexOf('unit 1'));
    for (const [name, value] of Object.entries(facts)) assert.ok(own.includes(`${name}=${value}`), name);
  });

  it('says what the watch last ended, and when', async () => {
    assert.doesNotMatch((await observe()).stdout, /^ended/m);
    await stage().put(`${run}/ended`, `940.50 ${unit}\n`);
    assert.match((await observe()).stdout, new RegExp(`^ended 940\\.50 ${unit}$`, 'm'));
  });

  it('knows nothing when systemd does not answer', async () => {
    await stage().command('systemctl', '#!/bin/sh\nexit 1\n');
    assert.match(verdict(await observe()), /^unknown /);
  });

  it('tells of the lease, and renews it', async () => {
    await arm();
    assert.equal(await lease(), 'armed 1010.5 abc1 long=no');
    assert.equal(await lease('--lease', '1015.25', bootId, '3'), 'armed 1015.25 abc1 long=no');
    assert.equal(await stage().get(`${run}/lease`), '1015.25\n');
  });

  it('takes a hold on the write fence only with a renewal of the present boot and epoch', async () => {
    await arm();
    await observe('--lease', '1015', otherBoot, '3', '1002.5');
    await observe('--lease', '1015', bootId, '2', '1002.5');
    await observe('--lease', '1015', bootId, '3');
    assert.equal(await stage().get(`${run}/fence-held`), undefined);
    await observe('--lease', '1015', bootId, '3', '1002.5');
    assert.equal(Number(await stage().get(`${run}/fence-held`)), 100250);
    assert.match(verdict(await observe('--lease', '1015', bootId, '3', 'soon')), /^refused InvalidArgument /);
  });

  it('says that the write fence can be woken only while Redis answers the present watchdog', async () => {
    await arm();
    await stage().unit(`understudy-lease-${group}.service`, 'active', { MainPID: '77' });
    const shown = [];
    for (const note of ['77 99600', '77 99500', '76 99600', '']) {
      await stage().put(`${run}/wakes-fence`, `${note}\n`);
      shown.push((await lease())?.includes(' wakes-fence'));
    }
    assert.deepEqual(shown, [true, false, false, false]);
  });

  it('promises the waker until a renewal shows that the controller knows it to be gone', async () => {
    await arm();
    await stage().unit(watchdog, 'active', { MainPID: '77' });
    const promised = async (note: string, ...hold: string[]) => {
      await stage().put(`${run}/wakes-fence`, `${note}\n`);
      await observe('--lease', '1015', bootId, '3', ...hold);
      return stage().get(`${run}/waker-promised`);
    };
    assert.equal(await promised('77 99900'), '100000\n');
    assert.equal(await promised('', '1002.5'), '100000\n');
    assert.equal(await promised(''), '\n');
  });

  it('says that the present watchdog can stop Redis, once a renewal has named its unit', async () => {
    await arm();
    await stage().put(`${run}/started`, '77 abc1\n');
    await stage().unit(watchdog, 'active', { MainPID: '77' });
    assert.equal(await lease(), 'armed 1010.5 abc1 long=no refuses-all kills-after=3');
    assert.equal(
      await lease('--lease', '1015', bootId, '3'),
      'armed 1015 abc1 long=no refuses-all stops-redis kills-after=3',
    );
    assert.equal(await stage().get(`${run}/redis-unit`), `${redis}\n`);
    await stage().unit(watchdog, 'active', { MainPID: '78' });
    assert.equal(await lease(), 'armed 1015 abc1 long=no');
  });

  it('says that the watchdog has stopped Redis until another one has started, and not after its stop', async () => {
    await stage().put(`${run}/stopped-redis`, 'watchdog 12\n');
    const shown = [];
    for (const MainPID of ['12', '0', '13', '0']) {
      await stage().unit(redis, 'active', { MainPID });
      shown.push(/^stopped-redis$/m.test((await observe()).stdout));
    }
    assert.deepEqual(shown, [true, true, false, false]);
  });

  it('a renewal never shortens: one that was overtaken on its way changes nothing', async () => {
    await arm();
    await observe('--lease', '1020', bootId, '3');
    assert.equal(await lease('--lease', '1019.99', bootId, '3'), 'armed 1020 abc1 long=no');
    assert.equal(await lease('--lease', '999.5', bootId, '3'), 'armed 1020 abc1 long=no');
  });

  it('a renewal that arrives late gives nothing, since it names the uptime at which it ends', async () => {
    await arm();
    await stage().uptime(1030);
    assert.equal(await lease('--lease', '1025', bootId, '3'), 'carrying-on 1025 abc1 long=no');
  });

  it('a renewal meant for another boot or under a lower epoch is ignored', async () => {
    await arm();
    assert.equal(await lease('--lease', '1015', otherBoot, '3'), 'armed 1010.5 abc1 long=no');
    assert.equal(await lease('--lease', '1015', bootId, '2'), 'armed 1010.5 abc1 long=no');
    assert.equal(await stage().get(`root/var/lib/understudy/${group}/epoch`), '3\n');
    assert.equal(await lease('--lease', '1015', bootId, '4'), 'armed 1015 abc1 long=no');
    assert.equal(await stage().get(`root/var/lib/understudy/${group}/epoch`), '3\n');
  });

  it('a renewed lease counts as absent when the watchdog does not run', async () => {
    await arm();
    for (const state of ['failed', 'activating']) {
      await stage().unit('understudy-lease-quantshift.service', state);
      assert.equal(await lease('--lease', '1015', bootId, '3'), 'absent - -');
    }
  });

  it('tells that no replica outside the group keeps Redis taking writes, when the watch that runs sees to it', async () => {
    await arm();
    await stage().put(`${run}/started`, '77 abc1\n');
    await stage().unit('understudy-lease-quantshift.service', 'active', { MainPID: '77' });
    assert.equal(await lease(), 'armed 1010.5 abc1 long=no refuses-all kills-after=3');
    // One that is still starting.
    await stage().unit('understudy-lease-quantshift.service', 'active', { MainPID: '78' });
    assert.equal(await lease(), 'armed 1010.5 abc1 long=no');
  });

  it('what the watch found is told once the lease is over', async () => {
    await arm();
    await stage().uptime(1011);
    for (const state of ['carrying-on', 'expired']) {
      await stage().put(`${run}/state`, `${state}\n`);
      assert.equal(await lease(), `${state} 1010.5 abc1 long=no`);
    }
  });
});
