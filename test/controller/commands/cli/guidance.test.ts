import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { statusFileOf } from '../../../../controller/adapters/stores/file/status-file.ts';
import { runProgram } from '../../../../controller/commands/cli/program.ts';
import { processTerminal } from '../../../../controller/commands/cli/terminal.ts';
import type { Status } from '../../../../crd/status.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import {
  completeAfter,
  done,
  type GroupEvent,
  withEvents,
} from '../../../../reconcilers/report/timeline/timeline.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const example = join(import.meta.dirname, '../../../../crd/examples/local.yaml');
const terminal = processTerminal();

async function run(line: string): Promise<{ code: number; out: string; err: string }> {
  const out: string[] = [];
  const err: string[] = [];
  const code = await runProgram(line.split(' '), {
    ...terminal,
    out: (text) => out.push(text),
    err: (text) => err.push(text),
  });
  return { code, out: out.join(''), err: err.join('') };
}

test('the help lists every command under a task', async () => {
  const { out } = await run('--help');
  assert.match(out, /^Back up and restore:\n {2}backup /m);
  assert.doesNotMatch(out, /^Commands:/m);
  assert.match((await run('help drain')).out, /A duration is/);
});

test('the help says what setup --yes stops, and how a cancelled restore exits', async () => {
  assert.match((await run('setup --help')).out.replace(/\s+/g, ' '), /stop programs that have left the spec/);
  assert.doesNotMatch((await run('teardown --help')).out, /stop\s+programs/);
  assert.match((await run('restore --help')).out, /Ctrl-C.*exits with 1/s);
});

test('a likely mistake gets the command that was meant, for the same group', async () => {
  for (const [line, meant] of Object.entries({
    failover: 'switchover NODE',
    'failover b -n prod -g shop': 'switchover NODE --group shop --namespace prod',
    init: 'setup HOST1 HOST2',
    logs: 'events',
    '-f a.yaml start': 'run --file a.yaml',
    version: '--version',
    'backup list --to /b': 'backups --to /b',
    'backups ls': 'backups',
    'status a.yaml': 'status --file a.yaml',
    'status shop': 'status --group shop',
    'apply a.yaml --dry-run': 'apply --file a.yaml --dry-run',
    'switchover a.yaml b': 'switchover --file a.yaml b',
    drill: 'drill switchover',
  })) {
    const { code, out, err } = await run(line);
    assert.deepEqual([code, out], [2, ''], line);
    assert.ok(err.includes(`run: understudy ${meant}\n`), err);
  }
  for (const line of ['constructor', 'validate a.yaml b.yaml', 'pause bot', 'status a.yaml -f b.yaml'])
    assert.match((await run(line)).err, /^error: .*\n\(for help, run: understudy --help\)\n$/);
});

test('a hint leaves the JSON error as it is', async () => {
  assert.deepEqual(JSON.parse((await run('drill --json')).out), {
    ok: false,
    exitCode: 2,
    outcome: 'error',
    reason: 'BadUsage',
    message: "error: missing required argument 'kind'",
  });
});

test('without a group, a command names setup, demo and the group files of the current folder', async (t) => {
  const previous = process.cwd();
  t.after(() => process.chdir(previous));
  process.chdir(temporaryFolder(t));
  copyFileSync(example, 'my shop.yaml');
  writeFileSync('compose.yaml', 'services: {}');
  const empty = temporaryFolder(t);
  for (const line of ['status', 'validate', 'run']
    .map((name) => `${name} -f failovergroup.yaml`)
    .concat(`status -f ${empty}`, `validate ${empty}`)) {
    const { code, err } = await run(line);
    assert.equal(code, 2, line);
    assert.match(err, /--file 'my shop\.yaml'\n.*understudy setup .*\n.*understudy demo\n/, line);
    assert.doesNotMatch(err, /compose/);
  }
  assert.doesNotMatch((await run('status -f /nowhere/a.yaml')).err, /demo/);
});

test('events --since has a note only if events of that period may be missing', async (t) => {
  const folder = temporaryFolder(t);
  const file = join(folder, 'group.yaml');
  copyFileSync(example, file);
  const noteOf = async (all: readonly GroupEvent[], since: string): Promise<string> => {
    const events = withEvents(
      [],
      all.map((event, minute) => ({ ...event, at: minute * 60_000 })),
      0,
      agreedWall,
    );
    writeFileSync(statusFileOf(file, folder), JSON.stringify({ status: { events } }));
    const { code, out, err } = await run(
      `events -f ${file} --state-dir ${folder} --json --since 1970-01-01T${since}Z`,
    );
    assert.equal(code, 0);
    assert.notDeepEqual(JSON.parse(out).events, []);
    return err;
  };
  const steps = Array.from({ length: 100 }, (_, at) => done('info', Reason.ActionDone, `Step ${at}.`));
  const failover = done('warning', Reason.FailoverCompleted, 'Done.');
  assert.equal(await noteOf(steps.slice(0, 80), '00:00'), '');
  assert.equal(
    await noteOf(
      steps.map((step) => ({ ...step, message: 'Repeated.' })),
      '00:00',
    ),
    '',
  );
  assert.equal(await noteOf(steps, '00:21'), '');
  assert.match(await noteOf(steps, '00:19'), /before 1970-01-01T00:20.* may be missing/);
  assert.match(await noteOf([failover, ...steps], '00:05'), /before 1970-01-01T00:22/);
  assert.equal(await noteOf(steps.with(20, failover), '00:20:30'), '');
});

test('a timeline that began after a recorded change of primary is complete only from its start', () => {
  const events = withEvents([], [done('info', Reason.ActionDone, 'Done.')], 1000, agreedWall);
  const withChange = (at: number) =>
    ({ events, history: [{ completionTime: new Date(at).toISOString() }] }) as Status;
  assert.equal(completeAfter(withChange(0)), events[0]?.time);
  assert.equal(completeAfter(withChange(1000)), undefined);
});
