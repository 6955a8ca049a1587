import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, rm, stat, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const equity = 'quantshift-equity.service';
const crypto = 'quantshift-crypto.service';
const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEqe+/a= controller@third';
const args = [group, 'understudy', 'redis-server.service', '/var/lib/redis', equity, crypto];
const onOtherRedis = ['understudy', 'redis-other.service', '/var/lib/redis-other'];
const home = 'root/var/lib/understudy-login';
const keys = `${home}/.ssh/authorized_keys`;
const conf = `root/etc/understudy/${group}.conf`;
const guard = (unit: string) => `root/etc/systemd/system/${unit}.d/understudy.conf`;

/** Logins are files; systemctl knows is-active. */
const logins: Readonly<Record<string, string>> = {
  useradd:
    'echo "useradd $*" >>"$state/log"; for last; do :; done; echo /var/lib/understudy-login >"$state/login-$last"',
  userdel:
    'echo "userdel $*" >>"$state/log"; [ ! -e "$state/in-use" ] || { echo "$1 is in use" >&2; exit 8; }; rm "$state/login-$1"',
  pkill: 'echo "pkill $*" >>"$state/log"; [ "$(cat "$state/in-use")" = stays ] || rm "$state/in-use"',
  sleep: ':',
  id: 'case $# in 1) echo 0 ;; *) cat "$state/login-$2" ;; esac',
  getent: 'echo "$2:x:99:99::$(cat "$state/login-$2"):/bin/sh"',
  visudo: 'echo "visudo $*" >>"$state/log"; [ ! -e "$state/bad-rule" ]',
  sudo: ':',
  selinuxenabled: 'exit 1',
};
/** The machine's own would be run. */
const withoutSemanage = { skip: existsSync('/usr/sbin/semanage') };
const isActive = '[ "$(cat "$state/units/$4/ActiveState" 2>/dev/null)" = active ]';

onShells('the installer', (stage) => {
  const set = async () => {
    for (const [name, text] of Object.entries(logins))
      await stage().command(name, `#!/bin/sh\nstate=$(dirname "$0")/../state\n${text}\n`);
    const known = await stage().get('stubs/systemctl');
    await stage().put('stubs/systemctl-of-nodes', known ?? '');
    const lines = [
      '#!/bin/sh',
      'state=$(dirname "$0")/../state',
      `case $1 in is-active) ${isActive}; exit ;; esac`,
    ];
    await stage().command('systemctl', [...lines, '. "$(dirname "$0")/systemctl-of-nodes"', ''].join('\n'));
    await stage().unit(equity, 'active');
    await stage().unit(crypto);
    await stage().unit('other.service');
    await stage().unit('redis-other.service');
    for (const name of [group, 'other']) await stage().unit(`understudy-keepalive-${name}.service`);
    for (const name of [group, 'other', 'another']) await stage().unit(`understudy-redis-${name}.service`);
    await redisRunsWith(' $UNDERSTUDY_REDIS_OPTIONS');
  };
  /** The stand-in for systemd runs no generator. */
  const redisRunsWith = (options: string) =>
    stage().unit('redis-server.service', 'active', {
      MainPID: '12',
      ExecStart: `{ path=redis-server ; argv[]=/usr/bin/redis-server /etc/redis.conf${options} ; pid=12 }`,
    });
  const begin = async (changed: readonly string[] = args, withKey = key) => stage().install(changed, withKey);
  /** As the command line does it: the guards last. */
  const install = async (changed: readonly string[] = args, withKey = key) => {
    const begun = await begin(changed, withKey);
    if (begun.code !== 0 || changed[0] === '--remove') return begun;
    const guarded = await begin(['--guard', ...changed]);
    return { ...guarded, stdout: begun.stdout + guarded.stdout };
  };
  const mode = async (path: string) => ((await stat(join(stage().folder, path))).mode & 0o777).toString(8);
  const files = async () => {
    const all = await readdir(stage().root, { recursive: true, withFileTypes: true });
    return all
      .filter((entry) => entry.isFile() && entry.name !== 'lock')
      .map((entry) => join(entry.parentPath, entry.name));
  };

  it('a program that runs with a watched gate keeps running when it turns cold, and its gate stays open', async () => {
    await set();
    await install([...args, `warm=${equity}`]);
    assert.equal(verdict(await stage().run(['watch-gate', group, '1', equity])), 'done');
    assert.equal(verdict(await stage().run(['start', group, '1', equity])), 'done');
    assert.equal((await install()).code, 0);
    assert.equal(await stage().stateOf(equity), 'active');
    assert.ok((await stat(join(stage().root, 'run/understudy-gates', group, equity))).isFile());
  });

  it("guards the job of a timer by the timer's permit, until the timer leaves the group", async () => {
    await set();
    await stage().unit('report.timer', 'inactive', { Unit: 'other.service' });
    assert.equal((await install([...args, 'report.timer'])).code, 0);
    assert.doesNotMatch((await install([...args, 'report.timer'])).stdout, /^removed/m);
    assert.match((await stage().get(guard('other.service'))) ?? '', /^AssertPathExists=.*\/report\.timer$/m);
    await install();
    assert.equal(await stage().get(guard('other.service')), undefined);
  });

  it('refuses a timer whose job it cannot keep on one node, and changes nothing', async () => {
    await set();
    for (const [job, why] of [
      ['jobs.target', /only a service/],
      ['missing.service', /systemd has no missing\.service/],
      [equity, /the group uses already/],
    ] as const) {
      await stage().unit('report.timer', 'inactive', { Unit: job });
      assert.match((await install([...args, 'report.timer'])).stderr, why);
      assert.equal(await stage().get(conf), undefined);
    }
  });

  it('allows the heartbeats that it is told, and nothing that is none', async () => {
    await set();
    const sign = '/run/quantshift/equity.alive';
    const page = 'http://127.0.0.1:8080/healthz';
    const { code, stderr } = await install([...args, `heartbeat=${sign}`, `heartbeat=${page}`]);
    assert.equal(code, 0, stderr);
    const allowed = (await stage().get(conf)) ?? '';
    assert.ok(allowed.endsWith(`unit ${crypto}\nheartbeat ${sign}\nheartbeat ${page}\n`), allowed);
    assert.match(
      (await install([...args, 'heartbeat=shadow'])).stderr,
      /not a valid place of a heartbeat: shadow/,
    );
  });

  it('keeps the start hook only if systemd confirms that it just adds options, and removes it with the group', async () => {
    await set();
    const generator = `root/etc/systemd/system-generators/understudy-${group}`;
    await redisRunsWith('');
    assert.match((await install()).stdout, /^note: redis-server.service has no start hook/m);
    assert.equal(await stage().get(generator), undefined);
    await redisRunsWith(' $UNDERSTUDY_REDIS_OPTIONS');
    assert.doesNotMatch((await install()).stdout, /no start hook/);
    assert.equal(await mode(generator), '755');
    assert.equal(await stage().stateOf(`understudy-redis-${group}.service`), 'active');
    await install(['--remove', ...args]);
    assert.equal(await stage().get(generator), undefined);
  });

  it('refuses a second group on one Redis unit, also under an alias, until the first is removed', async () => {
    await set();
    await stage().unit('redis.service', 'active', { Id: 'redis-server.service' });
    await install();
    const before = await files();
    const renamed = (unit: string) => install(['another', 'understudy', unit, ...args.slice(3)]);
    for (const unit of ['redis-server.service', 'redis.service'])
      assert.match((await renamed(unit)).stderr, /belongs to the group quantshift/);
    assert.deepEqual(await files(), before);
    await install(['--remove', ...args]);
    assert.equal((await renamed('redis-server.service')).code, 0);
  });

  it('syncs each file before its rename and its folder afterwards, and never a whole disk', async () => {
    await set();
    await stage().command('sync', `#!/bin/sh\necho "$*" >>${stage().folder}/synced\n`);
    const written = (await install()).stdout.match(/(?<=^wrote ).*/gm) ?? [];
    const synced = ((await stage().get('synced')) ?? '').replaceAll(stage().root, '');
    assert.ok(written.length > 5);
    for (const file of written) assert.ok(synced.includes(`-d ${file}.new\n-d ${dirname(file)}\n`), file);
    assert.match(synced, /^-d \/var\/lib\/understudy-login$/m, 'the parent of a new folder');
    assert.match(synced, /^(-d .*\n)+$/);
  });

  it('installs a group without units', async () => {
    await set();
    const { code, stderr } = await install(args.slice(0, 4));
    assert.equal(code, 0, stderr);
    assert.equal(await stage().get(conf), 'redis-unit redis-server.service\ndata /var/lib/redis\n');
  });

  it('runs the keepalive unit only while a unit is warm', async () => {
    await set();
    const unit = `understudy-keepalive-${group}.service`;
    await install([...args, `warm=${crypto}`]);
    assert.ok((await stage().get(guard(crypto)))?.includes(`\nWants=${unit}\n`));
    assert.ok((await stage().called()).includes(`systemctl restart -- ${unit}`));
    await install();
    assert.equal(await stage().get(`root/etc/systemd/system/${unit}`), undefined);
  });

  it('has Redis wait for the other nodes before it stops, and takes that away again', async () => {
    await set();
    const file = `root/etc/systemd/system/understudy-handover-${group}.service`;
    const unit = `understudy-handover-${group}.service`;
    await stage().unit(unit);
    assert.equal((await install([...args, 'hold=30'])).code, 0);
    const text = (await stage().get(file)) ?? '';
    assert.match(text, /^PartOf=redis-server\.service$/m);
    assert.match(text, /^ExecStop=\/bin\/sh \S+ await-successor quantshift$/m);
    assert.match(text, /^TimeoutStopSec=40$/m);
    assert.match((await stage().get(conf)) ?? '', /^hold 30$/m);
    assert.ok((await stage().called()).includes(`systemctl enable --quiet --now -- ${unit}`));
    assert.match((await install([...args, 'hold=30'])).stdout, new RegExp(`unchanged: \\S*${unit}`));
    assert.equal((await install([...args, 'hold=0'])).code, 0);
    assert.equal(await stage().get(file), undefined);
    const called = await stage().called();
    assert.equal(called.at(-1), `systemctl stop -- ${unit}`);
    assert.match((await install([...args, 'hold=1h'])).stderr, /not a number of seconds: 1h/);
  });

  it('sets up a login that can run the one command, the script, what is allowed, and the guards', async () => {
    await set();
    const { code, stdout, stderr } = await install();
    assert.equal(code, 0, stderr);
    assert.equal(
      await stage().get(keys),
      'restrict,command="sudo -n /usr/local/lib/understudy/understudy-node --forced" ' +
        'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEqe+/a= understudy\n',
    );
    const rule = (await stage().get('root/etc/sudoers.d/understudy')) ?? '';
    assert.match(
      rule,
      /^understudy ALL=\(root\) NOPASSWD: \/usr\/local\/lib\/understudy\/understudy-node --forced$/m,
    );
    assert.match(rule, /^Defaults!\S+ env_keep \+= "SSH_ORIGINAL_COMMAND"/m);
    assert.match(rule, /^Defaults:understudy !requiretty$/m);
    assert.equal(
      await stage().get(conf),
      `redis-unit redis-server.service\ndata /var/lib/redis\nunit ${equity}\nunit ${crypto}\n`,
    );
    const script = 'root/usr/local/lib/understudy/understudy-node';
    assert.equal(await stage().get(script), (await NodeScript.read()).text);
    assert.match(
      (await stage().get(guard(crypto))) ?? '',
      /^AssertPathExists=\/run\/understudy\/quantshift\/permits\/quantshift-crypto\.service$/m,
    );
    const modes = { [script]: '755', [keys]: '644', [conf]: '644', 'root/etc/sudoers.d/understudy': '440' };
    for (const [path, wanted] of Object.entries(modes)) assert.equal(await mode(path), wanted, path);
    const called = await stage().called();
    assert.ok(called.includes('systemctl daemon-reload'));
    assert.match(
      called.find((line) => line.startsWith('useradd')) ?? '',
      /--system .*--shell \/bin\/sh --password \* /,
    );
    for (const reported of [
      'created the login understudy',
      'wrote /etc/sudoers.d/understudy',
      `wrote ${guard(equity).slice(4)}`,
    ])
      assert.ok(stdout.includes(reported), stdout);
    assert.deepEqual(
      (await files()).filter((file) => /\.(new|given|sudoers)$/.test(file)),
      [],
    );
  });

  it('stops a program that waits at a gate which goes, or which another group had', async () => {
    const waiting = async () => {
      await mkdir(join(stage().folder, gates), { recursive: true });
      execFileSync('mkfifo', [join(stage().folder, gates, equity)]);
      await stage().unit(equity, 'active');
      await stage().put(`root/run/understudy/${group}/permits/${equity}`, '');
    };
    const gates = `root/run/understudy-gates/${group}`;
    const isStopped = async () => {
      assert.equal(await stage().stateOf(equity), 'inactive');
      assert.ok(!existsSync(join(stage().folder, gates, equity)));
      assert.ok(!(await stage().hasPermit(equity)));
    };
    await set();
    const warm = [...args, `warm=${equity}`];
    await install(warm);
    assert.match(
      (await stage().get(guard(equity))) ?? '',
      /^Environment=UNDERSTUDY_GATE=\/run\/understudy-gates\/quantshift\/quantshift-equity\.service$/m,
    );
    await stage().put(`${gates}/${equity}`, '');
    await rm(join(stage().folder, gates, equity));
    await waiting();
    await install(warm);
    assert.equal(await stage().stateOf(equity), 'active', 'it goes on waiting at the same gate');
    const { stdout } = await install();
    assert.ok(stdout.includes(`stopped ${equity}, which waited at its gate`), stdout);
    await isStopped();
    await install(warm);
    await waiting();
    await stage().unit(equity, 'inactive');
    assert.doesNotMatch((await install()).stdout, /waited at its gate/, 'it was stopped already');
    await install(warm);
    await waiting();
    await install(['other', ...onOtherRedis, ...warm.slice(4)]);
    await isStopped();
    await waiting();
    await install(['--remove', ...args.slice(0, 2)]);
    await isStopped();
  });

  it('names a unit warm only once systemd has loaded its gate, also after an interrupted run', async () => {
    await set();
    const warm = [...args, `warm=${crypto}`];
    await begin(warm);
    const working = (await stage().get('stubs/systemctl')) ?? '';
    await stage().command('systemctl', working.replace('\n', '\n[ $1 != daemon-reload ] || exit 1\n'));
    assert.match((await begin(['--guard', ...warm])).stderr, /systemd did not reload/);
    assert.doesNotMatch((await stage().get(conf)) ?? '', /^warm /m);
    await stage().command('systemctl', working);
    await install(warm);
    assert.match((await stage().forced(`understudy-node warm ${group} 1 ${crypto}`)).stdout, /\ndone\n$/);
  });

  it('lets the controller start a new warm unit only once it has its gate', async () => {
    await set();
    await install(args.filter((word) => word !== crypto));
    const warm = [...args, `warm=${crypto}`, `warm=${equity}`];
    const granted = async () => (await stage().get(conf))?.match(/(?<=^unit ).*/gm);
    await begin(warm);
    assert.deepEqual(await granted(), [equity]);
    await begin(['--guard', ...warm]);
    assert.deepEqual(await granted(), [equity, crypto]);
  });

  it('gives a restart policy back only to a container whose unit works here, and names the others', async () => {
    await set();
    await install();
    const docker =
      '#!/bin/sh\ncase $* in update*) echo "$*" >>"$0.calls" ;; *c2) echo no ;; *) exit 1 ;; esac\n';
    await stage().put('root/usr/bin/docker', docker);
    await chmod(join(stage().root, 'usr/bin/docker'), 0o755);
    const policies = { working: 'c1 on-failure:3', stopped: 'c2 always', deleted: 'c3 always' };
    for (const [name, line] of Object.entries(policies))
      await stage().put(`root/var/lib/understudy/${group}/restart-policies/${name}`, `${line}\n`);
    for (const [unit, line] of Object.entries({ [equity]: 'c1 7 working', [crypto]: 'c2 8 stopped' })) {
      await stage().put(`root/run/understudy/${group}/containers/${unit}/client`, 'docker\n\n');
      await stage().put(`root/run/understudy/${group}/containers/${unit}/containers`, `${line}\n`);
    }
    const { stdout } = await install(['--remove', ...args]);
    assert.equal(await stage().get('root/usr/bin/docker.calls'), 'update --restart=on-failure:3 c1\n');
    assert.deepEqual(stdout.match(/docker update.*/g), ['docker update --restart=always stopped']);
  });

  it('removes nothing while a controller relies on the lease to stop the programs', async () => {
    await set();
    await install();
    const lease = `root/run/understudy/${group}/lease`;
    await stage().put(lease, '1010\n');
    await stage().command('sleep', `#!/bin/sh\necho 1011 >${join(stage().folder, lease)}\n`);
    const before = await files();
    const refused = await install(['--remove', ...args]);
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /nothing was removed.*leaseSeconds: 0/);
    assert.deepEqual(await files(), before);
    await stage().uptime(1020);
    assert.match((await install(['--remove', ...args])).stdout, /^warning: .* without a watchdog/);
    assert.equal(await stage().get(conf), undefined);
  });

  it('removes nothing from a primary without programs while its lease is renewed', async () => {
    await set();
    await install();
    await stage().unit(equity, 'inactive');
    const lease = `root/run/understudy/${group}/lease`;
    const record = `root/var/lib/understudy/${group}/start/record`;
    await stage().put(lease, '1010\n');
    await stage().put(`root/run/understudy/${group}/terms`, 'ab 2 6379 10.92.3.28:6379\n');
    await stage().put(record, '- - 1 6379 -\n');
    await stage().command('sleep', `#!/bin/sh\necho 1011 >${join(stage().folder, lease)}\n`);
    assert.match((await install(['--remove', ...args])).stderr, /nothing was removed/);
    await stage().put(lease, '1010\n');
    await stage().put(record, '- 10.92.3.28:6379 0 6379 -\n');
    assert.equal((await install(['--remove', ...args])).code, 0);
  });

  it('leaves the watchdog running when it takes a failed installation back', async () => {
    await set();
    const watchdog = `understudy-lease-${group}.service`;
    await stage().unit(watchdog, 'active');
    await begin();
    assert.equal((await begin(['--undo', ...args])).code, 0);
    assert.equal(await stage().stateOf(watchdog), 'active');
  });

  it('kills what a program has left behind when its node leaves the group', async () => {
    await set();
    await install();
    const left = spawn('sleep', ['60'], { stdio: 'ignore' });
    const ended = once(left, 'exit');
    const place = `root/sys/fs/cgroup/system.slice/${crypto}/cgroup.procs`;
    await stage().put(place, `${left.pid}\n`);
    await stage().command('sleep', `#!/bin/sh\n: >${join(stage().folder, place)}\n`);
    const { code, stderr } = await install(['--remove', ...args, 'leaves=yes']);
    left.kill('SIGTERM');
    assert.deepEqual([code, stderr, (await ended)[1]], [0, '', 'SIGKILL']);
  });

  it('gives a permit to what runs, and to nothing else', async () => {
    await set();
    await install();
    assert.ok(await stage().hasPermit(equity));
    assert.ok(!(await stage().hasPermit(crypto)));
  });

  it('done again changes nothing and says that all is unchanged', async () => {
    await set();
    await install();
    const before = await stage().called();
    const { code, stdout } = await install();
    assert.equal(code, 0);
    assert.match(stdout, /^(unchanged: .*\n)+$/);
    assert.deepEqual(
      (await stage().called()).slice(before.length).filter((line) => !line.startsWith('visudo')),
      [],
    );
  });

  it('done again with another key and other units takes the old ones away', async () => {
    await set();
    await install();
    const { stdout } = await install(args.slice(0, 5), key.replace('AAAAC3', 'AAAAC4'));
    assert.doesNotMatch((await stage().get(keys)) ?? '', /AAAAC3/);
    assert.equal(await stage().get(guard(crypto)), undefined);
    assert.ok(await stage().get(guard(equity)));
    assert.match(stdout, /removed \/etc\/systemd\/system\/quantshift-crypto\.service\.d\/understudy\.conf/);
  });

  it('what it installs works as a forced command', async () => {
    await set();
    await install();
    const command = `understudy-node start ${group} 1 ${crypto}`;
    assert.match((await stage().forced(command)).stdout, /\ndone\n$/);
    assert.match(
      (await stage().forced(command.replace(crypto, 'ssh.service'))).stdout,
      /\nrefused NotAllowed .*\n$/,
    );
  });

  it('is undone by --remove, all but the copies', async () => {
    await set();
    await stage().put(`root/var/lib/understudy/${group}/preserved/a.rdb`, 'data');
    const before = await files();
    await install();
    const { code, stdout, stderr } = await install(['--remove', ...args]);
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      (await files()).filter((file) => !file.includes('/permits/')),
      before,
    );
    assert.ok((await stage().called()).includes('userdel understudy'));
    assert.match(stdout, /kept: \/var\/lib\/understudy\/quantshift/);
    assert.equal((await install(['--remove', ...args])).code, 0);
  });

  it('--remove ends the sessions of the login, and says so when it cannot be removed', async () => {
    await set();
    await install();
    await stage().put('state/in-use', 'ends');
    const ended = await install(['--remove', ...args]);
    assert.match(ended.stdout, /removed the login understudy\n$/);
    assert.ok((await stage().called()).includes('pkill -KILL -u understudy'));
    await install();
    await stage().put('state/in-use', 'stays');
    const left = await install(['--remove', ...args]);
    assert.equal(left.code, 1);
    assert.match(
      left.stderr,
      /login understudy could not be removed, but its key is gone: understudy is in use/,
    );
    assert.equal(await stage().get(keys), undefined);
  });

  it('--remove of one group leaves the login to the others', async () => {
    await set();
    await install();
    await install(['another', ...onOtherRedis, 'other.service']);
    const { stdout } = await install(['--remove', ...args]);
    assert.match(stdout, /kept: the login understudy/);
    assert.equal(await stage().get(conf), undefined);
    assert.ok(await stage().get(keys));
    assert.ok(await stage().get(guard('other.service')));
  });

  it('does nothing at all when a word is not what it should be', async () => {
    await set();
    const before = await files();
    const bad: Readonly<Record<number, readonly string[]>> = {
      0: ['../x', '$(id)', 'a b', 'A', ''],
      1: ['root', 'a b', 'x;id', '-x', 'a.b', 'ALL', '%wheel', ''],
      2: ['x; rm -rf /', '--now.service'],
      3: ['data', '/', '/a/../b', '/a b', '/a/'],
      4: ['x; rm -rf /', 'a\nb.service', '--now.service', '$(id).service'],
    };
    for (const [at, values] of Object.entries(bad))
      for (const value of values)
        assert.equal((await install(args.with(Number(at), value))).code, 1, `${at} ${value}`);
    for (const other of [
      '',
      'no key',
      `command="sh" ${key}`,
      `${key}\ncommand="sh"`.replace('\n', '"'),
      'ssh-ed25519 BBBB',
    ])
      assert.equal((await install(args, other)).code, 1, other);
    assert.equal((await stage().install(args, key, 'echo something else\n')).code, 1);
    assert.deepEqual(await files(), before);
    assert.deepEqual(await stage().called(), []);
  });

  it('takes no login that has keys of its own', async () => {
    await set();
    await stage().put('state/login-understudy', '/home/understudy\n');
    await stage().put('root/home/understudy/.ssh/authorized_keys', `${key}\n`);
    const { code, stderr } = await install();
    assert.equal(code, 1);
    assert.match(stderr, /understudy has other keys/);
    assert.equal(await stage().get('root/home/understudy/.ssh/authorized_keys'), `${key}\n`);
  });

  it('leaves the installation of another login alone', async () => {
    await set();
    await stage().put('root/etc/sudoers.d/understudy', 'somebody ALL=(root) NOPASSWD: x\n');
    const { code, stderr } = await install();
    assert.equal(code, 1);
    assert.match(stderr, /sudoers\.d\/understudy belongs to another login/);
  });

  it('puts up the guards last, and takes a new installation back when its login does not work', async () => {
    await set();
    const before = await files();
    assert.equal((await begin()).code, 0);
    assert.ok(await stage().get(keys));
    assert.equal(await stage().get(guard(equity)), undefined);
    const undone = await begin(['--undo', ...args]);
    assert.equal(undone.code, 0, undone.stderr);
    assert.deepEqual(await files(), before);
    await install();
    await begin();
    assert.match((await begin(['--undo', ...args])).stdout, /^kept: the installation of quantshift/);
    assert.ok(await stage().get(guard(equity)));
  });

  it('labels for SELinux all that it puts on a host, in a way that outlasts a relabel', async () => {
    await set();
    const logs = '#!/bin/sh\nstate=$(dirname "$0")/../state\necho "$(basename "$0") $*" >>"$state/log"\n';
    const selinux = async () =>
      (await stage().called())
        .filter((line) => /^(restorecon|semanage|chcon)/.test(line))
        .map((line) => line.replaceAll(stage().root, ''));
    for (const name of ['restorecon', 'semanage', 'chcon']) await stage().command(name, logs);
    await install();
    assert.deepEqual(await selinux(), []);
    await install(['--remove', ...args]);

    await stage().command('selinuxenabled', '#!/bin/sh\n');
    assert.equal((await install()).code, 0);
    const rule = '/var/lib/understudy-login/\\.ssh(/.*)?';
    assert.deepEqual(await selinux(), [
      `restorecon -R /etc/systemd/system-generators/understudy-${group}`,
      'restorecon -R /usr/local/lib/understudy',
      'restorecon -R /etc/sudoers.d/understudy',
      'restorecon -R /etc/understudy',
      `semanage fcontext -a -t ssh_home_t ${rule}`,
      'restorecon -R /var/lib/understudy-login/.ssh',
      `restorecon -R /etc/systemd/system/${equity}.d/understudy.conf`,
      `restorecon -R /etc/systemd/system/${crypto}.d/understudy.conf`,
      `restorecon -R /etc/systemd/system/understudy-reset-${group}.service`,
      `restorecon -R /etc/systemd/system/soft-reboot.target.d/understudy-${group}.conf`,
    ]);
    await install(['--remove', ...args]);
    assert.equal((await selinux()).at(-1), `semanage fcontext -d ${rule}`);
  });

  it(
    'labels the key by hand where semanage is missing, and says what that costs',
    withoutSemanage,
    async () => {
      await set();
      await stage().command('selinuxenabled', '#!/bin/sh\n');
      await stage().command('restorecon', '#!/bin/sh\n');
      await stage().command('chcon', '#!/bin/sh\necho "chcon $*" >>"$(dirname "$0")/../state/log"\n');
      const { code, stdout } = await install();
      assert.equal(code, 0);
      assert.match(stdout, /^SELinux: install semanage .* locks understudy out$/m);
      assert.ok((await stage().called()).some((line) => /^chcon -R -t ssh_home_t .*\/\.ssh$/.test(line)));
    },
  );

  it('needs redis-cli or valkey-cli', async () => {
    await set();
    await stage().lack('redis-cli', 'valkey-cli');
    const { code, stderr } = await install();
    assert.equal(code, 1);
    assert.match(stderr, /redis-cli is missing: install it/);
    await stage().command('valkey-cli', '#!/bin/sh\n');
    assert.equal((await install()).code, 0);
  });

  it('takes no unit that systemd does not know', async () => {
    await set();
    const before = await files();
    const { code, stderr } = await install(args.with(4, 'quantshift-equty.service'));
    assert.equal(code, 1);
    assert.match(stderr, /no quantshift-equty\.service here: correct the name/);
    assert.deepEqual(await files(), before);
  });

  it('finds out where Redis keeps its data', async () => {
    await set();
    const asked = args.with(3, '-');
    assert.match(
      (await install(asked)).stdout,
      /redis-server\.service is not running\. .* \/var\/lib\/redis\./,
    );
    await mkdir(join(stage().root, 'proc/12'), { recursive: true });
    await mkdir(join(stage().root, 'srv/redis'), { recursive: true });
    await symlink(join(stage().root, 'srv/redis'), join(stage().root, 'proc/12/cwd'));
    assert.equal((await install(asked)).code, 0);
    assert.match((await stage().get(conf)) ?? '', /^data \/srv\/redis$/m);
    const observe = `understudy-node observe ${group} redis-server.service ${equity}`;
    assert.doesNotMatch((await stage().forced(observe)).stdout, /data-not-set-up/);
    await install();
    assert.match((await stage().forced(observe)).stdout, /^data-not-set-up \S+\/srv\/redis$/m);
  });

  it('keeps the looks out of the log, where sudo knows how, and asks nothing of sudo-rs that it refuses', async () => {
    await set();
    await install();
    assert.match((await stage().get('root/etc/sudoers.d/understudy')) ?? '', /!log_allowed, !pam_session$/m);
    const strict = '[ ! -e "$state/bad-rule" ] && ! grep -Eq "requiretty|log_allowed|pam_session" "$2"';
    await stage().command('visudo', `#!/bin/sh\nstate=$(dirname "$0")/../state\n${strict}\n`);
    assert.equal((await install()).code, 0);
    assert.match((await stage().get('root/etc/sudoers.d/understudy')) ?? '', /"SSH_ORIGINAL_COMMAND"$/m);
  });

  it('puts no rule in place that sudo does not take', async () => {
    await set();
    await stage().put('state/bad-rule', '');
    const { code, stderr } = await install();
    assert.equal(code, 1);
    assert.match(stderr, /sudo rejects the rule/);
    assert.equal(await stage().get('root/etc/sudoers.d/understudy'), undefined);
  });
});
