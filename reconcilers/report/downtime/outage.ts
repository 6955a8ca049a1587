import { mapStrings } from '../../../crd/mask.ts';
import { leaseSecondsOf } from '../../../crd/spec/policy-spec.ts';
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status } from '../../../crd/status.ts';
import { hasTooFewReplicas, isFenced } from '../../facts/closed-to-writes.ts';
import { isTrue } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { withInternal } from '../../facts/internal.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { recoveryMs } from '../../facts/programs/unit-run.ts';
import { openOutage } from '../../facts/situation.ts';
import { instantOf, pastInstantOf, restamp, stamp, type Wall } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { branchedOff } from '../../primary/stale-primary.ts';
import { Reason } from '../../reasons.ts';
import { freshWatchdogStops } from '../../transition/history.ts';
import { stoppedSeconds } from '../change-lines.ts';
import {
  type Fault,
  hasFailedUnconfirmed,
  isHostBack,
  justResumed,
  lacksWrites,
  mayRefuseForDisk,
  type Pass,
  programFault,
  slackMs,
  writeFault,
} from './faults.ts';
import { phaseOf } from './phase.ts';
import { withRecovery } from './recovery.ts';
import { withLastWorking, withNeededSightings, withWorkingAgain } from './sightings.ts';
import { primaryRun, unseenStop } from './unseen-stops.ts';

/**
 * Updates `status.outage`, the current or last downtime, and copies it to the change of primary made during
 * it. An outage lasts from the first stop of writes or programs until all work again, across any number of
 * changes and controllers.
 */
export function withOutage(pass: Pass): Status {
  const { before, wall } = pass;
  const amended = { ...pass, before: { ...before, outage: amendedOutage(pass) } };
  const advanced = before.currentPrimary === undefined ? undefined : advanceOutage(amended);
  const outage = advanced && withWorkingAgain(pass, advanced);
  const run = primaryRun(pass, nodeOf(pass, pass.status.currentPrimary ?? ''));
  const status = withInternal(withFields(pass.status, { outage }), { primaryRun: run });
  const { lastTransition: last, history = [] } = status;
  if (outage === undefined || last === undefined) return status;
  const { startTime, endTime = stamp(wall, pass.now), writesStopTime = startTime } = outage;
  const isInOrder = (one: string, other: string): boolean => instantOf(wall, one) <= instantOf(wall, other);
  if (!isInOrder(startTime, last.startTime) || !isInOrder(last.startTime, endTime)) return status;
  // A write stop after that change may belong to a next one, so copy it only once no outage or change is open.
  if (!isInOrder(writesStopTime, last.completionTime) && (outage.endTime === undefined || status.transition))
    return status;
  const record = { ...last, outage: withNeededSightings(outage) };
  return { ...status, lastTransition: record, history: [record, ...history.slice(1)] };
}

/** Returns the stored outage, corrected with what the primary's node reports about a time that no probe covered. */
function amendedOutage(pass: Pass): Outage | undefined {
  const primary = nodeOf(pass, pass.status.currentPrimary ?? '');
  const stored = wasOnlyCutOff(pass, primary) ? undefined : pass.before.outage;
  return withUnseenStop(pass, primary, withWatchdogStop(pass, primary, stored));
}

/**
 * True if an unreachable primary is back under the same replication ID, so that it may have served its
 * clients all along. If writes or programs did stop, its host reports that.
 */
const wasOnlyCutOff = ({ before, verdict }: Pass, { primary }: NodeFacts): boolean =>
  before.outage?.cause === Reason.PrimaryUnreachable &&
  lacksWrites(before.outage) &&
  verdict.settled &&
  primary?.replicationId === before.primaryReplicationId &&
  !isTrue(before, 'PrimaryAvailable');

/** Opens or reopens an outage if the primary's watchdog turns out to have stopped the programs. */
function withWatchdogStop(pass: Pass, { name }: NodeFacts, last: Outage | undefined): Outage | undefined {
  const { before, status, wall } = pass;
  const since = instantOr0(wall, freshWatchdogStops(before, status).find(({ to }) => to === name)?.startTime);
  // An old stop looks fresh once it has left the history.
  const isNew = since > instantOr0(wall, before.lastTransition?.startTime);
  if (!isNew || wantedPrograms(pass).length === 0) return last;
  // If the watchdog stopped the programs on a new primary, they ran there, so the outage of their move had ended.
  const related = last?.node === name || instantOr0(wall, last?.startTime) > since ? last : undefined;
  const outage = outageForFault(pass, related, { cause: Reason.StoppedByWatch, since });
  return withFields(outage, { endTime: undefined });
}

/** Merges in a reboot, Redis restart or write refusal that happened while the primary's host was out of sight. */
function withUnseenStop(pass: Pass, node: NodeFacts, last: Outage | undefined): Outage | undefined {
  const { wall } = pass;
  const stop = isHostBack(pass, node.name) ? unseenStop(pass, node) : undefined;
  const isRefusal = stop?.cause === Reason.PrimaryRefusesWrites;
  if (stop === undefined || (isRefusal && stop.until < instantOr0(wall, last?.startTime) - slackMs))
    return last;
  const outage = outageForFault(pass, last, stop);
  const isRecorded = lacksWrites(outage) || instantOr0(wall, outage.writesResumeTime) >= stop.since;
  const stopped = isRecorded
    ? withEarlierWriteStop(pass, outage, stop)
    : withWriteStop(pass, outage, { ...stop, atLeast: true });
  const hasResumed = lacksWrites(stopped) && node.primary !== undefined && !isFenced(node.data);
  // A controller that has been watching a recorded stop sees its end, and `advanceOutage` dates it.
  const isEndUnseen = !isRecorded || justResumed(pass);
  return hasResumed && isEndUnseen ? withUnseenResume(pass, stopped, stop.until) : stopped;
}

/** Backdates the recorded write stop to the fault, unless the outage has had several. */
function withEarlierWriteStop({ now, wall }: Pass, outage: Outage, { since }: Fault): Outage {
  const { writesStopTime = stamp(wall, now), earlierStopSeconds } = outage;
  const isEarlier = since < instantOf(wall, writesStopTime) - slackMs && earlierStopSeconds === undefined;
  return isEarlier ? { ...outage, writesStopTime: stamp(wall, since) } : outage;
}

const instantOr0 = (wall: Wall, time: string | undefined): number =>
  time === undefined ? 0 : instantOf(wall, time);

/** Returns the outage of a past fault: a new one if `last` had ended before it, else `last`, backdated if need be. */
function outageForFault(pass: Pass, last: Outage | undefined, fault: Fault): Outage {
  const { now, wall } = pass;
  if (last === undefined || pastInstantOf(pass, last.endTime ?? stamp(wall, now)) < Math.floor(fault.since))
    return newOutage(pass, { ...fault, atLeast: true });
  if (fault.since > instantOf(wall, last.startTime) - slackMs) return last;
  return { ...last, cause: fault.cause, startTime: stamp(wall, fault.since), atLeast: true };
}

/** Begins a write stop. An outage holds the times of its latest one only; `earlierStopSeconds` sums up the others. */
function withWriteStop({ wall }: Pass, open: Outage, { since, atLeast }: Fault): Outage {
  return withFields(open, {
    earlierStopSeconds: stoppedSeconds(open) || undefined,
    writesStopTime: stamp(wall, Math.max(since, instantOf(wall, open.writesResumeTime ?? open.startTime))),
    writesResumeTime: undefined,
    unitsStartTime: undefined,
    endTime: undefined,
    atLeast: atLeast || open.atLeast,
  });
}

/** Ends a write stop whose end no probe saw, at the last time at which writes were certainly stopped. */
function withUnseenResume({ before, wall }: Pass, open: Outage, until = 0): Outage {
  const known = [open.writesStopTime, before.outage?.detectionTime, before.transition?.startTime];
  const at = Math.max(until, ...known.map((time) => instantOr0(wall, time)));
  return { ...open, writesResumeTime: stamp(wall, at), atLeast: true };
}

/** Advances the outage by one probe, according to its phase. */
function advanceOutage(pass: Pass): Outage | undefined {
  const primary = nodeOf(pass, pass.verdict.current ?? '');
  const open = restamped(openOutage(pass.before), pass.wall);
  if (open === undefined) return whileWorking(pass, primary) ?? pass.before.outage;
  const advance = phaseOf(open) === 'writesStopped' ? whileWritesStopped : whileProgramsDown;
  return advance(pass, primary, open) ?? pass.before.outage;
}

const isSettled = ({ verdict }: Pass, { primary }: NodeFacts): boolean =>
  verdict.settled && primary !== undefined;

/** Opens an outage for a fault of writes or programs. Like the two below, it returns undefined if nothing changes. */
function whileWorking(pass: Pass, primary: NodeFacts): Outage | undefined {
  if (hasManualPrimary(pass)) return undefined;
  const stop = writeFault(pass, primary);
  if (stop !== undefined) return withWriteStop(pass, newOutage(pass, stop), stop);
  const fault = isSettled(pass, primary) ? programFault(pass, primary, undefined) : undefined;
  return fault && newOrReopened(pass, fault);
}

/** Ends the write stop once a primary accepts writes, or may do so. */
function whileWritesStopped(pass: Pass, primary: NodeFacts, open: Outage): Outage | undefined {
  const { verdict, previous, now, wall } = pass;
  if (hasManualPrimary(pass)) return { ...open, writesResumeTime: stamp(wall, now) };
  if (writeFault(pass, primary) !== undefined) return open;
  // It may be serving again if a replica hears it, or if it turns out to be open after it has rejected the controller.
  const mayHaveResumed = verdict.settled
    ? wasRejected(pass, primary)
    : verdict.analysis?.reason === Reason.PrimaryIsolatedFromController;
  if (mayHaveResumed) return withUnseenResume(pass, open, previous.nodes[primary.name]?.redisUnreachableAt);
  return isSettled(pass, primary)
    ? withPrograms(pass, primary, withWritesBack(pass, primary, open))
    : undefined;
}

/** Waits for the programs, unless writes stop as well. */
function whileProgramsDown(pass: Pass, primary: NodeFacts, open: Outage): Outage | undefined {
  if (hasManualPrimary(pass)) return undefined;
  const stop = writeFault(pass, primary);
  if (stop !== undefined) return withWriteStop(pass, open, stop);
  return isSettled(pass, primary) ? withPrograms(pass, primary, open) : undefined;
}

/** Dates the end of a write stop, now that a settled primary accepts writes. */
function withWritesBack(pass: Pass, primary: NodeFacts, open: Outage): Outage {
  const { before } = pass;
  // Read from memory, because `pass.progress` is undefined once the change of primary has completed.
  const { progress } = pass.memory;
  const isPromoted = before.currentPrimary !== primary.name && progress?.epoch === before.transition?.epoch;
  const promotedAt = isPromoted ? progress?.promotedAt : undefined;
  // No probe saw writes resume if this controller was away, or if an earlier one promoted the node. The second case
  // needs its own test, because the takeover has used up the one pass in which `justResumed` is true.
  const { knownRole, previousView } = pass.previous.nodes[primary.name] ?? {};
  const wasNotSeenAsReplica = knownRole === 'primary' || previousView === undefined;
  const isResumeUnseen =
    promotedAt === undefined &&
    (justResumed(pass) || (isPromoted && wasNotSeenAsReplica && progress !== undefined));
  const stopped = withoutLastLease(pass, open);
  return isResumeUnseen ? withUnseenResume(pass, stopped) : withResume(pass, primary, stopped, promotedAt);
}

/** Lets `withRecovery` end an outage whose writes work, once the programs have no fault either. */
function withPrograms(pass: Pass, primary: NodeFacts, open: Outage): Outage {
  if (mayRefuseForDisk(pass, primary)) return open;
  return programFault(pass, primary, open) === undefined
    ? withRecovery(pass, primary, open)
    : withFields(open, { unitsStartTime: undefined });
}

/**
 * A primary that vanished with its replicas may only have been cut off, and served until its lease expired.
 * After its reboot, or a failover, nothing tells. So only the time since then counts, as a lower bound.
 */
function withoutLastLease({ spec, before, begunAt, wall }: Pass, open: Outage): Outage {
  const leaseMs = leaseSecondsOf(spec) * 1000;
  const { cause, startTime, writesStopTime, atLeast } = open;
  if (cause !== Reason.PrimaryUnreachable || !atLeast || writesStopTime !== startTime) return open;
  const changedAt = before.transition === undefined ? begunAt : instantOf(wall, before.transition.startTime);
  const since = stamp(wall, Math.min(instantOf(wall, startTime) + leaseMs, changedAt));
  return { ...open, startTime: since, writesStopTime: since };
}

/**
 * Ends a write stop at the promotion, or else at the lift of the write fence, or else at this probe. A
 * watchdog or a returning replica may have ended it at any time since the previous probe. So a lower bound
 * ends at that probe, and the outage becomes one if that was long ago.
 */
function withResume(pass: Pass, { name, memory }: NodeFacts, open: Outage, promotedAt?: number): Outage {
  const { previous, begunAt, wall } = pass;
  if (promotedAt !== undefined) return { ...open, writesResumeTime: stamp(wall, promotedAt) };
  const stoppedAt = instantOf(wall, open.writesStopTime ?? open.startTime);
  const { openedAt = 0, run } = memory;
  const { redisHeardAt = 0, redisUnreachableAt = 0, closedAt = 0 } = previous.nodes[name] ?? {};
  const seenAt = openedAt >= Math.max(stoppedAt, redisHeardAt, run?.since ?? 0) ? openedAt : begunAt;
  const probedAt = Math.max(redisHeardAt, redisUnreachableAt, closedAt);
  return open.atLeast || (redisHeardAt > stoppedAt && seenAt - probedAt > slackMs)
    ? { ...open, writesResumeTime: stamp(wall, Math.max(stoppedAt, probedAt)), atLeast: true }
    : { ...open, writesResumeTime: stamp(wall, seenAt) };
}

/** Whether Redis itself rejected the previous probe. It may have been serving its other clients meanwhile. */
function wasRejected({ previous }: Pass, { name }: NodeFacts): boolean {
  const { turnsAway, previousView, drops } = previous.nodes[name] ?? {};
  return turnsAway === true && previousView === undefined && drops === undefined;
}

/** Whether a standby was promoted by hand and accepts writes, while the recorded primary is down. */
const hasManualPrimary = ({ nodes, before, verdict }: Pass): boolean =>
  !verdict.settled &&
  verdict.analysis !== undefined &&
  nodes.some(
    ({ name, primary }) =>
      name !== before.currentPrimary &&
      primary !== undefined &&
      !hasTooFewReplicas(primary) &&
      branchedOff(before, primary, verdict.current ?? ''),
  );

/** Converts all times of an outage to the present wall clock, so that a clock step does not distort its durations. */
const restamped = (outage: Outage | undefined, wall: Wall): Outage | undefined =>
  mapStrings(outage, (text) => restamp(wall, text));

function newOutage(pass: Pass, fault: Fault): Outage {
  const { before, now, wall } = pass;
  const lastEnd = pastInstantOf(pass, before.outage?.endTime ?? stamp(wall, 0));
  const outage: Outage = {
    cause: fault.cause,
    ...(before.currentPrimary === undefined ? {} : { node: before.currentPrimary }),
    startTime: stamp(wall, Math.min(now, Math.max(fault.since, lastEnd))),
    detectionTime: stamp(wall, now),
    ...(fault.atLeast && { atLeast: true }),
  };
  return withLastWorking(pass, outage, fault);
}

/**
 * Opens an outage for a program fault, or reopens the last one as `relapsed` if the programs never really recovered: no
 * heartbeat confirmed their start, and they failed during a change of primary or within `recoveryMs` of that start.
 */
function newOrReopened(pass: Pass, fault: Fault): Outage {
  const { transition, currentPrimary } = pass.before;
  const outage = restamped(pass.before.outage, pass.wall);
  // A rollback ends an outage. What began it is the failure that the rollback answers.
  const failure = fault.cause === Reason.PutBack ? pass.status.failedAttempt?.reason : undefined;
  const fresh = newOutage(pass, { ...fault, cause: failure ?? fault.cause });
  if (outage?.unitsStartTime === undefined || wasConfirmed(pass, outage)) return fresh;
  const { endTime: _ended, heartbeatTime: _beat, unitsStartTime, ...continued } = outage;
  const isSoon = transition !== undefined || fault.since - instantOf(pass.wall, unitsStartTime) < recoveryMs;
  // After a promotion by hand, the programs have not exited: they have yet to move.
  const hasExited = fault.cause === Reason.UnitsNotRunning && currentPrimary === pass.verdict.current;
  const isShutDown = nodeOf(pass, currentPrimary ?? '').isLeaving || fault.atLeast === true;
  const hasFailed = fault.cause === Reason.PutBack || (hasExited && !isShutDown);
  return isSoon && hasFailed ? { ...continued, relapsed: true } : fresh;
}

/** Whether heartbeats confirmed the end of an outage. */
const wasConfirmed = (pass: Pass, { heartbeatTime, startTime }: Outage): boolean =>
  heartbeatTime !== undefined &&
  !hasFailedUnconfirmed(pass, nodeOf(pass, pass.verdict.current ?? ''), startTime);
