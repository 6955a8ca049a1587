import type { Status } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { leftFaultsOn } from '../facts/internal.ts';
import { hasAbortedRollout, isLeftByRollout } from '../facts/programs/rolling-out.ts';
import { inSyncSince } from '../facts/replication/sync-state.ts';
import { epochOf } from '../facts/situation.ts';
import { windowOpensAt } from '../facts/time/window-opening.ts';
import { Reason } from '../reasons.ts';
import { mayStart } from '../requests/exclusions.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import {
  isSwitchoverCause,
  type Origin,
  type SwitchoverCause,
  switchoverCause,
} from '../transition/switchover-causes.ts';
import { cooldownEnd } from './cooldown.ts';

/** A planned change of primary that an operator or a policy asks for. A failback is a return to `spec.primary`. */
export interface Request {
  readonly kind: 'Switchover' | 'Failback';
  readonly to: string;
  readonly cause: SwitchoverCause;
}

/** Returns the pending move away from the primary `current`: a rollback, an edit of `spec.primary`, or a failback. */
export function requestOf(group: GroupFacts, current: string): Request | undefined {
  const { spec, status, overrides, memory, now } = group;
  const attempt = status.failedAttempt;
  // A switchover failed after its promotion, so roll back to the old primary (`back`).
  if (attempt?.back !== undefined && attempt.to === current)
    return { kind: 'Switchover', to: attempt.back, cause: Reason.PutBack };
  const to = spec.primary;
  // Without a primary in status, leave it where it is: nobody knows whether `spec.primary` has been edited.
  if (to === current || status.currentPrimary === undefined) return undefined;
  if (to !== status.lastRequestedPrimary) return { kind: 'Switchover', to, cause: Reason.Requested };
  // `spec.primary` was not edited, so the controller moved the primary. `understudy failback` asks to move it back, and
  // names an epoch. That request still counts if only a rolled-back attempt has raised the epoch since.
  const attemptEpoch = attempt?.to === to ? attempt.fromEpoch : undefined;
  const requestEpoch = overrides.failbackEpoch;
  if (requestEpoch !== undefined && (requestEpoch === epochOf(status) || requestEpoch === attemptEpoch))
    return { kind: 'Failback', to, cause: Reason.FailbackRequested };
  // A failback in progress continues, although it has raised the epoch above the requested one.
  if (status.transition?.kind === 'Failback' && status.transition.to === to)
    return { kind: 'Failback', to, cause: Reason.FailbackRequested };
  // Only an automatic failback is left. It needs a target without known faults that has been in sync for long enough.
  if (attempt?.to === to && waitsForPerson(attempt)) return undefined;
  if (isFailbackManual(group, to) || !mayStart(group, 'automaticFailback')) return undefined;
  if (nodeOf(group, to).isDrained) return undefined;
  const syncedAt = inSyncSince(memory.nodes[to]?.sync);
  const isStable = syncedAt !== undefined && now - syncedAt >= spec.failback.stableSeconds * 1000;
  return spec.failback.policy === 'Automatic' && isStable && failbackWait(group) === undefined
    ? { kind: 'Failback', to, cause: Reason.FailbackPolicy }
    : undefined;
}

/**
 * True if only an operator may fail back to `node`, because the fault that moved the primary away may still be there.
 */
export function isFailbackManual(group: GroupFacts, node: string): boolean {
  const { transition, lastTransition: last } = group.status;
  if ([transition, last].some((change) => switchoverCause(change?.cause).blocksFailback)) return true;
  if (leftFaultsOn(group, node).length > 0) return true;
  // The programs there may not work after an aborted rollout, and may have the previous code after one that stayed.
  return hasAbortedRollout(group, node) || isLeftByRollout(group.status);
}

/**
 * Returns the node that an operator wants instead of `current`, by an edit of `spec.primary` or `understudy failback`.
 */
export function requestedPrimary(
  { spec, status, overrides }: GroupFacts,
  current: string,
): string | undefined {
  const isAsked = spec.primary !== status.lastRequestedPrimary || overrides.failbackEpoch === epochOf(status);
  return spec.primary !== current && isAsked ? spec.primary : undefined;
}

export function isPrimaryRequested(group: GroupFacts): boolean {
  const { spec, status } = group;
  const isEdited = spec.primary !== (status.lastRequestedPrimary ?? spec.primary);
  return isEdited || requestedPrimary(group, status.currentPrimary ?? spec.primary) !== undefined;
}

interface FailbackWait {
  readonly cause: 'cooldown' | 'failback.window' | 'switchover.window';
  /** The earliest time (ms) at which the failback may begin. */
  readonly until: number;
}

/** Returns until when the cooldown or a window delays an automatic failback. Its own window takes precedence. */
export function failbackWait(group: GroupFacts): FailbackWait | undefined {
  const { failback, switchover } = group.spec;
  const cooldownEndsAt = cooldownEnd(group);
  const earliest = { now: cooldownEndsAt ?? group.now, wall: group.wall };
  const until = windowOpensAt(failback.window ?? switchover.window, earliest);
  if (until !== undefined)
    return { cause: failback.window === undefined ? 'switchover.window' : 'failback.window', until };
  return cooldownEndsAt === undefined ? undefined : { cause: 'cooldown', until: cooldownEndsAt };
}

/** Returns the switchover that a running drill needs next: to the standby in step TakeOver, and back in step Return. */
export function requestForDrill({ status }: GroupFacts, current: NodeFacts): Request | undefined {
  const drill = status.drills?.open;
  if (drill === undefined) return undefined;
  const isOutbound = drill.kind === 'switchover' && drill.step === 'TakeOver';
  const to = isOutbound ? drill.to : drill.step === 'Return' ? drill.from : undefined;
  if (to === undefined || to === current.name) return undefined;
  return { kind: 'Switchover', to, cause: Reason.Drill };
}

/** Returns the switchover of a running rollout (a deployment). */
export function requestForRollout(group: GroupFacts, current: NodeFacts): Request | undefined {
  // The old programs may have stopped already, so a recorded switchover continues even if the rollout has ended.
  const inProgress = begunRequest(group.status, current, 'rollout');
  if (inProgress !== undefined) return inProgress;
  const open = group.status.rollouts?.open;
  if (open?.step !== 'Switchover' || open.node === current.name) return undefined;
  return { kind: 'Switchover', to: open.node, cause: Reason.Rollout };
}

/**
 * Returns the switchover in progress from this node, if `origin` started it. It continues even if its cause is gone.
 */
export function begunRequest(
  { transition: open }: Status,
  from: NodeFacts,
  origin: Origin,
): Request | undefined {
  if (open?.from !== from.name || !isSwitchoverCause(open.cause)) return undefined;
  return switchoverCause(open.cause).origin === origin
    ? { kind: 'Switchover', to: open.to, cause: open.cause }
    : undefined;
}
