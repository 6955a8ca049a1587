import { z } from 'zod';
import { checkAcross, valueAt } from '../partial-check.ts';
import { timeZoneName, windowZone } from './schedule-spec.ts';
import { clockChange, offsetsOf } from './zone-offsets.ts';

const weekdays = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

const timeOfDay = (pattern: RegExp, latest: string): z.ZodString =>
  z.string().max(5).regex(pattern, `must be a time from "00:00" to "${latest}", such as "06:30"`);

const wholeDay = 'for whole days, write from: "00:00" and to: "24:00"';

/** `switchover.window` and `failback.window`: the hours of the week in which a move may begin, in local time. */
export const windowSpec = checkAcross(
  z.strictObject({
    days: z
      .array(z.enum(weekdays).describe('A day of the week.'))
      .min(1)
      .max(7)
      .optional()
      .describe('Days on which the window opens. Absent: every day.'),
    from: timeOfDay(/^([01][0-9]|2[0-3]):[0-5][0-9]$/, '23:59')
      .describe('Local time at which the window opens.')
      .meta({ example: '22:00' }),
    to: timeOfDay(/^(([01][0-9]|2[0-3]):[0-5][0-9]|24:00)$/, '24:00')
      .describe('Local time at which it closes. A time before from is on the next day.')
      .meta({ example: '06:00' }),
    timeZone: timeZoneName
      .min(1)
      .optional()
      .describe('IANA time zone of the window. Absent: UTC.')
      .meta({ example: 'America/New_York' }),
  }),
  (value) => {
    const to = valueAt(value, 'to');
    const isEmpty = typeof to === 'string' && to === valueAt(value, 'from');
    return isEmpty ? [{ path: ['to'], message: `must differ from "from": ${wholeDay}` }] : [];
  },
).meta({
  'x-kubernetes-validations': [
    { rule: 'self.from != self.to', message: `from and to must differ: ${wholeDay}` },
  ],
});

export type Window = z.infer<typeof windowSpec>;

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

const sinceMidnightMs = (time: string): number =>
  (Number(time.slice(0, 2)) * 60 + Number(time.slice(3))) * minuteMs;

/**
 * Returns the time (ms) until the window opens, ignoring daylight saving. `local` is the local time, read as if in UTC.
 */
function waitMs({ days = [...weekdays], from, to }: Window, local: number): number {
  const [opens, closes] = [sinceMidnightMs(from), sinceMidnightMs(to)];
  // Yesterday's window may reach over midnight.
  for (let midnight = (Math.floor(local / dayMs) - 1) * dayMs; ; midnight += dayMs) {
    const weekday = (new Date(midnight).getUTCDay() + 6) % 7;
    const end = midnight + closes + (closes < opens ? dayMs : 0);
    if (local < end && days.some((day) => day === weekdays[weekday]))
      return Math.max(0, midnight + opens - local);
  }
}

/**
 * The first time (ms), from `start` on, at which the zone's clocks show a time within the window. So an hour
 * that daylight saving skips is in no window, and one that it repeats counts twice.
 */
export function nextOpenTime(window: Window, start: number): number {
  const offsetAt = offsetsOf(windowZone(window.timeZone));
  const offset = offsetAt(start);
  const opens = start + waitMs(window, start + offset);
  if (offsetAt(opens) === offset) return opens;
  // The clocks change on the way: count again from that moment.
  return nextOpenTime(window, clockChange(offsetAt, start, opens));
}
