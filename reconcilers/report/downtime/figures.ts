/**
 * Derives `status.outage`, which every report quotes, from the sightings. If each stop and each return was watched, its
 * times give the length. Otherwise they span only what is known to have been down, and the upper bounds are added.
 */
import type { Outage } from '../../../crd/status/outage-status.ts';
import type { Interruption, Resume, Sightings } from '../../../crd/status/sightings-status.ts';
import { withFields } from '../../fields.ts';

/**
 * Times (ms) that differ by less count as the same: a replica counts in whole seconds, and probes are a second apart.
 */
export const slackMs = 2_000;

export const secondsBetween = (from: string, to: string): number =>
  Math.max(0, Date.parse(to) - Date.parse(from)) / 1000;

export const latest = (one: string, other: string): string => (secondsBetween(one, other) > 0 ? other : one);

const areClose = (from: string | undefined, to: string | undefined): boolean =>
  from !== undefined && to !== undefined && secondsBetween(from, to) * 1000 <= slackMs;

const isResumeWatched = (resume: Resume): boolean => areClose(resume.lastDownTime, resume.workingAgainTime);

export const isWatched = (seen: Interruption): boolean =>
  areClose(seen.stop.lastWorkingTime, seen.stop.firstDownTime) &&
  (seen.state === 'Down' || isResumeWatched(seen.resume));

/** The time of a return. A lower bound ends when the thing was last seen down. */
export const resumeTime = (resume: Resume, isExact = isResumeWatched(resume)): string =>
  (isExact ? resume.workingAgainTime : undefined) ?? resume.lastDownTime;

/** When the last of several things resumed. */
export function lastResume(resumes: readonly [Resume, ...Resume[]]): Resume {
  const lastDownTime = resumes.map((one) => one.lastDownTime).reduce(latest);
  const againTimes = resumes.map((one) => one.workingAgainTime);
  return againTimes.every((time) => time !== undefined)
    ? { lastDownTime, workingAgainTime: againTimes.reduce(latest) }
    : { lastDownTime };
}

function maxSecondsOf(seen: Interruption | undefined, earlierSeconds = 0): number | undefined {
  const from = seen?.stop.lastWorkingTime;
  const to = seen?.state === 'Back' ? seen.resume.workingAgainTime : undefined;
  return from === undefined || to === undefined ? undefined : earlierSeconds + secondsBetween(from, to);
}

export function outageOf(sightings: Sightings): Outage {
  const { cause, node, detectionTime, group, writes, earlierStopSeconds, programs = [] } = sightings;
  const running = programs.filter((one) => one.state !== 'Down');
  const isExact =
    !sightings.isEndHidden &&
    isWatched(group) &&
    isWatched(writes ?? group) &&
    running.every(({ start }) => isResumeWatched(start));
  const [start, ...otherStarts] = running.filter((one) => one.isRestarted).map((one) => one.start);
  const lastStart =
    start && running.length === programs.length ? lastResume([start, ...otherStarts]) : undefined;
  const endTime = group.state === 'Back' ? resumeTime(group.resume, isExact) : undefined;
  // Heartbeats give the length only if no other program came back clearly later.
  const isConfirmed = programs.some(
    (one) => one.state === 'Back' && one.isConfirmed && areClose(resumeTime(one.resume, isExact), endTime),
  );
  return withFields<Outage>(
    { cause, startTime: group.stop.firstDownTime, detectionTime },
    {
      node,
      writesStopTime: writes?.stop.firstDownTime,
      writesResumeTime: writes?.state === 'Back' ? resumeTime(writes.resume, isExact) : undefined,
      earlierStopSeconds,
      unitsStartTime: lastStart && resumeTime(lastStart, isExact),
      heartbeatTime: isConfirmed ? endTime : undefined,
      relapsed: sightings.relapsed,
      atLeast: isExact ? undefined : true,
      maxSeconds: isExact || sightings.isEndHidden ? undefined : maxSecondsOf(group),
      maxStopSeconds: isExact ? undefined : maxSecondsOf(writes, earlierStopSeconds),
      endTime,
    },
  );
}

/** Whether no primary is known to accept writes. */
export const lacksWrites = (outage: Outage | undefined): boolean =>
  outage?.writesStopTime !== undefined && outage.writesResumeTime === undefined;
