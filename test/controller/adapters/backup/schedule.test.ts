import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { serialQueue } from '../../../../controller/adapters/backup/load-queue.ts';
import { dataName } from '../../../../controller/adapters/backup/manifest.ts';
import { Calendar } from '../../../../controller/loop/pass/calendar.ts';
import { BackupPoller } from '../../../../controller/loop/pass/pollers/backup-poller.ts';
import type { Clock } from '../../../../controller/ports/clock.ts';
import type { Status } from '../../../../crd/status.ts';
import { overdueSince } from '../../../../reconcilers/facts/schedule-in-force.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { isBackupRetryOpen } from '../../../../reconcilers/plan/retries.ts';
import { endless } from '../../../support/fakes/lifetime.ts';
import { until } from '../../../support/redis/until.ts';
import { BackupStage } from './backup-stage.ts';

test('a weekday schedule is overdue after missed runs, not after a weekend', () => {
  const isOverdue = (now: string): boolean => {
    const calendar = new Calendar({ now: () => Date.parse(now) } as Clock);
    const friday = '2027-01-01T02:00:00Z';
    return (
      overdueSince(
        { now: Date.parse(now), wall: agreedWall },
        friday,
        calendar.lastDue({ schedule: '0 2 * * MON-FRI', timeZone: 'UTC' }, agreedWall),
      ) !== undefined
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
  await stage.replicated();
  const status: Status = {
    primaryReplicationId: await stage.servers.a.info('master_replid'),
    backups: { last: { time: new Date(Date.now() - 5_000).toISOString(), problem: 'The disk is full.' } },
  };
  const start = (): BackupPoller => new BackupPoller(endless(), stage.secrets, serialQueue());
  const running = start();
  assert.equal(
    running.take({ group: stage.group, status, nodes: new Map(), wall: agreedWall }).backup,
    undefined,
  );
  const [first, second] = await Promise.all([1, 2].map(() => running.manual(() => stage.backUp())));
  assert.notEqual(first?.backup.id, second?.backup.id);
  for (const poller of [running, start()]) {
    const report = await until(
      'a report',
      async () => poller.take({ group: stage.group, status, nodes: new Map(), wall: agreedWall }).backup,
    );
    assert.deepEqual([report.id, report.problem], [second?.backup.id, undefined]);
  }
});

test('the retry of a failed backup is made once status records it', async (t) => {
  const stage = await BackupStage.start(t);
  await stage.replicated();
  const ago = (seconds: number): string => new Date(Date.now() - seconds * 1_000).toISOString();
  const status: Status = {
    currentPrimary: 'a',
    backups: { last: { time: ago(60), problem: 'The store is unreachable.' } },
    repairs: [{ kind: 'failedBackups', node: 'a', since: ago(1), time: ago(1), attempts: 1 }],
  };
  const nodes = new Map(stage.nodes.map((node) => [node.name, node]));
  const poller = new BackupPoller(endless(), stage.secrets, serialQueue());
  const report = await until(
    'a report',
    async () => poller.take({ group: stage.group, status, nodes, wall: agreedWall }).backup,
  );
  assert.equal(report.problem, undefined);
  assert.equal(isBackupRetryOpen(status, report.time, { now: Date.now(), wall: agreedWall }), false);
});

test('a scheduled backup that was stored is reported with its ID, even if old ones cannot be deleted', async (t) => {
  const stage = await BackupStage.start(t);
  const { backup } = stage.group.spec;
  const { backup: old } = await stage.backUp();
  assert.ok(backup?.to.directory !== undefined);
  // A directory in place of the old data file cannot be unlinked.
  const [file = ''] = globSync(join(backup.to.directory, '**', dataName(old.id)));
  await rm(file);
  await mkdir(join(file, 'inside'), { recursive: true });
  const group = { ...stage.group, spec: { ...stage.group.spec, backup: { ...backup, keep: 1 } } };
  const status: Status = { currentPrimary: 'a', backups: { since: '2000-01-01T00:00:00Z' } };
  const nodes = new Map(stage.nodes.map((node) => [node.name, node]));
  const poller = new BackupPoller(endless(), stage.secrets, serialQueue());
  const report = await until(
    'a report',
    async () => poller.take({ group, status, nodes, wall: agreedWall }).backup,
  );
  assert.match(report.problem ?? '', new RegExp(`^${report.id} was stored`));
});

test('no scheduled backup copies the stale data of a group that a restore keeps closed', async (t) => {
  const stage = await BackupStage.start(t);
  const time = '2000-01-01T00:00:00Z';
  const open: Status = { currentPrimary: 'a', backups: { last: { time } } };
  const closed = { type: 'PrimaryAvailable', status: 'False', reason: 'RestoreInProgress' } as const;
  const conditions = [{ ...closed, message: '', observedGeneration: 1, lastTransitionTime: time }];
  const poller = new BackupPoller(endless(), stage.secrets, serialQueue());
  const begins = (status: Status) =>
    poller.take({ group: stage.group, status, nodes: new Map(), wall: agreedWall }).backupSince !== undefined;
  assert.deepEqual([begins({ ...open, conditions }), begins(open)], [false, true]);
  await until(
    'a report',
    async () => poller.take({ group: stage.group, status: open, nodes: new Map(), wall: agreedWall }).backup,
  );
});
