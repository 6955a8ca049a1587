import type { LastSeen, Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf } from '../facts/group-facts.ts';
import type { Progress } from '../facts/memory.ts';
import type { ServerView } from '../facts/observation.ts';
import { copyHolding } from '../facts/replication/kept-copies.ts';
import { epochOf } from '../facts/situation.ts';
import { heardToTheEnd, unreplicatedMs, wroteUntil } from '../fencing/unreplicated-writes.ts';
import { compare, extraBytesOf } from '../lineage/compare.ts';
import { type History, noLedger } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';
import { type Change, isPlanned } from './change.ts';
import { estimateLoss, type LostBytes, mayWriteOn, recountLoss, returnedOf } from './loss-estimate.ts';

/** How long the old primary may have accepted writes that the new one did not get; undefined when that cannot be known. */
export function unreplicatedSeconds(
  group: GroupFacts,
  { kind, from, to, cause }: Change,
): number | undefined {
  const old = nodeOf(group, from);
  if (kind !== 'Failover' || from === to || old.data !== undefined) return undefined;
  const successor = nodeOf(group, to);
  if (cause === Reason.PrimaryStopped && heardToTheEnd(successor, old, group)) return 0;
  const milliseconds = unreplicatedMs(successor, old, group);
  return Number.isFinite(milliseconds) ? Math.ceil(milliseconds / 1000) : undefined;
}

/** The losses of a change of primary, as far as they are known when it is over. */
export function countedLosses(group: GroupFacts, open: Transition): Partial<TransitionRecord> {
  // A later process needs the write speed in it.
  const seen = open.lastSeen === undefined ? {} : { lastSeen: open.lastSeen };
  if (isPlanned(open)) return { ...seen, ...lostSinceHandOver(group, open) };
  const current = nodeOf(group, open.to).data;
  if (current === undefined) return seen;
  const known = open.lostBytes === undefined ? {} : { lostBytes: open.lostBytes, lostBytesExact: false };
  const isUnknown = open.unreplicatedSeconds === undefined && open.cause !== Reason.PrimaryRestartedStale;
  // The old primary was never seen, and its last contact is unknown: any number would be made up.
  const lastSeen = open.lastSeen ?? (isUnknown ? undefined : seenByOthers(group.status, open, current));
  if (lastSeen === undefined) return { ...known, ...leastSeen(open, current) };
  const unreplicated = unreplicatedInAll(group, open);
  // The key count shows that nothing is lost between two empty data sets.
  const base = { ...baseOf({ ...open, lastSeen }, current, group.progress), keys: current.keys };
  // safeguard: loss-by-ledger
  const estimate = estimateLoss(ledgerOf(group), { ...open, ...unreplicated, lastSeen }, base);
  const lost = better({ bytes: open.lostBytes ?? 0, exact: open.lostBytesExact === true }, estimate);
  return { lastSeen, ...unreplicated, lostBytes: lost.bytes, lostBytesExact: lost.exact };
}

/**
 * A planned change loses nothing by itself. But its new primary may have restarted with older data before the change was over,
 * and then what it took in that time is lost, too.
 */
function lostSinceHandOver(
  { progress, now, nodes }: GroupFacts,
  { to, lastSeen, startTime }: Transition,
): Pick<TransitionRecord, 'lostBytes' | 'lostBytesExact'> {
  const current = nodes.find(({ name }) => name === to)?.primary;
  const missing = lastSeen && current ? extraBytesOf(compare(noLedger, lastSeen, current)) : 0;
  if (missing === 0) return { lostBytes: 0, lostBytesExact: true };
  const seconds = (now - (progress?.promotedAt ?? Date.parse(startTime))) / 1000;
  const taken = Math.ceil((lastSeen?.bytesPerSecond ?? 0) * seconds);
  return { lostBytes: missing + taken, lostBytesExact: false };
}

/** An exact count replaces every estimate. Of two estimates, the greater one counts. */
function better(known: LostBytes, other: LostBytes | undefined): LostBytes {
  if (other === undefined || known.exact) return known;
  return other.exact ? other : { bytes: Math.max(known.bytes, other.bytes), exact: false };
}

/** The new primary's history when it took over. After a restart it shows another one, so the one at its promotion counts. */
function baseOf({ lastSeen }: Counted, current: History, progress: Progress | undefined): History {
  const isRestarted = lastSeen !== undefined && compare(noLedger, lastSeen, current).kind === 'unknown';
  // safeguard: history-at-promotion
  return (isRestarted ? progress?.promotedWith : undefined) ?? current;
}

/** Adds the time after the change began, if the old primary may still have run then: it accepted writes until its end was proved. */
function unreplicatedInAll(group: GroupFacts, open: Transition): Pick<Transition, 'unreplicatedSeconds'> {
  const { from, cause, startTime, unreplicatedSeconds: before } = open;
  if (before === undefined || from === undefined) return {};
  const endedAt = wroteUntil(nodeOf(group, from), group.now);
  const sinceThen = mayWriteOn(cause) ? (endedAt - Date.parse(startTime)) / 1000 : 0;
  return { unreplicatedSeconds: before + Math.ceil(Math.max(0, sinceThen)) };
}

/**
 * A substitute for the last sight of the old primary, when this process started after it had died. It had at least the data
 * that the new primary got from it, and we assume that clients wrote to it as fast as to the primary before it. undefined
 * when no speed is recorded either.
 */
function seenByOthers(status: Status, open: Transition, current: History): LastSeen | undefined {
  const before = status.lastTransition;
  const bytesPerSecond = before?.lastSeen?.bytesPerSecond;
  if (before === undefined || before.to !== open.from || bytesPerSecond === undefined) return undefined;
  const got = gotFrom(open, current);
  return got === undefined ? undefined : { ...got, bytesPerSecond, time: before.completionTime };
}

/** The position where the new primary took over, for later counts. Its history shows that only until its next restart or promotion. */
function leastSeen(open: Transition, current: History): Pick<TransitionRecord, 'lastSeen'> {
  const lastSeen = open.kind === 'Failover' ? gotFrom(open, current) : undefined;
  return lastSeen === undefined ? {} : { lastSeen };
}

/** The part of the old primary's stream that the new one got. */
function gotFrom({ startTime }: Pick<Transition, 'startTime'>, current: History): LastSeen | undefined {
  const { previousReplicationId: replicationId, previousEndOffset: end } = current;
  if (replicationId === undefined || end === undefined) return undefined;
  return { replicationId, offset: end - 1, time: startTime };
}

/**
 * Counts the losses of a failover again when the old primary is back: its data shows them better than what was seen of it
 * before. Call this before the old primary is demoted.
 */
export function recountLosses(group: GroupFacts): Status {
  const { transition: open } = group.status;
  if (open === undefined) return recountedAfter(group);
  const seen = withSight(group, open);
  const lost = isBack(group, seen) ? recounted(group, seen) : undefined;
  if (lost === undefined) return group.status;
  return { ...group.status, transition: { ...open, lostBytes: lost.bytes, lostBytesExact: lost.exact } };
}

/** For an old primary that was never seen: it had at least the data that the new one got from it. */
function withSight<T extends Counted>(group: GroupFacts, change: T): T {
  const current = nodeOf(group, change.to).primary;
  if (change.lastSeen !== undefined || current === undefined) return change;
  const lastSeen = gotFrom(change, current);
  return lastSeen === undefined ? change : { ...change, lastSeen };
}

/** The same for a change that is finished. */
function recountedAfter(group: GroupFacts): Status {
  const { status } = group;
  const last = status.lastTransition;
  if (last?.from === undefined || last.epoch !== epochOf(status)) return status;
  const seen = withSight(group, last);
  if (!isBack(group, seen)) return status;
  const { data: returned, recorded } = nodeOf(group, last.from);
  const lost = recounted(group, seen);
  // Once it has been in sync again, its snapshots have other causes.
  const preserved =
    returned === undefined || recorded?.inSync !== undefined ? undefined : copyOf(group, returned);
  const isKept = preserved !== undefined && last.preserved !== preserved.preserved;
  if (lost === undefined && !isKept) return status;
  const record: TransitionRecord = {
    ...last,
    ...(lost === undefined ? {} : { lostBytes: lost.bytes, lostBytesExact: lost.exact }),
    ...preserved,
  };
  return { ...status, lastTransition: record, history: [record, ...(status.history ?? []).slice(1)] };
}

/** What an open change and a finished one have in common. */
type Counted = Omit<Transition, 'epoch' | 'fromEpoch' | 'step'>;

/** Whether the new primary answers as a primary, and the old one answers with data that is not a copy of the new one's. */
function isBack(group: GroupFacts, { kind, from, to, lastSeen }: Counted): boolean {
  if (kind !== 'Failover' || from === undefined || lastSeen === undefined) return false;
  const current = nodeOf(group, to).primary;
  const old = nodeOf(group, from);
  if (current === undefined || old.data === undefined) return false;
  return old.replica?.replicationId !== current.replicationId;
}

/** A better count than the present one; undefined when there is none. */
function recounted(group: GroupFacts, change: Counted): LostBytes | undefined {
  const returned = change.from === undefined ? undefined : returnedOf(nodeOf(group, change.from));
  const current = nodeOf(group, change.to).primary;
  if (returned === undefined || current === undefined) return undefined;
  const lost = recountLoss(ledgerOf(group), change, baseOf(change, current, group.progress), returned);
  if (lost === undefined) return undefined;
  const { bytes, exact, replacesEstimate = exact } = lost;
  const { lostBytes: before = 0, lostBytesExact } = change;
  const isNew = exact || bytes !== before;
  const isBetter = bytes > before || (replacesEstimate && lostBytesExact !== true && isNew);
  return isBetter ? { bytes: replacesEstimate ? bytes : Math.max(bytes, before), exact } : undefined;
}

/** The place of the copy of a server's present data. Copies of its earlier data do not count. */
function copyOf(
  group: GroupFacts,
  returned: ServerView,
): Pick<TransitionRecord, 'preserved' | 'preservedBytes'> | undefined {
  const kept = copyHolding(group, returned);
  return kept && { preserved: `${kept.node}:${kept.path}`, preservedBytes: kept.bytes };
}
