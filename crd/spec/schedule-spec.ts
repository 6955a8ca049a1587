import { Cron } from 'croner';
import { z } from 'zod';
import { attempt } from '../attempt.ts';
import { checkText, type Fault, valueAt } from '../partial-check.ts';
import { firstTimeAt, latestLocalTime, offsetsOf } from './zone-offsets.ts';

export interface Schedule {
  /** Five fields, as in a crontab. */
  readonly schedule: string;
  readonly timeZone: string;
}

/** The first run of a cron expression. null: it never runs. undefined: parsing fails. */
function firstRun(expression: string, timeZone = 'UTC'): Date | null | undefined {
  return attempt(() => new Cron(expression, { mode: '5-part', timezone: timeZone }).nextRun(new Date(0)));
}

const ranges = [
  ['minute', '0 to 59'],
  ['hour', '0 to 23'],
  ['day', '1 to 31'],
  ['month', '1 to 12 or JAN to DEC'],
  ['weekday', '0 to 7 or SUN to SAT'],
];

function faultOf(expression: string): string | undefined {
  const first = firstRun(expression);
  if (first instanceof Date) return undefined;
  if (first === null) return 'never comes: there is no such day';
  const fields = expression.match(/\S+/g) ?? [];
  if (expression.includes(':')) return 'a time of day is two fields: for 06:30, write "30 6 * * *"';
  if (/TZ=/.test(expression)) return 'its time zone belongs in the field timeZone';
  if (fields.length !== ranges.length) return `that is five fields, and it has ${fields.length}`;
  const withOnlyField = (field: string, at: number): string =>
    ranges
      .map(() => '*')
      .with(at, field)
      .join(' ');
  const at = fields.findIndex((field, index) => firstRun(withOnlyField(field, index)) === undefined);
  const [name, range] = ranges[at] ?? [];
  if (name === undefined) return 'its fields do not fit together';
  return `its ${name} is "${fields[at]}", but takes ${range}, in forms such as "*", "*/2", "1,3" or the rising range "1-5"`;
}

const formatHint = 'must be minute, hour, day, month and weekday, such as "0 6 * * SAT"';

const isTimeZone = (name: string): boolean => firstRun('0 0 * * *', name) !== undefined;

export const timeZoneName = checkText(z.string().max(64), (value) =>
  isTimeZone(value) ? undefined : `must be a time zone such as Europe/Berlin, but is "${value}"`,
);

export const scheduleFields = {
  schedule: checkText(z.string().max(100), (value) => {
    const fault = faultOf(value);
    return fault === undefined ? undefined : `${formatHint}: ${fault}`;
  })
    .describe('Five-field cron expression: minute, hour, day, month and weekday.')
    .meta({ example: '0 6 * * SAT' }),
  timeZone: timeZoneName
    .default('UTC')
    .describe('IANA time zone of the schedule.')
    .meta({ example: 'Europe/Berlin' }),
};

/** Warns of schedules with a colon. The cron library takes them for a date, so they are never due. */
const datedSchedules = (spec: unknown): readonly Fault[] =>
  ['backup', 'drill']
    .filter((section) => String(valueAt(spec, section, 'schedule')).includes(':'))
    .map((section) => ({
      path: ['spec', section, 'schedule'],
      message: `${formatHint}: with a date, no ${section} ever starts`,
    }));

/** Safe zone abbreviations. Node.js reads others as Java did: BST is Bangladesh, and EST has no summer time. */
const unambiguous = /^(UTC|UCT|GMT|[CEMW]ET|JST|HST|[CE]AT|PRC|RO[CK])$/i;

/**
 * Maps BST to London for a failback window. Node.js reads it as Dhaka, which would fail back in the British
 * working day.
 */
export const windowZone = (timeZone = 'UTC'): string =>
  /^BST$/i.test(timeZone) ? 'Europe/London' : timeZone;

const ambiguousZones = (spec: unknown): readonly Fault[] =>
  [['backup'], ['drill'], ['switchover', 'window'], ['failback', 'window']].flatMap((section) => {
    const timeZone = valueAt(spec, ...section, 'timeZone');
    if (typeof timeZone !== 'string' || timeZone.length !== 3 || unambiguous.test(timeZone)) return [];
    const zone = section.includes('window') ? windowZone(timeZone) : timeZone;
    const taken = new Intl.DateTimeFormat('en-US', { timeZone: zone }).resolvedOptions().timeZone;
    const message = `should name a place, such as Europe/London or America/New_York: ${timeZone} is ambiguous, and is read as ${taken}`;
    return { path: ['spec', ...section, 'timeZone'], message };
  });

/** Warnings for schedules and time zones that are valid, but probably do not mean what was intended. */
export const misleadingTimes = (spec: unknown): readonly Fault[] => [
  ...datedSchedules(spec),
  ...ambiguousZones(spec),
];

/** A schedule's latest due time, the one before that, and the next one (ms). */
export interface Due {
  readonly at: number;
  readonly before: number;
  readonly next: number;
}

/** The last run up to a time, and the first one after it (ms). */
interface Runs {
  readonly last: (time: number) => number | undefined;
  readonly next: (time: number) => number | undefined;
}

/** A run whenever the clocks show a time of the schedule. */
function matchingRuns({ schedule, timeZone }: Schedule): Runs {
  const cron = new Cron(schedule, { mode: '5-part', timezone: timeZone });
  return {
    // The library excludes the given time itself, hence the extra millisecond.
    last: (time) => cron.previousRuns(1, new Date(time + 1))[0]?.getTime(),
    next: (time) => cron.nextRun(new Date(time))?.getTime(),
  };
}

/** One run for each time of the schedule, even if daylight saving skips or repeats that time. */
function singleRuns({ schedule, timeZone }: Schedule): Runs {
  const localRuns = matchingRuns({ schedule, timeZone: 'UTC' });
  const offsetAt = offsetsOf(timeZone);
  const inZone = (findRun: Runs['next']) => (time: number) => {
    const local = findRun(latestLocalTime(offsetAt, time));
    return local === undefined ? undefined : firstTimeAt(offsetAt, local);
  };
  return { last: inZone(localRuns.last), next: inZone(localRuns.next) };
}

/** A schedule for every hour means an interval, which a change of the clocks must not stretch or shorten. */
const everyHour = /^\s*(@hourly|\S+\s+(\*|0-23)(\/1)?\s)/i;

/** The due times around `now`. undefined: the schedule has never been due, or never will be again. */
export function dueAt(schedule: Schedule, now: number): Due | undefined {
  const runs = everyHour.test(schedule.schedule) ? matchingRuns(schedule) : singleRuns(schedule);
  const [at, next] = [runs.last(now), runs.next(now)];
  if (at === undefined || next === undefined) return undefined;
  const before = runs.last(at - 1);
  return before === undefined ? undefined : { at, before, next };
}
