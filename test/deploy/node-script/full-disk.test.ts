import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, test } from 'node:test';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const warm = 'quantshift-equity.service';
const cold = 'quantshift-crypto.service';
const redis = 'redis-server.service';
const places = ['var/lib', 'run'] as const;
type Place = (typeof places)[number];

// The small disks are mounted where only this file's processes see them.
if (process.env.UNDERSTUDY_OWN_MOUNTS === undefined)
  test('the node script works on file systems that are really full', () => {
    const own = process.getuid?.() === 0 ? ['-m'] : ['-r', '-m'];
    const env = { PATH: process.env.PATH, UNDERSTUDY_OWN_MOUNTS: 'yes' };
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [...own, process.execPath, import.meta.filename],
      {
        env,
        encoding: 'utf8',
      },
    );
    assert.equal(status, 0, stdout + stderr);
  });
else for (const lack of ['blocks', 'inodes'] as const) testsWithout(lack);

function testsWithout(lack: 'blocks' | 'inodes'): void {
  onShells(`out of ${lack}`, (stage) => {
    const path = (...names: readonly string[]) => join(stage().root, ...names);
    let fillers = 0;
    const fill = (...full: readonly Place[]) => {
      const content = Buffer.alloc(lack === 'blocks' ? 2_000_000 : 0);
      for (const place of full)
        assert.throws(() => {
          for (;;) writeFileSync(path(place, `log-${++fillers}`), content);
        }, /ENOSPC/);
    };
    const send = (verb: string, ...args: readonly string[]) =>
      stage().forced([verb, group, ...args].join(' '));
    const run = async (verb: string, ...args: readonly string[]) => verdict(await send(verb, ...args));
    const probe = async () => (await send('observe', redis, warm, cold)).stdout;
    const onSmallDisks = (name: string, body: () => Promise<void>) =>
      it(name, async () => {
        for (const place of places) {
          mkdirSync(path(place), { recursive: true });
          execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m,nr_inodes=100', 'none', path(place)]);
        }
        const conf = `redis-unit ${redis}\nunit ${warm}\nunit ${cold}\nwarm ${warm}\n`;
        await stage().put(`root/etc/understudy/${group}.conf`, conf);
        await stage().unit(redis, 'active');
        await stage().unit(warm, 'inactive', {
          Environment: `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${warm}`,
        });
        await stage().unit(cold);
        await stage().put(`root/etc/systemd/system/${cold}.d/understudy.conf`, '');
        await body().finally(() => execFileSync('umount', ['-l', ...places.map((place) => path(place))]));
      });

    onSmallDisks('a primary proves its stop, and then refuses the epoch before', async () => {
      await probe();
      assert.equal(await run('start', '1', warm, cold), 'done');
      fill(...places);
      assert.equal(await run('stop', '2', warm, cold), 'done');
      assert.equal(await stage().stateOf(cold), 'inactive');
      assert.match(await run('start', '1', cold), /^refused EpochTooOld /);
    });

    onSmallDisks('a node that could never write proves a stop, and starts nothing', async () => {
      await stage().unit(cold, 'active');
      fill(...places);
      assert.equal(await run('stop', '2', warm, cold), 'done');
      assert.equal(await stage().stateOf(cold), 'inactive');
      fill(...places);
      for (const epoch of ['0', '2'])
        assert.match(await run('start', epoch, cold), /^unknown cannot write to /);
      assert.equal(await run('stop-redis', '2', redis), 'done');
    });

    onSmallDisks('a standby reports its /run, and still starts warm and cold programs', async () => {
      assert.doesNotMatch(await probe(), /^(run-full|disk-low)$/m);
      assert.equal(await run('warm', '1', warm), 'done');
      const program = spawn('cat', [path('run/understudy-gates', group, warm)], { timeout: 15_000 });
      const passed = once(program, 'exit');
      fill(...places);
      assert.match(await probe(), /^run-full$/m);
      await stage().useReal('sleep');
      const held = await stage().serve();
      const answer = await held.ask(`1 observe ${group} ${redis} ${warm} ${cold}`);
      await held.close();
      assert.match(answer, /^disk-low\nrun-full$/m);
      fill(...places);
      assert.equal(await run('start', `2/2000/${bootId}`, warm, cold), 'done');
      assert.deepEqual(await passed, [0, null]);
      assert.ok(await stage().hasPermit(cold));
    });

    onSmallDisks('a lease is renewed, and a watchdog with other terms is not called armed', async () => {
      const arm = (until: string, terms: string) =>
        run('arm', '1', until, bootId, terms, '3', '6379', '-', cold);
      assert.equal(await arm('9990', 'ab'), 'done');
      fill('run');
      await send('observe', redis, cold, '--lease', '10005', bootId, '1');
      assert.equal(await stage().get(`root/run/understudy/${group}/lease`), '10005\n');
      assert.equal(await arm('10010', 'ab'), 'done');
      fill('run');
      assert.match(await arm('10010', 'cd'), /^unknown cannot write to /);
    });

    onSmallDisks('a program that ignores its gate is stopped, though /var is full', async () => {
      assert.equal(await run('warm', '1', warm), 'done');
      fill('var/lib');
      assert.equal(await run('shut-out', '1', warm), 'done');
      assert.equal(await stage().stateOf(warm), 'inactive');
    });
  });
}
