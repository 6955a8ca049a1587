import type { Check } from '../checklist.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { lastSeenAheadOf, lastSeenOf, pastOf } from '../facts/last-seen.ts';
import { maxProbeGapMs } from '../facts/memory.ts';
import type { ServerView } from '../facts/observation.ts';
import { positionAcrossRestart, restartOnRecord } from '../facts/replication/restarted-position.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, pastInstantOf } from '../facts/time/wall-clock.ts';
import { unreplicatedMs, writesEndByLinks } from '../fencing/unreplicated-writes.ts';
import { hasOnlyItsDisk, historyOf } from '../lineage/history.ts';
import { hasMoreKeys, lacksMostOf } from '../lineage/ranking.ts';
import { type Verdict, verdictOn } from '../lineage/verdict.ts';
import type { Finding } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { latestObservation } from '../transition/progress.ts';
import type { Candidacy } from './candidacy.ts';
import { linkDown } from './candidate-wording.ts';
import {
  askForData,
  deadLink,
  emptiedNode,
  incompleteData,
  lostContact,
  restartedWithout,
  tooFarBehind,
  unrelatedData,
} from './data-wording.ts';

/** Seconds of unreplicated writes tolerated beyond the spec's timeouts, to cover a change of controller and a fence. */
export const maxUnreplicatedSeconds = 30;

/**
 * Limits the loss in bytes: rejects a candidate more than `failover.maxLagBytes` behind the old primary's last probe.
 */
export const isCloseBehind: Check<Candidacy> = (candidacy) => {
  const { group, node, from, accepted, planned, data, rescues } = candidacy;
  const { maxLagBytes } = group.spec.failover;
  // A node that still has what the old primary lost takes over, whatever the old one has written since its return.
  if (accepted || rescues || candidacy.catchesUp === true) return undefined;
  if (node.name === from.name) return whyLacksOwnData(group, node, data);
  // The candidate is the recorded primary, restarted as a replica of `from`. First check that it kept its own data.
  const hasReturned = node.name === group.status.currentPrimary && hasOnlyItsDisk(data);
  const finding = hasReturned ? whyLacksOwnData(group, node, data) : undefined;
  if (finding !== undefined) return finding;
  const fromData = dataIfNotReplaced(group, from);
  // Compare with `from` as it is now, or else as this process last saw it, or else with the position in status.
  const reference =
    fromData ??
    (data.role === 'replica' ? positionAcrossRestart(group, from, data) : undefined) ??
    latestObservation(group, from.name, from.lastSeen) ??
    lastSeenAheadOf(group.status, from.name, data);
  if (reference === undefined) return undefined;
  const verdict = verdictOn(ledgerOf(group), data, historyOf(reference));
  // `by: 'history'` means that replication IDs link the two data sets. Otherwise their offsets cannot be compared.
  if (verdict.by !== 'history') {
    // Allow it in a failover if `from` still answers, as after a demotion by hand, and the node has most of its keys.
    if (fromData !== undefined && !planned && !lacksMostOf(pastOf(group), data, fromData)) return undefined;
    return whyNotReconnected(candidacy) ?? withGiveUpAdvice(candidacy, unrelatedData(candidacy));
  }
  // safeguard: max-lag
  if (verdict.bytes <= maxLagBytes) return undefined;
  return withGiveUpAdvice(candidacy, tooFarBehind(candidacy));
};

/** For a replica that has not resynced since its primary restarted: its link is the fault, and not its data. */
function whyNotReconnected(candidacy: Candidacy): Finding | undefined {
  const { group, node, from, isStale } = candidacy;
  const [{ replica, follows }, { primary }] = [node, from];
  if (replica === undefined || primary === undefined || follows !== from.name || isStale) return undefined;
  // `files`: a restart on record leads from the replica's replication ID to the primary's.
  if (verdictOn(ledgerOf(group), primary, replica).by !== 'files') return undefined;
  return replica.link === 'up' ? deadLink(candidacy) : linkDown(candidacy);
}

/**
 * Returns the node's data, unless it restarted as a replica with data that no replication ID links to its last probe.
 */
function dataIfNotReplaced(group: GroupFacts, node: NodeFacts): ServerView | undefined {
  const { data } = node;
  const lastSeen = lastSeenOf(group.status, node);
  if (data?.role !== 'replica' || lastSeen === undefined) return data;
  return hasOnlyItsDisk(data) && verdictOn(ledgerOf(group), data, lastSeen).by !== 'history'
    ? undefined
    : data;
}

/** Trusts a restart from an AOF only if it has keys: the last probe may be from a time without data. */
export const hasWholeAof = ({ kind, by }: Verdict, data: ServerView): boolean =>
  kind === 'unknown' && by === 'files' && data.aofBytes !== undefined && data.keys > 0;

/** Rejects a primary that is back as a replica without the data of its own last probe, as after loading an old RDB. */
function whyLacksOwnData(group: GroupFacts, node: NodeFacts, data: ServerView): Finding | undefined {
  const { name } = node;
  const ownLastSeen = lastSeenOf(group.status, node);
  const lastSeen = latestObservation(group, name, ownLastSeen);
  if (lastSeen === undefined) return undefined;
  const verdict = verdictOn(ledgerOf(group), data, lastSeen);
  const lacks = verdict.by === 'history' && verdict.bytes > group.spec.failover.maxLagBytes;
  // The node died right after a switchover to it, and came back with less than half of the keys that it was handed.
  const lostHandover = lastSeen !== ownLastSeen && hasMoreKeys(lastSeen, data, 2);
  const isAsBefore = hasWholeAof(verdict, data) || dataIfNotReplaced(group, node) !== undefined;
  if (isAsBefore && !lacks && !lostHandover && !hasHandedOverLongAgo(group, name, data)) return undefined;
  return restartedWithout(group, node, lacks);
}

/** True if the node restarted during a switchover from it, whose target may have had writes for over `toleratedMs`. */
function hasHandedOverLongAgo(
  { status, spec, now, wall }: GroupFacts,
  name: string,
  data: ServerView,
): boolean {
  const { transition: open, primaryReplicationId } = status;
  if (open?.from !== name || !isPlanned(open) || data.replicationId === primaryReplicationId) return false;
  return hasOnlyItsDisk(data) && now - instantOf(wall, open.startTime) > toleratedMs(spec);
}

/** The longest period (ms) of unreplicated writes that a promotion may give up without `accept-data-of`. */
const toleratedMs = ({ failover }: Pick<GroupFacts, 'spec'>['spec']): number =>
  (maxUnreplicatedSeconds + failover.unreachableAfterSeconds + failover.leaseSeconds) * 1000;

/**
 * Adds the advice to run `accept-data-of`, unless the primary is alive with its data: then the replica will catch up.
 */
export function withGiveUpAdvice(candidacy: Candidacy, finding: Finding): Finding {
  const { group, from, isStale } = candidacy;
  return dataIfNotReplaced(group, from) !== undefined && !isStale ? finding : askForData(finding, candidacy);
}

/** Limits in time the loss that no probe saw: rejects a candidate whose link failed long before the primary did. */
export const hadRecentContact: Check<Candidacy> = ({ group, node, from, accepted }) => {
  const { name } = node;
  if (accepted || name === from.name || from.data !== undefined) return undefined;
  // Add `waitForReplicaSeconds` if it is set, or a long wait would itself disqualify every candidate.
  const tolerated = toleratedMs(group.spec) + (group.spec.failover.waitForReplicaSeconds ?? 0) * 1000;
  if (awaitsRestart(group, node, from, tolerated)) return undefined;
  // safeguard: unreplicated-time
  if (unreplicatedMs(node, from, group, writesEndByLinks(group, from)) <= tolerated) return undefined;
  return lostContact({ group, node, from });
};

/**
 * True if the failover to `node` has only been put off for a restart of `from`, which has accepted no unseen writes for
 * longer than `limitMs`. Failed starts hide when Redis exited, so the usual estimate would grow during that wait.
 */
function awaitsRestart(group: GroupFacts, node: NodeFacts, from: NodeFacts, limitMs: number): boolean {
  const { kept, since, standby } = restartOnRecord(group, from) ?? {};
  const ageMs = (time: string | undefined): number =>
    time === undefined ? Number.POSITIVE_INFINITY : group.now - pastInstantOf(group, time);
  if (ageMs(kept?.time) <= limitMs) return true;
  // The last probe is older, but this controller found the node eligible, and has seen Redis down ever since.
  const { redisDownSince = group.now } = from.memory;
  const hasWatched = observedMs(group, redisDownSince) + maxProbeGapMs >= ageMs(since);
  return standby === node.name && hasWatched && ageMs(since) <= limitMs;
}

/** Rejects a replica emptied by a failed full resync: it flushes before it loads, but keeps its old replication ID. */
export const wasNotEmptied: Check<Candidacy> = (candidacy) => {
  const { group, node, from, data, accepted } = candidacy;
  if (accepted || node.replica?.resyncFailed !== true || data.keys > 0) return undefined;
  // It passes only if the primary answers and has no keys to lose. A dead one may have been filled since its
  // last probe.
  if (from.data !== undefined && !lacksMostOf(pastOf(group), data, from.data)) return undefined;
  return withGiveUpAdvice(candidacy, emptiedNode(candidacy));
};

/**
 * Rejects a replica that dropped writes or keys. Its offset hides that, since it advances over commands that failed.
 */
export const appliedEveryWrite: Check<Candidacy> = (candidacy) => {
  const { node, from, data, accepted, planned, rescues } = candidacy;
  const fault = node.integrity?.fault;
  if (fault === undefined || node.name === from.name || (accepted && !planned)) return undefined;
  // An incomplete replica is still better than a primary that came back with even less.
  if (rescues && hasMoreKeys(data, from.data)) return undefined;
  return withGiveUpAdvice(candidacy, incompleteData(candidacy));
};
