import type { LastSeen, Status, Transition, TransitionStep } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import { endedHistories, fastestPace, heldByReplicas, sightOnRecord } from '../facts/last-seen.ts';
import { longestUnseenMs } from '../facts/memory.ts';
import type { ServerView } from '../facts/observation.ts';
import { epochOf, isDataAccepted } from '../facts/situation.ts';
import { compare } from '../lineage/compare.ts';
import { missingBytes } from '../lineage/estimate.ts';
import { isMovedByPings, isOnlyProtocol, noLedger } from '../lineage/history.ts';
import type { Change } from './change.ts';
import { ownBytes, returnedOf } from './loss-estimate.ts';
import { unreplicatedSeconds } from './lost-writes.ts';
import { latestSight } from './progress.ts';

/** Whether this very change is on record, begun by this process: then it is not recorded again. */
export function isUnderWay(group: GroupFacts, change: Change): boolean {
  const { status } = group;
  const open = status.transition;
  // A change from another node is another change, even if it has the same target.
  const same = open?.to === change.to && open.kind === change.kind && (open.from ?? open.to) === change.from;
  // Under an epoch that the nodes refuse, the change would wait until this process ends.
  const isRefused = highestEpoch(group) > epochOf(status);
  return same && group.progress !== undefined && !isRefused && !isAnswered(group, change);
}

/** An operator's permission counts for one change only. The change that it allows continues under the next epoch. */
function isAnswered(
  { overrides, status }: Pick<GroupFacts, 'overrides' | 'status'>,
  change: Change,
): boolean {
  const answer = overrides.acceptDataOf;
  return answer?.node === change.to && answer.epoch === status.transition?.epoch;
}

/** The record that precedes the first irreversible step. A taken-over one gets an epoch of its own. */
export function openTransition(group: GroupFacts, change: Change, first: TransitionStep): Transition {
  const { status, now } = group;
  const earlier = status.transition;
  const open = earlier?.to === change.to && earlier.from === change.from ? earlier : undefined;
  const old = nodeOf(group, change.from);
  // If the primary came back without its data, the loss is counted from its position before the restart.
  const restarted = change.how === 'promote' && old.primary !== undefined;
  const seen = latestSight(
    group,
    change.from,
    restarted ? endedHistories(group, old.name)[0] : old.memory.lastSeen,
  );
  // A controller that started later has seen only the restarted primary, not the data that was lost. So the record counts.
  // Where that does not tell either, its replicas show what it had.
  const before = earlier?.from === change.from ? earlier.lastSeen : undefined;
  const lastSeen = seen ?? before ?? (restarted ? sightAfterAbsence(group, old.name) : undefined);
  const unreplicated = open?.unreplicatedSeconds ?? unreplicatedSeconds(group, change);
  return {
    kind: change.kind,
    ...(change.from === change.to ? {} : { from: change.from }),
    to: change.to,
    epoch: highestEpoch(group) + 1 /* safeguard: new-epoch */,
    fromEpoch: open?.fromEpoch ?? epochOf(status),
    step: first,
    cause: open?.kind === change.kind ? open.cause : change.cause,
    // A planned change that became a failover is a new decision.
    startTime: open?.kind === change.kind ? open.startTime : isoTime(now),
    // The speed of a new primary is hardly measured yet. It has the old one's clients, so the old one's speed counts.
    ...(lastSeen === undefined ? {} : { lastSeen: { ...lastSeen, ...lastPace(group, lastSeen) } }),
    ...(unreplicated === undefined ? {} : { unreplicatedSeconds: unreplicated }),
    ...knownLoss(group, change, lastSeen),
  };
}

/** What the replicas of a restarted primary show of it. If they have had no write since the recorded probe, that is the better one. */
function sightAfterAbsence(group: GroupFacts, name: string): LastSeen | undefined {
  const [held] = heldByReplicas(group, name);
  const recorded = sightOnRecord(group.status, name);
  if (held === undefined || recorded?.idleFrom === undefined) return held;
  if (held.replicationId !== recorded.replicationId) return recorded;
  const seconds = (group.now - Date.parse(recorded.time)) / 1000;
  return isOnlyProtocol(Math.max(0, held.offset - recorded.offset), seconds) ? recorded : held;
}

/**
 * A loss that shows before the change begins. An operator accepted data that is not a copy of the old primary's: everything
 * that the old one had is lost. Or this process never saw the old primary, and the record shows data that the new one lacks.
 */
function knownLoss(
  group: GroupFacts,
  { kind, from, to }: Change,
  lastSeen: LastSeen | undefined,
): Pick<Transition, 'lostBytes' | 'lostBytesExact'> {
  const { data } = nodeOf(group, to);
  const recorded = sightOnRecord(group.status, from);
  const seen = lastSeen ?? recorded;
  if (kind !== 'Failover' || seen === undefined || data === undefined) return {};
  const since = takenSinceRestart(nodeOf(group, from), seen, data);
  if (since > 0) return { lostBytes: since, lostBytesExact: false };
  const missing = recorded === undefined ? 0 : (missingBytes(ledgerOf(group), recorded, data) ?? 0);
  if (missing > 0 && lastSeen?.replicationId !== recorded?.replicationId)
    return { lostBytes: missing, lostBytesExact: false };
  const isGivenUp = isDataAccepted(group, to);
  const isUnrelated = compare(noLedger, seen, data).kind === 'unknown';
  return isGivenUp && isUnrelated ? { lostBytes: seen.offset, lostBytesExact: false } : {};
}

/**
 * What the old primary took after it came back with less data. It may die again before it is demoted and copied, and then
 * nobody can count these bytes any more.
 */
function takenSinceRestart(node: NodeFacts, seen: LastSeen, successor: ServerView): number {
  const returned = returnedOf(node);
  if (returned?.role !== 'primary' || returned.replicationId === seen.replicationId) return 0;
  const own = ownBytes(returned, successor);
  return isMovedByPings(0, own, longestUnseenMs) ? 0 : own;
}

function lastPace(
  { memory, status, now }: Pick<GroupFacts, 'memory' | 'status' | 'now'>,
  { bytesPerSecond: own }: LastSeen,
): Pick<LastSeen, 'bytesPerSecond'> {
  const lately = fastestPace(memory, 'lately', now);
  if (own !== undefined) return { bytesPerSecond: Math.max(own, lately ?? 0) };
  const known = fastestPace(memory, 'ever', now) ?? status.lastTransition?.lastSeen?.bytesPerSecond;
  return known === undefined ? {} : { bytesPerSecond: known };
}

const stepNames: Readonly<Partial<Record<Effect['kind'], TransitionStep>>> = {
  stopUnits: 'StopUnits',
  fence: 'Fence',
  handOver: 'HandOver',
  promote: 'Promote',
  startUnits: 'StartUnits',
  repoint: 'Repoint',
};

export function stepOf(actions: readonly Effect[]): TransitionStep {
  for (const action of actions) {
    const step = stepNames[action.kind];
    if (step !== undefined) return step;
  }
  return 'StartUnits';
}

/**
 * If another process began the open change: its record under a new epoch of this process. Otherwise undefined. Orders of the
 * other process may still arrive at the nodes, until those know the newer epoch. So the epoch is announced first, and only
 * the next look counts.
 */
export function takenOver(group: GroupFacts): Status | undefined {
  const { status, spec } = group;
  const { transition } = status;
  if (transition === undefined || spec.paused || group.progress !== undefined) return undefined;
  // safeguard: takeover-epoch
  const epoch = highestEpoch(group) + 1;
  return { ...status, epoch, transition: { ...transition, epoch } };
}
