/** Enters into the sightings what works again: first writes, then each program, and with the last of them the group. */
import type { UnitSpec } from '../../../crd/spec/unit-spec.ts';
import type { Program, Resume, Sightings, Stop } from '../../../crd/status/sightings-status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { unitsOn } from '../../facts/observation.ts';
import { isUnreadable, lastBeatAt, sharedSource } from '../../facts/programs/heartbeat.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { standingOf } from '../../facts/programs/unit-failures.ts';
import { recoveryMs } from '../../facts/programs/unit-run.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { Reason } from '../../reasons.ts';
import { hasHeartbeat, isHostBack, type Pass } from './faults.ts';
import { lacksWrites, lastResume, resumeTime, slackMs } from './figures.ts';

/** A pass during an outage. */
export interface Recovery extends Pass {
  readonly primary: NodeFacts;
  readonly sightings: Sightings;
}

/** A return after `stop` between two instants (ms), or at one. */
function resumeOf({ wall }: Pass, stop: Stop, downAt: number, workingAt = downAt): Resume {
  const lastDownAt = Math.max(downAt, instantOf(wall, stop.firstDownTime));
  return {
    lastDownTime: stamp(wall, lastDownAt),
    workingAgainTime: stamp(wall, Math.max(lastDownAt, workingAt)),
  };
}

/** Writes resumed at our promotion, or else between the last probe that showed the fault and our lift or this probe. */
export function writesResume({ primary, ...pass }: Recovery, stop: Stop): Resume {
  const { before, memory, begunAt, wall } = pass;
  // Read from memory, because `pass.progress` is undefined once the change of primary has completed.
  const { epoch, promotedAt } = memory.progress ?? {};
  if (
    promotedAt !== undefined &&
    before.currentPrimary !== primary.name &&
    epoch === before.transition?.epoch
  )
    return resumeOf(pass, stop, promotedAt);
  // A new controller knows only when status showed the fault.
  const stored = lacksWrites(before.outage)
    ? [before.outage?.detectionTime, before.transition?.startTime]
    : [];
  const storedAt = [stop.firstDownTime, ...stored].map((time) => (time ? instantOf(wall, time) : 0));
  const downAt = Math.max(memory.writesDownAt ?? 0, ...storedAt);
  const { openedAt = 0, run } = primary.memory;
  return resumeOf(pass, stop, downAt, openedAt >= Math.max(downAt, run?.since ?? 0) ? openedAt : begunAt);
}

const writesResumes = ({ writes }: Sightings): Resume[] => (writes?.state === 'Back' ? [writes.resume] : []);

/** Advances each program that is not among the `faulty`, and ends the outage once all are back. */
export function withProgramsBack(recovery: Recovery, faulty: readonly string[]): Sightings {
  const { sightings, now, wall } = recovery;
  const { group, relapsed } = sightings;
  const programs = (sightings.programs ?? []).map((one) =>
    faulty.includes(one.name) ? one : advanced(recovery, downIfCrashed(recovery, one)),
  );
  if (!programs.every((one) => one.state === 'Back')) return { ...sightings, programs };
  const resumes = [...writesResumes(sightings), ...programs.map((one) => one.resume)];
  const resume = lastResume([resumeOf(recovery, group.stop, 0), ...resumes]);
  // Once a program without a heartbeat has failed, those of the others do not show that the programs work.
  const isInDoubt = programs.some(
    ({ name, stop }) =>
      !hasHeartbeat(recovery, name) && failedAt(recovery, name) >= instantOf(wall, stop.firstDownTime),
  );
  // A program that exited again soon after its start is proven to work by a heartbeat, or by staying up.
  const isProven =
    programs.every((one) => one.isConfirmed || !one.isRestarted) ||
    now - instantOf(wall, resumeTime(resume)) >= recoveryMs;
  return withFields(sightings, {
    group: { state: 'Back', stop: group.stop, resume },
    programs: isInDoubt ? programs.map((one) => withFields(one, { isConfirmed: undefined })) : programs,
    relapsed: isProven ? undefined : relapsed,
  });
}

const failedAt = ({ primary: { memory } }: Recovery, unit: string): number =>
  Math.max(memory.unitRuns?.[unit]?.failedAt ?? 0, memory.unitFailures?.[unit]?.at ?? 0);

/** A supervisor may restart a program between two probes. Then its new start counts. */
const downIfCrashed = ({ primary, now }: Recovery, program: Program): Program =>
  primary.memory.unitRuns?.[program.name]?.failedAt === now
    ? { name: program.name, state: 'Down', stop: program.stop }
    : program;

function advanced(recovery: Recovery, program: Program): Program {
  if (program.state === 'Back') return program;
  const { primary, previous, now } = recovery;
  const { name, stop } = program;
  const spec = wantedPrograms(recovery).find((one) => one.name === name);
  if (spec === undefined) {
    // A program that an operator has stopped on purpose is no longer a fault, but it was down until then.
    const resume = resumeOf(recovery, stop, isHostBack(recovery, primary.name) ? 0 : now, now);
    return { name, state: 'Back', stop, start: resume, resume };
  }
  const started = program.state === 'Down' ? withStart(recovery, spec, stop) : program;
  const unconfirmed = { ...started, state: 'Back', resume: started.start } as const;
  if (!awaitsHeartbeat(recovery, spec, started)) return unconfirmed;
  // A Redis key without a timestamp reads as age 0. The old process may have left it, so it confirms no new start.
  const view = readingOf(recovery, name);
  const isUndated = spec.heartbeat?.redis !== undefined && view !== undefined && view.beatAt === view.readAt;
  if (isUndated && started.isRestarted && program.state === 'Down') return unconfirmed;
  const resume = firstBeat(recovery, spec, started);
  if (resume === undefined) return started;
  // If the outage was kept open until now to see whether the program stays up, this heartbeat is not its first.
  const memory = previous.nodes[primary.name];
  const wasOnTrial = memory && standingOf({ memory }, name, memory.hostHeardAt ?? now) !== 'fine';
  return wasOnTrial ? unconfirmed : { ...unconfirmed, resume, isConfirmed: true };
}

type Started = Extract<Program, { state: 'Started' }>;

function withStart(recovery: Recovery, spec: UnitSpec, stop: Stop): Started {
  const { primary, now, wall } = recovery;
  const { name } = spec;
  const { startedSeconds } = unitsOn(primary.host).find((unit) => unit.name === name) ?? {};
  const processAt = startedSeconds === undefined ? undefined : now - startedSeconds * 1000;
  // If it already runs when its host comes back into sight, only the age of its process tells.
  const isUnseen = primary.memory.unitRuns?.[name]?.upSince === now && isHostBack(recovery, primary.name);
  const startedAt = isUnseen ? (processAt ?? writesBackAt(recovery)) : seenStartAt(recovery, spec, processAt);
  const start = resumeOf(recovery, stop, startedAt, isUnseen ? now : startedAt);
  const isRestarted = startedAt >= instantOf(wall, stop.firstDownTime);
  return { name, state: 'Started', stop, start, ...(isRestarted && { isRestarted }) };
}

/** When (ms) the program's process started or, if it is warm, when its gate opened. */
function seenStartAt(recovery: Recovery, { name }: UnitSpec, processAt = recovery.now): number {
  const { primary, before, previous, sightings, now } = recovery;
  const lastRun = previous.nodes[primary.name]?.unitRuns?.[name];
  // With no heartbeat to go by, a unit that reports its readiness has done so only since the last probe.
  const recorded = before.nodes?.find((node) => node.name === primary.name)?.units;
  const wasStarting = recorded?.some((unit) => unit.name === name && unit.state === 'starting');
  if (lastRun?.isGated || (wasStarting && !hasHeartbeat(recovery, name))) return now;
  const upSince = primary.memory.unitRuns?.[name]?.upSince ?? 0;
  // Until a slow start returns, `upSince` is the last probe that found the program down.
  if (lastRun?.seen === 'down' && lastRun.restingSince === undefined) return Math.max(upSince, processAt);
  // A stop of writes need not touch a program. Only the age of its process shows a new controller that it did
  // not. That age is misleading if a gate has opened since.
  const hasGate = unitsOn(primary.host).some((unit) => unit.name === name && unit.gate !== undefined);
  const hasOpenedGate =
    hasGate && (sightings.node !== primary.name || primary.memory.unitStarts !== undefined);
  return sightings.writes !== undefined && !hasOpenedGate ? Math.min(upSince, processAt) : upSince;
}

const writesBackAt = ({ sightings: { group, writes }, wall }: Recovery): number =>
  instantOf(wall, writes?.state === 'Back' ? resumeTime(writes.resume) : group.stop.firstDownTime);

/** Whether the program is down until its next heartbeat: it was affected, and that heartbeat can be expected. */
function awaitsHeartbeat(recovery: Recovery, { name, heartbeat }: UnitSpec, started: Started): boolean {
  const { sightings, memory, now, wall } = recovery;
  const isAffected = started.isRestarted || sightings.writes || sightings.cause === Reason.ProgramHung;
  if (!isAffected || heartbeat === undefined || !hasHeartbeat(recovery, name)) return false;
  const { goodAt = now } = memory.heartbeats?.[name] ?? {};
  if (isUnreadable({ goodAt }, heartbeat, instantOf(wall, started.stop.firstDownTime))) return false;
  // A source that was readable until the outage may have failed with the writes, so it has time from when they resumed.
  return !isUnreadable({ goodAt: Math.max(goodAt, writesBackAt(recovery)) }, heartbeat, now);
}

const readingOf = ({ reports }: Pass, name: string) => reports.heartbeats?.find(({ unit }) => unit === name);

/** The program resumed between the last reading without a new heartbeat, and the first heartbeat that was read. */
function firstBeat(recovery: Recovery, { name, heartbeat }: UnitSpec, started: Started): Resume | undefined {
  const { memory, primary, sightings, wall } = recovery;
  const known = memory.heartbeats?.[name];
  const view = readingOf(recovery, name);
  const beatAt = known && lastBeatAt(known, view);
  // A quick program writes before its start has returned, and before a probe has seen writes resume.
  const startedAt = instantOf(wall, started.start.lastDownTime);
  const { at = 0, sentAt = at } = primary.memory.unitStarts ?? {};
  const earliest = Math.max(
    instantOf(wall, started.stop.firstDownTime),
    writesBackAt(recovery) - slackMs,
    startedAt <= at ? Math.min(startedAt, sentAt) : startedAt,
  );
  // A slow reading leaves in doubt whether the beat came before the start. But the stopped process wrote no
  // file and served no page on another node.
  const isOnNode = heartbeat && sharedSource(name, heartbeat) === name;
  const doubtMs = sightings.node !== primary.name && isOnNode ? (view?.tookMs ?? 0) : 0;
  if (beatAt === undefined || beatAt + doubtMs <= earliest) return undefined;
  const beat = resumeOf(recovery, started.stop, Math.min(beatAt, known?.writtenAfter ?? earliest), beatAt);
  return lastResume([started.start, beat, ...writesResumes(sightings)]);
}
