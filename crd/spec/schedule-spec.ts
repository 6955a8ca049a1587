import { Cron } from 'croner';
import { z } from 'zod';
import { checkAcross, type Fault, valueAt } from '../partial-check.ts';

/** When something is done by itself. */
export interface Schedule {
  /** Five fields, as in a crontab. */
  readonly schedule: string;
  readonly timeZone: string;
}

const faultOf = (words: string, timeZone = 'UTC'): string | undefined => {
  try {
    return new Cron(words, { mode: '5-part', timezone: timeZone }).nextRun(new Date(0)) === null
      ? 'never comes: there is no such day'
      : undefined;
  } catch (cause) {
    return cause instanceof Error ? cause.message.replace(/^CronPattern: /, '') : 'is not valid';
  }
};

const wanted = 'must be minute, hour, day, month and weekday, such as "0 6 * * SAT"';

const checked = (shape: z.ZodString, why: (value: string) => string | undefined) =>
  checkAcross(shape, (value) => {
    const message = typeof value === 'string' ? why(value) : undefined;
    return message === undefined ? [] : [{ path: [], message }];
  });

const isTimeZone = (name: string): boolean => faultOf('0 0 * * *', name) === undefined;

export const timeZoneName = checked(z.string().max(64), (value) =>
  isTimeZone(value) ? undefined : `must be a time zone such as Europe/Berlin, but is "${value}"`,
);

export const scheduleFields = {
  schedule: checked(z.string().max(100), (value) => {
    const fault = faultOf(value);
    return fault === undefined ? undefined : `${wanted}: ${fault}`;
  })
    .describe('Five-field cron expression: minute, hour, day, month and weekday.')
    .meta({ example: '0 6 * * SAT' }),
  timeZone: timeZoneName
    .default('UTC')
    .describe('IANA time zone of the schedule.')
    .meta({ example: 'Europe/Berlin' }),
};

/** The schedules of a spec that the library takes for a date, since they have a colon. They are never due. */
export const datedSchedules = (spec: unknown): readonly Fault[] =>
  ['backup', 'drill']
    .filter((section) => String(valueAt(spec, section, 'schedule')).includes(':'))
    .map((section) => ({
      path: ['spec', section, 'schedule'],
      message: `${wanted}: with a date, no ${section} ever starts`,
    }));

/** The last time that it was due, the time before that, and the next one (ms). */
export interface Due {
  readonly at: number;
  readonly before: number;
  readonly next: number;
}

/** undefined: it has never been due, or never will be again. */
export function dueAt({ schedule, timeZone }: Schedule, now: number): Due | undefined {
  const cron = new Cron(schedule, { mode: '5-part', timezone: timeZone });
  // The library leaves out the moment itself.
  const [at, before] = cron.previousRuns(2, new Date(now + 1));
  const next = cron.nextRun(new Date(now));
  if (at === undefined || before === undefined || next === null) return undefined;
  return { at: at.getTime(), before: before.getTime(), next: next.getTime() };
}
