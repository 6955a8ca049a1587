import { impossibleDrills } from '../../crd/spec/drill-spec.ts';
import { misleadingTimes } from '../../crd/spec/schedule-spec.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { overdueSince, scheduleInForce, withOutcome } from '../facts/schedule-in-force.ts';
import { withFields } from '../fields.ts';
import { type Finding, Reason } from '../reasons.ts';
import { formatTime } from './quantities.ts';

/**
 * Updates `status.backups` with the scheduled backup that is running (`open`) and the latest result (`last`).
 */
export function withBackup(group: GroupFacts): Status {
  const { spec, status, reports } = group;
  const { backup: last, backupSince } = reports;
  const recorded = scheduleInForce(spec.backup, status.backups, group);
  const isNew = last !== undefined && last.time !== recorded?.last?.time;
  const backups = isNew
    ? { ...recorded, last, ...(last.problem === undefined ? { lastGoodTime: last.time } : {}) }
    : recorded;
  if (backupSince === backups?.open?.startTime) return withOutcome(status, 'backups', backups);
  const open = backupSince === undefined ? undefined : { startTime: backupSince };
  return { ...status, backups: withFields(backups ?? {}, { open }) };
}

export function whyNoBackup(group: GroupFacts): Finding | undefined {
  const { last, lastGoodTime, since } = group.status.backups ?? {};
  const command = understudy(group, 'backup');
  if (last?.problem !== undefined) {
    const advice = say`The backup of ${formatTime(last.time)} is not good: ${last.problem} To make one now, run: ${command}`;
    return { reason: Reason.BackupFailed, ...advice };
  }
  const from = overdueSince(group, lastGoodTime ?? since, group.reports.backupDue);
  if (from === undefined) return undefined;
  const advice = say`There was no good backup since ${formatTime(from)}. To make one now, run: ${command}`;
  return { reason: Reason.BackupOverdue, ...advice };
}

export function whyNotDrilled(group: GroupFacts): Finding | undefined {
  const { last, lastPassTime, since } = group.status.drills ?? {};
  const command = understudy(group, 'drill', 'switchover');
  if (last?.outcome === 'Failed') {
    const advice = say`The drill of ${formatTime(last.startTime)} failed: ${last.message} The schedule waits until one has passed. To hold one, run: ${command}`;
    return { reason: Reason.DrillFailed, ...advice };
  }
  const from = overdueSince(group, lastPassTime ?? since, group.reports.drillDue);
  if (from === undefined) return undefined;
  const advice = say`No drill has passed since ${formatTime(from)}. One of the schedule begins only while the group is healthy and FailoverReady. To hold one now, run: ${command}`;
  return { reason: Reason.DrillOverdue, ...advice };
}

export const scheduleWarnings = ({ spec }: Pick<GroupFacts, 'spec'>): Finding[] =>
  [...misleadingTimes(spec), ...impossibleDrills(spec)].map(({ path, message }) => ({
    reason: Reason.SettingIgnored,
    subject: path.join('.'),
    message: `${path.join('.')} ${message}.`,
  }));
