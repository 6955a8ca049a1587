/**
 * Detects a replica that lacks data although its offset is current: it has rejected replicated writes, or lost keys.
 *
 * A node is `Complete` or `Faulty`. The `fault` of a faulty one says why:
 *
 * - RejectedWrites: its `unexpected_error_replies` has grown.
 * - MissingKeys: it has evicted keys as a replica, or has fewer keys than its primary at the same offset.
 * - Unverified: a server that could have dropped writes has restarted.
 *
 * A full resync makes it `Complete` again, and so does becoming the recorded primary. Equal key counts clear only a
 * fault that unequal ones have set. A fault outlasts a restart: that resets the counters, but a partial resync does
 * not bring the dropped writes back.
 */
import type { Integrity, ServerRecord } from '../../../crd/status/integrity-status.ts';
import type { PrimaryView, ReplicaView, ServerView } from '../observation.ts';
import {
  acceptEvictions,
  type Evictions,
  evictedAsReplica,
  evictionsOfOtherPrimary,
  hasEvictedSince,
} from './evictions.ts';
import { type LastLink, linkOf, resyncTargetId, wasResynced } from './integrity-baseline.ts';
import { mayDropWrites, serverOf } from './server-abilities.ts';

type Fault = NonNullable<Integrity['fault']>;

/** The counters of the Redis process `runId` that are accounted for. */
interface Counters {
  readonly runId: string;
  readonly errorReplies: number;
  readonly evictions?: Evictions | undefined;
  /** The full resyncs that the process has needed for missing data. Absent before the first. */
  readonly resyncs?: number | undefined;
}

interface InEveryState extends Counters {
  /** The process as last seen. After a restart, it shows whether that process could have dropped writes. */
  readonly server?: ServerRecord | undefined;
  /** The primary's replication ID, if the replica can get it only by a full resync. Having it proves that resync. */
  readonly resyncsTo?: string | undefined;
}

/** Nothing suggests that the node lacks data. */
interface Complete extends InEveryState {
  readonly fault?: undefined;
}

/** The node lacks data, or may. It is not in sync at any offset. */
interface Faulty extends InEveryState {
  readonly fault: Fault;
  /** The baseline that proves a later full resync. Absent until the node is seen linked while it is faulty. */
  readonly link?: LastLink | undefined;
}

export type KnownIntegrity = Complete | Faulty;

interface Probe {
  readonly data: ServerView | undefined;
  /** The primary that the node replicates from, if it is reachable. */
  readonly source: PrimaryView | undefined;
  readonly isRecordedPrimary: boolean;
  /** The servers that it may have replicated from since it was last seen, reachable or not. */
  readonly upstream?: readonly ServerRecord[];
}

/** Advances a node's state by one probe. Returns undefined while there is nothing to remember. */
export function integrityAfter(before: KnownIntegrity | undefined, probe: Probe): KnownIntegrity | undefined {
  const { data, upstream = [] } = probe;
  if (data === undefined) return before;
  const hasRestarted = before !== undefined && (before.server ?? before).runId !== data.runId;
  const after = afterProbe(hasRestarted ? afterRestart(before, upstream) : before, data, probe);
  const server = serverOf(data);
  if (server === undefined) return after;
  return { ...(after ?? becomeComplete({ runId: data.runId, errorReplies: 0 })), server };
}

/**
 * A restart loses the last counters unread. So a server that could have dropped its primary's writes is `Unverified`.
 */
function afterRestart(before: KnownIntegrity, upstream: readonly ServerRecord[]): KnownIntegrity {
  const { server, fault } = before;
  const restarted = { ...before, resyncs: undefined, resyncsTo: undefined };
  const isInDoubt = server !== undefined && upstream.some((primary) => mayDropWrites(server, primary));
  return isInDoubt && fault !== 'RejectedWrites' ? becomeUnverified(restarted) : restarted;
}

function afterProbe(
  before: KnownIntegrity | undefined,
  data: ServerView,
  { source, isRecordedPrimary }: Probe,
): KnownIntegrity | undefined {
  if (data.role === 'replica') return afterReplicaProbe(before, data, source);
  return isRecordedPrimary ? afterPrimaryProbe(before, data) : afterOtherPrimaryProbe(before, data);
}

/** The recorded primary has no fault. Its error counter also grows by errors that it sends to replicas. */
function afterPrimaryProbe(before: KnownIntegrity | undefined, primary: PrimaryView): Complete | undefined {
  const counters = countersOf(primary, before);
  return before === undefined && isBlank(counters) ? undefined : becomeComplete(counters);
}

/** A primary that is not the recorded one keeps its state, since it has no source to be compared with. */
function afterOtherPrimaryProbe(
  before: KnownIntegrity | undefined,
  primary: PrimaryView,
): KnownIntegrity | undefined {
  if (before?.runId !== primary.runId) return before;
  return { ...before, evictions: evictionsOfOtherPrimary(before.evictions, primary) };
}

/** A full resync clears the previous fault. The same probe may show a new one. */
function afterReplicaProbe(
  before: KnownIntegrity | undefined,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): KnownIntegrity | undefined {
  const isResynced = before?.fault !== undefined && wasResynced(before, replica, source);
  const unresolved = isResynced ? undefined : before;
  const counters = {
    ...countersOf(replica, before),
    resyncs: isResynced ? resyncsAfterOneMore(before) : before?.resyncs,
  };

  const accounted = ofSameProcess(before, replica);
  const hasRejected = counters.errorReplies > 0 && counters.errorReplies !== accounted?.errorReplies;
  const hasEvicted =
    unresolved?.evictions?.state === 'asReplica' || hasEvictedSince(accounted?.evictions, replica);
  const fault = hasRejected ? 'RejectedWrites' : keyFaultOf(unresolved?.fault, replica, source, hasEvicted);
  if (fault === undefined)
    return before === undefined && isBlank(counters) ? undefined : becomeComplete(counters);

  const evictions = hasEvicted ? evictedAsReplica(replica.evictedKeys) : counters.evictions;
  const lastLink = before?.fault === undefined ? undefined : before.link;
  return becomeFaulty(
    fault,
    { ...counters, evictions },
    {
      server: before?.server,
      link: linkOf(replica, source) ?? lastLink,
      resyncsTo: resyncTargetId(replica, source) ?? unresolved?.resyncsTo,
    },
  );
}

/** Forgets the fault, and the baseline for its resync. */
function becomeComplete({ runId, errorReplies, evictions, resyncs }: Counters): Complete {
  return { runId, errorReplies, evictions, resyncs };
}

/** Keeps the counters of the previous process, and the baseline of an earlier fault. */
function becomeUnverified(before: KnownIntegrity): Faulty {
  return { ...before, fault: 'Unverified' };
}

/** Enters a fault, or stays in it with new counters. `evidence` is what later probes are compared with. */
function becomeFaulty(
  fault: Fault,
  { runId, errorReplies, ...counts }: Counters,
  evidence: Pick<Faulty, 'server' | 'link' | 'resyncsTo'>,
): Faulty {
  // safeguard: remember-fault
  return { ...counts, ...evidence, runId, errorReplies, fault };
}

const ofSameProcess = (before: Counters | undefined, { runId }: ServerView): Counters | undefined =>
  before?.runId === runId ? before : undefined;

const countersOf = (server: ServerView, before: Counters | undefined): Counters => ({
  runId: server.runId,
  errorReplies: server.errorReplies ?? ofSameProcess(before, server)?.errorReplies ?? 0,
  evictions: acceptEvictions(server),
});

const isBlank = ({ errorReplies, evictions }: Counters): boolean =>
  errorReplies === 0 && evictions === undefined;

/** The resync of an `Unverified` replica is a precaution, so it does not count as one that missing data has caused. */
const resyncsAfterOneMore = ({ fault, resyncs }: Faulty): number | undefined =>
  fault === 'Unverified' ? resyncs : (resyncs ?? 0) + 1;

/**
 * Sets or clears `MissingKeys`. Equal key counts do not clear an eviction: a write may have recreated part of a key.
 */
function keyFaultOf(
  known: Fault | undefined,
  replica: ReplicaView,
  source: PrimaryView | undefined,
  hasEvicted: boolean,
): Fault | undefined {
  if (known === 'RejectedWrites') return known;
  if (hasEvicted) return 'MissingKeys';
  if (known === 'Unverified') return known;
  if (source?.replicationId !== replica.replicationId || source.offset !== replica.offset) return known;
  if (replica.link === 'syncing') return known;
  return lacksKeys(replica, source) ? 'MissingKeys' : undefined;
}

type KeyCount = Pick<ServerView, 'persistentKeys'>;

/**
 * Compares two servers at one offset. Keys with a TTL are left out, since a server drops expired ones when it loads.
 */
export const lacksKeys = ({ persistentKeys: own }: KeyCount, { persistentKeys: all }: KeyCount): boolean =>
  own !== undefined && all !== undefined && own < all;
