import type { PreservedSnapshot, SnapshotComparison, Status, TransitionRecord } from '../../../crd/status.ts';
import { compare, extraBytesOf } from '../../lineage/compare.ts';
import { outweighsPrimary, type SnapshotContent } from '../../lineage/content.ts';
import { restartsBehind } from '../../lineage/estimate.ts';
import { entryOf } from '../../lineage/history.ts';
import { Reason } from '../../reasons.ts';
import { nodeOf } from '../derive.ts';
import { type GroupFacts, ledgerOf } from '../group-facts.ts';
import type { HostCopy, PrimaryView } from '../observation.ts';
import type { Situation } from '../situation.ts';
import { instantOf, offWall, pastInstantOf, stamp, type Wall } from '../time/wall-clock.ts';
import { isDamagedFiles, isSameSnapshot, preservedCopies } from './kept-copies.ts';
import { journalOf } from './node-journal.ts';

/** A new snapshot waits at most this long (ms) for its node's resync and its comparison before it is reported. */
const longestPendingMs = 300_000;

/** A snapshot is reported without a comparison after this many have failed. */
const maxFailures = 3;

/** The preserved snapshots, each with the result of its comparison, or the time until which that is awaited. */
export function comparedSnapshots(group: GroupFacts): PreservedSnapshot[] {
  const { status, now, wall } = group;
  const reports = group.reports.snapshotReports;
  const restoredAt = lastRestoreAt(group);
  const all = preservedCopies(group);
  return all.map(({ pendingUntil: recordedUntil, ...snapshot }) => {
    const { content, failures = 0 } = reports?.find((one) => isSameSnapshot(one, snapshot)) ?? {};
    const isNew = reports !== undefined && isJustPreserved(group, snapshot, all);
    const pendingUntil = isNew ? stamp(wall, now + longestPendingMs) : recordedUntil;
    const isAwaited =
      pendingUntil !== undefined && failures < maxFailures && instantOf(wall, pendingUntil) > now;
    const listed = isAwaited ? { ...snapshot, pendingUntil } : snapshot;
    const isWanted =
      content !== undefined &&
      instantOf(wall, content.time) >= restoredAt &&
      needsComparison(snapshot, restoredAt, wall);
    const comparison =
      isWanted && canJudge(group, snapshot) ? comparisonOf(group, listed, content) : snapshot.comparison;
    const compared = {
      ...snapshot,
      ...(comparison && { comparison }),
      ...((isOfCrashedStandby(group, snapshot) || isOfLosslessChange(status, snapshot)) && {
        precaution: true,
      }),
    };
    return isAwaited && !isFinal(compared) ? { ...compared, pendingUntil } : compared;
  });
}

/**
 * Whether it is the result of a copy that was under way. Any other snapshot that status lacks may have been reported as
 * staying, in a status that was lost together with the record of its lost writes.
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

/** When (ms) a restore has last changed the primary's data, or 0. The clock of a command may be ahead. */
export function lastRestoreAt({
  status,
  overrides,
  now,
  wall,
}: Pick<Situation, 'status' | 'overrides' | 'now' | 'wall'>): number {
  const full = status.history?.find(({ cause }) => cause === Reason.Restored)?.completionTime;
  const keys = overrides.keysRestoredAt;
  const times = [
    full === undefined ? 0 : pastInstantOf({ now, wall }, full),
    keys === undefined ? 0 : offWall(wall, keys),
  ];
  return Math.max(0, ...times.filter((time) => time <= now));
}

/** It has no lasting result yet, or a restore has since added keys to the primary, or removed some. */
export const needsComparison = (snapshot: PreservedSnapshot, restoredAt: number, wall: Wall): boolean =>
  !isFinal(snapshot) || instantOf(wall, snapshot.comparison?.time ?? '') < restoredAt;

/** Whether the snapshot stays for good. A redundant one is compared again, unless this controller deletes it at once. */
const isFinal = ({ path, comparison }: PreservedSnapshot): boolean =>
  isDamagedFiles({ path }) || (comparison !== undefined && comparison.result !== 'Redundant');

/** It has not been reported yet. Only such a snapshot is ever deleted as redundant. */
export const isPending = ({ pendingUntil }: PreservedSnapshot): boolean => pendingUntil !== undefined;

/** The comparison has shown that the primary has every key and function library of the snapshot. */
export const hasNothingToRestore = ({ comparison }: PreservedSnapshot): boolean =>
  comparison?.result === 'PrimaryHasMore' || comparison?.result === 'Redundant';

/** The snapshots that were pending in one record of status, and stay in the next. */
export const settledSnapshots = (
  { preserved: known = [] }: Status,
  { preserved = [] }: Status,
): PreservedSnapshot[] =>
  preserved.filter(
    (one) => !isPending(one) && known.some((old) => isPending(old) && isSameSnapshot(old, one)),
  );

/** A change of primary as it can be announced: its snapshot may yet be deleted. */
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

const primaryOf = (group: GroupFacts): PrimaryView | undefined =>
  nodeOf(group, group.status.currentPrimary ?? '').primary;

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
  // Status has said that it stays until it is dismissed.
  if (!isPending(snapshot)) return 'PrimaryHasMore';
  if (!content.hasPrimaryMore) return 'Redundant';
  // Without a key to restore, the snapshot can still be the only record of deletions that the primary has lost.
  const mayLackWrites =
    content.isPrimaryUnchanged ||
    mayBeFromOlderFile(group, content) ||
    isAhead(group, snapshot) ||
    hasLossOnRecord(group.status, snapshot);
  return mayLackWrites ? 'PrimaryHasMore' : 'Redundant';
}

/**
 * The primary has started from a file that names no replication ID. Its further keys are known to be new only if it was then
 * seen with as many keys as the snapshot has.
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

/** Whether it holds just the files of a standby that was replicating from the present primary when it crashed. */
function isOfCrashedStandby(group: GroupFacts, snapshot: PreservedSnapshot): boolean {
  const { replicationId } = indexEntryOf(group, snapshot) ?? {};
  const primary = primaryOf(group);
  const isFromFiles = journalOf(nodeOf(group, snapshot.node).host)?.some(
    (entry) => entry.event === 'start' && entry.role === 'replica' && entry.replicationId === replicationId,
  );
  if (isFromFiles !== true || primary === undefined || replicationId === undefined) return false;
  return entryOf(ledgerOf(group), replicationId)?.restart?.replicationId === primary.replicationId;
}

/** A probe interval and a replica's lag (s). */
const keptUpSeconds = 2;

/** Whether it is of an old primary whose standby kept up to the end. Its keys then differ by later writes of clients. */
function isOfLosslessChange({ history = [] }: Status, { node, path }: PreservedSnapshot): boolean {
  const record = history.find(({ preserved }) => preserved === `${node}:${path}`);
  if (record?.lostBytes !== 0) return false;
  return (
    record.lostBytesExact === true ||
    (record.unreplicatedSeconds ?? Number.POSITIVE_INFINITY) <= keptUpSeconds
  );
}

/** The primary lacks most of its keys, as after a start without data. */
export const isLargerDataSet = ({ comparison }: PreservedSnapshot): boolean =>
  comparison?.primaryKeys !== undefined;

/** Whether it may be the only copy of some writes. That alone decides its severity. */
export const holdsLostWrites = (snapshot: PreservedSnapshot): boolean =>
  isLargerDataSet(snapshot) || !(snapshot.precaution === true || hasNothingToRestore(snapshot));

/** Whether its replication history proves that it has writes which the primary never got. */
function isAhead(group: GroupFacts, snapshot: PreservedSnapshot): boolean {
  const { replicationId, offset = 0 } = indexEntryOf(group, snapshot) ?? {};
  const primary = primaryOf(group);
  if (replicationId === undefined || primary === undefined) return false;
  return extraBytesOf(compare(ledgerOf(group), { replicationId, offset }, primary)) > 0;
}

/** Whether a change has lost writes, or may have lost some that no probe saw. */
function mayHaveLost(record: TransitionRecord): boolean {
  const { kind, lostBytes, lostKeys, lostBytesExact, lostBytesKnown, unreplicatedSeconds } = record;
  if (lostBytes === undefined) return kind === 'Failover' || lostKeys !== undefined;
  if (lostBytes > 0 || lostKeys !== undefined) return true;
  return lostBytesKnown === true && lostBytesExact !== true && unreplicatedSeconds !== 0;
}

function hasLossOnRecord({ history = [] }: Status, { node, path, epoch }: PreservedSnapshot): boolean {
  return history.some((record, at) => {
    const { preserved, from } = record;
    if (!mayHaveLost(record)) return false;
    if (preserved !== undefined) return preserved === `${node}:${path}`;
    return record.epoch >= epoch || (at === 0 && from === node);
  });
}

/** What the comparison has found, as a sentence. */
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
