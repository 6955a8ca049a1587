import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'bot.service';

onShells('the run folder', (stage) => {
  const files = (): Promise<string[]> => readdir(join(stage().root, 'run/understudy'), { recursive: true });

  it('gains no files from commands that cannot write theirs', async () => {
    await stage().command('mv', '#!/bin/sh\nexit 1\n');
    const arm = async (): Promise<string[]> => {
      const args = ['arm', group, '3', '1010.5', bootId, 'abc1', '3', '6379', '10.92.3.28:6379', unit];
      await stage().run(args, { stdin: 'default\nsecret\n' });
      return files();
    };
    const first = await arm();
    assert.ok(first.includes(`${group}/lock`));
    assert.deepEqual(await arm(), first);
  });

  it('loses the marks of channels that were killed, and keeps those of others', async (t) => {
    const { pid: gone } = spawnSync('true');
    const alive = `.probed-${process.pid}`;
    for (const mark of [`.probed-${gone}`, `.probed-${gone}.now`, alive])
      await stage().put(`root/run/understudy/${mark}`, '');
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\n`);
    const held = await stage().serve();
    t.after(() => held.close());
    await held.ask(`1 observe ${group} redis-server.service ${unit}`);
    const marks = (await files()).filter((file) => file.startsWith('.probed-'));
    assert.deepEqual(
      marks.filter((mark) => !mark.startsWith(`.probed-${held.pid}`)),
      [alive],
    );
  });
});

onShells('processes that a program left behind', (stage) => {
  const probe = ['observe', group, 'redis-server.service'];
  const place = (name: string) => `root/sys/fs/cgroup/system.slice/${name}/cgroup.procs`;
  /** Gives the signal that has ended the process, which is SIGTERM if the script has spared it. */
  const leave = async (name = unit) => {
    const left = spawn('sleep', ['60'], { stdio: 'ignore' });
    const ended = once(left, 'exit');
    await stage().put(place(name), `${left.pid}\n`);
    await stage().put('state/after/0', `: >${place(name)}`);
    return async () => {
      left.kill('SIGTERM');
      return (await ended)[1];
    };
  };
  const command = async (verb: string, name = unit) => verdict(await stage().run([verb, group, '1', name]));
  const startsAlone = { 'on-start': `[ ! -s ../../../${place(unit)} ] && echo active >ActiveState` };

  it('are shown by a probe, though systemd counts no tasks', async () => {
    await stage().put(place(unit), '0\n');
    for (const state of ['inactive', 'failed', 'active']) {
      await stage().unit(unit, state, { TasksCurrent: '[not set]' });
      const { stdout } = await stage().run([...probe, unit]);
      assert.equal(stdout.includes('\nTasksCurrent=1\nLeftovers=yes\n'), state !== 'active', state);
    }
  });

  it('are killed before it starts again', async () => {
    await stage().unit(unit, 'failed', startsAlone);
    const signal = await leave();
    assert.deepEqual([await command('start'), await signal()], ['done', 'SIGKILL']);
  });

  it('are found under the real name of an alias', async () => {
    await stage().unit('alias.service', 'inactive', { Id: unit, ...startsAlone });
    await command('begin-stop', 'alias.service');
    const signal = await leave();
    await stage().run([...probe, 'alias.service']);
    assert.deepEqual([await command('start', 'alias.service'), await signal()], ['done', 'SIGKILL']);
  });

  it("are shown and killed for a timer's job too", async () => {
    await stage().unit('bot.timer', 'inactive', { Unit: unit });
    await stage().unit(unit);
    const signal = await leave();
    const { stdout } = await stage().run([...probe, 'bot.timer']);
    assert.deepEqual([await command('start', 'bot.timer'), await signal()], ['done', 'SIGKILL']);
    assert.match(stdout, /^job 1\n(.*\n)*Leftovers=yes$/m);
  });

  for (const verb of ['warm', 'begin-stop'])
    it(`are killed behind a shut gate by ${verb}`, async () => {
      await stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\nwarm ${unit}\n`);
      const Environment = `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${unit}`;
      await stage().unit(unit, 'inactive', { Environment });
      assert.equal(await command('warm'), 'done');
      await stage().unit(unit, 'failed');
      const signal = await leave();
      assert.deepEqual([await command(verb), await signal()], ['done', 'SIGKILL']);
    });

  it('keep it from starting if they cannot be killed', async () => {
    await stage().unit(unit);
    await stage().put(place(unit), '0\n');
    assert.match(await command('start'), /^unknown processes of /);
    assert.equal(await stage().stateOf(unit), 'inactive');
  });

  it('are not those of a program that runs, whose start asks systemd nothing more', async () => {
    await stage().unit(unit, 'active');
    const signal = await leave();
    assert.equal(await command('start'), 'done');
    await stage().put('root/run/systemd/units/other', '');
    await symlink('id', join(stage().root, `run/systemd/units/invocation:${unit}`));
    await stage().put('state/log', '');
    assert.deepEqual([await command('start'), await signal()], ['done', 'SIGTERM']);
    assert.match((await stage().get('state/log')) ?? '', /^systemctl start /);
  });

  it('are not those of Redis, which may still have clients', async () => {
    await stage().unit('redis-server.service');
    const signal = await leave('redis-server.service');
    await command('start-redis', 'redis-server.service');
    assert.equal(await signal(), 'SIGTERM');
  });
});
