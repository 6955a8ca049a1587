import { mapStrings } from '../../../crd/mask.ts';
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status } from '../../../crd/status.ts';
import { hasTooFewReplicas } from '../../facts/closed-to-writes.ts';
import { isTrue } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { isBehindGate, type UnitView } from '../../facts/observation.ts';
import { processEvidence } from '../../facts/process-evidence.ts';
import { isUnreadable, lastBeatAt } from '../../facts/programs/heartbeat.ts';
import { isHeld } from '../../facts/programs/held-units.ts';
import { programsOf } from '../../facts/programs/rolling-out.ts';
import { isCrashLooping } from '../../facts/programs/unit-failures.ts';
import { isResting, recoveryMs } from '../../facts/programs/unit-run.ts';
import { activeRestore } from '../../facts/replication/restoring.ts';
import { instantOf, pastInstantOf, restamp, stamp, type Wall } from '../../facts/time/wall-clock.ts';
import { briefSeconds } from '../../findings/redis-limits.ts';
import { lastingBlock } from '../../primary/blocked-writes.ts';
import type { PrimaryVerdict } from '../../primary/decide-primary.ts';
import { hungPrograms, startedUpProcess } from '../../primary/hung-programs.ts';
import { branchedOff } from '../../primary/stale-primary.ts';
import { Reason } from '../../reasons.ts';
import { lostCopy } from '../../restore/only-copy.ts';
import { freshWatchStops } from '../../transition/history.ts';
import { stoppedSeconds } from '../change-lines.ts';

/** One pass. `before` is the status on record; the facts have the status after the pass. */
interface Pass extends GroupFacts {
  readonly before: Status;
  readonly verdict: PrimaryVerdict;
}

/** What stopped writes or programs, and when (ms). */
interface Fault {
  readonly cause: string;
  readonly since: number;
}

/**
 * The status with the current or last outage, which the change of primary within it also gets. An outage lasts from the
 * first stop of writes or programs until all of them work again, across any number of changes and controllers.
 */
export function withOutage(pass: Pass): Status {
  const { status, wall } = pass;
  const outage = pass.before.currentPrimary === undefined ? undefined : outageAfter(pass);
  const { outage: _previous, ...rest } = status;
  if (outage === undefined) return rest;
  const { lastTransition: last, history = [] } = status;
  const { startTime, endTime = stamp(wall, pass.now), writesStopTime = startTime } = outage;
  const isInOrder = (one: string, other: string): boolean => instantOf(wall, one) <= instantOf(wall, other);
  const isWithin =
    last !== undefined && isInOrder(startTime, last.startTime) && isInOrder(last.startTime, endTime);
  // A later stop of writes belongs to the next change.
  if (!isWithin || !isInOrder(writesStopTime, last.completionTime)) return { ...rest, outage };
  const record = { ...last, outage };
  return { ...rest, outage, lastTransition: record, history: [record, ...history.slice(1)] };
}

export const lacksWrites = (outage: Outage | undefined): boolean =>
  outage?.writesStopTime !== undefined && outage.writesResumeTime === undefined;

function outageAfter(pass: Pass): Outage | undefined {
  const { before, verdict, now, wall } = pass;
  // The facts have no progress once the change is closed.
  const { progress } = pass.memory;
  const open = before.outage?.endTime === undefined ? restamped(before.outage, wall) : undefined;
  const primary = nodeOf(pass, verdict.current ?? '');
  if (!verdict.settled && isServedByHand(pass))
    return open !== undefined && lacksWrites(open)
      ? { ...open, writesResumeTime: stamp(wall, now) }
      : before.outage;
  const stop = writeFault(pass, primary);
  if (stop !== undefined) {
    if (lacksWrites(open)) return open;
    const { writesResumeTime: _resumed, unitsStartTime: _started, ...outage } = open ?? begun(pass, stop);
    const since = Math.max(stop.since, instantOf(wall, open?.writesResumeTime ?? outage.startTime));
    const earlier = stoppedSeconds(open);
    return {
      ...outage,
      ...(earlier ? { earlierStopSeconds: earlier } : {}),
      writesStopTime: stamp(wall, since),
    };
  }
  if (!verdict.settled || primary.primary === undefined) return before.outage;
  const fault = programFault(pass, primary, open);
  if (open === undefined) return fault === undefined ? before.outage : begunOrContinued(pass, fault);
  // Only the controller was cut off: the same Redis process and its programs have carried on.
  const isSameRun =
    primary.primary.replicationId === before.primaryReplicationId && !isTrue(before, 'PrimaryAvailable');
  if (open.cause === Reason.PrimaryUnreachable && lacksWrites(open) && isSameRun && !fault) return undefined;
  const isPromoted = before.currentPrimary !== primary.name && progress?.epoch === before.transition?.epoch;
  const promotedAt = isPromoted ? progress?.promotedAt : undefined;
  const outage = lacksWrites(open) ? { ...open, writesResumeTime: stamp(wall, promotedAt ?? now) } : open;
  const { unitsStartTime: _started, ...unstarted } = outage;
  return fault === undefined ? recovering(pass, primary, outage) : unstarted;
}

/** Whether a standby was promoted by hand and accepts writes, while the recorded primary is down. */
const isServedByHand = ({ nodes, before, verdict }: Pass): boolean =>
  verdict.analysis !== undefined &&
  nodes.some(
    ({ name, primary }) =>
      name !== before.currentPrimary &&
      primary !== undefined &&
      !hasTooFewReplicas(primary) &&
      branchedOff(before, primary, verdict.current ?? ''),
  );

/** Readers subtract the times of an outage from each other, so all of them must come from one wall clock. */
const restamped = (outage: Outage | undefined, wall: Wall): Outage | undefined =>
  wall === undefined ? outage : mapStrings(outage, (text) => restamp(wall, text));

const begun = ({ before, now, wall }: Pass, { cause, since }: Fault): Outage => ({
  cause,
  ...(before.currentPrimary === undefined ? {} : { node: before.currentPrimary }),
  startTime: stamp(
    wall,
    Math.min(now, Math.max(since, pastInstantOf({ now, wall }, before.outage?.endTime ?? stamp(wall, 0)))),
  ),
  detectionTime: stamp(wall, now),
});

/** A program that exits in its trial or soon after its start, without a heartbeat, has not been working. */
function begunOrContinued(pass: Pass, fault: Fault): Outage {
  const { transition, currentPrimary } = pass.before;
  const outage = restamped(pass.before.outage, pass.wall);
  if (outage?.unitsStartTime === undefined || outage.heartbeatTime !== undefined) return begun(pass, fault);
  const { endTime: _ended, unitsStartTime, ...continued } = outage;
  const isSoon = transition !== undefined || fault.since - instantOf(pass.wall, unitsStartTime) < recoveryMs;
  // After a promotion by hand, the programs have not exited: they have yet to move.
  const hasExited = fault.cause === Reason.UnitsNotRunning && currentPrimary === pass.verdict.current;
  const hasFailed = fault.cause === Reason.PutBack || hasExited;
  return isSoon && hasFailed ? { ...continued, relapsed: true } : begun(pass, fault);
}

/** The primary may be serving its clients in these states, although the controller cannot use it. */
const unproven: readonly string[] = [
  Reason.PrimaryNotAnswering,
  Reason.PrimaryIsolatedFromController,
  Reason.PrimaryUnauthorised,
  Reason.PrimaryUnusable,
  Reason.PrimaryUnverified,
];
function writeFault(pass: Pass, primary: NodeFacts): Fault | undefined {
  const { analysis } = pass.verdict;
  const restore = activeRestore(pass.status);
  if (restore !== undefined)
    return { cause: Reason.RestoreInProgress, since: instantOf(pass.wall, restore.stepTime) };
  if (lostCopy(pass) !== undefined) return { cause: whyLost(primary), since: lastAliveAt(pass, primary) };
  if (analysis !== undefined && analysis.verdict !== 'alive' && !unproven.includes(analysis.reason))
    return { cause: analysis.reason, since: lastAliveAt(pass, primary) };
  const block = lastingBlock(primary, pass, lacksWrites(pass.before.outage) ? 0 : briefSeconds);
  if (block === undefined) return undefined;
  const cause = block === 'pause' || block === 'failover' ? Reason.WritesPaused : Reason.PrimaryRefusesWrites;
  return { cause, since: primary.memory.writeBlock?.since ?? pass.now };
}

/** A group that has lost its only copy has no analysis. */
function whyLost({ data, host }: NodeFacts): string {
  if (data !== undefined) return Reason.PrimaryRestartedStale;
  if (host.state === 'silent') return Reason.PrimaryHostDown;
  const says = processEvidence(host);
  return says === 'stopping' || says === 'stoppedCleanly' ? Reason.PrimaryStopped : Reason.PrimaryProcessDead;
}

/** A replica dates its last contact in whole seconds, so that counts only where it differs by more than this (ms). */
const contactSlackMs = 2_000;

/** Replicas know better than a controller that was cut off from the primary, or was not probing when it failed. */
function lastAliveAt({ nodes, before, now, wall }: Pass, { name, memory }: NodeFacts): number {
  const unansweredSince = memory.redisDownSince ?? now;
  const wasAbsent = (memory.redisHeardAt ?? Number.NEGATIVE_INFINITY) < unansweredSince - contactSlackMs;
  const contacts = nodes.flatMap(({ follows, replica, memory: { heard } }) => {
    const silentSeconds = replica?.linkDownSeconds ?? replica?.lastIoSeconds;
    if (follows !== name || silentSeconds === undefined) return [];
    return (wasAbsent ? undefined : heard?.at) ?? now - silentSeconds * 1000;
  });
  if (contacts.length === 0) return unansweredSince;
  const contact = Math.max(
    ...contacts,
    pastInstantOf({ now, wall }, before.primaryLastSeen?.time ?? stamp(wall, 0)),
  );
  const wasMissed = wasAbsent && contact < unansweredSince - contactSlackMs;
  return wasMissed || contact > unansweredSince + contactSlackMs ? contact : unansweredSince;
}

const wantedPrograms = (pass: Pass) => programsOf(pass.spec).filter(({ name }) => !isHeld(pass, name));

const hasHeartbeat = ({ status }: Pass, unit: string): boolean =>
  status.heartbeats?.some(({ name }) => name === unit) === true;

/** Whether this probe found a new process of a program with a heartbeat. `systemctl restart` often fits between two probes. */
function wasRestarted(pass: Pass, primary: NodeFacts, unit: string): boolean {
  const writer = pass.before.heartbeats?.find(({ name }) => name === unit)?.writer;
  const run = primary.memory.unitRuns?.[unit];
  if (writer === undefined || run?.life === undefined || run.upSince !== pass.now) return false;
  return startedUpProcess(pass, primary, unit) === undefined;
}

/** Why the programs do not work beside a primary that accepts writes. */
function programFault(pass: Pass, primary: NodeFacts, open: Outage | undefined): Fault | undefined {
  const { before, status, now, wall } = pass;
  const { transition, lastTransition: last } = status;
  const { name, host, memory } = primary;
  const wanted = wantedPrograms(pass);
  if (wanted.length === 0) return undefined;
  const [hung] = hungPrograms(pass, primary).filter(({ next }) => next !== 'doubt');
  if (hung !== undefined) return { cause: Reason.ProgramHung, since: hung.since };
  if (transition !== undefined && transition.to !== name)
    return { cause: transition.cause, since: instantOf(wall, transition.startTime) };
  const notRunning = { cause: Reason.UnitsNotRunning, since: now };
  if (host.state !== 'answers') {
    const hasMoved = transition !== undefined || last?.outage?.startTime === open?.startTime;
    return open !== undefined && hasMoved && open.unitsStartTime === undefined ? notRunning : undefined;
  }
  const isDown = (unit: UnitView): boolean =>
    (unit.state !== 'running' && !isResting(memory, unit.name)) ||
    isBehindGate(unit) ||
    isCrashLooping(primary, unit.name) ||
    (memory.unitRuns?.[unit.name]?.exitedWith !== undefined && hasHeartbeat(pass, unit.name));
  const down = host.units.filter(
    (unit) =>
      wanted.some((one) => one.name === unit.name) &&
      unit.runsOnce !== true &&
      (isDown(unit) || (open === undefined && wasRestarted(pass, primary, unit.name))),
  );
  if (down.length === 0) return undefined;
  if (open !== undefined || before.currentPrimary !== name) return notRunning;
  const [expired] = freshWatchStops(before, status);
  if (expired?.to === name) return { cause: expired.cause, since: instantOf(wall, expired.startTime) };
  // A program that was just added or released has not been interrupted.
  const recorded = before.nodes?.find((node) => node.name === name)?.units ?? [];
  const exited = down.find((unit) =>
    recorded.some((one) => one.name === unit.name && one.state === 'running'),
  );
  return exited && { ...notRunning, since: now - (exited.endedSeconds ?? 0) * 1000 };
}

/** Writes work and the programs run. The outage ends with the last heartbeat that is due, or else with their start. */
function recovering(pass: Pass, { memory: { unitRuns } }: NodeFacts, outage: Outage): Outage {
  const { memory, heartbeats, now, wall } = pass;
  const began = instantOf(wall, outage.startTime);
  const resumed = instantOf(wall, outage.writesResumeTime ?? outage.startTime);
  // A new controller has not seen the start that its predecessor recorded.
  const latestStart = instantOf(wall, outage.unitsStartTime ?? stamp(wall, now));
  const startOf = (unit: string): number => Math.min(unitRuns?.[unit]?.upSince ?? 0, latestStart);
  const programs = wantedPrograms(pass);
  const started = programs.filter(({ name }) => startOf(name) >= began);
  const isEveryOneHit = outage.writesStopTime !== undefined || outage.cause === Reason.ProgramHung;
  const beats = (isEveryOneHit ? programs : started).flatMap(({ name, heartbeat }) => {
    const known = memory.heartbeats?.[name];
    // A heartbeat that has never worked, or cannot be read, may never come.
    if (heartbeat === undefined || !hasHeartbeat(pass, name)) return [];
    if (known !== undefined && isUnreadable(known, heartbeat, began)) return [];
    // A source that failed with the writes gets its time to answer from their return.
    const goodAt = Math.max(known?.goodAt ?? now, resumed);
    if (isUnreadable({ goodAt }, heartbeat, now)) return [];
    const view = heartbeats.find(({ unit }) => unit === name);
    // A key without a timestamp outlives the program that wrote it.
    const isLeftOver = heartbeat.redis !== undefined && view !== undefined && view.beatAt === view.readAt;
    if (isLeftOver && outage.unitsStartTime === undefined && startOf(name) >= began) return [];
    const beat = known === undefined ? undefined : lastBeatAt(known, view);
    return beat !== undefined && beat > Math.max(resumed, startOf(name)) ? beat : Number.NaN;
  });
  const starts = started.map(({ name }) => startOf(name));
  const running =
    starts.length === 0 ? outage : { ...outage, unitsStartTime: stamp(wall, Math.max(...starts)) };
  if (beats.some(Number.isNaN)) return running;
  const end = Math.max(resumed, ...starts, ...beats);
  const { relapsed: _relapsed, ...proven } = running;
  return {
    ...(beats.length > 0 || now - end >= recoveryMs ? proven : running),
    ...(beats.length === 0 ? {} : { heartbeatTime: stamp(wall, Math.max(...beats)) }),
    endTime: stamp(wall, end),
  };
}
