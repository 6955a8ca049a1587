import type { Integrity } from '../../../crd/status.ts';
import type { PrimaryView, ReplicaView, ServerView } from '../observation.ts';

/** `offset` is the replica's at the last comparison. It changes all the time, so status does not store it. */
export type KnownIntegrity = Integrity & { readonly offset?: number | undefined };

interface Probe {
  readonly data: ServerView | undefined;
  /** The primary that the node replicates from, if it is reachable. */
  readonly source: PrimaryView | undefined;
  readonly isRecordedPrimary: boolean;
}

/**
 * Whether a replica holds the data that its offset claims; undefined while nothing has ever suggested otherwise. A fault
 * outlasts a restart: that resets the error counter, but a partial resync does not bring the dropped writes back.
 */
export function integrityAfter(before: KnownIntegrity | undefined, probe: Probe): KnownIntegrity | undefined {
  const { data, source, isRecordedPrimary } = probe;
  if (data === undefined) return before;
  const { runId } = data;
  const counted = before?.runId === runId ? before.errorReplies : 0;
  const errorReplies = data.errorReplies ?? counted;
  if (data.role === 'primary') {
    // The recorded primary defines the data. Its counter also grows by errors that it sends to replicas.
    const isNeeded = isRecordedPrimary && (before !== undefined || errorReplies > 0);
    return isNeeded ? { runId, errorReplies } : before;
  }
  const hasRejected = errorReplies > 0 && errorReplies !== counted;
  const fault = hasRejected ? 'RejectedWrites' : lastingFault(before, data, source);
  if (fault === undefined) return before === undefined ? undefined : { runId, errorReplies };
  const baseline = isComparable(data, source) ? baselineOf(data, source) : {};
  // safeguard: remember-fault
  return { ...before, ...baseline, runId, errorReplies, fault };
}

function lastingFault(
  before: KnownIntegrity | undefined,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): Integrity['fault'] {
  const known = before === undefined || wasResynced(before, replica, source) ? undefined : before.fault;
  if (known === 'RejectedWrites') return known;
  if (source?.replicationId !== replica.replicationId || source.offset !== replica.offset) return known;
  if (replica.link === 'syncing') return known;
  return lacksKeys(replica, source) ? 'MissingKeys' : undefined;
}

type Counted = Pick<ServerView, 'persistentKeys'>;

/** Compares two servers at one offset. Keys with a TTL are left out, since a server drops expired ones when it loads. */
export const lacksKeys = ({ persistentKeys: own }: Counted, { persistentKeys: all }: Counted): boolean =>
  own !== undefined && all !== undefined && own < all;

const isComparable = (replica: ReplicaView, source: PrimaryView | undefined): source is PrimaryView =>
  replica.link === 'up' && replica.errorReplies !== undefined && source?.fullResyncs !== undefined;

const baselineOf = ({ runId, offset }: ReplicaView, source: PrimaryView): Partial<KnownIntegrity> => ({
  offset,
  link: { runId, primaryRunId: source.runId, fullResyncs: source.fullResyncs ?? 0 },
});

/** Redis counts full resyncs on the primary only, for all replicas together. A new backlog shows whose it was. */
function wasResynced(
  { link, offset }: KnownIntegrity,
  replica: ReplicaView,
  source: PrimaryView | undefined,
): boolean {
  if (!isComparable(replica, source) || link === undefined) return false;
  const isSamePrimary = link.primaryRunId === source.runId;
  if ((source.fullResyncs ?? 0) <= (isSamePrimary ? link.fullResyncs : 0)) return false;
  if (link.runId !== replica.runId) return true;
  return offset !== undefined && ((replica.backlogStart ?? 0) > offset || replica.offset < offset);
}

/** The part that status stores. The counter of a faulty replica may grow with every write, so it is not updated. */
export function integrityOnRecord(
  known: KnownIntegrity | undefined,
  recorded: Integrity | undefined,
): { integrity?: Integrity } {
  if (known === undefined || (known.fault === undefined && known.errorReplies === 0)) return {};
  const { offset: _, ...integrity } = known;
  const isStillFaulty =
    known.fault !== undefined && recorded?.fault === known.fault && recorded.runId === known.runId;
  return { integrity: isStillFaulty ? { ...integrity, errorReplies: recorded.errorReplies } : integrity };
}

/** The modules of `reference` that the server has not loaded. */
export function missingModules({ modules = [] }: ServerView, reference: ServerView | undefined): string[] {
  return (reference?.modules ?? []).filter((name) => !modules.includes(name));
}
