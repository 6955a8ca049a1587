import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { oneChunk } from '../../../../../controller/adapters/backup/chunks.ts';
import { snapshotPlaces } from '../../../../../controller/adapters/backup/preserved/snapshot-places.ts';
import {
  type SnapshotPlace,
  StoredSnapshots,
} from '../../../../../controller/adapters/backup/preserved/stored-snapshots.ts';
import { foldersIn } from '../../../../../controller/adapters/stores/postgres/database-folder.ts';
import type { FileStore, OpenFolder } from '../../../../../controller/ports/files/file-store.ts';
import { Secret } from '../../../../../controller/ports/secret.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { freePort } from '../../../../support/redis/free-port.ts';
import { redisBinary } from '../../../../support/redis/redis-binary.ts';
import { until } from '../../../../support/redis/until.ts';
import { repository } from '../../../../support/repository.ts';
import { wrongWallClock, yearMs } from '../../../../support/wall-clock.ts';
import { DatabaseStage, postgresForFile } from '../../stores/postgres/database-stage.ts';

const servers = postgresForFile('directly');
const password = 'a "quoted" \\ password';
/** Several blocks of every store, with an end that a shell would drop. */
const data = Buffer.concat([randomBytes(5_000_000), Buffer.from('\0\n\n')]);

function placeFor(spec: object, databaseFolder?: OpenFolder): SnapshotPlace {
  const redis = {
    host: '127.0.0.1',
    port: 0,
    password: new Secret(password),
    managedSettings: [],
    connectionName: 'test',
  };
  const group = { metadata: { name: 'shop' }, spec } as FailoverGroup;
  const secrets = { read: () => assert.fail('no secret is needed') };
  const [place] = snapshotPlaces({
    group,
    secrets,
    node: 'b',
    databaseFolder,
    checkedOptions: async () => redis,
  });
  return place ?? assert.fail('there is no place');
}

async function folderFor(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-snapshots-'));
  t.after(() => rm(folder, { recursive: true }));
  return folder;
}

async function sidecar(t: TestContext, volume?: string): Promise<SnapshotPlace> {
  const [folder, sidecarPort] = [volume ?? (await folderFor(t)), await freePort()];
  await writeFile(join(folder, 'password'), `${password}\n`);
  const script = join(repository, 'deploy/helm/understudy-redis/files/snapshots.sh');
  const env = { PATH: `${dirname(redisBinary())}:${process.env.PATH}` };
  const args = [
    script,
    join(folder, 'preserved'),
    join(folder, 'password'),
    String(sidecarPort),
    '127.0.0.1',
  ];
  const { pid = assert.fail('sh did not start') } = spawn('sh', args, {
    env,
    detached: true,
    stdio: 'ignore',
  });
  t.after(() => process.kill(-pid, 'SIGKILL'));
  return placeFor({ divergedData: { sidecarPort } });
}

async function database(t: TestContext, limitBytes?: number): Promise<SnapshotPlace> {
  const stage = await DatabaseStage.raise(servers());
  t.after(() => stage.dispose());
  // The other controller could not read this directory.
  return placeFor(
    { backup: { to: { directory: stage.folder } } },
    foldersIn(stage.mirror().table.database, limitBytes),
  );
}

const backupTarget = async (t: TestContext) =>
  placeFor({ backup: { to: { directory: await folderFor(t) } } });

/** The run ID of a request is the digit of its replication ID, or `broken` for a stream that fails. */
function snapshotsAt(
  place: SnapshotPlace,
  { copies: recorded = [] }: ReturnType<StoredSnapshots['view']> = {},
) {
  async function* content(runId: string) {
    yield data;
    if (runId === 'broken') throw new Error('the connection was closed');
  }
  const open = async ({ runId = '' }) => ({
    replicationId: runId.repeat(40),
    offset: 7,
    content: content(runId),
  });
  return new StoredSnapshots({ places: [place], recorded, open, isPolling: false });
}

async function pulled(snapshots: StoredSnapshots, runId: string) {
  await snapshots.pull({ epoch: 3, runId, isDisconnected: false });
  await until('the end of the pull', async () => snapshots.view().copying?.state !== 'running');
  return snapshots.view();
}

for (const [name, create] of Object.entries({
  "a pod's volume": sidecar,
  'the database': database,
  'the backup target': backupTarget,
})) {
  test(`a snapshot in ${name} can be read and deleted by the next controller`, async (t) => {
    const place = await create(t);
    const first = snapshotsAt(place);
    const view = await pulled(first, '1');
    assert.partialDeepStrictEqual(view, {
      copies: [{ bytes: data.length, epoch: 3, replicationId: '1'.repeat(40), offset: 7 }],
    });
    const [next, path = ''] = [snapshotsAt(place, view), view.copies?.[0]?.path];
    assert.ok(data.equals(await buffer(next.readCopy(path))));
    assert.deepEqual(next.view().copies, view.copies);
    assert.equal((await next.removeCopy(path)).kind, 'done');
    await first.refresh();
    assert.deepEqual(first.view().copies, []);
    await assert.rejects(buffer(next.readCopy(path)));
  });

  test(`in ${name} a broken pull counts for nothing, and only a whole one replaces older snapshots`, async (t) => {
    const snapshots = snapshotsAt(await create(t));
    const histories = async (runId: string) =>
      (await pulled(snapshots, runId)).copies?.map(({ replicationId }) => replicationId?.[0]).join('');
    assert.deepEqual([await histories('1'), await histories('broken')], ['1', '1']);
    assert.match(snapshots.view().copying?.message ?? '', /connection was closed/);
    assert.deepEqual([await histories('2'), await histories('2'), await histories('3')], ['21', '21', '321']);
  });
}

test('snapshots cannot fill the database', async (t) => {
  const snapshots = snapshotsAt(await database(t, data.length * 1.5));
  await pulled(snapshots, '1');
  const { copies, copying } = await pulled(snapshots, '2');
  assert.equal(copies?.length, 1);
  assert.match(copying?.message ?? '', /too large.*spec\.backup\.to/);
});

test('the sidecar serves no file outside its folder', async (t) => {
  const store = await (await sidecar(t)).open();
  t.after(() => store.close());
  await assert.rejects(buffer(store.read('../password')), /not valid/);
  await assert.rejects(store.write('draft/../../password', oneChunk('other')), /not valid/);
});

test('files that a pod has set aside are listed after the start of its Redis, and can be deleted', async (t) => {
  const volume = await folderFor(t);
  const place = await sidecar(t, volume);
  let opened = 0;
  const open = () => {
    opened += 1;
    return place.open();
  };
  const snapshots = new StoredSnapshots({
    places: [{ ...place, open }],
    recorded: [],
    open: () => assert.fail('nothing is pulled'),
    isPolling: true,
  });
  // The first view starts a listing of its own, which may end after ours.
  await until('a refresh that leaves the sidecar alone', async () => {
    const before = opened;
    snapshots.view('first');
    await snapshots.refresh();
    return opened === before;
  });
  assert.ok(opened > 0);

  const name = '2026-01-02T03-04-05Z-damaged';
  await mkdir(join(volume, 'preserved', name));
  for (const file of ['one', 'two']) await writeFile(join(volume, 'preserved', name, file), 'bytes');
  const copy = await until('the listing', async () => snapshots.view('second').copies?.[0]);
  assert.deepEqual(copy, { path: `volume:/data/preserved/${name}`, bytes: 10, epoch: 0, offset: 0 });
  assert.equal((await snapshots.removeCopy(copy.path)).kind, 'done');
  assert.deepEqual([snapshots.view().copies, await readdir(join(volume, 'preserved'))], [[], []]);
});

test('a snapshot in an unreachable store stays listed, but allows no resync', async () => {
  const place = { folder: 'volume:/data', open: () => Promise.reject(new Error('unreachable')) };
  const copy = { path: 'volume:/data/one.rdb', bytes: 1, epoch: 1, offset: 0 };
  const snapshots = snapshotsAt(place, { copies: [{ ...copy, replicationId: 'id' }] });
  await snapshots.refresh();
  assert.deepEqual(snapshots.view().copies, [copy]);
});

test('snapshots keep their order whatever the clock said, also for the next controller', async (t) => {
  const [place, setError] = [await backupTarget(t), wrongWallClock(t)];
  let view: ReturnType<StoredSnapshots['view']> = {};
  const commands = [];
  for (const [index, errorMs] of [yearMs, 0, -yearMs, 0].entries()) {
    setError(errorMs);
    view = await pulled(snapshotsAt(place, view), String(index + 1));
    commands.push(view.copies?.map(({ replicationId }) => replicationId?.[0]).join(''));
  }
  assert.deepEqual(commands, ['1', '21', '321', '4321']);
});

test('a deleted snapshot is gone from the view at once, though a later listing is still under way', async () => {
  const path = 'volume:/data/2026-01-02T03-04-05Z-damaged';
  const later = Promise.withResolvers<string[]>();
  const listings: (() => Promise<string[]>)[] = [
    async () => [],
    async () => {
      void snapshots.refresh();
      await until('the later listing', async () => listings.length === 0);
      return [];
    },
    () => later.promise,
  ];
  const store = { names: () => listings.shift()?.(), close: () => undefined } as unknown as FileStore;
  const snapshots: StoredSnapshots = new StoredSnapshots({
    places: [{ folder: 'volume:/data', open: async () => store }],
    recorded: [{ path, bytes: 10, epoch: 0 }],
    open: () => assert.fail('nothing is pulled'),
    isPolling: false,
  });
  assert.equal((await snapshots.removeCopy(path)).kind, 'done');
  assert.deepEqual(snapshots.view().copies, []);
  later.resolve([]);
});
