import { backoffMs } from '../../backoff.ts';
import { hasReached } from '../../lineage/compare.ts';
import { isMovedByPings } from '../../lineage/history.ts';
import { isClosedToWrites } from '../closed-to-writes.ts';
import type { NodeObservation, RedisView } from '../observation.ts';
import { asSentence } from '../wording.ts';

/** The progress of saving a node's diverged data before a resync overwrites it. A new controller starts over. */
export interface Preserving {
  /**
   * paused: the node refuses writes, and another save has to end first. saving: Redis writes its snapshot.
   * copying: the host copies that file, or the controller pulls the data. failed: nothing is running; the
   * copy is tried again later.
   */
  readonly step: 'paused' | 'saving' | 'copying' | 'failed';
  /** The Redis process, and its position when it began to refuse writes. */
  readonly runId: string;
  readonly replicationId: string;
  readonly offset: number;
  /** When the step began (ms). */
  readonly at: number;
  /** Its writes are paused until then (ms). */
  readonly pausedUntil: number;
  readonly failures: number;
  readonly message?: string;
}

/** How long (ms) each pause of a node's writes lasts while its data is copied. */
export const holdMs = 60_000;

const maxBackoffMs = 300_000;

export function retryAt({ at, failures }: Preserving): number {
  return at + backoffMs(failures, 1000, maxBackoffMs);
}

export function asFailedCopy(before: Preserving, message: string, now: number): Preserving {
  return { ...before, step: 'failed', at: now, failures: before.failures + 1, message: asSentence(message) };
}

/**
 * The data of a "closed" primary (one that refuses all writes), and the replication IDs that it has had while closed.
 */
export interface ClosedData {
  readonly runId: string;
  readonly ids: readonly string[];
  /** Its offset when it was first seen closed, and the time (ms) of that probe. */
  readonly offset: number;
  readonly at: number;
}

/**
 * Tracks the data of a primary that refuses all writes, so that a snapshot of it stays recognizable. Redis takes a new,
 * unrelated replication ID when its first replica connects. No write came in between, so both IDs name the same data.
 */
export function closedNow(
  before: ClosedData | undefined,
  { redis }: { readonly redis: RedisView },
  now: number,
): ClosedData | undefined {
  if (redis.state !== 'answers') return before;
  if (redis.role !== 'primary' || !isClosedToWrites(redis)) return undefined;
  const { runId, replicationId, offset } = redis;
  if (before?.runId === runId && before.ids.includes(replicationId)) return before;
  const isSameData =
    before?.runId === runId &&
    redis.previousReplicationId === undefined &&
    isMovedByPings(before.offset, offset, now - before.at);
  return isSameData
    ? { ...before, ids: [...before.ids, replicationId] }
    : { runId, ids: [replicationId], offset, at: now };
}

/** Marks the copy as failed if this probe shows that. The host copies in the background, so no action reports it. */
export function preservingAfterProbe(
  before: Preserving | undefined,
  { host, pulled }: Pick<NodeObservation, 'host' | 'pulled'>,
  now: number,
): Preserving | undefined {
  if (before?.step !== 'copying') return before;
  // Fetching the data over the Redis port may change the node's replication ID, so do not match that snapshot by ID.
  if (host.state === 'none' && pulled?.copying?.state === 'failed')
    return asFailedCopy(before, pulled.copying.message ?? 'The snapshot was not pulled.', now);
  if (host.state !== 'answers') return before;
  if (host.copying?.state === 'running' || host.copies?.some((copy) => hasReached(copy, before)))
    return before;
  return asFailedCopy(before, host.copying?.message ?? 'The copy ended before it was whole.', now);
}
