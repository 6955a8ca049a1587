import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rename, rm, rmdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isControllerRunning } from '../../../../../controller/adapters/stores/file/announcement.ts';
import { claimPath } from '../../../../../controller/adapters/stores/file/exclusive.ts';
import { FileStore } from '../../../../../controller/adapters/stores/file/file-store.ts';
import { until } from '../../../../support/redis/until.ts';
import { Changes } from '../../../conformance/changes.ts';
import { group } from '../../../conformance/store.suite.ts';
import { folderStage, replaceFile, skippedAtStart, textOf } from './file-stage.ts';

async function set(context: TestContext) {
  const stage = await folderStage();
  const stores: FileStore[] = [];
  const changes = new Changes();
  context.after(async () => {
    for (const store of stores) await store.stop();
    await stage.dispose();
  });
  const start = async (path = stage.folder) => {
    const store = new FileStore(path);
    stores.push(store);
    await store.start(changes.emit);
    return store;
  };
  return { stage, changes, start };
}

test('unreadable files are reported, and the others are used', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  await mkdir(stage.file('two'));
  const store = await start();
  assert.deepEqual(store.keys(), ['one']);
  assert.match(store.get('one')?.skippedFiles?.[0]?.problem ?? '', /two\.yaml: cannot be read \(EISDIR/);
});

test('a group in a subfolder is named, but not managed', async (context) => {
  const { stage } = await set(context);
  await mkdir(join(stage.folder, 'more'));
  await writeFile(join(stage.folder, 'more/two.yaml'), textOf(group('two')));
  const problems: string[] = [];
  const store = new FileStore(stage.folder, { onSkipped: ({ problem }) => problems.push(problem) });
  await store.start(() => undefined);
  await until('the warning', async () => problems.length > 0).finally(() => store.stop());
  assert.match(problems.join(), /more\/two\.yaml holds a group, but is ignored/);
  assert.deepEqual(store.keys(), []);
});

test('a large file that is no group is skipped without being parsed', async (context) => {
  const { stage } = await set(context);
  await writeFile(stage.file('symbols'), 'BTC: 1.5\n'.repeat(10_000));
  assert.match(
    (await skippedAtStart(stage.folder)).problems[0] ?? '',
    /symbols\.yaml: has no "kind: FailoverGroup"\. .*--file/,
  );
});

test('a file that can no longer be read is reported, and its last content stays in use', async (context) => {
  const { stage, changes, start } = await set(context);
  await stage.put(group('one'));
  const store = await start();
  await rename(stage.file('one'), join(stage.folder, 'aside'));
  await mkdir(stage.file('one'));
  await changes.until(() => store.get('one')?.problem !== undefined);
  assert.match(store.get('one')?.problem ?? '', /cannot be read/);
  await rmdir(stage.file('one'));
  await rename(join(stage.folder, 'aside'), stage.file('one'));
  await changes.until(() => store.get('one')?.problem === undefined);
  assert.equal(store.get('one')?.group.spec.primary, 'a');
});

test('a status that cannot be read is reported and never overwritten', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  const statusFile = join(stage.folder, 'one.status.json');
  await mkdir(statusFile);
  const store = await start();
  assert.match(store.get('one')?.problem ?? '', /one\.status\.json: cannot be read \(EISDIR/);
  const outcome = await store.writeStatus('one', { epoch: 1 }, store.get('one')?.version ?? '');
  assert.equal(outcome.kind === 'refused' && outcome.reason, 'StoreUnavailable');
  await rmdir(statusFile);
  // What was decided without knowing the status is not recorded, whatever stands there now.
  const blind = await store.writeStatus('one', { epoch: 1 }, store.get('one')?.version ?? '');
  assert.equal(blind.kind === 'refused' && blind.reason, 'Conflict');
  await writeFile(statusFile, JSON.stringify({ generation: 4, specHash: 'x', status: { epoch: 8 } }));
  const late = await store.writeStatus('one', { epoch: 1 }, store.get('one')?.version ?? '');
  assert.equal(late.kind === 'refused' && late.reason, 'Conflict');
  assert.equal(store.get('one')?.status.epoch, 8);
  assert.equal(store.get('one')?.problem, undefined);
});

test('a record of a later version is used whole, and written again with what only that version knows', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  const statusFile = join(stage.folder, 'one.status.json');
  const status = { epoch: 4, currentPrimary: 'b', rehearsal: { at: 'noon' } };
  await writeFile(statusFile, JSON.stringify({ generation: 4, specHash: 'x', status }));
  const store = await start();
  const read = store.get('one');
  assert.deepEqual([read?.status, read?.problem], [status, undefined]);
  await store.writeStatus('one', { ...read?.status, epoch: 5 }, read?.version ?? '');
  assert.deepEqual(JSON.parse(await readFile(statusFile, 'utf8')).status, { ...status, epoch: 5 });
});

test('a record that is deleted while the controller runs is written again', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  const store = await start();
  await store.writeStatus('one', { epoch: 4, currentPrimary: 'a' }, '');
  const statusFile = join(stage.folder, 'one.status.json');
  const version = store.get('one')?.version ?? '';
  await rm(statusFile);
  const text = await until('the record is back', () => readFile(statusFile, 'utf8').catch(() => undefined));
  assert.equal(JSON.parse(text).status.epoch, 4);
  assert.equal((await store.writeStatus('one', { epoch: 5 }, version)).kind, 'done');
});

test('a record that is deleted, or emptied, just before a write takes nothing from what is known', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  const store = await start();
  const write = (epoch: number) =>
    store.writeStatus('one', { epoch, currentPrimary: 'a' }, store.get('one')?.version ?? '');
  await write(4);
  const statusFile = join(stage.folder, 'one.status.json');
  await rm(statusFile);
  assert.equal((await write(5)).kind, 'done');
  await writeFile(statusFile, '');
  assert.equal((await write(6)).kind, 'refused');
  assert.equal(store.get('one')?.status.epoch, 5);
  assert.equal((await write(6)).kind, 'done');
});

test('an edit during a status write keeps its generation', async (context) => {
  const { stage, changes, start } = await set(context);
  await stage.put(group('one'));
  const store = await start();
  const writes = (async () => {
    for (let epoch = 1; epoch <= 60; epoch += 1)
      await store.writeStatus('one', { epoch }, store.get('one')?.version ?? '');
  })();
  for (let edit = 1; edit <= 6; edit += 1) {
    const primary = edit % 2 === 1 ? 'b' : 'a';
    await stage.put(group('one', primary));
    await changes.until(() => store.get('one')?.group.spec.primary === primary);
    assert.equal(store.get('one')?.group.metadata.generation, edit + 1);
  }
  await writes;
  assert.equal(store.get('one')?.group.metadata.generation, 7);
});

test('two status writes at once: one is done, the other in conflict', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  const store = await start();
  const outcomes = await Promise.all([1, 2].map((epoch) => store.writeStatus('one', { epoch }, '')));
  assert.deepEqual(outcomes.map(({ kind }) => kind).sort(), ['done', 'refused']);
  const text = await readFile(join(stage.folder, 'one.status.json'), 'utf8');
  assert.equal(JSON.parse(text).status.epoch, store.get('one')?.status.epoch);
});

test('what earlier controllers left half-written is cleared away at the first write', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  await writeFile(join(stage.folder, '.one.status.json.1.tmp'), '{"half');
  await writeFile(join(stage.folder, '.two.status.json.1.tmp'), '{"half');
  const store = await start();
  assert.equal((await store.writeStatus('one', { epoch: 1 }, '')).kind, 'done');
  await store.stop();
  assert.deepEqual((await readdir(stage.folder)).sort(), [
    '.one.status.json.spare',
    '.two.status.json.1.tmp',
    'one.status.json',
    'one.status.json.spec',
    'one.yaml',
  ]);
});

/** An edit of one.yaml is noticed, but not applied, while the clock that decides whether it has settled is stopped. */
function unsettled(what: string, act: (file: string) => Promise<void>, settled: string | undefined): void {
  test(what, async (context) => {
    const { stage, changes, start } = await set(context);
    await stage.put(group('one'));
    await stage.put(group('two'));
    const store = await start();
    const clock = context.mock.method(performance, 'now', () => 0);
    await act(stage.file('one'));
    // A store that has seen this edit has checked the other file too.
    await stage.put(group('two', 'b'));
    await changes.until(() => store.get('two')?.group.spec.primary === 'b');
    assert.equal(store.get('one')?.group.spec.primary, 'a');
    clock.mock.restore();
    await changes.until(() => store.get('one')?.group.spec.primary === settled);
  });
}

unsettled(
  'what does not end with its line is not taken at once: it may be a half that happens to be valid',
  (file) => replaceFile(file, textOf(group('one', 'b')).trimEnd()),
  'b',
);

unsettled(
  'what is written in place is not taken before it has settled',
  (file) => writeFile(file, textOf(group('one', 'b'))),
  'b',
);

unsettled('a file that has just vanished is not gone', (file) => rm(file), undefined);

test('a group in two files stays in force where its status is, and both files are named', async (context) => {
  const { stage, start } = await set(context);
  await writeFile(join(stage.folder, 'later.yaml'), textOf(group('one', 'b')));
  const before = await start();
  await before.writeStatus('one', { epoch: 3 }, '');
  await before.stop();
  await writeFile(join(stage.folder, 'earlier.yaml'), textOf(group('one', 'a')));
  const store = await start();
  assert.equal(store.get('one')?.group.spec.primary, 'b');
  assert.equal(store.get('one')?.status.epoch, 3);
  assert.match(store.get('one')?.problem ?? '', /earlier\.yaml.*later\.yaml is used/);
});

test('two files that would share one status file are not both in force', async (context) => {
  const { stage, start } = await set(context);
  await stage.put(group('one'));
  await writeFile(join(stage.folder, 'one.yml'), textOf(group('other')));
  const store = await start();
  assert.deepEqual(store.keys(), ['one']);
  assert.match(store.get('one')?.skippedFiles?.[0]?.problem ?? '', /one\.yml: .*one\.yaml/);
});

test('a file stays claimed when the link behind it is swapped', async (context) => {
  const { stage } = await set(context);
  for (const version of ['..1', '..2']) {
    await mkdir(join(stage.folder, version));
    await writeFile(join(stage.folder, version, 'one.yaml'), textOf(group('one')));
  }
  await symlink('..1', join(stage.folder, '..data'));
  await symlink('..data/one.yaml', stage.file('one'));
  const { release } = await claimPath(stage.file('one'));
  try {
    await symlink('..2', join(stage.folder, '..new'));
    await rename(join(stage.folder, '..new'), join(stage.folder, '..data'));
    assert.equal(await isControllerRunning(stage.file('one')), true);
    await assert.rejects(claimPath(stage.file('one')), /already manages/);
  } finally {
    await release();
  }
});

test('a rename is taken up without waiting for it to settle', async (context) => {
  const { stage, changes, start } = await set(context);
  await stage.put(group('one'));
  const store = await start(stage.file('one'));
  // The clock that judges settling stands still: only what needs no waiting is seen.
  context.mock.method(performance, 'now', () => 0);
  await replaceFile(stage.file('one'), textOf(group('one', 'b')));
  await changes.until(() => store.get('one')?.group.spec.primary === 'b');
});
