import { isoTime, wholeSecond } from '../iso-time.ts';

/**
 * Relates the wall clock to `now`, which never steps. An instant (ms) is on the clock of `now`, and so is every duration. A
 * time (RFC 3339) is what the wall clock showed when it was written.
 */
export interface Wall {
  /** How far (ms) the wall clock is ahead of `now`. */
  readonly aheadMs: number;
  /** The recorded times that `aheadMs` does not explain: they were written before a step, or found in the future. */
  readonly pinned: Readonly<Record<string, Pin>>;
}

export interface Pin {
  readonly instant: number;
  /** It was found in the future, so it happened at this instant at the latest. */
  readonly isAssumed?: true;
}

/** The two clocks have always agreed, or `now` is itself a reading of the wall clock. */
export const agreedWall: Wall = { aheadMs: 0, pinned: {} };

export interface Clocks {
  readonly now: number;
  readonly wall: Wall;
}

/** The wall clock's reading (ms) for an instant. Calendars, certificates and requests are compared with this. */
export const onWall = (wall: Wall, instant: number): number => instant + wall.aheadMs;

/** The instant at which the wall clock, as it is now, has this reading (ms). */
export const offWall = (wall: Wall, reading: number): number => reading - wall.aheadMs;

/** The time to record or report for an instant. */
export const stamp = (wall: Wall, instant: number): string => isoTime(onWall(wall, Math.floor(instant)));

/** The same, rounded up to a whole second. */
export const stampSecond = (wall: Wall, instant: number): string => wholeSecond(onWall(wall, instant));

/** The instant of a time that a controller has recorded. A step of the wall clock does not change it. */
export const instantOf = (wall: Wall, time: string): number =>
  wall.pinned[time]?.instant ?? offWall(wall, Date.parse(time));

/** A recorded time as the wall clock has it now, for a record whose times a reader subtracts from each other. */
export const restamp = (wall: Wall, time: string): string =>
  wall.pinned[time] === undefined ? time : stamp(wall, instantOf(wall, time));

/** A time may be rounded up to a whole second. */
export const roundingMs = 1_000;

/** Whether a time, taken as it is written, lies after this reading (ms) of the wall clock. */
export const isDatedAhead = (time: string, reading: number, toleranceMs = roundingMs): boolean =>
  Date.parse(time) > reading + toleranceMs;

/** Whether a wrong clock has recorded this time of a past event. */
export function isInFuture({ now, wall }: Clocks, time: string): boolean {
  const pin = wall.pinned[time];
  return (pin === undefined || pin.isAssumed === true) && isDatedAhead(time, onWall(wall, now), 0);
}

/** For an event that postpones something, or bounds a loss: one that is recorded in the future counts as long ago. */
export const pastInstantOf = (clocks: Clocks, time: string): number =>
  isInFuture(clocks, time) ? Number.NEGATIVE_INFINITY : instantOf(clocks.wall, time);

/** How long (s) ago a recorded time was, to the millisecond. */
export const secondsSince = ({ now, wall }: Clocks, time: string): number =>
  Math.round(Math.max(0, now - instantOf(wall, time))) / 1000;
