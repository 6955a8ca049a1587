import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Calendar } from '../../../controller/loop/calendar.ts';
import { BackupWatch } from '../../../controller/loop/watches/backup-watch.ts';
import type { Clock } from '../../../controller/ports/clock.ts';
import type { Status } from '../../../crd/status.ts';
import { overdueSince } from '../../../reconcilers/facts/schedule-in-force.ts';
import { until } from '../../support/redis/until.ts';
import { BackupStage } from './backup-stage.ts';

test('a weekday schedule is overdue after missed runs, not after a weekend', () => {
  const isOverdue = (now: string): boolean => {
    const calendar = new Calendar({ now: () => Date.parse(now) } as Clock);
    const friday = '2027-01-01T02:00:00Z';
    return (
      overdueSince(friday, calendar.lastDue({ schedule: '0 2 * * MON-FRI', timeZone: 'UTC' })) !== undefined
    );
  };
  assert.deepEqual(['2027-01-03T23:00Z', '2027-01-04T02:01Z', '2027-01-05T02:01Z'].map(isOverdue), [
    false,
    false,
    true,
  ]);
});

test('a good manual backup replaces a failed scheduled one, also if no controller ran', async (t) => {
  const stage = await BackupStage.start(t);
  const status: Status = {
    backups: { last: { time: new Date(Date.now() - 5_000).toISOString(), problem: 'The disk is full.' } },
  };
  const start = (): BackupWatch => new BackupWatch({ now: Date.now } as Clock, stage.secrets);
  const running = start();
  assert.equal(running.take(stage.group, status, new Map()).backup, undefined);
  const [first, second] = await Promise.all([1, 2].map(() => running.manual(() => stage.backUp())));
  assert.notEqual(first?.backup.id, second?.backup.id);
  for (const watch of [running, start()]) {
    const report = await until('a report', async () => watch.take(stage.group, status, new Map()).backup);
    assert.deepEqual([report.id, report.problem], [second?.backup.id, undefined]);
  }
});
