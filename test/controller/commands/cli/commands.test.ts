import assert from 'node:assert/strict';
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Announcement, announcedStateDir } from '../../../../controller/adapters/stores/file/announcement.ts';
import { type Ended, runCommand } from '../../../support/controller/controller-process.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { GroupStage } from './group-stage.ts';

/** The last line of stdout, which is the one document of --json. */
function documentOf({ out }: Ended): Record<string, unknown> {
  const lines = out.trimEnd().split('\n');
  assert.equal(lines.length, 1, out);
  return JSON.parse(lines[0] ?? '') as Record<string, unknown>;
}

test('a running controller carries out what the commands ask for', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  const said: Ended[] = [];
  const command = async (...args: string[]): Promise<Ended> => {
    const ended = await stage.command(...args);
    said.push(ended);
    return ended;
  };

  await t.test('without a controller a switchover is refused and the file stays as it was', async () => {
    const before = await readFile(stage.file, 'utf8');
    const ended = await command('switchover', 'b');
    assert.equal(ended.code, 3, ended.err);
    assert.match(ended.err, /No controller is running [\s\S]*understudy run --file /);
    assert.equal(await readFile(stage.file, 'utf8'), before);
    assert.equal((await command('status')).code, 1);
  });

  await stage.runController();

  await t.test('status is 0 when the group is ready, and the plan is empty', async () => {
    const status = await command('status', '--json');
    assert.equal(status.code, 0, status.out + status.err);
    const document = documentOf(status);
    assert.equal(document.group, 'stage');
    assert.equal(document.controllerRunning, true);
    const plan = documentOf(await command('plan', '--json'));
    assert.deepEqual(plan.actions, []);
  });

  await t.test('the plan for a copy of the file names the controller that manages the group', async () => {
    const copy = join(stage.folder, 'copy', 'group.yaml');
    await mkdir(dirname(copy));
    await copyFile(stage.file, copy);
    const seen = /managed by the controller at 127\.0\.0\.1:\d+, which uses another\s+file/;
    assert.match((await runCommand(['--file', copy, 'plan'])).out, seen);
    const refused = await runCommand(['--file', copy, 'switchover', 'b']);
    assert.equal(refused.code, 3);
    assert.match(refused.err, seen);
  });

  await t.test('a switchover is done, comments stay, and what it cost is told', async () => {
    const ended = await command('switchover', 'b', '--json');
    assert.equal(ended.code, 0, ended.err);
    const { outcome, change } = documentOf(ended) as { outcome: string; change: { lostBytes: number } };
    assert.deepEqual([outcome, change.lostBytes], ['done', 0]);
    assert.match(await readFile(stage.file, 'utf8'), /^ {2}primary: b # who leads$/m);
    assert.match(ended.err, /requested in .*group\.yaml/);
    assert.equal((await stage.status()).currentPrimary, 'b');
  });

  await t.test('a node that is already primary needs nothing', async () => {
    const ended = await command('switchover', 'b');
    assert.deepEqual([ended.code, ended.out], [0, 'b is already primary.\n']);
    const failback = await command('failback');
    assert.equal(failback.code, 0);
    assert.match(failback.out, /Nothing to do: b is already primary/);
  });

  await t.test('an unknown node is bad input', async () => {
    const ended = await command('switchover', 'elsewhere', '--json');
    assert.equal(ended.code, 2);
    assert.match(String(documentOf(ended).message), /no node elsewhere, only a, b/);
  });

  await t.test('pause and resume wait until the controller has read it', async () => {
    assert.equal((await command('pause')).code, 0);
    const paused = await command('switchover', 'a');
    assert.equal(paused.code, 3);
    assert.match(paused.err, /understudy resume/);
    // The plan is that of the group once it goes on.
    const text = await readFile(stage.file, 'utf8');
    await writeFile(stage.file, text.replace('primary: b', 'primary: a'));
    const { actions } = documentOf(await command('plan', '--json')) as { actions: { kind: string }[] };
    assert.ok(actions.some(({ kind }) => kind === 'handOver'));
    await writeFile(stage.file, text);
    assert.equal((await command('resume')).code, 0);
    const { conditions } = await stage.status();
    assert.equal(conditions?.find(({ type }) => type === 'Paused')?.status, 'False');
  });

  await t.test('a second controller on the same file is refused', async () => {
    const ended = await command('run');
    assert.equal(ended.code, 3);
    assert.match(ended.err, /Another controller/);
  });

  /** Replaces the controller by one that is alive but never acts, until the result is called. */
  const delay = async () => {
    const stateDir = await announcedStateDir(stage.file);
    assert.ok(stateDir !== undefined);
    await stage.endController();
    const idle = new Announcement();
    t.after(() => idle.close());
    await idle.refresh(stage.file, stateDir);
    return () => {
      idle.close();
      return stage.runController();
    };
  };

  await t.test('a controller that does not answer in time: still running', async () => {
    const release = await delay();
    const ended = await command('switchover', 'a', '--timeout', '0.5', '--json');
    await release();
    assert.equal(ended.code, 4, ended.err);
    assert.equal(documentOf(ended).outcome, 'timeout');
    await stage.untilStatus('the request to be met', (status) => status.lastTransition?.to === 'a');
    await stage.untilStatus('all to be well', isReady);
  });

  await t.test('Ctrl-C ends the command, not the switchover, and it says so', async () => {
    const release = await delay();
    const ended = await runCommand(['--file', stage.file, 'switchover', 'b'], {
      interruptAt: /requested in/,
    });
    await release();
    assert.equal(ended.code, 4, ended.err);
    assert.match(ended.err, /The switchover to b continues without this command/);
    assert.match(ended.err, /To cancel the request, run: understudy switchover a/);
    await stage.untilStatus('the request to be met', (status) => status.lastTransition?.to === 'b');
    assert.equal((await command('switchover', 'a')).code, 0);
  });

  await t.test(
    'a mistake in the file, or a secret that is gone, leaves the recorded status readable',
    async () => {
      const text = await readFile(stage.file, 'utf8');
      const password = join(stage.folder, 'password');
      await writeFile(stage.file, text.replace('primary: a', 'primray: a'));
      const mistaken = await stage.command('status');
      await writeFile(stage.file, text.replace(password, '/nowhere/password'));
      const locked = await stage.command('status');
      await writeFile(stage.file, text);
      for (const { code, out, err } of [mistaken, locked]) {
        assert.equal(code, 2);
        assert.match(out, /Recorded primary: a.*^a: primary, bot\.service running/ms);
        assert.match(out, /this is what\s+(it|the\s+running\s+controller)\s+recorded/i);
        assert.match(err, /group\.yaml:6:3 spec\.primray|spec\.redis\.auth\.passwordFrom/);
      }
      await stage.untilStatus('all to be well', isReady);
    },
  );

  await t.test('a standby that is down cannot be switched over to', async () => {
    await stage.pair.replica.kill();
    const before = await readFile(stage.file, 'utf8');
    const ended = await command('switchover', 'b', '--json');
    assert.equal(ended.code, 3, ended.err);
    assert.equal(documentOf(ended).reason, 'CandidateUnreachable');
    assert.equal(await readFile(stage.file, 'utf8'), before);
    const status = await command('status');
    assert.equal(status.code, 1, status.out + status.err);
    assert.match(status.out, /b has no running Redis: nothing\s+listens\s+on its port/);
  });

  await t.test('no secret is shown anywhere', async () => {
    const { password } = stage.pair.primary;
    const commandLine = await readFile(`/proc/${stage.controllerPid}/cmdline`, 'utf8');
    const statusFile = await readFile(join(stage.folder, 'group.status.json'), 'utf8');
    for (const text of [commandLine, statusFile, stage.log, ...said.flatMap(({ out, err }) => [out, err])])
      assert.ok(!text.includes(password));
  });

  await t.test('SIGTERM ends the controller cleanly, and its units run on', async () => {
    assert.equal(await stage.endController(), 0);
    assert.match(stage.log, /"msg":"stopped"/);
    const { observation } = documentOf(await command('status', '--json')) as {
      observation: { nodes: { name: string; units: { state: string }[] }[] };
    };
    assert.equal(observation.nodes.find(({ name }) => name === 'a')?.units[0]?.state, 'running');
  });
});

test('a switchover to a node whose program crashes ends with 1, where it began', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  await writeFile(join(stage.folder, 'b/bot.service'), '[Service]\nExecStart=/bin/false\n');
  await stage.runController();
  const ended = await stage.command('switchover', 'b');
  assert.equal(ended.code, 1, ended.out + ended.err);
  assert.match(ended.err, /Rolled back, a is primary again \(UnitsNotRunning\)/);
  assert.equal((await stage.status()).currentPrimary, 'a');
});

test('after a failover, failback brings the primary back', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  await stage.runController();
  await stage.pair.primary.kill();
  await stage.untilStatus('the failover', ({ currentPrimary }) => currentPrimary === 'b');
  const refused = await stage.command('failback', '--json');
  assert.equal(refused.code, 3, refused.err);
  await stage.pair.primary.restart();
  await stage.untilStatus('the rejoin', isReady);
  const status = await stage.command('status');
  assert.match(status.out, /b is primary after a failover/);
  const ended = await stage.command('failback', '--json');
  assert.equal(ended.code, 0, ended.err);
  assert.equal((documentOf(ended) as { change: { kind: string } }).change.kind, 'Failback');
  assert.doesNotMatch(await readFile(stage.file, 'utf8'), /failback/);
});
