import assert from 'node:assert/strict';
import { rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { parseProbe } from '../../../controller/adapters/hosts/ssh/node-probe.ts';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const redis = 'redis-server.service';
const bot = 'bot.service';
const timer = 'report.timer';
const job = 'settle.service';
const run = `root/run/understudy/${group}`;

onShells('a timer', (stage) => {
  const set = async (timerState: string, jobState: string, files: Readonly<Record<string, string>> = {}) => {
    await stage().unit(timer, timerState, { Unit: job });
    await stage().unit(job, jobState, files);
  };
  const command = async (verb: string, ...units: string[]) =>
    verdict(await stage().run([verb, group, '1', ...units]));
  const observed = async () => {
    const { stdout } = await stage().run(['observe', group, redis, timer]);
    return parseProbe(stdout.split('\n'), [redis, timer])?.units[0];
  };
  const expireLease = async () => {
    const args = ['1001', bootId, 'abc1', '3', '6379', '-', timer];
    assert.equal(await command('arm', ...args), 'done');
    await stage().put('state/role', 'slave\n');
    await stage().put('state/after/100300', `rm ${run}/terms`);
    await stage().run(['watch', group]);
  };

  it('runs while its job is idle or has failed', async () => {
    await set('active', 'inactive');
    assert.partialDeepStrictEqual(await observed(), { state: 'running', job: { name: job } });
    await set('active', 'failed', { Result: 'exit-code' });
    const failed = { state: 'running', result: 'success', job: { failedWith: 'exit-code' } };
    assert.partialDeepStrictEqual(await observed(), failed);
  });

  it('has stopped although a stop of its job is still queued', async () => {
    await set('inactive', 'inactive', { Job: '81' });
    await stage().put('state/jobs', ` 81 ${job} stop  waiting\n`);
    assert.equal((await observed())?.state, 'stopped');
    await stage().put('state/jobs', ` 81 ${job} start waiting\n811 ${bot} stop  running\n`);
    assert.equal((await observed())?.state, 'stopping');
  });

  it('is probed without a list of jobs, unless a stopped program has one', async () => {
    const listsJobs = async () =>
      (await stage().run(['observe', group, redis, timer, bot])).stdout.includes('queued-stops');
    await set('active', 'inactive');
    await stage().unit(redis, 'failed', { Job: '80' });
    await stage().unit(bot, 'deactivating', { Job: '81' });
    assert.equal(await listsJobs(), false);
    await stage().unit(bot, 'inactive', { Job: '81' });
    assert.equal(await listsJobs(), true);
  });

  it('has stopped only when its job has, with no process left and no start queued', async () => {
    const alone = { state: 'stopping', onlyJobRuns: true };
    for (const [state, files, expected] of [
      ['activating', {}, alone],
      ['inactive', { TasksCurrent: '1' }, alone],
      ['inactive', { Job: '17' }, alone],
      ['deactivating', { TimeoutStopUSec: '5min' }, { state: 'stopping', stopSeconds: 300 }],
      ['failed', {}, { state: 'stopped' }],
      ['inactive', { LoadState: 'not-found' }, { state: 'unknownUnit' }],
    ] as const) {
      await set('inactive', state, { TasksCurrent: '', Job: '', ...files });
      assert.partialDeepStrictEqual(await observed(), expected);
    }
  });

  it('keeps a job that runs after the timer was deleted', async () => {
    await set('active', 'activating');
    await observed();
    await rm(join(stage().folder, 'state/units', timer), { recursive: true });
    assert.equal((await observed())?.state, 'stopping');
    assert.equal(await command('stop', timer), 'done');
    assert.equal(await stage().stateOf(job), 'inactive');
  });

  it('is stopped before its job, and the stop is not done while that runs', async () => {
    await set('active', 'activating', { 'on-stop': 'echo deactivating >ActiveState' });
    assert.equal(await command('begin-stop', timer), 'done');
    assert.equal(await command('stop', timer), `unknown ${job} is still stopping`);
    assert.deepEqual(await stage().called(), [
      `systemctl stop --no-block -- ${timer} ${job}`,
      `systemctl stop -- ${timer} ${job}`,
    ]);
  });

  it('starts without its job, and with no run to catch up', async () => {
    await set('inactive', 'inactive');
    const stamp = `root/var/lib/systemd/timers/stamp-${timer}`;
    await stage().put(stamp, '');
    await utimes(join(stage().folder, stamp), 1, 1);
    assert.equal(await command('start', timer), 'done');
    assert.deepEqual(await stage().called(), [`systemctl start -- ${timer}`]);
    assert.notEqual((await stat(join(stage().folder, stamp))).mtimeMs, 1000);
  });

  const persistence = `root/run/systemd/system/${timer}.d/zz-understudy-persistent.conf`;
  const calendar = { TimersCalendar: '{ OnCalendar=*-*-* 00:00:00 ; next_elapse=(null) }' };
  const remembered = { InactiveExitTimestampMonotonic: '904372958' };
  for (const [what, properties, isChanged, hasStamp] of [
    ['whose last start systemd remembers', { ...calendar, ...remembered }, true, true],
    [
      'that is persistent, and has lost its stamp',
      { ...calendar, ...remembered, Persistent: 'yes' },
      false,
      true,
    ],
    ['that systemd has forgotten', { ...calendar, InactiveExitTimestampMonotonic: '0' }, false, false],
    ['without OnCalendar=', remembered, false, false],
  ] as const)
    it(`${what} starts ${hasStamp ? 'with' : 'without'} a new stamp`, async () => {
      await set('inactive', 'inactive');
      await stage().unit(timer, 'inactive', { Unit: job, Persistent: 'no', ...properties });
      assert.equal(await command('start', timer), 'done');
      assert.equal(await stage().get(persistence), isChanged ? '[Timer]\nPersistent=true\n' : undefined);
      assert.equal((await stage().get(`root/var/lib/systemd/timers/stamp-${timer}`)) !== undefined, hasStamp);
      const reloads = isChanged ? ['systemctl daemon-reload'] : [];
      assert.deepEqual(await stage().called(), [...reloads, `systemctl start -- ${timer}`]);
    });

  it('is refused if it triggers no service, and the other programs start', async () => {
    await stage().unit(timer, 'inactive', { Unit: 'jobs.target' });
    await stage().unit(bot);
    assert.equal(
      await command('start', timer, bot),
      `refused UnitNotStarted ${timer}: it triggers no service`,
    );
    assert.deepEqual([await stage().stateOf(timer), await stage().stateOf(bot)], ['inactive', 'active']);
  });

  it('is stopped with its job when the lease expires', async () => {
    await set('active', 'activating');
    await expireLease();
    assert.deepEqual([await stage().stateOf(timer), await stage().stateOf(job)], ['inactive', 'inactive']);
  });

  it('cannot start its job again if systemctl fails when the lease expires', async () => {
    await set('active', 'activating', { 'on-stop': 'exit 1' });
    await expireLease();
    const dropIn = `root/run/systemd/system/${job}.d/zz-understudy-lease-expired.conf`;
    assert.match((await stage().get(dropIn)) ?? '', /^AssertPathExists=!\/$/m);
    await command('start', timer);
    assert.equal(await stage().get(dropIn), undefined);
  });
});
