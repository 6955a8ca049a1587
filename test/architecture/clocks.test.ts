import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourcesOf } from './source-files.ts';

/** These read or write calendar dates, or compare two readings of one clock. */
const onCalendar = [
  'facts/in-force.ts',
  'facts/iso-time.ts',
  'facts/replication/kept-copies.ts',
  'facts/schedule-in-force.ts',
  'facts/time/pinned-times.ts',
  'facts/time/wall-clock.ts',
  'findings/certificate.ts',
  'lineage/estimate.ts',
  'report/change-lines.ts',
  'report/downtime/figures.ts',
  'report/occurrences.ts',
  'report/quantities.ts',
  'report/timeline/routine.ts',
  'report/timeline/timeline.ts',
  'restore/holders.ts',
  'restore/open-restore.ts',
];

test('the core reads and writes times in status through wall-clock.ts, so that no step of the clock changes a wait', () => {
  const direct = sourcesOf('reconcilers')
    .filter(({ code }) => /\bDate\.parse\b|\b(?:isoTime|wholeSecond)\(/.test(code))
    .map(({ path }) => path.slice('reconcilers/'.length));
  assert.deepEqual(direct.sort(), onCalendar);
});
