/**
 * Counts the bytes of replication stream that a change of primary lost. `lastSeen` is the old primary's last position.
 */
import type { LastSeen, Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf } from '../facts/group-facts.ts';
import { lastSeenAheadOf, lastSeenOnRecord } from '../facts/last-seen.ts';
import { copyHolding } from '../facts/replication/kept-copies.ts';
import { epochBeforeQuestion, isDataAccepted } from '../facts/situation.ts';
import { branchOf, type History, type Server } from '../lineage/history.ts';
import { lossOf, mayHaveCaughtUp, verdictOn } from '../lineage/verdict.ts';
import { type Change, isPlanned } from './change.ts';
import { totalUnreplicated } from './loss-bound.ts';
import { lossWindowOf, withWindowEnd } from './loss-window.ts';

type Loss = Pick<Transition, 'lostBytes' | 'lostBytesExact'>;
type Failover = Loss & Pick<Transition, 'from' | 'to' | 'lastSeen'>;

/** Recounts what a failover lost. The recorded figure is replaced only by a higher one, or by the first exact one. */
function knownLoss(group: GroupFacts, change: Failover): Loss {
  const { from = '', to, lastSeen, lostBytes, lostBytesExact = false } = change;
  const recordedLoss = lostBytes === undefined ? {} : { lostBytes, lostBytesExact };
  const successor = nodeOf(group, to).data;
  if (successor === undefined || lastSeen === undefined) return recordedLoss;
  if (mayHaveCaughtUp(ledgerOf(group), successor, lastSeen)) return recordedLoss;
  const { data, memory } = nodeOf(group, from);
  const returned = hasReturned(group, change) ? data : undefined;
  // safeguard: loss-by-ledger
  const { bytes, isExact } = lossOf(ledgerOf(group), successor, { lastSeen, returned, run: memory.run });
  // Neither replication IDs nor files relate the two. Key counts cannot rule a loss out, so do not record a zero.
  if (bytes === 0 && verdictOn(ledgerOf(group), successor, lastSeen).by === 'keys') return recordedLoss;
  const isBetter = lostBytes === undefined || bytes > lostBytes || (isExact && !lostBytesExact);
  // safeguard: counted-loss
  return isBetter ? { lostBytes: bytes, lostBytesExact: isExact } : recordedLoss;
}

/**
 * True if the old primary is back with its own data. Once it has rejoined, its data says nothing about this failover.
 */
function hasReturned(group: GroupFacts, { from = '', to }: Failover): boolean {
  const { data, recorded } = nodeOf(group, from);
  const hasRejoined = group.status.currentPrimary === to && recorded?.inSync !== undefined;
  return data !== undefined && !hasRejoined && data.replicationId !== nodeOf(group, to).data?.replicationId;
}

/** Returns a lower bound of the loss when a failover begins, because the evidence may be gone when it ends. */
export function lossAtOpening(group: GroupFacts, change: Change, lastSeen: LastSeen | undefined): Loss {
  const { kind, from, to } = change;
  const { data } = nodeOf(group, to);
  const recorded = lastSeenOnRecord(group.status, from);
  const seen = lastSeen ?? recorded;
  if (kind !== 'Failover' || seen === undefined || data === undefined) return {};
  const lostBytesSince = (probe: LastSeen | undefined): number =>
    knownLoss(group, { from, to, lastSeen: probe }).lostBytes ?? 0;
  const lostBytes = Math.max(
    // If the old primary still answers as one, the count includes the writes that it has accepted since its restart.
    nodeOf(group, from).primary === undefined ? 0 : lostBytesSince(seen),
    // Also count from the position in status: `lastSeen` may be of another ID, or of a replica that lost writes itself.
    lostBytesSince(
      recorded?.replicationId === lastSeen?.replicationId
        ? lastSeenAheadOf(group.status, from, seen)
        : recorded,
    ),
    isDataAccepted(group, to) ? bytesGivenUp(group, data, seen) : 0,
  );
  return lostBytes === 0 ? {} : { lostBytes, lostBytesExact: false };
}

/** The loss if `accept-data-of` chose data of an unrelated replication ID: what files show, or else all bytes. */
function bytesGivenUp(group: GroupFacts, data: Server, seen: LastSeen): number {
  const { by, bytes } = verdictOn(ledgerOf(group), data, seen);
  if (by === 'history' || mayHaveCaughtUp(ledgerOf(group), data, seen)) return 0;
  return by === 'keys' && data.aofBytes === undefined ? seen.offset : bytes;
}

/** Returns the loss figures for the history's record of a change of primary, when that change is closed. */
export function countedLosses(group: GroupFacts, open: Transition): Partial<TransitionRecord> {
  const { data, primary } = nodeOf(group, open.to);
  const lastSeen = open.lastSeen ?? (open.kind === 'Failover' ? branchPoint(open, data) : undefined);
  const seen = lastSeen === undefined ? {} : { lastSeen };
  if (!isPlanned(open)) {
    // For an old primary that was never probed, `lastSeen` is the `branchPoint`, from which the loss is always 0.
    // Report that 0 only if `unreplicatedSeconds` says how many seconds of writes may be missing besides.
    const probe = open.unreplicatedSeconds === undefined ? open.lastSeen : lastSeen;
    const loss = knownLoss(group, { ...open, lastSeen: probe });
    return {
      ...seen,
      ...totalUnreplicated(group, open),
      ...lossWindowOf(group, open),
      ...loss,
      lostBytesKnown: true,
    };
  }
  // A handover loses nothing, but its new primary may have restarted with older data since.
  const verdict = lastSeen && primary && verdictOn(ledgerOf(group), primary, lastSeen);
  const lostBytes = verdict?.by === 'history' ? verdict.bytes : 0;
  return { ...seen, lostBytes, lostBytesExact: lostBytes === 0 };
}

/** Estimates the position of an old primary that was never probed: it had at least what its successor got from it. */
function branchPoint({ startTime: time }: Transition, successor: History | undefined): LastSeen | undefined {
  const { replicationId, offset = 0 } = successor === undefined ? {} : branchOf(successor);
  return replicationId === undefined ? undefined : { replicationId, offset, time };
}

/** Updates the loss of the last failover with what its old primary shows. Call this before that node is demoted. */
export function recountLosses(group: GroupFacts): Status {
  const status = withRecountedBytes(group);
  const { lastTransition: last, history = [] } = status;
  if (last?.lossWindow === undefined || status.transition !== undefined) return status;
  const lossWindow = withWindowEnd(group, last.lossWindow, nodeOf(group, last.from ?? ''));
  if (lossWindow.endTime === last.lossWindow.endTime) return status;
  const record = { ...last, lossWindow };
  return { ...status, lastTransition: record, history: [record, ...history.slice(1)] };
}

function withRecountedBytes(group: GroupFacts): Status {
  const { status } = group;
  const { transition: open, lastTransition: last, history = [] } = status;
  // A finished failover is recounted only while its epoch is the current one, apart from a raise by a
  // `snapshotQuestion`.
  const change = open ?? (last?.epoch === epochBeforeQuestion(status, last?.to ?? '') ? last : undefined);
  if (change?.kind !== 'Failover' || !hasReturned(group, change)) return status;
  const { primary } = nodeOf(group, change.to);
  if (primary === undefined) return status;
  const lastSeen = change.lastSeen ?? (open && branchPoint(open, primary));
  const loss = knownLoss(group, { ...change, lastSeen });
  const update = loss.lostBytes === 0 && loss.lostBytesExact === false ? {} : loss;
  if (open !== undefined) return { ...status, transition: { ...open, ...update } };
  if (last === undefined) return status;
  const record = { ...last, ...update, ...snapshotOf(group, last) };
  return { ...status, lastTransition: record, history: [record, ...history.slice(1)] };
}

/** Returns the preserved snapshot of the old primary's current data. Snapshots of its earlier data do not count. */
function snapshotOf(
  group: GroupFacts,
  { from = '' }: Failover,
): Pick<TransitionRecord, 'preserved' | 'preservedBytes'> {
  const { data } = nodeOf(group, from);
  const snapshot = data && copyHolding(group, data);
  return snapshot === undefined
    ? {}
    : { preserved: `${snapshot.node}:${snapshot.path}`, preservedBytes: snapshot.bytes };
}
