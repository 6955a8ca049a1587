import { type Clocks, instantOf, type Pin, roundingMs, type Wall } from './wall-clock.ts';

/** Match the names of timestamp fields, and of those among them that are deadlines, and so may lie in the future. */
export const timeFields = /(?:time|since|until|^lastStep)$/i;
const deadlineFields = /(?:until|^retryTime)$/i;
/** Gaps between future-dated events are capped at this, because a longer one may be a step of the clock. */
const maxGapMs = 3_600_000;

interface RecordedTime {
  readonly time: string;
  readonly isDeadline: boolean;
}

function timesIn(value: unknown, field = ''): RecordedTime[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, item]) => timesIn(item, name));
  const isTime = typeof value === 'string' && timeFields.test(field) && !Number.isNaN(Date.parse(value));
  return isTime ? [{ time: value, isDeadline: deadlineFields.test(field) }] : [];
}

/**
 * Updates `Wall` with a new reading of the wall clock. If that clock has stepped, each timestamp in `records` is pinned to
 * its instant on the monotonic clock, so that no timeout changes and no record has to be rewritten.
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
 * Pins future-dated events to the past: the latest at `now`, and the others before it with their gaps, but none before the
 * last correctly dated event. A deadline after a future event may come from the same wrong clock, so it counts as if that
 * event had just set it.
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
