import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { keptId } from '../../../reconcilers/facts/replication/kept-copies.ts';
import { jobKey } from '../../../reconcilers/facts/replication/restoring.ts';
import { formatBytes } from '../../../reconcilers/report/quantities.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { RedisNodePort } from '../../ports/redis-node.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { SerialQueue } from '../../ports/task.ts';
import { byteCount, oneChunk, tapped } from '../backup/chunks.ts';
import { backupFailure } from '../backup/failures.ts';
import { findCopy } from '../backup/find-copy.ts';
import { inStore } from '../backup/in-store.ts';
import { whyNotLoadable } from '../backup/loadable.ts';
import { undoName } from '../backup/manifest.ts';
import { inspectRdb } from '../backup/rdb/read-rdb.ts';
import { readRedisSecrets } from '../secrets/redis-secrets.ts';
import { feedTls, whyNoFeed } from './feed-tls.ts';
import { feedAddress, serveRdb } from './rdb-feed.ts';
import type { RestoreContext } from './restore-work.ts';
import { Tail } from './tail.ts';
import { canAddTail, removeSuperseded, saveAhead, saveCurrent } from './undo-backup.ts';

interface Job extends RestoreContext {
  readonly secrets: Pick<SecretsPort, 'read'>;
  readonly loads: SerialQueue;
}

/**
 * For each running restore, the tail of its backup for --undo: the writes since the snapshot. It spans several steps.
 */
const tails = new WeakMap<AbortSignal, { readonly tail: Tail; readonly stored: Promise<boolean> }>();

/**
 * Does the slow work of a restore's current step, as status records it. Needs no redis-server and no temporary file.
 */
export async function runRestoreJob(context: Job): Promise<void> {
  const { step, members } = context.restore;
  const nodes = context.nodes.map((node) =>
    members.includes(node.name) ? retryingNode(node, context.signal) : node,
  );
  const job = { ...context, nodes };
  if (step === 'Prepare') await prepare(job);
  if (step === 'SaveCurrent') await finishUndoBackup(job);
  if (step === 'Load') await serveBackup(job);
  if (step === 'Replicate') await recordUndoBackup(job);
}

const storeOf = (job: Job) => ({ ...job, to: job.restore.directory });

function nodeOf({ nodes }: Job, wanted: string): GroupNode {
  const node = nodes.find(({ name }) => name === wanted);
  if (node === undefined) throw backupFailure(`${wanted} was removed from the group.`);
  return node;
}

async function prepare(job: Job): Promise<void> {
  const { restore, status, nodes, signal } = job;
  const copy = await findCopy(storeOf(job), status, restore.backup);
  const summary = await inspectRdb(tapped(copy.open(), () => signal.throwIfAborted()));
  if (copy.laterWrites !== undefined) await byteCount(copy.laterWrites());
  // The memory of a preserved snapshot is only an estimate.
  const isPreserved = status.preserved?.some((kept) => keptId(kept) === copy.id);
  const bytes = isPreserved ? copy.rdbBytes : copy.memoryBytes;
  for (const node of nodes.filter(({ name }) => restore.members.includes(name))) {
    const why = (await whyNotLoadable(summary, node)) ?? (await whyTooSmall(node, bytes));
    if (why !== undefined)
      return job.report({ failure: { kind: 'Failed', message: `${copy.id} cannot be restored: ${why}` } });
  }
  const failure = await whyNoFeed(job);
  if (failure !== undefined) return job.report({ failure });
  // `restore.before` is the backup for --undo. It is already set if the primary's data was lost, so none is taken.
  const ahead = restore.before === undefined ? await backUpAhead(job, copy.id) : undefined;
  job.report({ backup: { id: copy.id, memoryBytes: copy.memoryBytes }, ahead });
}

/** Starts the backup for --undo while writes go on, and returns its ID. Here `before` is the backup to restore. */
async function backUpAhead(job: Job, before: string): Promise<string> {
  const { lifetime } = job;
  const options = undoOptions(job);
  const first = await inStore(storeOf(job), (store) => saveAhead({ ...options, store, before }));
  if (canAddTail(first)) {
    const tail = new Tail(retryingNode(options.primary, lifetime), first, lifetime);
    // The tail outlives this step, and is stored even if the restore is cancelled.
    const storeOptions = { ...storeOf(job), signal: job.groupSignal };
    const stored = inStore(storeOptions, (store) => tail.storeIn(store)).catch(() => false);
    tails.set(lifetime, { tail, stored });
  }
  return first.id;
}

/** used_memory includes replication buffers, which maxmemory does not count. */
const memorySlack = 1.1;

async function whyTooSmall({ name, redis }: GroupNode, bytes: number): Promise<string | undefined> {
  const view = await redis.observe();
  const limit = view.state === 'answers' ? view.maxMemoryBytes : undefined;
  if (limit === undefined || bytes <= limit * memorySlack) return undefined;
  return `it needs ${formatBytes(bytes)}, and maxmemory on ${name} is ${formatBytes(limit)}. Raise that first.`;
}

const undoOptions = (job: Job) => ({
  loads: job.loads,
  group: job.group,
  status: job.status,
  primary: nodeOf(job, job.restore.original.node),
  signal: job.signal,
});

/**
 * Completes the backup for --undo with the tail from Prepare. If that is absent or truncated, it calls `saveCurrent`.
 */
async function finishUndoBackup(job: Job): Promise<void> {
  const before = job.restore.backup ?? '';
  const { tail, stored } = tails.get(job.lifetime) ?? {};
  tail?.end();
  const completed = (await stored) === true ? tail?.first : undefined;
  const backup =
    completed ??
    (await inStore(storeOf(job), (store) =>
      saveCurrent({ ...undoOptions(job), store, before }, job.restore.ahead),
    ));
  job.report({ backup: { id: backup.id, memoryBytes: backup.memoryBytes } });
}

async function serveBackup(job: Job): Promise<void> {
  const { group, secrets, status, restore, signal, report } = job;
  const { to, failure, backup, before } = restore;
  // After a failure this step is the rollback, and serves the backup of the replaced data (`before`).
  const copy = await findCopy(storeOf(job), status, failure === undefined ? backup : before);
  const { password, formerPasswords } = await readRedisSecrets(group, secrets);
  const { host, listen } = await feedAddress(nodeOf(job, restore.to).endpoint);
  const { laterWrites } = copy;
  // A repeated step serves the same replication ID, by which a new controller recognises a finished load. If writes
  // follow the RDB (`laterWrites`), the ID cannot show that all arrived. It is then random, so the load is repeated.
  const seed = laterWrites === undefined ? jobKey(restore) : randomUUID();
  const replicationId = createHash('sha256').update(seed).digest('hex').slice(0, 40);
  // Start above the offset inside the RDB. That file stays on the node, and must not look ahead of replicas
  // after a restart.
  const offset = Math.max(copy.offset ?? 0, status.primaryLastSeen?.offset ?? 0) + 1;
  const end = laterWrites && { offset: offset + (await byteCount(laterWrites())) };
  const port: number = await serveRdb({
    listen,
    tls: await feedTls(job, nodeOf(job, to), host),
    signal,
    replicationId,
    offset,
    laterWrites,
    passwords: password === undefined ? [] : [password, ...formerPasswords],
    rdb: () => copy.open(),
    onFailure: (cause) => {
      const messages = {
        notConnected: `${to} did not connect to ${host}:${port}. Check the firewalls and masterauth on ${to}, or set UNDERSTUDY_RESTORE_ADDRESS=HOST:PORT for the ${restore.supplied ? 'command' : 'controller'}.`,
        notTrusted: `${to} ended the TLS handshake with ${host}:${port}. Its Redis log has the reason. Name a certificate that its tls-ca-cert-file accepts, such as the primary's, in spec.redis.tls.restoreCertFrom.`,
        notLoaded: `${to} could not load ${copy.id}. Its Redis log has the reason.`,
      };
      report({
        failure: { kind: 'Failed', message: cause instanceof Error ? cause.message : messages[cause] },
      });
    },
  });
  report({ feed: { host, port, replicationId, ...end } });
}

/** Marks the backup of the replaced data (`id`), so that `restore --undo` may use it. */
async function recordUndoBackup(job: Job): Promise<void> {
  const { before: id, backup: restored = '', ahead, failure } = job.restore;
  if (id !== undefined && failure === undefined)
    await inStore(storeOf(job), async (store) => {
      await store.write(undoName(id), oneChunk(restored));
      if (ahead !== undefined && ahead !== id) await removeSuperseded(store, ahead);
    });
  job.report({});
}

const retryForMs = 20_000;
const retryMs = 200;

/** A node whose probes are retried for a while when they time out: a timeout does not show that Redis is down. */
export function retryingNode(node: GroupNode, signal: AbortSignal): GroupNode {
  const observe: RedisNodePort['observe'] = async () => {
    const deadline = performance.now() + retryForMs;
    for (;;) {
      const view = await node.redis.observe();
      if (view.state !== 'silent' || signal.aborted || performance.now() > deadline) return view;
      await delay(retryMs);
    }
  };
  const get = (redis: RedisNodePort, name: keyof RedisNodePort) =>
    name === 'observe' ? observe : redis[name]?.bind(redis);
  return { ...node, redis: new Proxy(node.redis, { get }) };
}
