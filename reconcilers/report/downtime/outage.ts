import { mapStrings } from '../../../crd/mask.ts';
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status } from '../../../crd/status.ts';
import { hasTooFewReplicas, maxLagSeconds, requiredReplicas } from '../../facts/closed-to-writes.ts';
import { conditionOf, isTrue } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { withInternal } from '../../facts/internal.ts';
import type { Memory } from '../../facts/memory.ts';
import { acknowledging, isBehindGate, type UnitView, unitsOn } from '../../facts/observation.ts';
import { processEvidence } from '../../facts/process-evidence.ts';
import { isUnreadable, lastBeatAt } from '../../facts/programs/heartbeat.ts';
import { isHeld } from '../../facts/programs/held-units.ts';
import { programsOf } from '../../facts/programs/rolling-out.ts';
import { isCrashLooping } from '../../facts/programs/unit-failures.ts';
import { isResting, recoveryMs } from '../../facts/programs/unit-run.ts';
import { activeRestore } from '../../facts/replication/restoring.ts';
import { instantOf, pastInstantOf, restamp, stamp, type Wall } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { briefSeconds } from '../../findings/redis-limits.ts';
import { lastingBlock } from '../../primary/blocked-writes.ts';
import type { PrimaryVerdict } from '../../primary/decide-primary.ts';
import { hungPrograms, startedUpProcess } from '../../primary/hung-programs.ts';
import { branchedOff } from '../../primary/stale-primary.ts';
import { Reason } from '../../reasons.ts';
import { lostCopy } from '../../restore/only-copy.ts';
import { freshWatchStops } from '../../transition/history.ts';
import { stoppedSeconds } from '../change-lines.ts';
import { primaryRun, unseenStop } from './unseen-stops.ts';

/** One pass. `before` is the status on record; the facts have the status after the pass. */
interface Pass extends GroupFacts {
  readonly before: Status;
  /** The memory before this probe. */
  readonly previous: Memory;
  readonly verdict: PrimaryVerdict;
}

/** What stopped writes or programs, and when (ms). */
interface Fault {
  readonly cause: string;
  readonly since: number;
  /** It may have begun earlier. */
  readonly atLeast?: boolean;
}

/**
 * The status with the current or last outage, which the change of primary within it also gets. An outage lasts from the
 * first stop of writes or programs until all of them work again, across any number of changes and controllers.
 */
export function withOutage(pass: Pass): Status {
  const { before, wall } = pass;
  const amended = { ...pass, before: { ...before, outage: amendedOutage(pass) } };
  const outage = before.currentPrimary === undefined ? undefined : outageAfter(amended);
  const run = primaryRun(nodeOf(pass, pass.status.currentPrimary ?? ''), before, pass);
  const status = withInternal(withFields(pass.status, { outage }), { primaryRun: run });
  const { lastTransition: last, history = [] } = status;
  if (outage === undefined || last === undefined) return status;
  const { startTime, endTime = stamp(wall, pass.now), writesStopTime = startTime } = outage;
  const isInOrder = (one: string, other: string): boolean => instantOf(wall, one) <= instantOf(wall, other);
  if (!isInOrder(startTime, last.startTime) || !isInOrder(last.startTime, endTime)) return status;
  // A later stop of writes belongs to the next change, if there is one.
  if (!isInOrder(writesStopTime, last.completionTime) && (outage.endTime === undefined || status.transition))
    return status;
  const record = { ...last, outage };
  return { ...status, lastTransition: record, history: [record, ...history.slice(1)] };
}

export const lacksWrites = (outage: Outage | undefined): boolean =>
  outage?.writesStopTime !== undefined && outage.writesResumeTime === undefined;

/** Times (ms) that differ by less count as the same: a replica counts in whole seconds, and probes are a second apart. */
const slackMs = 2_000;

/** Whether the controller has just started, or was frozen until this probe. */
const isBack = ({ previous, absences = [], now }: Pass): boolean =>
  Object.keys(previous.nodes).length === 0 ||
  absences.some(({ from, to }) => to - from > slackMs && now - to < slackMs);

const isHostBack = (pass: Pass, node: string): boolean =>
  isBack(pass) || pass.previous.nodes[node]?.hostAnswers !== true;

/** The outage on record, corrected by what the primary shows of the time in which the controller did not see it. */
function amendedOutage(pass: Pass): Outage | undefined {
  const { before, status, now, wall } = pass;
  const node = nodeOf(pass, before.currentPrimary ?? '');
  // The same Redis process has carried on, so only its node knows whether anything was down.
  const wasOnlyCutOff =
    before.outage?.cause === Reason.PrimaryUnreachable &&
    lacksWrites(before.outage) &&
    pass.verdict.settled &&
    node.primary?.replicationId === before.primaryReplicationId &&
    !isTrue(before, 'PrimaryAvailable');
  let outage = wasOnlyCutOff ? undefined : before.outage;
  const expired = freshWatchStops(before, status).find(({ to }) => to === node.name);
  const at = (time: string | undefined): number => (time === undefined ? 0 : instantOf(wall, time));
  // An old stop looks fresh again once it has dropped out of the history.
  if (at(expired?.startTime) > at(before.lastTransition?.startTime) && wantedPrograms(pass).length > 0) {
    const fault = { cause: Reason.StoppedByWatch, since: at(expired?.startTime) };
    outage = withFields(including(pass, outage, fault), { endTime: undefined });
  }
  const stop = isHostBack(pass, node.name) ? unseenStop(node, before, pass) : undefined;
  if (stop === undefined) return outage;
  const isRestart = stop.cause !== Reason.PrimaryRefusesWrites;
  if (!isRestart && stop.until < at(outage?.startTime) - slackMs) return outage;
  const since = isRestart && isBack(pass) ? Math.min(stop.since, lastAliveAt(pass, node)) : stop.since;
  outage = including(pass, outage, { ...stop, since });
  const { writesStopTime = stamp(wall, now), writesResumeTime = stamp(wall, 0) } = outage;
  const isKnown = lacksWrites(outage) || instantOf(wall, writesResumeTime) >= since;
  if (!isKnown) outage = withStop(pass, outage, { ...stop, since, atLeast: true });
  else if (since < instantOf(wall, writesStopTime) - slackMs && outage.earlierStopSeconds === undefined)
    outage = { ...outage, writesStopTime: stamp(wall, since) };
  const isOverUnseen = lacksWrites(outage) && (!isKnown || isBack(pass)) && node.primary && !isFenced(node);
  return isOverUnseen ? resumedUnseen(pass, outage, stop.until) : outage;
}

/** The outage that a past fault belongs to: the last one, or a new one if that was over by then. */
function including(pass: Pass, last: Outage | undefined, fault: Fault): Outage {
  const { now, wall } = pass;
  if (last === undefined || pastInstantOf(pass, last.endTime ?? stamp(wall, now)) < Math.floor(fault.since))
    return begun(pass, { ...fault, atLeast: true });
  if (fault.since > instantOf(wall, last.startTime) - slackMs) return last;
  return { ...last, cause: fault.cause, startTime: stamp(wall, fault.since), atLeast: true };
}

function withStop({ wall }: Pass, open: Outage, { since, atLeast }: Fault): Outage {
  return withFields(open, {
    earlierStopSeconds: stoppedSeconds(open) || undefined,
    writesStopTime: stamp(wall, Math.max(since, instantOf(wall, open.writesResumeTime ?? open.startTime))),
    writesResumeTime: undefined,
    unitsStartTime: undefined,
    endTime: undefined,
    atLeast: atLeast || open.atLeast,
  });
}

/** Writes count as stopped only for as long as that is certain. */
function resumedUnseen({ before, wall }: Pass, open: Outage, until = 0): Outage {
  const known = [open.writesStopTime, before.outage?.detectionTime, before.transition?.startTime];
  const at = Math.max(until, ...known.map((time) => (time === undefined ? 0 : instantOf(wall, time))));
  return { ...open, writesResumeTime: stamp(wall, at), atLeast: true };
}

const isFenced = ({ primary }: NodeFacts): boolean =>
  primary !== undefined && acknowledging(primary, maxLagSeconds) < requiredReplicas(primary);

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
  if (stop !== undefined) return lacksWrites(open) ? open : withStop(pass, open ?? begun(pass, stop), stop);
  if (!verdict.settled || primary.primary === undefined) return before.outage;
  const fault = programFault(pass, primary, open);
  if (open === undefined) return fault === undefined ? before.outage : begunOrContinued(pass, fault);
  const isPromoted = before.currentPrimary !== primary.name && progress?.epoch === before.transition?.epoch;
  const promotedAt = isPromoted ? progress?.promotedAt : undefined;
  // A controller that takes a change over has had one probe already.
  const isUnseen =
    promotedAt === undefined &&
    (isBack(pass) ||
      (isPromoted && pass.previous.nodes[primary.name]?.knownRole === 'primary' && progress !== undefined));
  const resumed = isUnseen
    ? resumedUnseen(pass, open)
    : { ...open, writesResumeTime: stamp(wall, promotedAt ?? pass.begunAt) };
  const outage = lacksWrites(open) ? resumed : open;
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

const begun = ({ before, now, wall }: Pass, { cause, since, atLeast }: Fault): Outage => ({
  cause,
  ...(before.currentPrimary === undefined ? {} : { node: before.currentPrimary }),
  startTime: stamp(
    wall,
    Math.min(now, Math.max(since, pastInstantOf({ now, wall }, before.outage?.endTime ?? stamp(wall, 0)))),
  ),
  detectionTime: stamp(wall, now),
  ...(atLeast && { atLeast }),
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
  const isShutDown = nodeOf(pass, currentPrimary ?? '').isLeaving || fault.atLeast === true;
  const hasFailed = fault.cause === Reason.PutBack || (hasExited && !isShutDown);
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
  const lost = (cause: string): Fault => ({
    cause,
    since: lastAliveAt(pass, primary),
    atLeast: failedUnseen(pass, primary),
  });
  if (lostCopy(pass) !== undefined) return lost(whyLost(primary));
  if (analysis !== undefined && analysis.verdict !== 'alive' && !unproven.includes(analysis.reason))
    return lost(analysis.reason);
  // The controller lifts a write fence sooner than a trial write can show it.
  const isFirstAnswer =
    isBack(pass) || pass.now - (pass.previous.nodes[primary.name]?.redisDownSince ?? pass.now) > slackMs;
  if (isFenced(primary) && (isFirstAnswer || lacksWrites(pass.before.outage)))
    return { cause: Reason.PrimaryRefusesWrites, since: pass.now, atLeast: true };
  const block = lastingBlock(primary, pass, lacksWrites(pass.before.outage) ? 0 : briefSeconds);
  if (block === undefined) return undefined;
  const cause = block === 'pause' || block === 'failover' ? Reason.WritesPaused : Reason.PrimaryRefusesWrites;
  const since = primary.memory.writeBlock?.since ?? pass.now;
  return { cause, since, atLeast: since - (primary.memory.run?.since ?? 0) < slackMs };
}

/** A group that has lost its only copy has no analysis. */
function whyLost({ data, host }: NodeFacts): string {
  if (data !== undefined) return Reason.PrimaryRestartedStale;
  if (host.state === 'silent') return Reason.PrimaryHostDown;
  const says = processEvidence(host);
  return says === 'stopping' || says === 'stoppedCleanly' ? Reason.PrimaryStopped : Reason.PrimaryProcessDead;
}

const failedUnseen = (pass: Pass, { memory }: NodeFacts): boolean =>
  isBack(pass) ||
  (memory.redisHeardAt ?? Number.NEGATIVE_INFINITY) < (memory.redisDownSince ?? pass.now) - slackMs;

/** Replicas know better than a controller that was cut off from the primary, or was not probing when it failed. */
function lastAliveAt(pass: Pass, primary: NodeFacts): number {
  const { nodes, before, now, wall } = pass;
  const { name, memory } = primary;
  const unansweredSince = memory.redisDownSince ?? now;
  const wasAbsent = failedUnseen(pass, primary);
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
  const wasMissed = wasAbsent && contact < unansweredSince - slackMs;
  return wasMissed || contact > unansweredSince + slackMs ? contact : unansweredSince;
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
  const { transition } = status;
  const { name, host, memory } = primary;
  const wanted = wantedPrograms(pass);
  if (wanted.length === 0) return undefined;
  const [hung] = hungPrograms(pass, primary).filter(({ next }) => next !== 'doubt');
  if (hung !== undefined) return { cause: Reason.ProgramHung, since: hung.since };
  // A shutdown stops the programs before its switchover begins.
  const exits = unitsOn(host)
    .filter((unit) => primary.isLeaving && !unit.runsOnce && wanted.some((one) => one.name === unit.name))
    .map(({ endedSeconds = 0 }) => now - endedSeconds * 1000);
  if (transition !== undefined && transition.to !== name)
    return {
      cause: transition.cause,
      since: Math.min(instantOf(wall, transition.startTime), ...exits),
      atLeast: primary.isLeaving && isHostBack(pass, name),
    };
  const notRunning = { cause: Reason.UnitsNotRunning, since: now };
  if (host.state !== 'answers') {
    // Without its host, only programs that were last seen running beside this Redis process count as running.
    const wereRunning = wanted.every(
      (unit) => memory.unitRuns?.[unit.name]?.seen === 'running' && !memory.unitRuns[unit.name]?.isGated,
    );
    return open === undefined || (wereRunning && !memory.mayLackWatch) ? undefined : notRunning;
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
  // A program that was just added or released has not been interrupted, unless another node holds up its start.
  const recorded = before.nodes?.find((node) => node.name === name)?.units;
  const exited = down.find(
    (unit) =>
      recorded?.some((one) => one.name === unit.name && one.state === 'running') ?? isHostBack(pass, name),
  );
  if (exited !== undefined)
    return { ...notRunning, since: now - (exited.endedSeconds ?? 0) * 1000, atLeast: isHostBack(pass, name) };
  return conditionOf(status, 'UnitsPlaced')?.reason === Reason.UnitsNotProvedStopped ? notRunning : undefined;
}

/** Writes work and the programs run. The outage ends with the last heartbeat that is due, or else with their start. */
function recovering(pass: Pass, primary: NodeFacts, outage: Outage): Outage {
  const { unitRuns, run } = primary.memory;
  const { memory, heartbeats, now, wall } = pass;
  const began = instantOf(wall, outage.startTime);
  const resumed = instantOf(wall, outage.writesResumeTime ?? outage.startTime);
  // A new controller has not seen the start that its predecessor recorded.
  const latestStart = instantOf(wall, outage.unitsStartTime ?? stamp(wall, now));
  const isUnseen = (unit: string): boolean =>
    outage.unitsStartTime === undefined &&
    unitRuns?.[unit]?.upSince === now &&
    isHostBack(pass, primary.name);
  const startOf = (unit: string): number => {
    const age = unitsOn(primary.host).find(({ name }) => name === unit)?.startedSeconds;
    if (isUnseen(unit)) return age === undefined ? resumed : now - age * 1000;
    // Until the outcome of a slow start arrives, `upSince` is the last probe that found the program down.
    const last = pass.previous.nodes[primary.name]?.unitRuns?.[unit];
    if (last?.isGated) return now;
    const upSince = Math.min(unitRuns?.[unit]?.upSince ?? 0, latestStart);
    return last?.seen === 'down' && last.restingSince === undefined
      ? Math.max(upSince, now - (age ?? 0) * 1000)
      : upSince;
  };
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
  if (outage.unitsStartTime !== undefined) starts.push(latestStart);
  const recorded = pass.before.nodes?.find(({ name }) => name === primary.name)?.units ?? [];
  // A unit may take long to start, and a hold ends an outage only from now on.
  const wasStarting = started.some(({ name }) =>
    recorded.some((one) => one.name === name && one.state === 'starting'),
  );
  const isJustHeld = pass.held.length > (pass.before.heldUnits?.length ?? 0);
  if (wasStarting && beats.length === 0 && !isHostBack(pass, primary.name)) starts.push(now);
  // The first heartbeat that a new controller reads may be far from the program's first.
  const watchedFrom = run?.since ?? 0;
  const isBeatUnseen =
    Math.max(resumed, ...starts) < watchedFrom - slackMs &&
    beats.length > 0 &&
    beats.every((beat) => beat < watchedFrom + slackMs);
  const seenBeats = isBeatUnseen ? [] : beats;
  const running = withFields(outage, {
    unitsStartTime: starts.length === 0 ? undefined : stamp(wall, Math.max(...starts)),
    atLeast: isBeatUnseen || programs.some(({ name }) => isUnseen(name)) || outage.atLeast,
  });
  if (beats.some(Number.isNaN)) return running;
  const end = isJustHeld ? now : Math.max(resumed, ...starts, ...seenBeats);
  const { relapsed: _relapsed, ...proven } = running;
  return {
    ...(beats.length > 0 || now - end >= recoveryMs ? proven : running),
    ...(seenBeats.length === 0 ? {} : { heartbeatTime: stamp(wall, Math.max(...beats)) }),
    endTime: stamp(wall, end),
  };
}
