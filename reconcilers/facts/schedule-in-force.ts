import type { Due } from '../../crd/spec/schedule-spec.ts';
import type { Status } from '../../crd/status.ts';
import { withFields } from '../fields.ts';
import { type Clocks, instantOf, isDatedAhead, onWall, stamp } from './time/wall-clock.ts';

interface RecordedSchedule {
  readonly schedule?: string | undefined;
  readonly since?: string | undefined;
}

/**
 * Records a drill or backup schedule, and when it took effect (`since`). Runs that were due earlier are not
 * made up for.
 */
export function scheduleInForce<T extends RecordedSchedule>(
  spec: { readonly schedule?: string | undefined; readonly timeZone: string } | undefined,
  before: T | undefined,
  { now, wall }: Clocks,
): T | undefined {
  const schedule = spec?.schedule === undefined ? undefined : `${spec.schedule} ${spec.timeZone}`;
  if (before?.schedule === schedule) return before;
  const { schedule: _old, since: _then, ...others } = (before ?? {}) as T;
  if (schedule !== undefined) return { ...others, schedule, since: stamp(wall, now) } as T;
  return Object.keys(others).length === 0 ? undefined : (others as T);
}

/** Sets one section of status, such as `backups`. Returns the same object if that section is unchanged. */
export function withOutcome<K extends 'drills' | 'backups' | 'rollouts' | 'restores'>(
  status: Status,
  name: K,
  outcome: Status[K],
): Status {
  return outcome === status[name] ? status : withFields(status, { [name]: outcome });
}

/** When a schedule was last due (`at`), and the due time before that (`before`), in ms of the wall clock. */
export type LastDue = Pick<Due, 'at' | 'before'>;

/** A run that is recorded at most this far (ms) ahead of the wall clock still counts as the run that is due. */
const maxAheadMs = 600_000;

/**
 * Returns the wall-clock ms of a recorded run, to decide if a backup is due. undefined: it is dated far
 * ahead, so its age is unknown and a backup is made. A time slightly ahead counts, or setting the clock back
 * a little would repeat a run.
 */
export function recordedRun(
  { now, wall }: Clocks,
  time: string,
  { at, before }: LastDue,
): number | undefined {
  return isDatedAhead(time, onWall(wall, now), Math.min(maxAheadMs, at - before))
    ? undefined
    : Date.parse(time);
}

/** The later of `recordedRun` and the time corrected for clock steps, so that a step never makes a run look missed. */
export const latestRun = (clocks: Clocks, time: string, due: LastDue): number =>
  Math.max(recordedRun(clocks, time, due) ?? 0, onWall(clocks.wall, instantOf(clocks.wall, time)));

/**
 * Returns `from` (the last success, or the start of the schedule) if two runs have come due since. One miss is allowed.
 */
export function overdueSince(
  clocks: Clocks,
  from: string | undefined,
  due: LastDue | undefined,
): string | undefined {
  return from !== undefined && due !== undefined && latestRun(clocks, from, due) < due.before
    ? from
    : undefined;
}
