/** Reads from one pass why writes (`writeFault`) or programs (`programFaults`) are down, and when they stopped. */

import { leaseSecondsOf } from '../../../crd/spec/policy-spec.ts';
import type { Stop } from '../../../crd/status/sightings-status.ts';
import type { Status } from '../../../crd/status.ts';
import { isFenced } from '../../facts/closed-to-writes.ts';
import { conditionOf } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { type Memory, nodeMemory } from '../../facts/memory.ts';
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
import { slackMs } from './figures.ts';

/** The input of the downtime rules. `before` is the stored status, and `status` is the one computed in this pass. */
export interface Pass extends GroupFacts {
  readonly before: Status;
  /** The memory before this probe. */
  readonly previous: Memory;
  readonly verdict: PrimaryVerdict;
}

export interface Fault {
  readonly cause: string;
  readonly programs: readonly string[];
  /** The stop of the programs, and of the group. `writes` is set if those have stopped too. */
  readonly stop: Stop;
  readonly writes?: Stop;
  readonly isEndHidden?: boolean;
}

/** Something was down by `downAt` (ms). `workingAt` is when this controller last saw it working, if ever. */
interface Evidence {
  readonly downAt: number;
  readonly workingAt: number | undefined;
}

/** A stop that happened under the controller's eyes. */
const watchedAt = (at: number): Evidence => ({ downAt: at, workingAt: at });

/** Whether the controller has just started, or was frozen until this probe. */
export const justResumed = ({ previous, absences = [], now }: Pass): boolean =>
  Object.keys(previous.nodes).length === 0 ||
  absences.some(({ from, to }) => to - from > slackMs && now - to < slackMs);

/** True if the host was unobserved until this probe, so that what it reports now may have happened long ago. */
export const isHostBack = (pass: Pass, node: string): boolean =>
  justResumed(pass) || pass.previous.nodes[node]?.hostAnswers !== true;

export const hasHeartbeat = ({ status }: Pass, unit: string): boolean =>
  status.heartbeats?.some(({ name }) => name === unit) === true;

const storedSeenAt = (pass: Pass): number =>
  pastInstantOf(pass, pass.before.primaryLastSeen?.time ?? stamp(pass.wall, 0));

export const programNames = (pass: Pass): string[] => wantedPrograms(pass).map(({ name }) => name);

/** Without a probe from before the fault, only the last write of status tells, unless that was made during the fault. */
function stopOf(pass: Pass, { downAt, workingAt = Number.POSITIVE_INFINITY }: Evidence): Stop {
  const storedAt = storedSeenAt(pass) < downAt - slackMs ? storedSeenAt(pass) : 0;
  const seenAt = workingAt <= downAt ? workingAt : storedAt;
  const firstDownTime = stamp(pass.wall, Math.min(downAt, pass.now));
  return seenAt > 0 ? { lastWorkingTime: stamp(pass.wall, seenAt), firstDownTime } : { firstDownTime };
}

/** A program that had missed its usual heartbeats before the fault, as in a hang, has worked only until its last one. */
export function faultOf(
  pass: Pass,
  cause: string,
  programs: readonly string[],
  { downAt, workingAt }: Evidence,
): Fault {
  const lastBeats = programs.flatMap((name) => {
    const known = hasHeartbeat(pass, name) ? pass.memory.heartbeats?.[name] : undefined;
    const wasSilent =
      known?.paceMs && Math.min(known.goodAt, downAt) - known.movedAt > known.paceMs + slackMs;
    return wasSilent ? (lastBeatAt(known, undefined) ?? []) : [];
  });
  return {
    cause,
    programs,
    stop: stopOf(pass, { downAt, workingAt: workingAt && Math.min(workingAt, ...lastBeats) }),
  };
}

/** A stop of writes, and so of every program. Only their host shows that the programs had worked until then. */
export function faultOfWrites(pass: Pass, { name }: NodeFacts, cause: string, evidence: Evidence): Fault {
  const programs = programNames(pass);
  const hostAt = programs.length === 0 ? evidence.workingAt : pass.previous.nodes[name]?.hostHeardAt;
  const workingAt = hostAt && evidence.workingAt && Math.min(hostAt, evidence.workingAt);
  return { ...faultOf(pass, cause, programs, { ...evidence, workingAt }), writes: stopOf(pass, evidence) };
}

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

/** Returns why the primary accepts no writes, or undefined if it does or may. `wasDown`: they are known to be down. */
export function writeFault(pass: Pass, primary: NodeFacts, wasDown: boolean): Fault | undefined {
  const { now, wall } = pass;
  const { analysis } = pass.verdict;
  const stopped = (cause: string, evidence: Evidence): Fault => faultOfWrites(pass, primary, cause, evidence);
  const restore = activeRestore(pass.status);
  if (restore !== undefined)
    return stopped(Reason.RestoreInProgress, watchedAt(instantOf(wall, restore.stepTime)));
  if (lostCopy(pass) !== undefined) return stopped(causeOfLoss(primary), lastSignsOfLife(pass, primary));
  if (analysis !== undefined && analysis.verdict !== 'alive' && !maybeServing.includes(analysis.reason)) {
    const { downAt, workingAt } = lastSignsOfLife(pass, primary);
    // A primary that has vanished with its replicas may only be cut off. Then it serves until its lease expires.
    const hasLease =
      analysis.reason === Reason.PrimaryUnreachable &&
      primary.redis.state === 'silent' &&
      hasWatchdog(primary);
    const expiresAt = downAt + (hasLease ? leaseSecondsOf(pass.spec) * 1000 : 0);
    const mayServe = expiresAt > now && !wasDown && pass.status.transition === undefined;
    return mayServe ? undefined : stopped(analysis.reason, { downAt: expiresAt, workingAt });
  }
  const { redisHeardAt, redisDownSince = now } = nodeMemory(pass.previous, primary.name);
  const sinceLastProbe = { downAt: now, workingAt: redisHeardAt };
  if (primary.data?.isShuttingDown) return stopped(Reason.PrimaryStopped, sinceLastProbe);
  // After a gap or in an outage, check `min-replicas-to-write`: a write fence is lifted before a write trial sees it.
  if (isFenced(primary.data) && (wasDown || justResumed(pass) || now - redisDownSince > slackMs))
    return stopped(Reason.PrimaryRefusesWrites, sinceLastProbe);
  const block = lastingBlock(primary, pass, wasDown ? 0 : briefBlockSeconds);
  // A write trial is reported one probe late, while INFO shows at once when a disk fails and recovers.
  const { writeBlock, diskFailingSince, run } = primary.memory;
  if (block === undefined || (block === 'disk' && diskFailingSince === undefined)) return undefined;
  const cause = block === 'pause' || block === 'failover' ? Reason.WritesPaused : Reason.PrimaryRefusesWrites;
  const reportedAt = writeBlock?.since ?? now;
  const failingSince = (block === 'disk' ? diskFailingSince : undefined) ?? reportedAt;
  const since = reportedAt - failingSince < diskTrialMs ? failingSince : reportedAt;
  // The first probes of a process may find a block of any age.
  return stopped(cause, {
    downAt: since,
    workingAt: since - (run?.since ?? 0) < slackMs ? undefined : since,
  });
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
 * A failed primary stopped between its last reply and the first probe without one. Its replicas' last contact counts
 * instead if it is clearly later (only the controller was cut off), or if it falls into a gap between those probes.
 */
export function lastSignsOfLife(pass: Pass, { name, memory }: NodeFacts): Evidence {
  const downAt = memory.redisDownSince ?? pass.now;
  const { redisHeardAt } = nodeMemory(pass.previous, name);
  const workingAt = redisHeardAt && Math.min(redisHeardAt, downAt);
  const hasGap = downAt - (workingAt ?? 0) > slackMs;
  const contacts = pass.nodes.flatMap(({ follows, replica, memory: { heard } }) => {
    const unheardSeconds = replica?.linkDownSeconds ?? replica?.lastIoSeconds;
    if (follows !== name || unheardSeconds === undefined) return [];
    return (hasGap ? undefined : heard?.at) ?? pass.now - unheardSeconds * 1000;
  });
  if (contacts.length === 0) return { downAt, workingAt };
  const contact = Math.max(...contacts, workingAt ?? 0, storedSeenAt(pass));
  if (contact > downAt + slackMs) return watchedAt(contact);
  return { downAt: hasGap && contact < downAt - slackMs ? contact : downAt, workingAt };
}

/** Returns why programs are down although the primary accepts writes. `isOpen`: an outage has begun already. */
export function programFaults(pass: Pass, primary: NodeFacts, isOpen: boolean): Fault[] {
  const { transition } = pass.status;
  const programs = programNames(pass);
  if (programs.length === 0) return [];
  const units = unitsOn(primary.host).filter(({ name, runsOnce }) => !runsOnce && programs.includes(name));
  // `doubt` marks a program that has never written a heartbeat, so its silence shows no hang.
  const hung = hungPrograms(pass, primary).filter(({ next }) => next !== 'doubt');
  const hangs = hung.map((one) => faultOf(pass, Reason.ProgramHung, [one.name], hangOf(pass, one)));
  if (transition === undefined || transition.to === primary.name) {
    const down = units.filter((unit) => isDown(pass, primary, unit, isOpen));
    return [...hangs, ...down.flatMap((unit) => unitFault(pass, primary, unit, isOpen) ?? [])];
  }
  // A change away from this primary is downtime from its start, or from the earlier exits if a shutdown led to it.
  const startAt = instantOf(pass.wall, transition.startTime);
  const evidence = primary.isLeaving ? exitOf(pass, primary, units, startAt) : watchedAt(startAt);
  const isEndHidden = loadingPrograms(pass, nodeOf(pass, transition.to)).some(
    (unit) => !hasHeartbeat(pass, unit),
  );
  return [...hangs, { ...faultOf(pass, transition.cause, programs, evidence), isEndHidden }];
}

/**
 * A hang counts from the last heartbeat, if the controller saw that appear and has watched since. Otherwise the hang
 * is certain only from the start of its timer, with a new controller or after a gap in the readings.
 */
function hangOf({ memory }: Pass, { name, since }: HungProgram): Evidence {
  const known = memory.heartbeats?.[name];
  const beatAt = known && lastBeatAt(known, undefined);
  const workingAt = beatAt && Math.min(beatAt, since);
  const wasWatched = known?.beatenAt !== undefined && known.movedAt - known.beatenAt < slackMs;
  return wasWatched && workingAt ? watchedAt(workingAt) : { downAt: since, workingAt };
}

/** A unit opens an outage only if it was running before, or must wait because it may still run on another node. */
function unitFault(pass: Pass, primary: NodeFacts, unit: UnitView, isOpen: boolean): Fault | undefined {
  const { before, status, now } = pass;
  const stopped = (evidence: Evidence): Fault => faultOf(pass, Reason.UnitsNotRunning, [unit.name], evidence);
  if (isOpen || before.currentPrimary !== primary.name) return stopped(watchedAt(now));
  const recorded = before.nodes?.find(({ name }) => name === primary.name)?.units;
  const wasRunning = recorded?.some(({ name, state }) => name === unit.name && state === 'running');
  if (wasRunning ?? isHostBack(pass, primary.name)) return stopped(exitOf(pass, primary, [unit], now));
  const mustWait = conditionOf(status, 'UnitsPlaced')?.reason === Reason.UnitsNotProvedStopped;
  return mustWait ? stopped(watchedAt(now)) : undefined;
}

function isDown(pass: Pass, primary: NodeFacts, unit: UnitView, isOpen: boolean): boolean {
  const { name, state } = unit;
  const { upSince = pass.now, exitedWith } = primary.memory.unitRuns?.[name] ?? {};
  const standing = standingOf(primary, name, pass.now);
  // A program that runs again opens no outage, but ends one only once it has stayed up. So does a warm one that has
  // exited before its gate here, unless it has read the gate since.
  const mayFailAgain =
    standing === 'unproven' ||
    (failedLoads(pass.status, primary.name).includes(name) && pass.now - upSince < recoveryMs);
  return (
    (state !== 'running' && !isResting(primary.memory, name)) ||
    isBehindGate(unit) ||
    standing === 'failing' ||
    (exitedWith !== undefined && hasHeartbeat(pass, name)) ||
    (isOpen ? mayFailAgain : wasRestarted(pass, primary, name))
  );
}

/** Detects a restart between two probes: a program that has written heartbeats has a new process, with none yet. */
function wasRestarted(pass: Pass, primary: NodeFacts, unit: string): boolean {
  const writer = pass.before.heartbeats?.find(({ name }) => name === unit)?.writer;
  const run = primary.memory.unitRuns?.[unit];
  if (writer === undefined || run?.mainPid === undefined || run.upSince !== pass.now) return false;
  return startedUpProcess(pass, primary, unit) === undefined;
}

/** The first exit among the units, and no later than `latestAt` (ms). */
function exitOf(
  pass: Pass,
  { name, isLeaving }: NodeFacts,
  units: readonly UnitView[],
  latestAt: number,
): Evidence {
  const probedAt = pass.previous.nodes[name]?.hostHeardAt;
  const wasWatched = !isHostBack(pass, name);
  const exits = units.flatMap(({ endedSeconds, state }) => {
    if (endedSeconds !== undefined) return pass.now - endedSeconds * 1000;
    // systemd forgets a unit that a shutdown has stopped, so then the previous probe counts.
    return isLeaving && state !== 'running' && wasWatched ? (probedAt ?? []) : [];
  });
  const downAt = Math.min(latestAt, ...exits);
  return { downAt, workingAt: wasWatched ? downAt : probedAt };
}
