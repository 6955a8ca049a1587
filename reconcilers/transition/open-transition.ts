import type { LastSeen, Status, Transition, TransitionStep } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { gapTexts, userGaps } from '../facts/clients/locked-out.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, type NodeFacts } from '../facts/group-facts.ts';
import { endedHistories, lastSeenAtDemotion, lastSeenOnReplicas } from '../facts/last-seen.ts';
import { positionAcrossRestart } from '../facts/replication/restarted-position.ts';
import { epochBeforeQuestion, epochOf } from '../facts/situation.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { hasNoPosition, hasOnlyItsDisk } from '../lineage/history.ts';
import type { Change } from './change.ts';
import { unreplicatedSeconds } from './loss-bound.ts';
import { lastReplicated } from './loss-window.ts';
import { lossAtOpening } from './lost-writes.ts';
import { latestObservation, withoutNodeFields } from './progress.ts';

/**
 * True if this controller process has already stored this change in `status.transition`, and need not store it again.
 */
export function isUnderWay(group: GroupFacts, change: Change): boolean {
  const { status } = group;
  const open = status.transition;
  // A change from another node is another change, even if it has the same target.
  const isSame =
    open?.to === change.to && open.kind === change.kind && (open.from ?? open.to) === change.from;
  // The nodes refuse commands under an epoch older than theirs. The change then needs a new one, or it stays stuck.
  const isRefused = highestEpoch(group) > epochOf(status);
  // A new `accept-data-of` also needs a new epoch, so that it expires with this change and cannot allow a later one.
  return isSame && group.progress !== undefined && !isRefused && !isJustAccepted(group, change);
}

/** True if the operator ran `accept-data-of` for the target since the transition got its current epoch. */
function isJustAccepted({ overrides, status }: GroupFacts, change: Change): boolean {
  const acceptance = overrides.acceptDataOf;
  return acceptance?.node === change.to && acceptance.epoch === status.transition?.epoch;
}

/**
 * Builds `status.transition`, stored before the first irreversible step of a change of primary. The epoch is
 * always new.
 */
export function openTransition(group: GroupFacts, change: Change, firstStep: TransitionStep): Transition {
  const { status, now, wall } = group;
  const earlier = status.transition;
  // `open` is set if the same move is only being stored again. It then keeps what was recorded when it began.
  const open = earlier?.to === change.to && earlier.from === change.from ? earlier : undefined;
  const old = nodeOf(group, change.from);
  // Lost writes are counted from the old primary's last position. If it has restarted, take the one from before that.
  const restarted = change.how === 'promote' && old.primary !== undefined;
  const last =
    change.kind === 'Failover' && change.from !== change.to
      ? lastPosition(group, change)
      : old.memory.lastSeen;
  const seen = latestObservation(group, change.from, restarted ? endedHistories(group, old.name)[0] : last);
  // A controller that started later has seen only the restarted primary, not the lost data. So fall back on
  // the position in status, and then on the position of its replicas.
  const stored = earlier?.from === change.from ? earlier.lastSeen : undefined;
  const lastSeen =
    seen ?? stored ?? (restarted ? withoutNodeFields(lastSeenOnReplicas(group, old.name)[0]) : undefined);
  const unreplicated = open?.unreplicatedSeconds ?? unreplicatedSeconds(group, change, seen ?? stored);
  const differences = open?.userDifferences ?? userDifferences(old, nodeOf(group, change.to));
  return {
    kind: change.kind,
    ...(change.from === change.to ? {} : { from: change.from }),
    to: change.to,
    epoch: highestEpoch(group) + 1 /* safeguard: new-epoch */,
    fromEpoch: open?.fromEpoch ?? epochBeforeQuestion(status, change.to),
    step: firstStep,
    cause: open?.kind === change.kind ? open.cause : change.cause,
    // A planned change that became a failover is a new decision.
    startTime: open?.kind === change.kind ? open.startTime : stamp(wall, now),
    ...(lastSeen === undefined ? {} : { lastSeen }),
    ...(unreplicated === undefined ? {} : { unreplicatedSeconds: unreplicated }),
    ...lastReplicated(group, change),
    ...lossAtOpening(group, change, lastSeen),
    ...(differences.length > 0 && { userDifferences: differences }),
    ...asRestart(group, change),
  };
}

/** The last position of a failed primary, in a form that can be compared with its successor's. */
function lastPosition(group: GroupFacts, { from, to }: Change): LastSeen | undefined {
  const [old, { replica }] = [nodeOf(group, from), nodeOf(group, to)];
  const acrossRestart =
    old.data === undefined ? replica && positionAcrossRestart(group, old, replica) : undefined;
  return acrossRestart ?? lastSeenAtDemotion(old);
}

/** Sets `isRestart` if the recorded primary only restarted as a replica of `from`, which was never seen as primary. */
function asRestart(group: GroupFacts, { from, to }: Change): Pick<Transition, 'isRestart'> {
  const { transition: open, currentPrimary, primaryReplicationId } = group.status;
  if (open?.to === to) return open.isRestart === true && open.from === from ? { isRestart: true } : {};
  const { data } = nodeOf(group, to);
  if (to !== currentPrimary || from === to || data === undefined || !hasOnlyItsDisk(data)) return {};
  const hasOwnData = data.replicationId === primaryReplicationId || hasNoPosition(data);
  return hasOwnData && nodeOf(group, from).lastSeen === undefined ? { isRestart: true } : {};
}

/** The ACL users that the target could lock out. The clients of a failed primary are unknown, so every user counts. */
function userDifferences({ data, memory }: NodeFacts, to: NodeFacts): string[] {
  return gapTexts(userGaps(data ?? memory.lastUsers ?? {}, to.data ?? {}), to.name);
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
  const [first = 'StartUnits'] = actions.flatMap(({ kind }) => stepNames[kind] ?? []);
  return first;
}

/** Returns status with a new epoch if another process began the transition (no `progress` here), or else undefined. */
export function withTakeoverEpoch(group: GroupFacts): Status | undefined {
  const { status, spec } = group;
  const { transition } = status;
  if (transition === undefined || spec.paused || group.progress !== undefined) return undefined;
  // safeguard: takeover-epoch
  const epoch = highestEpoch(group) + 1;
  // That process's commands can take effect until the nodes know this epoch. So announce it, and let the next
  // probe decide.
  return { ...status, epoch, transition: { ...transition, epoch } };
}
