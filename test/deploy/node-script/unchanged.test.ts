import assert from 'node:assert/strict';
import { readdir, rm, statfs, symlink, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { unitView } from '../../../controller/adapters/hosts/ssh/unit-show.ts';
import { until } from '../../support/redis/until.ts';
import { bootId, group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'bot.service';
const redis = 'redis-server.service';
const bus = 'root/sys/fs/cgroup/system.slice/dbus.service/cpu.stat';
const logind = 'root/run/systemd/units/invocation:systemd-logind.service';
const dropIn = `root/etc/systemd/system/${unit}.d/own.conf`;
const sharedFiles = ['service.d/all.conf', 'redis-.service.d/all.conf', 'own.target.wants/other.service'].map(
  (file) => `root/etc/systemd/system/${file}`,
);
const lib = `root/var/lib/understudy/${group}`;

onShells('probes at rest', (stage) => {
  const path = (file: string) => join(stage().folder, file);
  const wake = (turns: number) => stage().put('root/proc/1/schedstat', `9 9 ${turns}\n`);

  async function channel(t: TestContext, { runsProgram = false } = {}) {
    await rm(path('stubs/sleep'));
    for (const [file, text] of Object.entries({
      [`root/etc/understudy/${group}.conf`]: `unit ${unit}\nredis-unit ${redis}\n`,
      'root/proc/1/stat': '1 (systemd) S 0\n',
      'root/proc/77/schedstat': '50000000 0 1\n',
      'root/proc/77/cwd': '',
      'root/proc/78/cwd': '',
      'root/proc/79/cwd': '',
      'root/run/systemd/units/other': '',
      [bus]: 'usage_usec 1\n',
      [dropIn]: '',
      [`${lib}/start/record`]: '',
      [`${lib}/preserved/index`]: '',
    }))
      await stage().put(file, text);
    for (const file of sharedFiles) await stage().put(file, '');
    await symlink('0', path(logind));
    await wake(1);
    await (runsProgram ? stage().unit(unit, 'active', { MainPID: '78' }) : stage().unit(unit));
    await stage().unit(redis, 'active', { MainPID: '77' });
    await stage().forced(`arm ${group} 1 1010.00 ${bootId} ab 3 6379 - ${unit}`, { stdin: '\n\n' });
    await stage().put(`state/units/understudy-lease-${group}.service/MainPID`, '79\n');
    const held = await stage().serve();
    t.after(() => held.close());
    const probe = (more = '') => held.ask(`1 observe ${group} ${redis} ${unit} ${more}`);
    const asksSystemd = async (more = '') => {
      await stage().put('state/log', '');
      assert.match(await probe(more), /\ndone\nend 1\n$/);
      return (await stage().get('state/log')) !== '';
    };
    const rests = () => until('it rests', async () => !(await asksSystemd()), { timeoutMs: 60_000 });
    await rests();
    return { held, probe, asksSystemd, rests };
  }

  it('start no program, and still renew the lease and report what is current', async (t) => {
    const { held, probe } = await channel(t);
    for (const name of ['mv', 'stat', 'timeout']) await stage().command(name, '#!/bin/sh\nexit 1\n');
    await stage().put('root/proc/77/schedstat', '90000000 0 1\n');
    const reply = await probe(`--lease 1011.00 ${bootId} 1`);
    assert.match(reply, /^cpu 9\nlease armed 1011.00 ab long=no$/m);
    assert.equal(await stage().get(`root/run/understudy/${group}/lease`), '1011.00\n');
    const { bavail, bsize } = await statfs(stage().root);
    assert.equal(Math.round(Number(/^disk (\d+)$/m.exec(reply)?.[1]) / (bavail * bsize)), 1);
    await stage().put(`root/run/understudy/${group}/epoch`, '2\n');
    assert.match(await probe(`--lease 1012.00 ${bootId} 1`), /^lease armed 1011.00 ab long=no$/m);
    await held.close();
    assert.deepEqual(await readdir(path('root/run/understudy')), [group]);
  });

  it('ask systemd again at the first sign of a change', async (t) => {
    const { held, asksSystemd, rests } = await channel(t);
    const mark = path(`root/run/understudy/.probed-${held.pid}`);
    const signs = {
      'a signal of systemd': () => Promise.all([wake(2), stage().put(bus, 'usage_usec 2\n')]),
      'a clock that went back': () => Promise.all([wake(3), utimes(mark, 4e9, 4e9)]),
      'a start': () => stage().put(`root/run/systemd/units/invocation:${unit}`, ''),
      'an edited drop-in': () => stage().put(dropIn, 'edited'),
      ...Object.fromEntries(sharedFiles.map((file) => [file, () => rm(path(file))])),
      'a new conf': () => stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\n`),
      'a new start record': () => stage().put(`${lib}/start/record`, 'new'),
      'a new snapshot': () => stage().put(`${lib}/preserved/a.rdb`, ''),
      'an order': () => stage().forced(`stop ${group} 1 ${unit}`),
      age: () => stage().uptime(1066),
    };
    for (const [sign, make] of Object.entries(signs)) {
      await make();
      assert.ok(await asksSystemd(), sign);
      await rests();
    }
    await rm(path('root/proc/77/cwd'));
    assert.ok(await asksSystemd(), 'a zombie');
  });

  /** The end of Redis, as the kernel and systemd show it. `status`: that of its zombie, if there still is one. */
  async function endRedis(status?: number) {
    await rm(path('root/proc/77/cwd'));
    const zombie = `77 (redis (a) b) Z ${'0 '.repeat(48)}${status}\n`;
    if (status !== undefined) await stage().put('root/proc/77/stat', zombie);
    await stage().put('root/run/systemd/units/another', '');
    await stage().unit(redis, 'inactive', { MainPID: '0' });
    await stage().put('state/log', '');
  }
  const unitsIn = (reply: string) =>
    reply
      .split(/^unit \d\n/m)
      .slice(1)
      .map((block, index) => unitView(`${index}`, block.split('\n'), 1_000))
      .map((view) => `${view?.state} ${view?.result} ${view?.mainPid}`);
  const askedFor = async () => (await stage().get('state/log'))?.match(/(?<= -- ).*/g) ?? [];
  const everything = `${redis} ${unit} understudy-lease-${group}.service`;

  it('report a Redis that was killed without waiting for systemd, and ask it at the next probe', async (t) => {
    const { probe } = await channel(t, { runsProgram: true });
    await endRedis(9);
    assert.deepEqual(unitsIn(await probe()), ['stopping signal undefined', 'running success 78']);
    assert.deepEqual(await askedFor(), []);
    await probe();
    assert.deepEqual(await askedFor(), [everything]);
  });

  for (const [how, status] of Object.entries({ exited: 0, 'got SIGTERM': 15, 'is gone': undefined }))
    it(`ask systemd about Redis alone if it ${how}`, async (t) => {
      const { probe } = await channel(t, { runsProgram: true });
      await endRedis(status);
      assert.deepEqual(unitsIn(await probe()), ['stopped success undefined', 'running success 78']);
      assert.deepEqual(await askedFor(), [redis]);
    });

  const otherChanges = {
    'a program has ended': () => rm(path('root/proc/78/cwd')),
    'the watchdog has ended': () => rm(path('root/proc/79/cwd')),
    'a drop-in was edited': () => stage().put(dropIn, 'edited'),
  };
  for (const [change, make] of Object.entries(otherChanges))
    it(`ask about everything after a crash if ${change} too`, async (t) => {
      const { probe } = await channel(t, { runsProgram: true });
      await make();
      await endRedis(9);
      await probe();
      assert.deepEqual(await askedFor(), [everything]);
    });

  it('ask about everything after a crash if a program may have started', async (t) => {
    const { probe } = await channel(t);
    await endRedis(9);
    await probe();
    assert.deepEqual(await askedFor(), [everything]);
  });

  it('pass over a ping to systemd only where it announces its changes', async (t) => {
    const { asksSystemd, rests } = await channel(t);
    await wake(2);
    assert.ok(!(await asksSystemd()));
    await stage().put('root/proc/1/stat', '1 (systemd) D 0\n');
    assert.ok(await asksSystemd(), 'systemd hangs');
    await stage().put('root/proc/1/stat', '1 (systemd) S 0\n');
    await rm(path(logind));
    await rests();
    await wake(3);
    assert.ok(await asksSystemd());
  });

  it('keep no answer about a unit that is on its way, or has left processes behind', async (t) => {
    const { asksSystemd } = await channel(t);
    await stage().put(dropIn, 'edited');
    for (const state of ['deactivating', 'inactive']) {
      await stage().unit(unit, state, { TasksCurrent: '1' });
      for (const _ of [1, 2, 3]) assert.ok(await asksSystemd(), state);
    }
  });
});
