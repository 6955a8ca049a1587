import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { PulledSnapshotsPort } from '../../../controller/ports/host.ts';
import type { Status } from '../../../crd/status.ts';
import { importFrom } from '../../docs/reference/extract/source-tree.ts';
import { PostgresServer } from '../../support/postgres/postgres-server.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { dumpOf } from '../record-database.ts';
import { releaseFile } from '../releases.ts';
import { writeSampleData } from '../sample-data.ts';

export const places = ['state', 'backups', 'volume', 'database'] as const;
type Place = (typeof places)[number];

type PullOptions = Parameters<
  typeof import('../../../controller/loop/connect/connect-snapshots.ts').pulledSnapshots
>[1];

/** Each place where the Understudy in `root` keeps the snapshots of a node without a host. */
export class SnapshotPlaces {
  readonly folder: string;
  readonly redis: RedisServer;
  readonly postgres: PostgresServer;
  readonly #root: string;
  readonly #cleanup: AsyncDisposableStack;

  private constructor(
    root: string,
    folder: string,
    redis: RedisServer,
    postgres: PostgresServer,
    cleanup: AsyncDisposableStack,
  ) {
    this.#root = root;
    this.folder = folder;
    this.redis = redis;
    this.postgres = postgres;
    this.#cleanup = cleanup;
  }

  static async start(root: string): Promise<SnapshotPlaces> {
    putRedisOnPath();
    await using cleanup = new AsyncDisposableStack();
    const folder = await mkdtemp(join(tmpdir(), 'understudy-snapshots-'));
    cleanup.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
    const redis = await RedisServer.start({ settings: { 'repl-diskless-sync-delay': '0' } });
    cleanup.defer(() => redis.stop());
    const postgres = cleanup.adopt(await PostgresServer.start(), (server) => server.stop());
    await writeFile(join(folder, 'password'), `${redis.password}\n`);
    await writeFile(join(folder, 'url'), postgres.url);
    return new SnapshotPlaces(root, folder, redis, postgres, cleanup.move());
  }

  async open(place: Place, status: Status = {}): Promise<PulledSnapshotsPort> {
    const { pulledSnapshots } = await importFrom<
      typeof import('../../../controller/loop/connect/connect-snapshots.ts')
    >(this.#root, 'controller/loop/connect/connect-snapshots.ts');
    const { Secret } = await importFrom<typeof import('../../../controller/ports/secret.ts')>(
      this.#root,
      'controller/ports/secret.ts',
    );
    const spec = {
      ...(place === 'backups' && { backup: { to: { directory: join(this.folder, place) } } }),
      ...(place === 'volume' && { divergedData: { sidecarPort: await this.#startSidecar() } }),
    };
    const login = { password: new Secret(this.redis.password), managedSettings: [], connectionName: 'test' };
    const options: PullOptions = {
      group: { metadata: { name: 'stage' }, spec } as PullOptions['group'],
      secrets: { read: () => assert.fail('no secret is needed') },
      node: 'b',
      status,
      isController: true,
      checkedOptions: async () => ({ ...this.redis.endpoint, ...login }),
      ...(place === 'state' && { stateDir: join(this.folder, place) }),
      ...(place === 'database' && { databaseFolder: await this.#databaseFolder() }),
    };
    // Only a disconnected replica is read key by key.
    const snapshots = pulledSnapshots({} as never, options) ?? assert.fail(`no place ${place}`);
    this.#cleanup.defer(() => snapshots.close());
    return snapshots;
  }

  async #startSidecar(): Promise<number> {
    const port = await freePort();
    const script = join(this.#root, 'deploy/kubernetes/statefulset/snapshots.sh');
    const args = [
      script,
      join(this.folder, 'volume'),
      join(this.folder, 'password'),
      String(port),
      '127.0.0.1',
    ];
    const { pid = assert.fail('sh did not start') } = spawn('sh', args, { detached: true, stdio: 'ignore' });
    this.#cleanup.defer(() => void process.kill(-pid, 'SIGKILL'));
    return port;
  }

  async #databaseFolder(): Promise<PullOptions['databaseFolder']> {
    const { Database } = await importFrom<
      typeof import('../../../controller/adapters/stores/postgres/database.ts')
    >(this.#root, 'controller/adapters/stores/postgres/database.ts');
    const { foldersIn } = await importFrom<
      typeof import('../../../controller/adapters/stores/postgres/database-folder.ts')
    >(this.#root, 'controller/adapters/stores/postgres/database-folder.ts');
    return foldersIn(new Database(join(this.folder, 'url'), 60_000));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync();
  }
}

export const digestOf = async (snapshots: PulledSnapshotsPort, path: string): Promise<string> =>
  hash('sha256', await buffer(await snapshots.readCopy(path)));

/** Has the release in `root` store a snapshot of a real server in each place, and saves how it listed them. */
export async function recordSnapshots(root: string, release: string): Promise<void> {
  await using stores = await SnapshotPlaces.start(root);
  const redis = await stores.redis.admin();
  await writeSampleData(redis, 0);
  const recording = releaseFile(release, 'snapshots');
  await mkdir(recording, { recursive: true });
  const listed: Record<string, object> = {};
  for (const place of places) {
    const snapshots = await stores.open(place);
    const runId = (await stores.redis.info('run_id')) ?? '';
    // Some releases need `keep`.
    const command = { epoch: 4, keep: 3, runId, isDisconnected: false };
    await snapshots.pull(command);
    const copy = await until(`a snapshot in ${place}`, async () => {
      const { copies, copying } = snapshots.view();
      assert.notEqual(copying?.state, 'failed', JSON.stringify(copying));
      return copying === undefined && copies?.[0];
    });
    listed[place] = { copy, sha256: await digestOf(snapshots, copy.path) };
  }
  const text = JSON.stringify(listed, undefined, 2).replaceAll(stores.folder, '/var/lib/understudy');
  await writeFile(join(recording, 'listed.json'), `${text}\n`);
  for (const place of places)
    if (place !== 'database')
      await cp(join(stores.folder, place), join(recording, place), { recursive: true });
  await writeFile(join(recording, 'dump.sql'), dumpOf(stores.postgres));
}
