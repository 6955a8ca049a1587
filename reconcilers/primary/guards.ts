/** Lists the guards: the checks that can block or delay a failover or a switchover. */

import { type Check, firstFinding } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { awaitsPowerOff } from '../facts/power-fence.ts';
import { failedChecks } from '../facts/programs/failed-checks.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { epochOf } from '../facts/situation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, isInFuture } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { proofOfFence } from '../fencing/proofs.ts';
import { type Finding, Reason } from '../reasons.ts';
import { maxRetryMs } from '../transition/failed-attempt.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import { awaitedReplica } from './absent-replica.ts';
import { whyNotTakeOver } from './candidate.ts';
import { catchingUp, isStreaming } from './catching-up.ts';
import { cooldownWait } from './cooldown.ts';
import { requestedPrimary } from './request.ts';
import { isStale } from './stale-primary.ts';
import { type Move, whyNotReady, windowHoldsUntil } from './standby-readiness.ts';
import {
  checksFailed,
  lossyFailover,
  manualMode,
  retryingLater,
  unprovedStop,
  waitingForHost,
  writableReplica,
} from './verdict-wording.ts';

/** A failover to check. `from` is undefined if no primary is known. */
export interface Failover {
  readonly group: GroupFacts;
  readonly from: NodeFacts | undefined;
  /** Absent when the guards run in advance, for the FailoverReady condition. */
  readonly to?: NodeFacts;
}

/** Whether a person requests exactly this failover. Then the policy does not delay it. */
const isRequested = ({ group, from, to }: Failover): boolean =>
  from !== undefined && to !== undefined && requestedPrimary(group, from.name) === to.name;

/** A request that the window holds may be hours old, so it is no decision to give up a replica's writes. */
const isRequestedNow = (failover: Failover): boolean =>
  isRequested(failover) && windowHoldsUntil(failover.group) === undefined;

const modeAllows: Check<Failover> = (failover) => {
  const { group, to } = failover;
  // safeguard: manual-mode
  if (group.spec.failover.mode === 'Automatic' || isRequested(failover)) return undefined;
  // An operator promoted it already.
  return to?.primary === undefined ? manualMode : undefined;
};

/** Applies the cooldown. Without `to` it finds nothing: the cooldown only prolongs the detection of a failure. */
const cooldownAllows: Check<Failover> = (failover) => {
  const { group, from, to } = failover;
  if (from === undefined || to === undefined || to.primary !== undefined || isRequested(failover))
    return undefined;
  // safeguard: cooldown
  return cooldownWait(group, from);
};

const replicasAnswer: Check<Failover> = (failover) => {
  const { group, from, to } = failover;
  if (from === undefined || to?.primary !== undefined || isRequestedNow(failover)) return undefined;
  const { redisDownSince, lostSince = 0 } = from.memory;
  if (redisDownSince === undefined) return undefined;
  return awaitedReplica(group, { from, to, lostAt: Math.max(redisDownSince, lostSince) });
};

/** For a primary that has restarted with less data. Only the resync guard keeps it from overwriting `to` meanwhile. */
const rescuersAnswer: Check<Failover> = (failover) => {
  const { group, from, to } = failover;
  if (from?.primary === undefined || to?.replica === undefined || isRequestedNow(failover)) return undefined;
  const lostAt = from.memory.run?.since;
  if (lostAt === undefined || !isGuarded(to)) return undefined;
  return awaitedReplica(group, { from, to, lostAt });
};

/**
 * Guards that block until the spec is edited. FailoverReady passes no `to`, so checks of the target go in candidate.ts.
 */
export const policyGuards: readonly Check<Failover>[] = [modeAllows];

/** Guards that only delay a failover. Their `retryInMs` says for how long, if that is known. */
export const temporaryGuards: readonly Check<Failover>[] = [cooldownAllows, replicasAnswer];

/** Returns why a due failover has to wait, with the command that forces it, or undefined if it may begin. */
export function whyNotFailOver(
  failover: Required<Failover> & { readonly from: NodeFacts },
): Finding | undefined {
  const { group, from, to } = failover;
  // If the primary has restarted with less data than a replica still has, only a better replica is worth a wait.
  const guards = isStale(group, from) ? [rescuersAnswer] : [...policyGuards, ...temporaryGuards];
  const finding = firstFinding(guards, failover);
  if (finding === undefined) return undefined;
  const needsForce = finding.reason === Reason.WaitingForReplica && windowHoldsUntil(group) !== undefined;
  const command = understudy(group, 'switchover', to.name, ...(needsForce ? ['--force'] : []));
  const mayLackWrites = from.data === undefined && to.recorded?.inSync === false;
  return worded(
    finding,
    mayLackWrites ? lossyFailover(from, to, command) : say`To fail over now, run: ${command}`,
  );
}

const backoffHasEnded: Check<Move> = ({ group, to }) => {
  const { status, now, wall } = group;
  const failed = status.failedAttempt;
  if (failed === undefined || failed.to !== to.name) return undefined;
  const retryInMs = instantOf(wall, failed.retryTime) - now;
  if (retryInMs <= 0 || retryInMs > maxRetryMs || isInFuture(group, failed.time)) return undefined;
  return { ...retryingLater(group, failed), retryInMs };
};

const targetCanTakeOver: Check<Move> = ({ group, from, to }) => {
  const finding = whyNotTakeOver({ group, node: to, from, planned: true, catchesUp: isStreaming(to, from) });
  return finding && { subject: to.name, ...finding };
};

const unitsCanBeStopped: Check<Move> = ({ group, to }) => {
  if (group.spec.units.length === 0) return undefined;
  const unreachable = othersThan(group.nodes, to).find(
    (node) => node.activeUnits === undefined && proofOfFence(node, group.now) === undefined,
  );
  return unreachable && unprovedStop(unreachable);
};

/** Requires replica-read-only, or clients could go on writing to the old primary and lose acknowledged writes. */
const oldPrimaryWillRefuseWrites: Check<Move> = ({ from }) => {
  const { name, data } = from;
  // safeguard: read-only-replica
  return data?.config['replica-read-only'] === 'no' ? writableReplica(name) : undefined;
};

/**
 * Blocks a switchover to a node whose `check` units failed, except in a shutdown or rollback: programs are down anyway.
 */
const checksPass: Check<Move> = ({ group, from, to }) => {
  const failed = failedChecks(group, to);
  if (failed.length === 0 || from.isLeaving || group.status.failedAttempt?.back === to.name) return undefined;
  return checksFailed(group, failed, to);
};

/** Holds up a switchover until the standby is ready. One that ends or prevents an outage goes ahead. */
export const standbyIsReady: Check<Move> = (move) => {
  const { group, from, cause } = move;
  const canWait = switchoverCause(cause).canWait && !from.isLeaving && !awaitsPowerOff(group, from);
  return canWait ? whyNotReady(move) : undefined;
};

const switchoverGuards: readonly Check<Move>[] = [
  backoffHasEnded,
  targetCanTakeOver,
  unitsCanBeStopped,
  oldPrimaryWillRefuseWrites,
  checksPass,
  standbyIsReady,
  ({ group, from, to }) => catchingUp(group, from, to),
];

/** A switchover that is held up for one of these reasons is not refused: it begins by itself. */
export const switchoverWaits: readonly (string | undefined)[] = [
  Reason.WaitingForSnapshot,
  Reason.WaitingForCatchUp,
  Reason.WaitingForPrograms,
  Reason.WaitingForRestart,
  Reason.WaitingForWindow,
];

/**
 * Obstacles to a switchover that last until an operator removes them, so a wait is of no use. Others can end by
 * themselves: a failed save is retried, keys expire, and clients disconnect.
 */
const lastingObstacles: readonly Reason[] = [
  Reason.CandidatePriorityZero,
  Reason.CandidateStartsAsReplica,
  Reason.CandidateUnitMissing,
];

/** The message with which a drill or rollout fails if `finding`, from `whyNotSwitchOver`, is a lasting obstacle. */
export function whyBlockedForGood(to: string, finding: Finding | undefined): string | undefined {
  if (finding === undefined || !lastingObstacles.includes(finding.reason)) return undefined;
  return `The switchover to ${to} is blocked. ${finding.message}`;
}

const inProgressGuards = [targetCanTakeOver, unitsCanBeStopped, oldPrimaryWillRefuseWrites];

const hostReasons: readonly (Reason | undefined)[] = [
  Reason.OldPrimaryHostSilent,
  Reason.CandidateHostSilent,
];

/**
 * Returns what blocks a switchover. Once begun, it has passed all guards, and stops only if it cannot end without loss.
 */
export function whyNotSwitchOver(switchover: Move): Finding | undefined {
  const { group, to } = switchover;
  const open = group.status.transition;
  const hasStarted = open?.to === to.name && open.epoch === epochOf(group.status);
  if (!hasStarted) return firstFinding(switchoverGuards, switchover);
  const finding = firstFinding(inProgressGuards, switchover);
  const isBrief = hostReasons.includes(finding?.reason) && briefHostTimeout(group) !== undefined;
  return isBrief ? undefined : finding;
}

/**
 * Returns a finding that pauses a switchover while a host has been unreachable for less than `unreachableAfterSeconds`.
 */
export function briefHostTimeout(group: GroupFacts): Finding | undefined {
  const { nodes, spec } = group;
  // A switchover that waits for a slow program probes a hundred times. One timeout is no reason to roll it back.
  const toleratedMs = spec.failover.unreachableAfterSeconds * 1000;
  const timedOut = nodes.find(({ host, memory }) => {
    const since = memory.hostUnreachableSince ?? Number.NEGATIVE_INFINITY;
    return host.state === 'silent' && observedMs(group, since) < toleratedMs;
  });
  return timedOut === undefined || spec.units.length === 0 ? undefined : waitingForHost(timedOut);
}
