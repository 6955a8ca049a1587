/** Proves that a faulty replica has completed a full resync, by comparing a probe with what was noted before it. */
import type { Integrity } from '../../../crd/status/integrity-status.ts';
import type { PrimaryView, ReplicaView } from '../observation.ts';

/** A faulty replica and its primary, when they were last linked. */
export interface LastLink extends NonNullable<Integrity['link']> {
  /** The first offset in the replica's backlog. A full resync starts a new backlog. Status does not store it. */
  readonly backlogStart?: number | undefined;
}

/** Returns the replica's link, if it is up and both servers report the counters that a later probe compares. */
export function linkOf(replica: ReplicaView, source: PrimaryView | undefined): LastLink | undefined {
  if (replica.link !== 'up' || replica.errorReplies === undefined) return undefined;
  if (source?.fullResyncs === undefined) return undefined;
  const { runId, backlogStart } = replica;
  return { runId, primaryRunId: source.runId, fullResyncs: source.fullResyncs, backlogStart };
}

/** The primary's replication ID, if the replica is in a full resync or cannot avoid one. */
export function resyncTargetId(replica: ReplicaView, source: PrimaryView | undefined): string | undefined {
  if (source === undefined || replica.link === 'up') return undefined;
  const mayContinue = [source.replicationId, source.previousReplicationId].includes(replica.replicationId);
  return replica.link === 'syncing' || !mayContinue ? source.replicationId : undefined;
}

interface Baseline {
  readonly link?: LastLink | undefined;
  readonly resyncsTo?: string | undefined;
}

/**
 * True if the replica has completed a full resync. Either it has reached `resyncsTo`, or the primary's `sync_full` has
 * grown and the replica has a new backlog. `sync_full` alone is no proof, as other replicas and backups raise it too.
 * The backlog counts as new if its start has moved before it is full. Once it is full, every write moves its start.
 */
export function wasResynced(
  { link: before, resyncsTo }: Baseline,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): boolean {
  if (replica.link === 'up' && replica.replicationId === resyncsTo) return true;
  const now = linkOf(replica, source);
  if (now === undefined || before?.runId !== now.runId) return false;
  const knownResyncs = before.primaryRunId === now.primaryRunId ? before.fullResyncs : 0;
  if (now.fullResyncs <= knownResyncs) return false;
  if (before.backlogStart === undefined || now.backlogStart === undefined) return false;
  const backlogBytes = Number(replica.config['repl-backlog-size'] ?? Number.POSITIVE_INFINITY);
  return now.backlogStart !== before.backlogStart && replica.offset - now.backlogStart + 1 < backlogBytes;
}
