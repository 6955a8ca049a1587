import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { lstat, mkdir, rename, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const equity = 'quantshift-equity.service';
const crypto = 'quantshift-crypto.service';
const redis = 'redis-server.service';
const variable = `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${equity}`;

onShells('gates', (stage) => {
  const gate = (unit: string) => join(stage().root, 'run/understudy-gates', group, unit);
  const isShut = async (unit: string) => (await stat(gate(unit))).isFIFO();
  const set = async () => {
    await stage().put(
      `root/etc/understudy/${group}.conf`,
      `unit ${equity}\nunit ${crypto}\nwarm ${equity}\n`,
    );
    await stage().unit(redis, 'active');
    await stage().unit(equity, 'inactive', { Environment: `TOKEN=secret ${variable}` });
    await stage().unit(crypto);
  };
  const run = async (...args: readonly string[]) =>
    verdict(await stage().run([args[0] ?? '', group, ...args.slice(1)]));
  /** A program that loads, and then waits at the gate of its unit. */
  const program = (unit: string) => {
    const child = spawn('cat', [gate(unit)], { stdio: ['ignore', 'pipe', 'ignore'] });
    return { child, ended: once(child, 'exit') };
  };

  it('one is shut before its unit is started on a standby, and a program waits there until it is opened', async () => {
    await set();
    assert.equal(await run('warm', '1', equity), 'done');
    assert.ok(await isShut(equity));
    assert.equal(await stage().stateOf(equity), 'active');
    const { child, ended } = program(equity);
    assert.equal(await run('start', '2', equity), 'done');
    await ended;
    assert.equal(child.exitCode, 0);
    assert.ok(!(await isShut(equity)));
    // systemd starts it again: it is still the turn of this node.
    const [code] = await program(equity).ended;
    assert.equal(code, 0);
  });

  it('a stop leaves what waits there, and ends what has passed; then it is shut again', async () => {
    await set();
    await run('warm', '1', equity);
    assert.equal(await run('stop', '1', equity, crypto), 'done');
    assert.equal(await stage().stateOf(equity), 'active');
    await run('start', '1', equity);
    assert.equal(await run('stop', '1', equity), 'done');
    assert.equal(await stage().stateOf(equity), 'inactive');
    await run('start', '1', equity);
    assert.equal(await run('warm', '1', equity), 'done');
    const log = (await stage().called()).filter((line) => /^systemctl (start|stop)/.test(line));
    assert.deepEqual(log.slice(-2), [
      `systemctl stop -- ${equity}`,
      `systemctl start --no-block --job-mode=fail -- ${equity}`,
    ]);
    assert.ok(await isShut(equity));
  });

  it('none is opened or shut under an old epoch', async () => {
    await set();
    await run('warm', '5', equity);
    assert.match(await run('start', '4', equity), /^refused EpochTooOld/);
    assert.ok(await isShut(equity));
    await run('start', '5', equity);
    assert.match(await run('warm', '4', equity), /^refused EpochTooOld/);
    assert.equal(await stage().stateOf(equity), 'active');
    assert.ok(!(await isShut(equity)));
  });

  it('a look tells where each unit with a gate stands', async () => {
    await set();
    const probe = async () => {
      const { stdout } = await stage().run(['observe', group, redis, equity, crypto]);
      return stdout.split('\n').filter((line) => line.startsWith('gate '));
    };
    assert.deepEqual(await probe(), ['gate 1 open']);
    await run('warm', '1', equity);
    assert.deepEqual(await probe(), ['gate 1 closed']);
    await stage().unit(equity, 'active', { MainPID: '5000077' });
    await stage().put('root/proc/5000077/task/5000078/wchan', 'wait_for_partner');
    assert.deepEqual(await probe(), ['gate 1 waiting']);
    assert.equal(await run('shut-out', '1', equity), 'done');
    assert.deepEqual(await probe(), ['gate 1 open']);
  });

  const watchLine = async () =>
    /^gate-watch .*/m.exec((await stage().run(['observe', group, redis, equity, crypto])).stdout)?.[0];
  /** Reads the gate as a process of the unit, and returns the exit code. */
  const readAsUnit = async () => {
    const child = spawn('sh', ['-c', 'read -r _; exec cat "$0"', gate(equity)]);
    await stage().put(`root/sys/fs/cgroup/system.slice/${equity}/cgroup.procs`, `${child.pid}\n`);
    child.stdin.end();
    return (await once(child, 'exit'))[0];
  };

  it("a watched gate lets every reader pass, but only the unit's read is reported", async () => {
    await set();
    assert.equal(await watchLine(), 'gate-watch 1 off');
    assert.equal(await run('watch-gate', '1', equity), 'done');
    assert.equal(await run('start', '1', equity), 'done');
    assert.equal((await program(equity).ended)[0], 0);
    assert.equal(await watchLine(), 'gate-watch 1 on');
    assert.equal(await readAsUnit(), 0);
    assert.match((await watchLine()) ?? '', /^gate-watch 1 off \d+$/);
    assert.ok((await stat(gate(equity))).isFile());
    await stage().put(`root/sys/fs/cgroup/system.slice/${equity}/cgroup.procs`, '');
    await run('warm', '1', equity);
    assert.equal(await watchLine(), 'gate-watch 1 off');
  });

  it('a program that runs with a watched gate counts as working, and is stopped', async () => {
    await set();
    await run('watch-gate', '1', equity);
    await run('start', '1', equity);
    assert.equal(await run('stop', '1', equity), 'done');
    assert.equal(await stage().stateOf(equity), 'inactive');
  });

  it('a probe replaces a watcher that has died', async () => {
    await set();
    await mkdir(join(gate(''), '.watched'), { recursive: true });
    execFileSync('mkfifo', [join(gate(''), '.watched', equity)]);
    await writeFile(join(gate(''), '.watched', `${equity}.pid`), '1\n');
    await symlink(`.watched/${equity}`, gate(equity));
    const reading = readAsUnit();
    await watchLine();
    assert.equal(await reading, 0);
  });

  it('a gate behind which a program runs stays shut when it is to be watched', async () => {
    await set();
    await run('warm', '1', equity);
    await stage().put(`root/sys/fs/cgroup/system.slice/${equity}/cgroup.procs`, '5000077\n');
    assert.equal(await run('watch-gate', '1', equity), 'done');
    assert.ok((await lstat(gate(equity))).isFIFO());
  });

  it('a process that waits is found in whatever slice its unit is', async () => {
    await set();
    await run('warm', '1', equity);
    await stage().unit(equity, 'active', { MainPID: '5000077' });
    const place = `/system.slice/system-bot.slice/${equity}`;
    await stage().put('root/proc/5000077/cgroup', `0::${place}\n`);
    await stage().put(`root/sys/fs/cgroup${place}/cgroup.procs`, '5000077\n5000078\n');
    await stage().put('root/proc/5000078/task/5000078/wchan', 'wait_for_partner');
    const { stdout } = await stage().run(['observe', group, redis, equity, crypto]);
    assert.match(stdout, /^gate 1 waiting$/m);
  });

  it('who still waits at a gate that was opened is woken by the next look', async () => {
    await set();
    await run('warm', '1', equity);
    const { child, ended } = program(equity);
    // Opened by a script that was killed before it woke anybody.
    await writeFile(`${gate(equity)}.new`, '2\n');
    await rename(`${gate(equity)}.new`, gate(equity));
    await until('it is woken', async () => {
      await stage().run(['observe', group, redis, equity, crypto]);
      return child.exitCode !== null;
    });
    assert.equal((await ended)[0], 0);
  });

  it('a program that ignored its gate is stopped like any other', async () => {
    await set();
    await run('warm', '1', equity);
    await run('shut-out', '1', equity);
    await stage().unit(equity, 'active');
    assert.equal(await run('stop', '1', equity), 'done');
    assert.equal(await stage().stateOf(equity), 'inactive');
  });

  const withoutGate: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    'its drop-in is not loaded': { Environment: '' },
    'it has the gate of another group': { Environment: variable.replace(group, 'other') },
    'it unsets the variable': { UnsetEnvironment: 'A UNDERSTUDY_GATE' },
    'an environment file overrides the variable': {
      EnvironmentFiles: '/etc/my bot/*.env (ignore_errors=no)',
    },
  };
  const observe = async () => (await stage().run(['observe', group, redis, crypto, equity])).stdout;
  for (const [why, properties] of Object.entries(withoutGate))
    it(`a unit is not started on a standby, and shows no gate, when ${why}`, async () => {
      await set();
      await stage().put('root/etc/my bot/a.env', 'UNDERSTUDY_GATE=/dev/null\n');
      await stage().unit(equity, 'inactive', properties);
      assert.match(await run('warm', '1', equity), /^refused NotAllowed .*UNDERSTUDY_GATE.*node install/);
      assert.equal(await stage().stateOf(equity), 'inactive');
      assert.ok(!(await stage().hasPermit(equity)));
      assert.doesNotMatch(await observe(), /^gate /m);
    });

  it('a unit that loses its variable is stopped, and counts as waiting only after a new start', async () => {
    await set();
    await run('warm', '1', equity);
    await stage().unit(equity, 'active', { Environment: '' });
    assert.doesNotMatch(await observe(), /^gate /m);
    assert.equal(await stage().stateOf(equity), 'inactive');
    await stage().unit(equity, 'active', { Environment: variable });
    assert.match(await observe(), /^gate 2 open$/m);
    await run('warm', '1', equity);
    assert.match(await observe(), /^gate 2 closed$/m);
  });

  it('the environment of a unit stays on the node', async () => {
    await set();
    assert.doesNotMatch(await observe(), /secret/);
  });

  it('there is none for a unit that node install did not name', async () => {
    await set();
    assert.match(await run('warm', '1', crypto), /^refused NotAllowed .*has no gate here/);
  });
});
