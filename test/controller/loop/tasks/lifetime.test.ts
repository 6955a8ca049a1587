import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { FileStore } from '../../../../controller/adapters/stores/file/file-store.ts';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';
import { performTask } from '../../../../controller/commands/operations/tasks/perform-task.ts';
import { connectGroups } from '../../../../controller/loop/connect/connect-group.ts';
import { Controller } from '../../../../controller/loop/pass/controller.ts';
import { newReplyKeys } from '../../../../controller/loop/tasks/sealed-reply.ts';
import { drillAnnotation, restoreAnnotation } from '../../../../crd/annotations.ts';
import { taskAnnotationPrefix } from '../../../../crd/requests/task-request.ts';
import { RealGroup } from '../../../e2e/servers/real-group.ts';
import { until } from '../../../support/redis/until.ts';

const { replyKey } = newReplyKeys();

/** The timers, sockets and child processes that keep this process alive. */
const resources = (): string[] =>
  process.getActiveResourcesInfo().filter((kind) => /Timeout|TCP|Process/.test(kind));

function addedTo(before: readonly string[]): string[] {
  const added = resources();
  for (const kind of before) if (added.includes(kind)) added.splice(added.indexOf(kind), 1);
  return added;
}

/** A controller in this process, real servers, and a bucket that never answers. */
async function staged(t: TestContext) {
  const group = await RealGroup.withoutController(t);
  const requests: Socket[] = [];
  const bucket = createServer((socket) =>
    socket
      .unref()
      .on('error', () => undefined)
      .once('data', () => requests.push(socket)),
  );
  await once(bucket.listen(0, '127.0.0.1').unref(), 'listening');
  const endpoint = `http://127.0.0.1:${(bucket.address() as AddressInfo).port}/bucket`;
  const s3 = { endpoint, region: 'r', accessKeyIdFrom: { env: 'KEY' }, secretAccessKeyFrom: { env: 'KEY' } };
  for (const node of group.nodes) await node.call('PING');
  const before = resources().filter((kind) => kind !== 'Timeout');
  const secrets = new FileSecrets({ folder: group.folder, env: { KEY: 'key' } });
  const store = new FileStore(group.folder);
  const options = { secrets, commandTimeoutMs: 5_000 };
  const connect = connectGroups({ ...options, connectionPrefix: 'understudy' });
  const counts = { connections: 0, passes: 0 };
  const controller = new Controller({
    ...options,
    store,
    performTask,
    clock: monotonicClock(),
    probeMs: 200,
    connect: (...given) => {
      counts.connections += 1;
      return connect(...given);
    },
    emit: ({ kind }) => {
      if (kind === 'decided') counts.passes += 1;
    },
  });
  t.after(() => controller.stop('termEnded'));
  const written = { spec: {}, annotations: {} };
  const edit = (spec: object, annotations: object = {}): void =>
    group.writeGroup(Object.assign(written.spec, spec), {
      annotations: Object.assign(written.annotations, annotations),
    });
  edit({ failover: { fencing: 'BestEffort' } });
  await controller.start();
  await group.untilReady();
  return { group, store, controller, s3, requests, before, counts, edit };
}

type Stage = Awaited<ReturnType<typeof staged>>;

async function scheduleBackup({ group, store, edit }: Stage, to: object): Promise<void> {
  edit({ backup: { to, schedule: '0 3 * * *' } });
  await group.until('a missed backup', async () => {
    const stored = store.get(store.keys()[0] ?? '');
    if (stored?.status.backups === undefined) return false;
    const backups = { ...stored.status.backups, since: new Date(Date.now() - 90_000_000).toISOString() };
    return (
      (await store.writeStatus(stored.key, { ...stored.status, backups }, stored.version)).kind === 'done'
    );
  });
}

/** What the other ends see: a socket need not keep the process alive. */
async function connectionsOf({ group, requests }: Stage): Promise<string[]> {
  const clients = await Promise.all(group.nodes.map((node) => node.call('CLIENT', 'LIST')));
  return [
    ...(clients.join().match(/name=(drill|understudy:)\S*/g) ?? []),
    ...requests.flatMap(({ destroyed }) => (destroyed ? [] : 'a request to the bucket')),
  ];
}

const now = (): string => new Date().toISOString();
const untilRequest = ({ group, requests }: Stage) => group.until('a request', () => requests.length > 0);

/** The endpoint of a bucket that works until the third data file is uploaded. */
async function stallingBucket({ requests }: Stage): Promise<string> {
  const files = new Map<string, Buffer>();
  let uploads = 0;
  const bucket = createHttpServer(async (request, response) => {
    const { url = '', method, socket } = request;
    const body = await buffer(request);
    if (method === 'PUT' && url.endsWith('.gz') && ++uploads >= 3) return void requests.push(socket);
    if (method === 'PUT') files.set(url, body);
    const keys = [...files.keys()].map((key) => `<Contents><Key>${key}</Key></Contents>`).join('');
    const list = `<ListBucketResult><KeyCount>${files.size}</KeyCount>${keys}</ListBucketResult>`;
    response.end(method === 'GET' ? (files.get(url) ?? list) : '');
  }).on('connection', (socket) => socket.unref());
  await once(bucket.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(bucket.address() as AddressInfo).port}/bucket`;
}

/** Each resolves while its work is running. */
const works: Record<string, (stage: Stage, t: TestContext) => Promise<unknown>> = {
  async 'a drill'({ group, edit }) {
    await group.untilStatus('a possible failover', ({ conditions }) =>
      conditions?.some(({ type, status }) => type === 'FailoverReady' && status === 'True'),
    );
    edit({}, { [drillAnnotation]: `switchover ${now()}` });
    await group.until(
      'its writes',
      async () => String(await group.a.call('KEYS', 'understudy:drill:*')) !== '',
    );
  },
  async 'a scheduled backup'(stage) {
    await scheduleBackup(stage, { s3: stage.s3 });
    await untilRequest(stage);
  },
  async 'a manual backup'(stage) {
    const request = JSON.stringify({ kind: 'backup', time: now(), replyKey });
    stage.edit({ backup: { to: { s3: stage.s3 } } }, { [`${taskAnnotationPrefix}a`]: request });
    await untilRequest(stage);
  },
  async 'a restore'(stage) {
    const request = JSON.stringify({ time: now(), backup: 'latest' });
    stage.edit({ backup: { to: { s3: stage.s3 } } }, { [restoreAnnotation]: request });
    await untilRequest(stage);
  },
  async 'the upload of the last writes before a restore'(stage) {
    await scheduleBackup(stage, { s3: { ...stage.s3, endpoint: await stallingBucket(stage) } });
    await stage.group.untilStatus('a backup', ({ backups }) => backups?.lastGoodTime !== undefined);
    stage.edit({}, { [restoreAnnotation]: JSON.stringify({ time: now(), backup: 'latest' }) });
    await untilRequest(stage);
  },
  async 'a test load that hangs'(stage, t) {
    const [bin, { PATH }] = [join(stage.group.folder, 'bin'), process.env];
    const real = execFileSync('which', [stage.group.a.binary], { encoding: 'utf8' }).trim();
    const script = `#!/bin/sh\n[ "$1" = --version ] && exec ${real} "$1"\n: >${bin}/started\nexec sleep 120\n`;
    mkdirSync(bin);
    writeFileSync(join(bin, 'redis-server'), script, { mode: 0o755 });
    process.env.PATH = `${bin}:${PATH}`;
    t.after(() => Object.assign(process.env, { PATH }));
    await scheduleBackup(stage, { directory: join(stage.group.folder, 'backups') });
    await stage.group.until('its server', () => existsSync(join(bin, 'started')));
  },
};

const endings: Record<string, (stage: Stage) => unknown> = {
  'the term': ({ controller }) => controller.stop('termEnded'),
  async 'a deleted group'({ group, store }) {
    rmSync(group.file);
    await until('the store notices', async () => store.keys().length === 0);
    // Its poll timer belongs to the process. The controller keeps running.
    await store.stop();
  },
};

for (const [work, begin] of Object.entries(works))
  for (const [ending, end] of Object.entries(endings))
    test(`${work} goes on after a reconnect, and no timer, socket or child process outlives ${ending}`, async (t) => {
      const stage = await staged(t);
      const { counts, requests } = stage;
      await begin(stage, t);
      const { connections } = counts;
      stage.edit({ redis: { config: { 'slowlog-max-len': '99' } } });
      await until('a reconnect', async () => counts.connections > connections);
      const { passes } = counts;
      await until('more passes', async () => counts.passes > passes + 3);
      assert.ok(requests.length <= 1 && !requests[0]?.destroyed, 'the request was cancelled or repeated');
      await end(stage);
      // The poll's own timer is listed until its turn of the event loop is over.
      const left = (): Promise<string[]> => nextTurn().then(() => addedTo(stage.before));
      // Less than the 60 s after which a timeout of the bucket would end the work too.
      await until('nothing is left', async () => (await left()).length === 0, {
        timeoutMs: 20_000,
      }).catch(async () => assert.deepEqual(await left(), []));
      await until('no connection', async () => (await connectionsOf(stage)).length === 0, {
        timeoutMs: 20_000,
      });
    });
