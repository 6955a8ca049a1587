import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dueAt } from '../../crd/spec/schedule-spec.ts';

const stepMs = 15 * 60_000;
const instantOf = (time: string): number => Date.parse(`2027-${time}Z`);

/** Each row has consecutive runs, in UTC. Berlin changes its clocks at 01:00 UTC on 28 March and 31 October. */
const cases: readonly (readonly [what: string, schedule: string, timeZone: string, runs: string])[] = [
  [
    'a skipped time runs when the clocks change',
    '30 2,14 * * *',
    'Europe/Berlin',
    '03-27T01:30 03-27T13:30 03-28T01:00 03-28T12:30 03-29T00:30',
  ],
  [
    'a repeated time runs once',
    '30 2,14 * * *',
    'Europe/Berlin',
    '10-30T00:30 10-30T12:30 10-31T00:30 10-31T13:30 11-01T01:30',
  ],
  [
    'skipped times and the time of the change are one run',
    '0,30 2,3 * * *',
    'Europe/Berlin',
    '03-27T02:00 03-27T02:30 03-28T01:00 03-28T01:30 03-29T00:00',
  ],
  [
    'several repeated times run once each',
    '0,30 2,3 * * *',
    'Europe/Berlin',
    '10-30T01:30 10-31T00:00 10-31T00:30 10-31T02:00 10-31T02:30',
  ],
  [
    'an hourly schedule gets no extra run in spring',
    '30 * * * *',
    'Europe/Berlin',
    '03-27T22:30 03-27T23:30 03-28T00:30 03-28T01:30 03-28T02:30 03-28T03:30',
  ],
  [
    'an hourly schedule has no gap in autumn',
    '30 * * * *',
    'Europe/Berlin',
    '10-30T22:30 10-30T23:30 10-31T00:30 10-31T01:30 10-31T02:30 10-31T03:30',
  ],
  [
    'a repeated time runs once west of Greenwich',
    '30 1,13 * * *',
    'America/New_York',
    '11-06T05:30 11-06T17:30 11-07T05:30 11-07T18:30 11-08T06:30',
  ],
  [
    'a skipped midnight runs on its own day',
    '0 0,12 * * SUN',
    'America/Santiago',
    '08-29T04:00 08-29T16:00 09-05T04:00 09-05T15:00 09-12T03:00',
  ],
  [
    'a change by half an hour skips no run',
    '15 2,14 * * *',
    'Australia/Lord_Howe',
    '10-01T15:45 10-02T03:45 10-02T15:30 10-03T03:15 10-03T15:15',
  ],
];

for (const [what, schedule, timeZone, times] of cases)
  test(`with daylight saving, ${what}`, () => {
    const runs = times.split(' ').map(instantOf);
    for (let index = 2; index < runs.length; index += 1) {
      const [before = 0, at = 0, next = 0] = runs.slice(index - 2);
      const soonAfter = Array.from({ length: 8 }, (_, step) => at + step * stepMs);
      for (const now of [...soonAfter.filter((time) => time < next), next - stepMs, next - 1])
        assert.deepEqual(dueAt({ schedule, timeZone }, now), { before, at, next }, new Date(now).toJSON());
    }
  });

test('a date in place of a schedule is never due', () => {
  for (const schedule of ['2020-01-01T06:00:00', '2040-01-01T06:00:00'])
    assert.equal(dueAt({ schedule, timeZone: 'Europe/Berlin' }, instantOf('01-01T00:00')), undefined);
});
