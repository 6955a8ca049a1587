import assert from 'node:assert/strict';
import { cp, mkdir, readFile, realpath, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { isControllerRunning } from '../../../../../controller/adapters/stores/file/announcement.ts';
import { claimPath } from '../../../../../controller/adapters/stores/file/exclusive.ts';
import type { FileStore } from '../../../../../controller/adapters/stores/file/file-store.ts';
import { changeRequest } from '../../../../../controller/adapters/stores/file/request-files.ts';
import { peekStatusFile, statusFileOf } from '../../../../../controller/adapters/stores/file/status-file.ts';
import { openFileGroup } from '../../../../../controller/commands/access/file/file-access.ts';
import { holdAnnotation } from '../../../../../crd/annotations.ts';
import { until } from '../../../../support/redis/until.ts';
import { group } from '../../../conformance/store.suite.ts';
import { checkout } from './checkout.ts';
import { replaceFile, textOf } from './file-stage.ts';

type Checkout = Awaited<ReturnType<typeof checkout>>;

const hold = (file: string, units: string): Promise<boolean> =>
  changeRequest(file, holdAnnotation, () => units);
const stateOf = (store: FileStore, key = 'one'): unknown[] => [
  store.get(key)?.status.epoch,
  store.get(key)?.group.metadata.annotations?.[holdAnnotation],
];
const latest = [2, 'new.service'];

async function seenByCommand(file: string): Promise<unknown[]> {
  const access = await openFileGroup({ file });
  access.close();
  return [(await access.record()).status.epoch, access.group.metadata.annotations?.[holdAnnotation]];
}

/** Starts a controller with the `latest` state, and leaves an outdated copy of the checkout in `old`. */
async function withHistory({ start, file, root }: Checkout, stateDir?: string) {
  await hold(file, 'old.service');
  const first = await start(stateDir);
  await first.record(1);
  await first.stop();
  await cp(join(root, 'first'), join(root, 'old'), { recursive: true });
  const controller = await start(stateDir);
  await controller.record(2);
  await hold(file, 'new.service');
  return controller;
}

const operations: Readonly<Record<string, (git: Checkout) => Promise<void>>> = {
  'a link swap': async ({ publish, root }) => {
    await publish('second');
    await rm(join(root, 'first'), { recursive: true, maxRetries: 5 });
  },
  'a rollback': ({ link }) => link('old'),
  'a clean': async ({ clean }) => clean(),
  'a rename and a clean': async ({ file, folder, clean }) => {
    await rename(file, join(folder, 'renamed.yaml'));
    clean();
  },
};

for (const [name, operate] of Object.entries(operations))
  for (const mode of ['with', 'without']) {
    const stateDirOf = ({ root }: Checkout) => (mode === 'with' ? join(root, 'state') : undefined);
    test(`${mode} --state-dir, a running controller keeps record, lock and requests across ${name}`, async (context) => {
      const git = await checkout(context);
      const { store } = await withHistory(git, stateDirOf(git));
      await operate(git);
      assert.deepEqual(await seenByCommand(git.folder), latest);
      await assert.rejects(claimPath(git.folder, join(git.root, 'other')), /already manages/);
      assert.ok(await isControllerRunning(git.folder));
      await until('the copy beside the file', async () => {
        const copy = await peekStatusFile(statusFileOf(store.fileOf('one') ?? ''));
        return copy?.status.epoch === 2 && stateOf(store)[1] === latest[1];
      });
      assert.deepEqual(stateOf(store), latest);
      await until('the real path is announced', async () => isControllerRunning(await realpath(git.folder)));
    });

    test(`${mode} --state-dir, a stopped controller's state survives ${name}`, async (context) => {
      const git = await checkout(context);
      await (await withHistory(git, stateDirOf(git))).stop();
      await operate(git);
      assert.deepEqual(await seenByCommand(git.folder), latest);
      assert.deepEqual(stateOf((await git.start(stateDirOf(git))).store), latest);
    });
  }

test('an existing status file is carried over, from one state directory to the next', async (context) => {
  const { file, root, start, clean } = await checkout(context);
  await writeFile(statusFileOf(file), JSON.stringify({ generation: 4, specHash: 'x', status: { epoch: 2 } }));
  await hold(file, 'new.service');
  for (const stateDir of [join(root, 'state'), join(root, 'other'), undefined]) {
    const { store, stop } = await start(stateDir);
    assert.deepEqual(stateOf(store), latest);
    await stop();
    clean();
  }
});

test('a status file that cannot be read is not replaced by an empty record', async (context) => {
  const { file, start } = await checkout(context);
  await mkdir(statusFileOf(file));
  const { store } = await start();
  assert.match(store.get('one')?.problem ?? '', /cannot be read/);
  assert.equal((await store.writeStatus('one', { epoch: 1 }, '')).kind, 'refused');
});

test('what an older release wrote beside the file after a downgrade is used', async (context) => {
  const git = await checkout(context);
  await (await withHistory(git)).stop();
  const copy = statusFileOf(git.file);
  await writeFile(copy, (await readFile(copy, 'utf8')).replace('"epoch": 2', '"epoch": 3'));
  assert.equal((await git.start()).store.get('one')?.status.epoch, 3);
});

test('the last valid spec survives a link swap to a mistake and a restart', async (context) => {
  const git = await checkout(context);
  await (await withHistory(git)).stop();
  await git.publish('second', group('one', 'nowhere'));
  assert.deepEqual(stateOf((await git.start()).store), latest);
});

test('a renamed group keeps its state', async (context) => {
  const git = await checkout(context);
  const { store } = await withHistory(git);
  await replaceFile(git.file, textOf(group('two')));
  await until('the new name', async () => store.keys().includes('two'));
  assert.deepEqual(stateOf(store, 'two'), latest);
});

const departures: Readonly<Record<string, (git: Checkout) => Promise<void>>> = {
  'another name': ({ file }) => replaceFile(file, textOf(group('two'))),
  'no file': ({ file }) => rm(file),
};

for (const [what, depart] of Object.entries(departures))
  test(`a group that had ${what} for a while does not count on its watchdogs`, async (context) => {
    const git = await checkout(context);
    const { store } = await git.start();
    const node = { name: 'a', role: 'primary', reachable: true } as const;
    const nodes = [{ ...node, lease: { state: 'armed', seconds: 5 } } as const];
    await store.writeStatus('one', { epoch: 1, nodes }, store.get('one')?.version ?? '');
    await depart(git);
    await until('the group to go', async () => !store.keys().includes('one'));
    await replaceFile(git.file, textOf(group('one')));
    await until('the group to return', async () => store.keys().includes('one'));
    assert.deepEqual(store.get('one')?.status, { epoch: 1, nodes: [node] });
  });

test('a group with the same path and name but other servers inherits nothing', async (context) => {
  const git = await checkout(context);
  await (await withHistory(git)).stop();
  const other = group('one');
  for (const { redis } of other.spec.nodes) redis.port += 100;
  await git.publish('second', other);
  assert.deepEqual(await seenByCommand(git.file), [undefined, undefined]);
  const { store, record } = await git.start();
  assert.deepEqual(stateOf(store), [undefined, undefined]);
  await record(1);
});

test("a request on a copy of the folder does not reach the original's state", async (context) => {
  const git = await checkout(context);
  await withHistory(git);
  await hold(join(git.root, 'old', 'one.yaml'), 'copy.service');
  assert.deepEqual(await seenByCommand(git.file), latest);
});

test('a command with another home directory finds the state, whether or not the controller runs', async (context) => {
  const git = await checkout(context);
  const stateDir = join(git.root, 'state');
  const first = await withHistory(git, stateDir);
  git.useHome('operator');
  git.clean();
  assert.deepEqual(await seenByCommand(git.file), latest);
  await first.stop();
  git.useHome('home');
  await (await git.start(stateDir)).stop();
  git.useHome('operator');
  await hold(git.file, 'late.service');
  git.clean();
  git.useHome('home');
  assert.deepEqual(stateOf((await git.start(stateDir)).store), [2, 'late.service']);
});
