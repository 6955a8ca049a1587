/** Decides whether a preserved snapshot (diverged data, saved before a resync) has data that the primary lacks. */

import type { PreservedSnapshot, SnapshotComparison, Status, TransitionRecord } from '../../../crd/status.ts';
import { compare, extraBytesOf } from '../../lineage/compare.ts';
import { outweighsPrimary, type SnapshotContent } from '../../lineage/content.ts';
import { restartsBehind } from '../../lineage/estimate.ts';
import { entryOf } from '../../lineage/history.ts';
import { Reason } from '../../reasons.ts';
import { nodeOf, recordedPrimary } from '../derive.ts';
import { type GroupFacts, ledgerOf } from '../group-facts.ts';
import type { HostCopy, PrimaryView } from '../observation.ts';
import type { Situation } from '../situation.ts';
import { instantOf, offWall, pastInstantOf, stamp, type Wall } from '../time/wall-clock.ts';
import { isDamagedFiles, isSameSnapshot, preservedCopies } from './kept-copies.ts';
import { journalOf } from './node-journal.ts';
import { isOnShortDisk } from './snapshot-room.ts';

/**
 * A new snapshot is "pending" (not reported) while it awaits its comparison, up to this time and this many failures.
 */
const maxPendingMs = 300_000;
const maxFailures = 3;

/**
 * Returns `status.preserved`: each snapshot with the result of its comparison, or the deadline for one
 * (`pendingUntil`).
 */
export function comparedSnapshots(group: GroupFacts): PreservedSnapshot[] {
  const { status, now, wall } = group;
  const reports = group.reports.snapshotReports;
  const restoredAt = lastRestoreAt(group);
  const all = preservedCopies(group);
  return all.map(({ pendingUntil: recordedUntil, pruning: _recorded, ...stored }) => {
    const snapshot = isInTheWay(group, stored) ? { ...stored, pruning: true } : stored;
    const { content, failures = 0 } = reports?.find((one) => isSameSnapshot(one, snapshot)) ?? {};
    const isNew = reports !== undefined && isJustPreserved(group, snapshot, all);
    const pendingUntil = isNew ? stamp(wall, now + maxPendingMs) : recordedUntil;
    const isAwaited =
      pendingUntil !== undefined && failures < maxFailures && instantOf(wall, pendingUntil) > now;
    const listed = isAwaited ? { ...snapshot, pendingUntil } : snapshot;
    const hasNewResult =
      content !== undefined &&
      instantOf(wall, content.time) >= restoredAt &&
      needsComparison(snapshot, restoredAt, wall);
    const comparison =
      hasNewResult && canJudge(group, snapshot) ? comparisonOf(group, listed, content) : snapshot.comparison;
    const compared = {
      ...snapshot,
      ...(comparison && { comparison }),
      // `precaution` says that no write is known to be lost, so keys that differ do not count in `holdsLostWrites`.
      ...((isOfCrashedStandby(group, snapshot) || isOfLosslessChange(status, snapshot)) && {
        precaution: true,
      }),
    };
    return isAwaited && !isFinal(compared) ? { ...compared, pendingUntil } : compared;
  });
}

/**
 * True if the snapshot had nothing to restore, and takes the room of its node's next one. It is then compared again,
 * and deleted if that still holds. One that is ahead of the primary stays: its extra writes may be lost deletions.
 */
const isInTheWay = (group: GroupFacts, snapshot: PreservedSnapshot): boolean =>
  hasNothingToRestore(snapshot) &&
  isOnShortDisk(nodeOf(group, snapshot.node), snapshot) &&
  !isAheadOfPrimary(group, snapshot);

/**
 * True if the snapshot comes from a copy that has just finished. Only such a one becomes pending, and so may
 * be deleted. Any other that status lacks may have been reported, with a promise to keep it, in a status that
 * has since been lost.
 */
function isJustPreserved(
  group: GroupFacts,
  snapshot: PreservedSnapshot,
  all: readonly PreservedSnapshot[],
): boolean {
  const { preserved = [], findings = [] } = group.status;
  const { node, onController } = snapshot;
  if (preserved.some((one) => isSameSnapshot(one, snapshot))) return false;
  const newest = all.find(
    (one) => one.node === node && one.onController === onController && !isDamagedFiles(one),
  );
  const wasCopying =
    nodeOf(group, node).memory.preserving !== undefined ||
    findings.some(({ reason, subject }) => reason === Reason.PreservingData && subject === node);
  return wasCopying && newest?.path === snapshot.path;
}

/**
 * Returns when (ms) a restore last changed the primary's data, or 0. Ignores future times: the CLI's clock
 * may be ahead.
 */
export function lastRestoreAt({
  status,
  overrides,
  now,
  wall,
}: Pick<Situation, 'status' | 'overrides' | 'now' | 'wall'>): number {
  const fullRestoreTime = status.history?.find(({ cause }) => cause === Reason.Restored)?.completionTime;
  const keys = overrides.keysRestoredAt;
  const times = [
    fullRestoreTime === undefined ? 0 : pastInstantOf({ now, wall }, fullRestoreTime),
    keys === undefined ? 0 : offWall(wall, keys),
  ];
  return Math.max(0, ...times.filter((time) => time <= now));
}

/**
 * True if the snapshot has no final result yet, its room is needed, or a restore has changed the primary's keys since
 * the comparison.
 */
export const needsComparison = (snapshot: PreservedSnapshot, restoredAt: number, wall: Wall): boolean =>
  !isFinal(snapshot) ||
  snapshot.pruning === true ||
  instantOf(wall, snapshot.comparison?.time ?? '') < restoredAt;

/** Whether the result is final. `Redundant` is not: unless the snapshot is deleted at once, it is compared again. */
const isFinal = ({ path, comparison }: PreservedSnapshot): boolean =>
  isDamagedFiles({ path }) || (comparison !== undefined && comparison.result !== 'Redundant');

export const isPending = ({ pendingUntil }: PreservedSnapshot): boolean => pendingUntil !== undefined;

/** True if the comparison has shown that the primary has every key and function library of the snapshot. */
export const hasNothingToRestore = ({ comparison }: PreservedSnapshot): boolean =>
  comparison?.result === 'PrimaryHasMore' || comparison?.result === 'Redundant';

/** Returns the snapshots that are pending in the first status, and still listed but no longer pending in the second. */
export const settledSnapshots = (
  { preserved: known = [] }: Status,
  { preserved = [] }: Status,
): PreservedSnapshot[] =>
  preserved.filter(
    (one) => !isPending(one) && known.some((old) => isPending(old) && isSameSnapshot(old, one)),
  );

/** Removes a pending snapshot from the record of a change of primary before it is announced: it may yet be deleted. */
export function withoutPendingSnapshot(
  record: TransitionRecord,
  { preserved = [] }: Status,
): TransitionRecord {
  const { preserved: place, preservedBytes: _size, ...rest } = record;
  return preserved.some((one) => isPending(one) && place === `${one.node}:${one.path}`) ? rest : record;
}

/** Whether this probe shows the replication positions of the primary and the snapshot, on which the result depends. */
const canJudge = (group: GroupFacts, { node, onController }: PreservedSnapshot): boolean =>
  primaryOf(group) !== undefined && (onController === true || nodeOf(group, node).host.state === 'answers');

const primaryOf = (group: GroupFacts): PrimaryView | undefined => recordedPrimary(group).primary;

function comparisonOf(
  group: GroupFacts,
  snapshot: PreservedSnapshot,
  content: SnapshotContent,
): SnapshotComparison {
  const { time, missingKeys, changedKeys, keys, primaryKeys } = content;
  const sizes = outweighsPrimary(content) && { keys, primaryKeys };
  return { time, result: resultOf(group, snapshot, content), missingKeys, changedKeys, ...sizes };
}

function resultOf(
  group: GroupFacts,
  snapshot: PreservedSnapshot,
  content: SnapshotContent,
): SnapshotComparison['result'] {
  if (content.isIncomplete) return 'Incomplete';
  if (content.missingKeys + content.changedKeys > 0) return 'KeysDiffer';
  if (content.hasOtherFunctions) return 'FunctionsDiffer';
  if (snapshot.pruning === true) return 'Redundant';
  // Status has promised that a reported snapshot stays while its disk has room.
  if (!isPending(snapshot)) return 'PrimaryHasMore';
  if (!content.hasPrimaryMore) return 'Redundant';
  // The primary has extra keys. They are new writes, unless it lost their deletion, which only this snapshot would
  // show. So keep the snapshot if the primary has run no write since its start, or if it may have lost writes.
  const mayLackWrites =
    content.isPrimaryUnchanged ||
    mayBeFromOlderFile(group, content) ||
    isAheadOfPrimary(group, snapshot) ||
    hasLossOnRecord(group.status, snapshot);
  return mayLackWrites ? 'PrimaryHasMore' : 'Redundant';
}

/**
 * True if the primary's extra keys may be old ones: it restarted from a file without a replication ID, which
 * may predate the snapshot. They are known to be new writes only if the primary had as many keys as the
 * snapshot after that start.
 */
function mayBeFromOlderFile(group: GroupFacts, { keys }: SnapshotContent): boolean {
  const primary = primaryOf(group);
  if (primary === undefined || primary.previousReplicationId !== undefined) return false;
  const [restart] = restartsBehind(ledgerOf(group), primary);
  return restart !== undefined && restart.keys !== keys;
}

function indexEntryOf(group: GroupFacts, { node, path }: PreservedSnapshot): HostCopy | undefined {
  const { host, pulled } = nodeOf(group, node);
  const copies = [...((host.state === 'answers' && host.copies) || []), ...(pulled?.copies ?? [])];
  return copies.find((copy) => copy.path === path);
}

/**
 * True if the snapshot has only the files of a standby that was replicating from the current primary when it crashed.
 */
function isOfCrashedStandby(group: GroupFacts, snapshot: PreservedSnapshot): boolean {
  const { replicationId } = indexEntryOf(group, snapshot) ?? {};
  const primary = primaryOf(group);
  const isFromFiles = journalOf(nodeOf(group, snapshot.node).host)?.some(
    (entry) => entry.event === 'start' && entry.role === 'replica' && entry.replicationId === replicationId,
  );
  if (isFromFiles !== true || primary === undefined || replicationId === undefined) return false;
  return entryOf(ledgerOf(group), replicationId)?.restart?.replicationId === primary.replicationId;
}

/** Allows for one probe interval plus a replica's normal lag. */
const maxLosslessLagSeconds = 2;

/**
 * True for a snapshot of an old primary whose standby kept up to the end. Keys then differ by later writes of clients.
 */
function isOfLosslessChange({ history = [] }: Status, { node, path }: PreservedSnapshot): boolean {
  const record = history.find(({ preserved }) => preserved === `${node}:${path}`);
  if (record?.lostBytes !== 0) return false;
  return (
    record.lostBytesExact === true ||
    (record.unreplicatedSeconds ?? Number.POSITIVE_INFINITY) <= maxLosslessLagSeconds
  );
}

/** True if the primary lacks most of the snapshot's keys, as after a start without data. */
export const isLargerDataSet = ({ comparison }: PreservedSnapshot): boolean =>
  comparison?.primaryKeys !== undefined;

/** True if the snapshot may be the only copy of some writes. That alone decides the severity of its finding. */
export const holdsLostWrites = (snapshot: PreservedSnapshot): boolean =>
  isLargerDataSet(snapshot) || !(snapshot.precaution === true || hasNothingToRestore(snapshot));

/** True if the snapshot's replication ID and offset prove that it has writes which the primary never received. */
function isAheadOfPrimary(group: GroupFacts, snapshot: PreservedSnapshot): boolean {
  const { replicationId, offset = 0 } = indexEntryOf(group, snapshot) ?? {};
  const primary = primaryOf(group);
  if (replicationId === undefined || primary === undefined) return false;
  return extraBytesOf(compare(ledgerOf(group), { replicationId, offset }, primary)) > 0;
}

function mayHaveLost(record: TransitionRecord): boolean {
  const { kind, lostBytes, lostKeys, lostBytesExact, lostBytesKnown, unreplicatedSeconds } = record;
  if (lostBytes === undefined) return kind === 'Failover' || lostKeys !== undefined;
  if (lostBytes > 0 || lostKeys !== undefined) return true;
  // An inexact 0 may hide a loss, unless it is an upper estimate (no `lostBytesKnown`).
  return lostBytesKnown === true && lostBytesExact !== true && unreplicatedSeconds !== 0;
}

/**
 * True if the snapshot may belong to a change of primary that may have lost writes. A change that names no snapshot
 * counts if it is no older than this one, or if it is the latest change and moved the primary off the snapshot's node.
 */
function hasLossOnRecord({ history = [] }: Status, { node, path, epoch }: PreservedSnapshot): boolean {
  return history.some((record, at) => {
    const { preserved, from } = record;
    if (!mayHaveLost(record)) return false;
    if (preserved !== undefined) return preserved === `${node}:${path}`;
    return record.epoch >= epoch || (at === 0 && from === node);
  });
}

export function comparisonText({ result, missingKeys, changedKeys }: SnapshotComparison): string {
  const counts = `${missingKeys} missing on the primary, ${changedKeys} with another value or TTL`;
  const texts: Record<SnapshotComparison['result'], string> = {
    KeysDiffer: `Keys that differ: ${counts}.`,
    FunctionsDiffer: 'No key differs, but the primary lacks function libraries of the snapshot.',
    PrimaryHasMore:
      'No key differs, but the primary may still have keys that were deleted before the snapshot.',
    Incomplete: `Part of the snapshot cannot be compared. Keys that differ in the rest: ${counts}.`,
    Redundant: 'The primary has all of its data.',
  };
  return texts[result];
}
