import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { inStore } from '../../../../controller/adapters/backup/in-store.ts';
import { serialQueue } from '../../../../controller/adapters/backup/load-queue.ts';
import { type Backup, isGood } from '../../../../controller/adapters/backup/manifest.ts';
import { takeBackup } from '../../../../controller/adapters/backup/take-backup.ts';
import type { SecretsPort } from '../../../../controller/ports/secrets.ts';
import { backupSpec } from '../../../../crd/spec/backup-spec.ts';
import { until } from '../../../support/redis/until.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { BackupStage, setEnv } from './backup-stage.ts';

const loads = serialQueue();

/** A backup to a folder of its own. Its first read-back waits for `release`. */
function heldBackup(t: TestContext, { group, secrets, nodes }: BackupStage, signal?: AbortSignal) {
  const [stored, reading, released] = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  let reads = 0;
  const done: Promise<Backup> = inStore({ group, secrets, signal, to: temporaryFolder(t) }, (store) => {
    const read = store.read.bind(store);
    store.read = async function* (name) {
      reads += 1;
      reading.resolve();
      if (reads === 1) await released.promise;
      yield* read(name);
    };
    const say = (step: string): void => {
      if (step.startsWith('reading it back')) stored.resolve();
    };
    return takeBackup({ group, status: {}, nodes, store, say, signal, loads });
  });
  return {
    done,
    stored: stored.promise,
    reading: reading.promise,
    release: released.resolve,
    reads: () => reads,
  };
}

test('backups are stored side by side and loaded in turn, and an aborted one leaves the queue', async (t) => {
  const stage = await BackupStage.start(t);
  const abort = new AbortController();
  const first = heldBackup(t, stage);
  await first.reading;
  const aborted = heldBackup(t, stage, abort.signal);
  await aborted.stored;
  const last = heldBackup(t, stage);
  await last.stored;
  abort.abort();
  await assert.rejects(aborted.done, /aborted/);
  assert.deepEqual([aborted.reads(), last.reads()], [0, 0]);
  for (const backup of [first, last]) {
    backup.release();
    assert.equal((await backup.done).notLoaded, undefined);
  }
});

test('a store that hangs during its load loses its turn, and its backup is still verified', async (t) => {
  const stage = await BackupStage.start(t);
  const hung = heldBackup(t, stage);
  await hung.reading;
  const next = heldBackup(t, stage);
  next.release();
  assert.equal((await next.done).notLoaded, undefined);
  const backup = await hung.done;
  assert.ok(isGood(backup));
  assert.match(backup.notLoaded ?? '', /sent no data/);
});

test('a backup that is aborted while Redis delays its snapshot disconnects', async (t) => {
  const stage = await BackupStage.start(t);
  const { b } = stage.servers;
  await stage.replicated();
  await b.call('CONFIG', 'SET', 'repl-diskless-sync', 'yes');
  await b.call('CONFIG', 'SET', 'repl-diskless-sync-delay', '600');
  const abort = new AbortController();
  const { done } = heldBackup(t, stage, abort.signal);
  await until('the request', async () => (await b.info('connected_slaves')) === '1');
  abort.abort();
  await assert.rejects(done, /aborted/);
  await until('the disconnect', async () => (await b.info('connected_slaves')) === '0');
});

for (const method of ['PUT', 'GET'])
  test(`a backup that is aborted while a bucket hangs in ${method} leaves no socket or server`, async (t) => {
    const stage = await BackupStage.start(t);
    const folder = temporaryFolder(t);
    setEnv(t, 'TMPDIR', folder);
    const hung = Promise.withResolvers<IncomingMessage>();
    const bucket = createServer((request, response) => {
      request.resume();
      if (request.method === method && request.url?.endsWith('.gz')) hung.resolve(request);
      else response.end('<ListBucketResult><KeyCount>0</KeyCount></ListBucketResult>');
    });
    await once(bucket.listen(0, '127.0.0.1'), 'listening');
    t.after(() => bucket.close().closeAllConnections());
    const endpoint = `http://127.0.0.1:${(bucket.address() as AddressInfo).port}/bucket`;
    const key = { env: 'KEY' };
    const backup = backupSpec.parse({
      to: { s3: { endpoint, accessKeyIdFrom: key, secretAccessKeyFrom: key } },
    });
    const group = { ...stage.group, spec: { ...stage.group.spec, backup } };
    const secrets = { read: async () => ({ current: { reveal: () => 'key' } }) } as unknown as SecretsPort;
    const abort = new AbortController();
    const { signal } = abort;
    const done = inStore({ group, secrets, signal }, (store) =>
      takeBackup({ group: stage.group, status: {}, nodes: stage.nodes, store, signal, loads }),
    );
    const { socket } = await hung.promise;
    abort.abort();
    await assert.rejects(done, /aborted/);
    await until('the disconnect', async () => socket.destroyed);
    assert.deepEqual(readdirSync(folder), []);
  });
