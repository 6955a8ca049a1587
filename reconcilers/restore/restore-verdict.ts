import type { Restore } from '../../crd/requests/restore-request.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';
import { isLongGone, jobOf } from './holders.ts';

export function restoreStepText({ step, backup, before, to, failure }: Restore): string {
  const isWayBack = failure !== undefined;
  return {
    Prepare: 'checking the backup',
    StopPrograms: 'stopping the programs',
    SaveCurrent: "backing up today's data",
    Load: isWayBack ? `rolling back: loading ${before} into ${to}` : `copying the data of ${backup} to ${to}`,
    Replicate: isWayBack ? "rolling back: replicating today's data" : `replicating from ${to}`,
  }[step];
}

/** No node is a usable primary while a restore is active. */
export const restoreVerdict = (group: GroupFacts, restore: Restore): PrimaryVerdict => ({
  current: restore.original.node,
  settled: false,
  blocked: finding(group, restore),
});

function finding(group: GroupFacts, restore: Restore): Finding {
  const reason = Reason.RestoreInProgress;
  const state = group.whyIdle === undefined ? 'running' : `waiting, because ${group.whyIdle}`;
  const message = `A restore is ${state} (${restoreStepText(restore)}). Programs and writes resume when it ends.`;
  const isStuck = group.whyIdle !== undefined || group.nodes.every((node) => isLongGone(node, group));
  const severity = isStuck || restore.failure?.kind === 'Failed' ? 'critical' : 'info';
  if (restore.step !== 'Load' || restore.failure === undefined) return { reason, severity, message };
  const why = (jobOf(group, restore)?.failure ?? restore.failure).message;
  return {
    reason,
    severity: 'critical',
    asksForData: true,
    ...say`${message} ${why} If this keeps failing, continue with whatever ${restore.to} has: ${acceptDataOf(group, restore.to)}`,
  };
}
