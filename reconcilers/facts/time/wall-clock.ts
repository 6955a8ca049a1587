import { isoTime, wholeSecond } from '../iso-time.ts';

/**
 * Converts between the wall clock, which may step, and the monotonic clock of `now`. An "instant" (ms) and every
 * duration are on the monotonic clock. A "time" (RFC 3339) is what the wall clock showed when it was written.
 */
export interface Wall {
  /** How far (ms) the wall clock is ahead of `now`. */
  readonly aheadMs: number;
  /**
   * The instants of recorded times that `aheadMs` would convert wrongly: written before a step, or dated in the future.
   */
  readonly pinned: Readonly<Record<string, Pin>>;
}

export interface Pin {
  readonly instant: number;
  /** The time was dated in the future, so `instant` is only the latest at which the event can have happened. */
  readonly isAssumed?: true;
}

/** The `Wall` to use if the two clocks have always agreed, or if `now` is itself a reading of the wall clock. */
export const agreedWall: Wall = { aheadMs: 0, pinned: {} };

export interface Clocks {
  readonly now: number;
  readonly wall: Wall;
}

/** Converts an instant to wall-clock ms, for comparison with schedules, certificates and requests. */
export const onWall = (wall: Wall, instant: number): number => instant + wall.aheadMs;

/** Converts wall-clock ms to an instant, by the current offset between the clocks. */
export const offWall = (wall: Wall, reading: number): number => reading - wall.aheadMs;

/** Formats an instant as an RFC 3339 time of the wall clock. `stampSecond` rounds it up to a whole second. */
export const stamp = (wall: Wall, instant: number): string => isoTime(onWall(wall, Math.floor(instant)));

export const stampSecond = (wall: Wall, instant: number): string => wholeSecond(onWall(wall, instant));

/** The instant of a time that a controller has recorded. A step of the wall clock does not change it. */
export const instantOf = (wall: Wall, time: string): number =>
  wall.pinned[time]?.instant ?? offWall(wall, Date.parse(time));

/**
 * Corrects a recorded time for clock steps since, so that a reader can subtract the times of one record from
 * each other.
 */
export const restamp = (wall: Wall, time: string): string =>
  wall.pinned[time] === undefined ? time : stamp(wall, instantOf(wall, time));

/** A recorded time may lie this far (ms) in the future with a correct clock, because `stampSecond` rounds up. */
export const roundingMs = 1_000;

/** Whether a time, taken as it is written, lies after this reading (ms) of the wall clock. */
export const isDatedAhead = (time: string, reading: number, toleranceMs = roundingMs): boolean =>
  Date.parse(time) > reading + toleranceMs;

/** True if a past event is dated in the future, which means that a clock was wrong. */
export function isInFuture({ now, wall }: Clocks, time: string): boolean {
  const pin = wall.pinned[time];
  return (pin === undefined || pin.isAssumed === true) && isDatedAhead(time, onWall(wall, now), 0);
}

/**
 * Like `instantOf`, but a future-dated event counts as long ago, so that it starts no cooldown and bounds no data loss.
 */
export const pastInstantOf = (clocks: Clocks, time: string): number =>
  isInFuture(clocks, time) ? Number.NEGATIVE_INFINITY : instantOf(clocks.wall, time);

export const secondsSince = ({ now, wall }: Clocks, time: string): number =>
  Math.round(Math.max(0, now - instantOf(wall, time))) / 1000;
