import assert from 'node:assert/strict';
import { readdir, utimes, writeFile } from 'node:fs/promises';
import os from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { KeptCopies } from '../../../../controller/adapters/hosts/local/kept-copies.ts';
import { Stopwatch } from '../../../../controller/adapters/leadership/leadership.ts';
import { controllersIn } from '../../../../controller/adapters/redis/client-list.ts';
import { editGroupFile } from '../../../../controller/commands/access/file/edit-group-file.ts';
import { isLive } from '../../../../controller/ports/presence.ts';
import { Sessions } from '../../../../controller/serve/page/sessions.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wrongWallClock, yearMs } from '../../../support/wall-clock.ts';

const inYears = (ms: number): number => Math.round(ms / yearMs);

test('a lease counts the time that the machine slept, but no step of the wall clock', (t) => {
  const since = new Stopwatch();
  wrongWallClock(t)(2 * yearMs);
  assert.equal(inYears(since.elapsedMs), 0);
  const awake = os.uptime();
  t.mock.method(os, 'uptime', () => awake + yearMs / 1000);
  assert.equal(inYears(since.elapsedMs), 1);
});

test('a step of the wall clock neither ends a session nor allows more guesses', async (t) => {
  const sessions = new Sessions(async () => 'right');
  const session = await sessions.open('right', 'operator');
  for (let guess = 0; guess < 10; guess += 1) await sessions.open('wrong', 'stranger');
  wrongWallClock(t)(yearMs);
  assert.ok(typeof session === 'object' && sessions.isOpen(session.id));
  assert.equal(await sessions.open('wrong', 'stranger'), 'tooMany');
});

test('a controller that has been silent since the clock of Redis was set back is not live', () => {
  const value = 'id=7 addr=127.0.0.1:1 name=understudy:cache:3 age=-32000 idle=-32390 flags=N\n';
  const lives = controllersIn({ value }).map((one) => isLive({ ...one, group: 'cache', rank: 'older' }));
  assert.deepEqual(lives, [false]);
});

test('an edit that was killed under a future date blocks no other', { timeout: 20_000 }, async (t) => {
  const folder = temporaryFolder(t);
  const [file, draft] = [join(folder, 'group.yaml'), join(folder, '.group.yaml.edit.tmp')];
  await Promise.all([writeFile(file, 'before'), writeFile(draft, '')]);
  await utimes(draft, new Date(Date.now() + yearMs), new Date(Date.now() + yearMs));
  assert.equal(await editGroupFile(file, (text) => text), false);
  assert.deepEqual(await readdir(folder), ['group.yaml']);
});

test('a local host lists its snapshots in the order in which they were made, whatever their dates', async (t) => {
  const [folder, copies, setError] = [temporaryFolder(t), new KeptCopies(), wrongWallClock(t)];
  for (const [epoch, errorMs] of [yearMs, 0, -yearMs, 0].entries()) {
    setError(errorMs);
    const write = (target: string) =>
      writeFile(target, 'data').then(() => ({ replicationId: `id${epoch}`, offset: 1 }));
    await copies.start(folder, { epoch }, { path: 'dump.rdb', write });
  }
  const left = copies.view(folder).copies?.map(({ path }) => basename(path).replace(/.*Z-/, ''));
  assert.deepEqual(left, ['epoch3-dump.rdb', 'epoch2-dump.rdb', 'epoch1-dump.rdb', 'epoch0-dump.rdb']);
});
