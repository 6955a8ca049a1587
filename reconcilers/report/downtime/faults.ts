/** Detects downtime in one pass: why writes (`writeFault`) or programs (`programFault`) are stopped, and since when. */

import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Status } from '../../../crd/status.ts';
import { isFenced } from '../../facts/closed-to-writes.ts';
import { conditionOf } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import type { Memory } from '../../facts/memory.ts';
import { isBehindGate, type UnitView, unitsOn } from '../../facts/observation.ts';
import { processEvidence } from '../../facts/process-evidence.ts';
import { failedLoads } from '../../facts/programs/gate-proofs.ts';
import { lastBeatAt } from '../../facts/programs/heartbeat.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { loadingPrograms } from '../../facts/programs/loading.ts';
import { standingOf } from '../../facts/programs/unit-failures.ts';
import { isResting, recoveryMs } from '../../facts/programs/unit-run.ts';
import { diskTrialMs } from '../../facts/replication/could-reconnect.ts';
import { activeRestore } from '../../facts/replication/restoring.ts';
import { instantOf, pastInstantOf, stamp } from '../../facts/time/wall-clock.ts';
import { hasWatchdog } from '../../fencing/lease.ts';
import { briefBlockSeconds } from '../../findings/redis-limits.ts';
import { lastingBlock } from '../../primary/blocked-writes.ts';
import type { PrimaryVerdict } from '../../primary/decide-primary.ts';
import { type HungProgram, hungPrograms, startedUpProcess } from '../../primary/hung-programs.ts';
import { Reason } from '../../reasons.ts';
import { lostCopy } from '../../restore/only-copy.ts';
import { phaseOf } from './phase.ts';

/** The input of the downtime rules. `before` is the stored status, and `status` is the one computed in this pass. */
export interface Pass extends GroupFacts {
  readonly before: Status;
  /** The memory before this probe. */
  readonly previous: Memory;
  readonly verdict: PrimaryVerdict;
}

/** What stopped writes or programs, and when (ms). */
export interface Fault {
  readonly cause: string;
  readonly since: number;
  /** True if the fault may have begun before `since`, so that the downtime is a lower bound. */
  readonly atLeast?: boolean;
  /** True if nothing will show when the programs work again. */
  readonly isEndHidden?: boolean;
}

export const lacksWrites = (outage: Outage | undefined): boolean =>
  outage !== undefined && phaseOf(outage) === 'writesStopped';

/**
 * Times (ms) that differ by less count as the same: a replica counts in whole seconds, and probes are a second apart.
 */
export const slackMs = 2_000;

/** Whether the controller has just started, or was frozen until this probe. */
export const justResumed = ({ previous, absences = [], now }: Pass): boolean =>
  Object.keys(previous.nodes).length === 0 ||
  absences.some(({ from, to }) => to - from > slackMs && now - to < slackMs);

/** True if probes may have missed an event: the controller just resumed, or `probedAt` is well after the last reply. */
const hasGap = (pass: Pass, heardAt = Number.NEGATIVE_INFINITY, probedAt = pass.now): boolean =>
  justResumed(pass) || probedAt - heardAt > slackMs;

/** True if the host was unobserved until this probe, so that what it reports now may have happened long ago. */
export const isHostBack = (pass: Pass, node: string): boolean =>
  justResumed(pass) || pass.previous.nodes[node]?.hostAnswers !== true;

/**
 * These reasons count as no downtime: the primary may be serving its clients, although the controller cannot use it.
 */
const maybeServing: readonly string[] = [
  Reason.PrimaryNotAnswering,
  Reason.PrimaryIsolatedFromController,
  Reason.PrimaryUnauthorised,
  Reason.PrimaryUnusable,
  Reason.PrimaryUnverified,
];

/** True if the primary's disk fails, and it is too early to tell whether Redis refuses writes for that. */
export const mayRefuseForDisk = ({ now }: Pass, { memory: { diskFailingSince } }: NodeFacts): boolean =>
  diskFailingSince !== undefined && now - diskFailingSince < diskTrialMs;

/** Returns why the primary accepts no writes, or undefined if it does or may. */
export function writeFault(pass: Pass, primary: NodeFacts): Fault | undefined {
  const { analysis } = pass.verdict;
  const restore = activeRestore(pass.status);
  if (restore !== undefined)
    return { cause: Reason.RestoreInProgress, since: instantOf(pass.wall, restore.stepTime) };
  const { hostHeardAt, redisHeardAt, redisDownSince } = primary.memory;
  const replyTimes = wantedPrograms(pass).length > 0 ? [redisHeardAt, hostHeardAt] : [redisHeardAt];
  // No replica can confirm that it stopped. `withoutLastLease` makes a lower bound of its downtime.
  const hasVanished =
    analysis?.reason === Reason.PrimaryUnreachable &&
    primary.redis.state === 'silent' &&
    hasWatchdog(primary);
  const atLeast = hasVanished || replyTimes.some((heardAt) => hasGap(pass, heardAt, redisDownSince));
  const lossFault = (cause: string): Fault => ({ cause, since: lastAliveAt(pass, primary), atLeast });
  if (lostCopy(pass) !== undefined) return lossFault(causeOfLoss(primary));
  if (analysis !== undefined && analysis.verdict !== 'alive' && !maybeServing.includes(analysis.reason))
    return lossFault(analysis.reason);
  if (primary.data?.isShuttingDown) return { cause: Reason.PrimaryStopped, since: pass.now, atLeast };
  // After a gap or in an outage, check `min-replicas-to-write`: a write fence is lifted before a write trial sees it.
  const isBackAfterGap = hasGap(pass, pass.previous.nodes[primary.name]?.redisDownSince ?? pass.now);
  if (isFenced(primary.data) && (isBackAfterGap || lacksWrites(pass.before.outage)))
    return { cause: Reason.PrimaryRefusesWrites, since: pass.now, atLeast: true };
  const block = lastingBlock(primary, pass, lacksWrites(pass.before.outage) ? 0 : briefBlockSeconds);
  // A write trial is reported one probe late, while INFO shows at once when a disk fails and recovers.
  const { writeBlock, diskFailingSince } = primary.memory;
  if (block === undefined || (block === 'disk' && diskFailingSince === undefined)) return undefined;
  const cause = block === 'pause' || block === 'failover' ? Reason.WritesPaused : Reason.PrimaryRefusesWrites;
  const reportedAt = writeBlock?.since ?? pass.now;
  const failingSince = (block === 'disk' ? diskFailingSince : undefined) ?? reportedAt;
  const since = reportedAt - failingSince < diskTrialMs ? failingSince : reportedAt;
  return { cause, since, atLeast: since - (primary.memory.run?.since ?? 0) < slackMs };
}

/** Returns the cause when a primary that a restore left without a replica fails. The verdict has no analysis then. */
function causeOfLoss({ data, host }: NodeFacts): string {
  if (data !== undefined) return Reason.PrimaryRestartedStale;
  if (host.state === 'silent') return Reason.PrimaryHostDown;
  const evidence = processEvidence(host);
  return evidence === 'stopping' || evidence === 'stoppedCleanly'
    ? Reason.PrimaryStopped
    : Reason.PrimaryProcessDead;
}

/**
 * Estimates when (ms) a failed primary stopped serving: normally, when it stopped answering probes. Its replicas' last
 * contact wins if clearly later (only the controller was cut off), or if clearly earlier and probes had a gap.
 */
export function lastAliveAt(pass: Pass, primary: NodeFacts): number {
  const { nodes, before, now, wall } = pass;
  const { name, memory } = primary;
  const unansweredSince = memory.redisDownSince ?? now;
  const hadProbeGap = hasGap(pass, memory.redisHeardAt, unansweredSince);
  const contacts = nodes.flatMap(({ follows, replica, memory: { heard } }) => {
    const unheardSeconds = replica?.linkDownSeconds ?? replica?.lastIoSeconds;
    if (follows !== name || unheardSeconds === undefined) return [];
    return (hadProbeGap ? undefined : heard?.at) ?? now - unheardSeconds * 1000;
  });
  if (contacts.length === 0) return unansweredSince;
  const contact = Math.max(
    ...contacts,
    pastInstantOf({ now, wall }, before.primaryLastSeen?.time ?? stamp(wall, 0)),
  );
  const diedInGap = hadProbeGap && contact < unansweredSince - slackMs;
  return diedInGap || contact > unansweredSince + slackMs ? contact : unansweredSince;
}

export const hasHeartbeat = ({ status }: Pass, unit: string): boolean =>
  status.heartbeats?.some(({ name }) => name === unit) === true;

/** True if a program without a heartbeat has failed on the node since `time`. The others' say nothing of it. */
export function hasFailedUnconfirmed(pass: Pass, { memory }: NodeFacts, time: string): boolean {
  const failedAt = (unit: string): number =>
    Math.max(memory.unitRuns?.[unit]?.failedAt ?? 0, memory.unitFailures?.[unit]?.at ?? 0);
  return wantedPrograms(pass).some(
    ({ name }) => !hasHeartbeat(pass, name) && failedAt(name) >= instantOf(pass.wall, time),
  );
}

/** True if a warm program still loads on the node, and only a heartbeat could show when it has finished. */
const loadsUnseen = (pass: Pass, node: string): boolean =>
  loadingPrograms(pass, nodeOf(pass, node)).some((unit) => !hasHeartbeat(pass, unit));

/** Detects a restart between two probes: a program that has written heartbeats has a new process, with none yet. */
function wasRestarted(pass: Pass, primary: NodeFacts, unit: string): boolean {
  const writer = pass.before.heartbeats?.find(({ name }) => name === unit)?.writer;
  const run = primary.memory.unitRuns?.[unit];
  if (writer === undefined || run?.mainPid === undefined || run.upSince !== pass.now) return false;
  return startedUpProcess(pass, primary, unit) === undefined;
}

/** When (ms) the unit exited. systemd forgets a unit that a shutdown has stopped, so then the previous probe counts. */
function exitedAt(pass: Pass, { name, isLeaving }: NodeFacts, { endedSeconds, state }: UnitView): number {
  if (endedSeconds !== undefined) return pass.now - endedSeconds * 1000;
  const isForgotten = isLeaving && state !== 'running' && !isHostBack(pass, name);
  return isForgotten ? (pass.previous.nodes[name]?.hostHeardAt ?? pass.now) : pass.now;
}

/**
 * Dates a hang by the last heartbeat, if the controller saw that appear and has watched since. Otherwise the hang's
 * timer began later, with a new controller or after a gap in the readings, and gives only a lower bound.
 */
function hangFault({ memory }: Pass, { name, since }: HungProgram): Fault {
  const known = memory.heartbeats?.[name];
  const wasWatched = known?.beatenAt !== undefined && known.movedAt - known.beatenAt < slackMs;
  const beatAt = wasWatched ? lastBeatAt(known, undefined) : undefined;
  return {
    cause: Reason.ProgramHung,
    since: Math.min(since, beatAt ?? since),
    atLeast: beatAt === undefined,
  };
}

/** Returns why the programs are down although the primary accepts writes, or undefined if they work. */
export function programFault(pass: Pass, primary: NodeFacts, open: Outage | undefined): Fault | undefined {
  const { before, status, now, wall } = pass;
  const { transition } = status;
  const { name, host, memory } = primary;
  const wanted = wantedPrograms(pass);
  if (wanted.length === 0) return undefined;
  // `doubt` marks a program that has never written a heartbeat, so its silence shows no hang.
  const [hung] = hungPrograms(pass, primary).filter(({ next }) => next !== 'doubt');
  if (hung !== undefined) return hangFault(pass, hung);
  // A change away from this primary is downtime from its start, or from the earlier exits if a shutdown led to it.
  const exits = unitsOn(host)
    .filter((unit) => primary.isLeaving && !unit.runsOnce && wanted.some((one) => one.name === unit.name))
    .map((unit) => exitedAt(pass, primary, unit));
  if (transition !== undefined && transition.to !== name)
    return {
      cause: transition.cause,
      since: Math.min(instantOf(wall, transition.startTime), ...exits),
      atLeast: (primary.isLeaving && isHostBack(pass, name)) || loadsUnseen(pass, transition.to),
      isEndHidden: loadsUnseen(pass, transition.to),
    };
  const notRunning = { cause: Reason.UnitsNotRunning, since: now };
  if (host.state !== 'answers') {
    // Without the host, open no outage. Let one end only if all programs were last seen running, and nothing
    // can have stopped them since: neither a reboot nor a watchdog.
    const wereRunning = wanted.every(
      (unit) => memory.unitRuns?.[unit.name]?.seen === 'running' && !memory.unitRuns[unit.name]?.isGated,
    );
    const isSameRedis = before.internal?.primaryRun?.runId === primary.data?.runId;
    return open === undefined || (wereRunning && isSameRedis && !hasWatchdog(primary))
      ? undefined
      : notRunning;
  }
  // A program that runs again opens no outage, but ends one only once it has stayed up.
  const downStandings = open === undefined ? ['failing'] : ['failing', 'unproven'];
  // So does a warm one that has exited before its gate here, unless it has read the gate since.
  const mayFailAgain = (unit: string): boolean =>
    open !== undefined &&
    failedLoads(status, name).includes(unit) &&
    now - (memory.unitRuns?.[unit]?.upSince ?? now) < recoveryMs;
  const isDown = (unit: UnitView): boolean =>
    mayFailAgain(unit.name) ||
    (unit.state !== 'running' && !isResting(memory, unit.name)) ||
    isBehindGate(unit) ||
    downStandings.includes(standingOf(primary, unit.name, now)) ||
    (memory.unitRuns?.[unit.name]?.exitedWith !== undefined && hasHeartbeat(pass, unit.name));
  const downUnits = host.units.filter(
    (unit) =>
      wanted.some((one) => one.name === unit.name) &&
      unit.runsOnce !== true &&
      (isDown(unit) || (open === undefined && wasRestarted(pass, primary, unit.name))),
  );
  if (downUnits.length === 0) return undefined;
  if (open !== undefined || before.currentPrimary !== name) return notRunning;
  // Open an outage only if a program was running before, or must wait because it may still run on another node.
  const recordedUnits = before.nodes?.find((node) => node.name === name)?.units;
  const exited = downUnits.find(
    (unit) =>
      recordedUnits?.some((one) => one.name === unit.name && one.state === 'running') ??
      isHostBack(pass, name),
  );
  if (exited !== undefined)
    return { ...notRunning, since: exitedAt(pass, primary, exited), atLeast: isHostBack(pass, name) };
  return conditionOf(status, 'UnitsPlaced')?.reason === Reason.UnitsNotProvedStopped ? notRunning : undefined;
}
