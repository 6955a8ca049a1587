import type { LastSeen, Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { ledgerOf } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import { isMostGone } from '../facts/last-seen.ts';
import type { NodeMemory } from '../facts/memory.ts';
import type { PrimaryView } from '../facts/observation.ts';
import { isUnrecorded } from '../facts/replication/held-by-replicas.ts';
import { epochOf } from '../facts/situation.ts';
import { compare, extraBytesOf, type Relation } from '../lineage/compare.ts';
import { type History, historyOf } from '../lineage/history.ts';
import type { Ledger } from '../lineage/ledger.ts';
import { noLedger } from '../lineage/ledger.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from './change.ts';

/**
 * The data that the recorded primary was last seen with and that `current`, the primary from now on, lacks. Empty when their
 * histories cannot show it. A lower bound: nobody saw what was written after that.
 */
export function lossFound(
  group: GroupFacts,
  current: NodeFacts,
  dropped?: Transition,
): Pick<TransitionRecord, 'lastSeen' | 'lostBytes' | 'lostBytesExact' | 'lostKeys'> {
  const { primary: view, memory } = current;
  if (view === undefined) return {};
  const ledger = ledgerOf(group);
  const losses = formerSights(group, current).map((lastSeen): Loss => {
    const isItself = isOnRecord(group, current) || memory.heldByReplicas?.includes(lastSeen) === true;
    return { lastSeen, lostBytes: missing(group.status, lastSeen, { ledger, view, memory, isItself }) };
  });
  const { cause, lastSeen } = dropped ?? {};
  if (lastSeen !== undefined && isBackFrom(current, dropped)) {
    const lostBytes =
      cause === Reason.PrimaryRestartedStale
        ? lostByRestart(group.status, lastSeen, { ledger, view, memory })
        : missing(group.status, lastSeen, { ledger, view, memory, isItself: true });
    losses.push({ lastSeen, lostBytes });
  }
  if (dropped !== undefined) losses.push(...takenInVain(group, view, dropped));
  losses.push(...lostLongAgo(group, current));
  const [greatest] = losses.sort((one, other) => other.lostBytes - one.lostBytes);
  if (greatest === undefined || greatest.lostBytes === 0) return {};
  return { ...greatest, lostBytesExact: false, ...keysLost(greatest.lastSeen, view) };
}

/**
 * Whether the node is back in another life, and the failover from it is dropped. Meanwhile the record may have taken up that
 * life, as it does while the group is paused.
 */
function isBackFrom({ name, primary }: NodeFacts, dropped: Transition | undefined): boolean {
  if (dropped?.from !== name || isPlanned(dropped)) return false;
  return dropped.lastSeen !== undefined && dropped.lastSeen.replicationId !== primary?.replicationId;
}

/**
 * Redis counts bytes only from its first replica on: a primary with 5 GB of older data may have come to offset 28 when all
 * of that is gone.
 */
function keysLost(seen: LastSeen, view: PrimaryView): Pick<TransitionRecord, 'lostKeys'> {
  return isMostGone(seen, view) ? { lostKeys: (seen.keys ?? 0) - view.keys } : {};
}

/**
 * The node that this change promoted took writes and died, and the old primary leads again. A replica that comes back from
 * its snapshot names only the history that it began as the primary: its offsets go on from what it was promoted with.
 */
function takenInVain(group: GroupFacts, view: PrimaryView, { to }: Transition): Loss[] {
  const held = group.progress?.promotedWith;
  const { data } = nodeOf(group, to);
  if (held === undefined || data === undefined || data.offset <= held.offset) return [];
  if (compare(noLedger, data, view).kind !== 'unknown') return [];
  const lastSeen = { ...historyOf(data), keys: data.keys, time: isoTime(group.now) };
  return [{ lastSeen, lostBytes: data.offset - held.offset }];
}

/**
 * It came back without most of its data before it was on record as the primary again. What it has written since hides that,
 * and after another restart from an append-only file nothing names its history.
 */
function lostLongAgo(group: GroupFacts, current: NodeFacts): Loss[] {
  const { emptiedAfter: lastSeen } = current.memory;
  if (lastSeen === undefined || !isOnRecord(group, current)) return [];
  return lastSeen.replicationId === group.status.primaryReplicationId
    ? [{ lastSeen, lostBytes: allOf(lastSeen) }]
    : [];
}

/** The size of all its data. The offset of a server that started from an append-only file began with 0 then. */
const allOf = ({ offset, aofBytes = 0 }: LastSeen): number => Math.max(offset, aofBytes);

interface Loss {
  readonly lastSeen: LastSeen;
  readonly lostBytes: number;
}

const isOnRecord = ({ status }: Pick<GroupFacts, 'status'>, { name }: NodeFacts): boolean =>
  status.currentPrimary === name;

/** The data that the recorded primary was seen with, and later sights of the data that `current` had. */
function formerSights(group: GroupFacts, current: NodeFacts): LastSeen[] {
  const { status, memory } = group;
  const { currentPrimary = '', primaryReplicationId, primaryLastSeen } = status;
  const { lastSeen, seenBefore } = memory.nodes[currentPrimary] ?? {};
  const recorded = [lastSeen, seenBefore, primaryLastSeen]
    .filter((one) => one !== undefined)
    .filter(({ replicationId }) => replicationId === primaryReplicationId);
  const held = current.memory.heldByReplicas ?? [];
  const later = [isOnRecord(group, current) ? seenBefore : undefined, ...held]
    .filter((one) => one !== undefined)
    .filter((one) => isUnrecorded(status, one));
  return [...recorded, ...later];
}

/** The node that is primary now. */
interface Current {
  readonly ledger: Ledger;
  readonly view: PrimaryView;
  readonly memory: NodeMemory;
}

/**
 * The primary's present history and, if this process saw it restart, the one before. Both are needed: a replica that was away
 * during the restarts may only be related to the older one.
 */
function seenLives({ memory: { seenBefore }, view }: Current): readonly History[] {
  const continues = seenBefore !== undefined && seenBefore.replicationId === view.previousReplicationId;
  return continues ? [historyOf(view), seenBefore] : [historyOf(view)];
}

const relationTo = (seen: LastSeen, { ledger, view }: Current): Relation => compare(ledger, seen, view);

function missing(status: Status, seen: LastSeen, by: Current & { readonly isItself: boolean }): number {
  const relation = relationTo(seen, by);
  if (relation.kind === 'unknown') return lostWithHistory(status, seen, by);
  return extraBytesOf(relation);
}

/**
 * The loss when the primary no longer names its old history, because it started from an append-only file or without its
 * snapshot. If another node is primary now, it can have at most the data of a replica in sync.
 */
function lostWithHistory(
  status: Status,
  seen: LastSeen,
  { view, memory, isItself }: Current & { readonly isItself: boolean },
): number {
  if (isMostGone(seen, view)) return allOf(seen);
  if (!isItself) return Math.max(0, seen.offset - heldElsewhere(seen));
  // Offsets start again with an append-only file. Its size may have shrunk by a rewrite since an older sight.
  if (seen.aofBytes !== undefined && view.aofBytes !== undefined)
    return seen === memory.seenBefore ? Math.max(0, seen.aofBytes - view.aofBytes) : 0;
  // Offsets continue from the snapshot. A snapshot from before the recorded history lacks that history completely.
  if (view.previousEndOffset !== undefined) return Math.max(0, seen.offset + 1 - view.previousEndOffset);
  // A primary with a replica writes its history into every snapshot. Without a history it had no snapshot, and started empty.
  const isSynced = status.nodes?.some(({ inSync }) => inSync === true) === true;
  const hadReplica = isSynced || (seen.syncedOffset ?? 0) > 0;
  const keptNothing = view.previousReplicationId === undefined && view.aofBytes === undefined;
  return hadReplica && keptNothing && seen.aofBytes === undefined ? seen.offset : 0;
}

/** How much of a primary's data any other node can have: nothing of its present history while no replica was in sync. */
function heldElsewhere({ syncedOffset, previousEndOffset, offset }: LastSeen): number {
  return syncedOffset ?? (previousEndOffset === undefined ? offset : previousEndOffset - 1);
}

/**
 * The loss of a primary that certainly came back with less data: a failover began because of that. What it has written since
 * may hide the loss. Its append-only file shows how much it had at its start, since its offset began with 0 then.
 */
export function lostByRestart(status: Status, seen: LastSeen, current: Current): number {
  const found = missing(status, seen, { ...current, isItself: true });
  const { view } = current;
  if (found > 0 || seen.aofBytes === undefined || view.aofBytes === undefined) return found;
  if (relationTo(seen, current).kind !== 'unknown') return found;
  return Math.max(0, seen.aofBytes - Math.max(0, view.aofBytes - view.offset));
}

/**
 * The loss when the recorded primary restarted with older data and no other node has the rest. `dropped`: a failover to a node
 * that still had the rest, but copied the older data before it could be promoted.
 */
export function lossByRestart(
  group: GroupFacts,
  current: NodeFacts,
  dropped?: Transition,
): TransitionRecord | undefined {
  const { status } = group;
  const restarted =
    current.primary?.replicationId !== status.primaryReplicationId || isBackFrom(current, dropped);
  const { transition: open } = status;
  // A failover away from this primary counts the loss itself when it is finished. A dropped one does not, nor does a
  // planned change, which loses nothing by itself.
  const isReplaced =
    dropped === undefined && open !== undefined && open.to !== current.name && !isPlanned(open);
  if (!isOnRecord(group, current) || isReplaced) return undefined;
  return restarted || isFoundLater(group, current) ? restartRecord(group, current, dropped) : undefined;
}

/**
 * Whether a loss shows only later. Example: primary b restarts with less data while its replica a is down, or a was promoted
 * and died before b was primary again. What b lost shows only when a is back and copies b's data.
 */
function isFoundLater(group: GroupFacts, { memory, primary }: NodeFacts): boolean {
  const { status } = group;
  if (status.transition !== undefined || primary === undefined) return false;
  const current = { ledger: ledgerOf(group), memory, view: primary };
  return memory.heldByReplicas?.some((held) => isUncounted(status, held, current)) === true;
}

function isUncounted(status: Status, held: LastSeen, current: Current): boolean {
  if (!isUnrecorded(status, held)) return false;
  const past = [held.replicationId, held.previousReplicationId].filter((id) => id !== undefined);
  const lives = seenLives(current);
  const isOwn = lives.some(({ previousReplicationId: id }) => id === held.replicationId);
  // After a promotion, this is data that only the old primary had, before or after its restart. It was counted already.
  const counted = status.lastTransition?.lastSeen?.replicationId;
  if (counted === held.replicationId || (!isOwn && counted === held.previousReplicationId)) return false;
  return lives.some(({ previousReplicationId: id }) => id !== undefined && past.includes(id));
}

/** The loss of a primary that came back with less, or nothing. */
export function restartRecord(
  group: GroupFacts,
  node: NodeFacts,
  dropped?: Transition,
): TransitionRecord | undefined {
  const loss = lossFound(group, node, dropped);
  if (loss.lostBytes === undefined) return undefined;
  const time = isoTime(group.now);
  const cause = Reason.PrimaryRestartedStale;
  const at = { epoch: epochOf(group.status), cause, startTime: time, completionTime: time };
  return { kind: 'Adoption', to: node.name, ...at, ...loss };
}

/** Whether the record is about a loss only: the primary did not change. */
export const isOwnRestart = ({ kind, cause }: TransitionRecord): boolean =>
  kind === 'Adoption' && cause === Reason.PrimaryRestartedStale;
