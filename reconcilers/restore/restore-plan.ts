import type { Restore } from '../../crd/requests/restore-request.ts';
import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { closedToWrites, isClosedToWrites } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { isLarge } from '../facts/replication/restoring.ts';
import { admitOnly } from '../plan/admission.ts';
import type { Plan } from '../plan/plan.ts';
import { endUnits } from '../plan/programs/unit-stop.ts';
import { temporaryChanges } from '../plan/settings/apply-overrides.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { redisToStart } from '../primary/remedy.ts';
import { type Finding, Reason } from '../reasons.ts';
import { holderOf, isLongGone, jobOf, membersOf } from './holders.ts';

export function restoreStepText({ step, backup, before, to, failure, bytes }: Restore): string {
  const isWayBack = failure !== undefined;
  return {
    Prepare: `checking the backup${isLarge(bytes) ? ', and preparing the undo' : ''}`,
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
    ...say`${message} ${why} If this keeps failing, give up the previous data and continue with whatever ${restore.to} has: ${acceptDataOf(group, restore.to)}`,
  };
}

/** Replaces the ordinary plan while a restore is active. It never starts a program. */
export function restorePlan(group: GroupFacts, restore: Restore): Plan {
  if (group.spec.paused) return { actions: [] };
  const stops = group.nodes.flatMap((node) => endUnits(node, node.activeUnits ?? [], group.now));
  return { actions: [...stops, ...stepActions(group, restore)], retryInMs: 200 };
}

function stepActions(group: GroupFacts, restore: Restore): Effect[] {
  const members = membersOf(group, restore);
  // Both data sets are in the store by then, so whatever a server starts with does no harm.
  const starts = members.flatMap((node) => redisToStart({ ...group, nodes: [node] }, node) ?? []);
  switch (restore.step) {
    case 'StopPrograms':
      // Programs may write while they shut down.
      return members.some(({ activeUnits = [] }) => activeUnits.length > 0) ? [] : members.flatMap(close);
    case 'Load':
      return [...members.flatMap(close), ...load(group, restore), ...starts];
    case 'Replicate':
      return [...replicate(group, restore), ...starts];
    case 'Prepare':
    case 'SaveCurrent':
      return [];
  }
}

/** Saved in the config file, so that a server that restarts with an old snapshot accepts no write either. */
function close({ name: node, data }: NodeFacts): Effect[] {
  if (data === undefined || isClosedToWrites(data)) return [];
  return [{ kind: 'applyConfig', node, settings: closedToWrites, replicationLogin: false }];
}

function load(group: GroupFacts, restore: Restore): Effect[] {
  const { feed, failure } = jobOf(group, restore) ?? {};
  const { name: node, data, replica } = nodeOf(group, restore.to);
  if (feed === undefined || failure !== undefined || data === undefined) return [];
  const { host, port } = feed;
  const isLoading = replica?.of.host === host && replica.of.port === port;
  return isLoading ? [] : [{ kind: 'loadBackup', node, source: { host, port } }];
}

function replicate(group: GroupFacts, restore: Restore): Effect[] {
  const { node: holder, state } = holderOf(group, restore);
  const { name: to, replica, memory } = holder;
  if (state !== 'intact') return [];
  if (replica !== undefined)
    return [{ kind: 'promoteRestored', node: to, replicationId: replica.replicationId }];
  const members = membersOf(group, restore);
  const isSaved = memory.saved === true || memory.unwritable !== undefined;
  return [
    ...(isSaved ? [] : [{ kind: 'persistRole', node: to } as const]),
    ...admitOnly(holder, members),
    ...temporaryChanges(group).actions,
    ...othersThan(members, holder)
      .filter(({ data, follows }) => data !== undefined && follows !== to)
      .map(
        ({ name, primary }): Effect => ({
          kind: 'repoint',
          node: name,
          to,
          wasPrimary: primary !== undefined,
        }),
      ),
  ];
}
