/**
 * Decides when an outage has ended: writes have resumed, each program has started, and its heartbeat has
 * confirmed that.
 */
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { unitsOn } from '../../facts/observation.ts';
import { isUnreadable, lastBeatAt, sharedSource } from '../../facts/programs/heartbeat.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { standingOf } from '../../facts/programs/unit-failures.ts';
import { recoveryMs } from '../../facts/programs/unit-run.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { Reason } from '../../reasons.ts';
import { hasFailedUnconfirmed, hasHeartbeat, isHostBack, type Pass, slackMs } from './faults.ts';

/** A pass that finds no fault during an outage. The times (ms) are those that the outage has recorded so far. */
interface Recovery extends Pass {
  readonly primary: NodeFacts;
  readonly outage: Outage;
  readonly beganAt: number;
  readonly resumedAt: number;
  readonly startedAt: number | undefined;
}

type Program = ReturnType<typeof wantedPrograms>[number];

/** Records when the programs started, and ends the outage once no heartbeat is awaited any more. */
export function withRecovery(pass: Pass, primary: NodeFacts, outage: Outage): Outage {
  const { startTime, writesResumeTime = startTime, unitsStartTime } = outage;
  const at = (time: string): number => instantOf(pass.wall, time);
  const startedAt = unitsStartTime === undefined ? undefined : at(unitsStartTime);
  const times = { beganAt: at(startTime), resumedAt: at(writesResumeTime), startedAt };
  const recovery = { ...pass, ...times, primary, outage };
  const programs = wantedPrograms(pass);
  const starts = [startedAt, ...programs.map((one) => restartOf(recovery, one))].filter(
    (one) => one !== undefined,
  );
  const started = withFields(outage, {
    unitsStartTime: starts.length === 0 ? undefined : stamp(pass.wall, Math.max(...starts)),
    atLeast: programs.some((one) => isStartUnseen(recovery, one)) || outage.atLeast,
  });
  const beats = programs
    .filter((one) => needsHeartbeat(recovery, one))
    .map((one) => newBeatOf(recovery, one, started.atLeast));
  if (!beats.every((beat) => beat !== undefined)) return started;
  return withEnd(recovery, started, Math.max(times.resumedAt, ...starts), beats);
}

/** Ends the outage with its last heartbeat, or else at `backAt` (ms), when writes and units were back. */
function withEnd(recovery: Recovery, outage: Outage, backAt: number, beats: readonly number[]): Outage {
  const { primary, held, before, previous, now, wall } = recovery;
  const lastBeat = Math.max(...beats);
  // If the group was back before this controller first saw Redis, the first heartbeats it reads do not date the end.
  const observedFrom = primary.memory.run?.since ?? 0;
  const isEndUnseen =
    beats.length > 0 && backAt < observedFrom - slackMs && lastBeat < observedFrom + slackMs;
  // Nor do they if the outage was kept open until now, to see whether a failed program stays up.
  const memory = previous.nodes[primary.name];
  const wasWatched = wantedPrograms(recovery).some(
    ({ name }) => memory && standingOf({ memory }, name, memory.hostHeardAt ?? now) !== 'fine',
  );
  const isConfirmed = beats.length > 0 && !hasFailedUnconfirmed(recovery, primary, outage.startTime);
  const beatAt = !isConfirmed || isEndUnseen || wasWatched ? undefined : Math.max(backAt, lastBeat);
  // A program that an operator has just stopped on purpose (`hold`) is no longer a fault, but it was down until now.
  const end = held.length > (before.heldUnits?.length ?? 0) ? now : (beatAt ?? backAt);
  return withFields(outage, {
    atLeast: isEndUnseen || outage.atLeast,
    // A program that exited again soon after its start is proven to work by a heartbeat, or by staying up.
    relapsed: isConfirmed || now - end >= recoveryMs ? undefined : outage.relapsed,
    heartbeatTime: beatAt === undefined ? outage.heartbeatTime : stamp(wall, beatAt),
    endTime: stamp(wall, end),
  });
}

/** When (ms) the program began to work again, as far as its unit shows. undefined: it has run throughout the outage. */
function restartOf(recovery: Recovery, program: Program): number | undefined {
  const { before, primary, beganAt, now } = recovery;
  const start = startOf(recovery, program);
  if (start < beganAt) return undefined;
  const { units = [] } = before.nodes?.find(({ name }) => name === primary.name) ?? {};
  const wasStarting = units.some(({ name, state }) => name === program.name && state === 'starting');
  // With no heartbeat to go by, a unit that reports its readiness has done so only since the last probe.
  const isJustReady =
    wasStarting && !isHostBack(recovery, primary.name) && !needsHeartbeat(recovery, program);
  return isJustReady ? now : start;
}

/** True if the program was already running when its host came back into sight. */
const isStartUnseen = (recovery: Recovery, { name }: Program): boolean =>
  recovery.startedAt === undefined &&
  recovery.primary.memory.unitRuns?.[name]?.upSince === recovery.now &&
  isHostBack(recovery, recovery.primary.name);

/** When (ms) the program's process started or, if it is warm, when its gate opened. */
function startOf(recovery: Recovery, program: Program): number {
  const { primary, previous, outage, resumedAt, now, startedAt = now } = recovery;
  const { startedSeconds, gate } = unitsOn(primary.host).find(({ name }) => name === program.name) ?? {};
  const processAt = startedSeconds === undefined ? undefined : now - startedSeconds * 1000;
  if (isStartUnseen(recovery, program)) return processAt ?? resumedAt;
  const lastRun = previous.nodes[primary.name]?.unitRuns?.[program.name];
  if (lastRun?.isGated) return now;
  // A new controller's `upSince` is just its own first probe, so the recorded start is an upper limit.
  const upSince = Math.min(primary.memory.unitRuns?.[program.name]?.upSince ?? 0, startedAt);
  // Until a slow start returns, `upSince` is the last probe that found the program down.
  if (lastRun?.seen === 'down' && lastRun.restingSince === undefined)
    return Math.max(upSince, processAt ?? now);
  // A stop of writes need not touch a program. Only the age of its process shows a new controller that it did
  // not. That age is misleading if a gate has opened since.
  const hasOpenedGate =
    gate !== undefined && (outage.node !== primary.name || primary.memory.unitStarts !== undefined);
  const mayHaveRun = outage.writesStopTime !== undefined && !hasOpenedGate;
  return mayHaveRun ? Math.min(upSince, processAt ?? now) : upSince;
}

/** Whether the outage lasts until the program's next heartbeat: it was affected, and that heartbeat can be expected. */
function needsHeartbeat(recovery: Recovery, program: Program): boolean {
  const { outage, memory, beganAt, resumedAt, startedAt, now } = recovery;
  const { name, heartbeat } = program;
  const isRestarted = startOf(recovery, program) >= beganAt;
  const isAffected =
    isRestarted || outage.writesStopTime !== undefined || outage.cause === Reason.ProgramHung;
  if (!isAffected || heartbeat === undefined || !hasHeartbeat(recovery, name)) return false;
  const { goodAt = now } = memory.heartbeats?.[name] ?? {};
  if (isUnreadable({ goodAt }, heartbeat, beganAt)) return false;
  // A source that was readable until the outage may have failed with the writes, so it has time from when they resumed.
  if (isUnreadable({ goodAt: Math.max(goodAt, resumedAt) }, heartbeat, now)) return false;
  // A Redis key without a timestamp reads as age 0. The old process may have left it, so it confirms no new start.
  const view = readingOf(recovery, program);
  const isUndated = heartbeat.redis !== undefined && view !== undefined && view.beatAt === view.readAt;
  return !(isUndated && isRestarted && startedAt === undefined);
}

const readingOf = ({ reports }: Pass, { name }: Program) =>
  reports.heartbeats?.find(({ unit }) => unit === name);

/**
 * The time (ms) of a heartbeat that the program wrote after its start and the resumption of writes, if there
 * is one. It need not be the first, so a lower bound takes the last reading without it.
 */
function newBeatOf(recovery: Recovery, program: Program, atLeast = false): number | undefined {
  const { memory, primary, outage, beganAt, resumedAt } = recovery;
  const known = memory.heartbeats?.[program.name];
  const view = readingOf(recovery, program);
  const beat = known && lastBeatAt(known, view);
  // A quick program writes before its start has returned, and before a probe has seen writes resume.
  const start = startOf(recovery, program);
  const { at = 0, sentAt = at } = primary.memory.unitStarts ?? {};
  const earliest = Math.max(beganAt, resumedAt - slackMs, start <= at ? Math.min(start, sentAt) : start);
  // A slow reading leaves in doubt whether the beat came before the start. But the stopped process wrote no
  // file and served no page on another node.
  const isOnNode = program.heartbeat && sharedSource(program.name, program.heartbeat) === program.name;
  const doubtMs = outage.node !== primary.name && isOnNode ? (view?.tookMs ?? 0) : 0;
  if (beat === undefined || beat + doubtMs <= earliest) return undefined;
  return atLeast ? Math.min(beat, known?.writtenAfter ?? earliest) : beat;
}
