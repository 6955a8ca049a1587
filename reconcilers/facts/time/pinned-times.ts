import { type Clocks, instantOf, type Pin, roundingMs, type Wall } from './wall-clock.ts';

/** Timestamps are found by their field names. Each dates a past event, unless it is a deadline, which may lie ahead. */
export const timeFields = /(?:time|since|until|^lastStep)$/i;
const deadlineFields = /(?:until|^retryTime)$/i;
/** A longer gap between two future-dated events is shortened to this (ms), because it may be a step of the clock. */
const maxGapMs = 3_600_000;

interface RecordedTime {
  readonly time: string;
  readonly isDeadline: boolean;
}

/** This field of memory holds no time, but may hold thousands of ACL users. */
const timelessField = 'lastUsers';

function timesIn(value: unknown, field = ''): RecordedTime[] {
  if (field === timelessField) return [];
  // The strings of a list have no field name, and may be thousands of user names.
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return [];
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, item]) => timesIn(item, name));
  const isTime = typeof value === 'string' && timeFields.test(field) && !Number.isNaN(Date.parse(value));
  return isTime ? [{ time: value, isDeadline: deadlineFields.test(field) }] : [];
}

/**
 * Keeps the timeouts that count from a timestamp in `records` correct when the wall clock steps, as by NTP.
 * Each timestamp is then "pinned": `Wall` remembers the monotonic instant that it meant before the step, so
 * no record is rewritten.
 */
export function wallAfter(
  before: Wall,
  { now, aheadMs }: Readonly<Record<'now' | 'aheadMs', number>>,
  records: readonly unknown[],
): Wall {
  const times = timesIn(records);
  const hasStepped = aheadMs !== before.aheadMs;
  const pinned: Record<string, Pin> = {};
  for (const { time } of times) {
    const pin = before.pinned[time] ?? (hasStepped ? { instant: instantOf(before, time) } : undefined);
    if (pin !== undefined) pinned[time] = pin;
  }
  Object.assign(pinned, pinFutureTimes(times, { now, wall: { aheadMs, pinned } }));
  return { aheadMs, pinned };
}

/**
 * Handles past events that a wrong clock has dated in the future. The latest is pinned to `now`, and the others keep
 * their distance from it, but none moves before the last correctly dated event. A deadline that follows such an event
 * may come from the same clock, so it keeps the length that it had at that event, counted from `now`.
 * Example: at 12:00, status has events dated 15:00 and 15:10, and a deadline of 15:15. The events are pinned
 * to 11:50 and 12:00, and the deadline to 12:05.
 */
function pinFutureTimes(times: readonly RecordedTime[], { now, wall }: Clocks): Record<string, Pin> {
  const events = times.filter(({ isDeadline }) => !isDeadline).map(({ time }) => instantOf(wall, time));
  const future = events.filter((instant) => instant > now + roundingMs).sort((one, other) => other - one);
  if (future.length === 0) return {};
  const lastPlausible = Math.max(...events.filter((instant) => instant <= now));
  const ages = new Map<number, number>();
  for (const [at, event] of future.entries()) {
    const later = future[at - 1] ?? event;
    ages.set(event, (ages.get(later) ?? 0) + Math.min(maxGapMs, later - event));
  }
  const pins = times.flatMap(({ time, isDeadline }): [string, Pin][] => {
    const instant = instantOf(wall, time);
    const event = future.find((one) => one <= instant);
    if (event === undefined) return [];
    const fromNowMs = isDeadline && instant > event ? instant - event : -(ages.get(event) ?? 0);
    return [[time, { instant: Math.max(lastPlausible, Math.floor(now) + fromNowMs), isAssumed: true }]];
  });
  return Object.fromEntries(pins);
}
