import { impossibleDrills } from '../../crd/spec/drill-spec.ts';
import { misleadingTimes } from '../../crd/spec/schedule-spec.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { overdueSince, scheduleInForce, withOutcome } from '../facts/schedule-in-force.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import { proofFor } from '../findings/left-faults.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { formatTime } from './quantities.ts';

/** Updates `status.backups` with the scheduled backup that is running (`open`) and the latest result (`last`). */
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
    const fact = `The backup of ${formatTime(last.time)} is not good.`;
    return worded({
      reason: Reason.BackupFailed,
      fact,
      why: last.problem,
      step: say`To make one now, run: ${command}`,
    });
  }
  const from = overdueSince(group, lastGoodTime ?? since, group.reports.backupDue);
  if (from === undefined) return undefined;
  return worded({
    reason: Reason.BackupOverdue,
    fact: `There was no good backup since ${formatTime(from)}.`,
    step: say`To make one now, run: ${command}`,
  });
}

export function whyNotDrilled(group: GroupFacts): Finding | undefined {
  const { last, lastPassTime, since } = group.status.drills ?? {};
  const command = understudy(group, 'drill', 'switchover');
  if (last?.outcome === 'Failed') {
    const fact = `The drill of ${formatTime(last.startTime)} failed.`;
    const why = paragraph(last.message, 'The schedule waits until one has passed.');
    return worded(
      { reason: Reason.DrillFailed, fact, why },
      proofFirst(group),
      say`To hold one, run: ${command}`,
    );
  }
  const from = overdueSince(group, lastPassTime ?? since, group.reports.drillDue);
  if (from === undefined) return undefined;
  const inWindow = group.spec.switchover.window === undefined ? '' : ', and switchover.window is open';
  return worded({
    reason: Reason.DrillOverdue,
    fact: `No drill has passed since ${formatTime(from)}.`,
    why: `One of the schedule begins only while the group is healthy and FailoverReady${inWindow}.`,
    step: say`To hold one now, run: ${command}`,
  });
}

export const scheduleWarnings = ({ spec }: Pick<GroupFacts, 'spec'>): Finding[] =>
  [...misleadingTimes(spec), ...impossibleDrills(spec)].map(({ path, message }) => ({
    reason: Reason.SettingIgnored,
    subject: path.join('.'),
    message: `${path.join('.')} ${message}.`,
  }));

/** A drill is refused while a standby's program is unproven, so that proof comes first. */
function proofFirst(group: GroupFacts): Advice | undefined {
  const { currentPrimary, internal } = group.status;
  const { node, unit } = internal?.leftFaults?.find((one) => one.node !== currentPrimary && one.unit) ?? {};
  if (node === undefined || unit === undefined) return undefined;
  return say`First, to show that ${unit} is fixed on ${node}, run: ${proofFor(group, node, unit)}`;
}
