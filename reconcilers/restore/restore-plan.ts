/** Decides what the controller does while a restore from backup has stopped the group's writes and programs. */

import type { Restore } from '../../crd/requests/restore-request.ts';
import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { closedToWrites, isClosedToWrites } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { paragraph, worded } from '../facts/wording.ts';
import type { Plan } from '../plan/plan.ts';
import { preserveStep } from '../plan/preserve.ts';
import { endUnits } from '../plan/programs/unit-stop.ts';
import { standbyAssignments } from '../plan/redis-starts.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { redisToStart } from '../primary/remedy.ts';
import { type Finding, Reason } from '../reasons.ts';
import { hasSavedRole, holderOf, isLongGone, jobOf, membersOf } from './holders.ts';
import { sidelinedIn } from './sidelined.ts';

/** Delays (ms) until the next pass. They are short, because clients wait for every step. */
const fastPollMs = 50;
const slowPollMs = 200;

export function restoreStepText({ step, backup, before, to, failure }: Restore): string {
  const isRollback = failure !== undefined;
  return {
    Prepare: `checking the backup${before === undefined ? ", and backing up today's data" : ''}`,
    Load: isRollback
      ? `rolling back: loading ${before} into ${to}`
      : `copying the data of ${backup} to ${to}`,
    StopPrograms: 'stopping the programs',
    SaveCurrent: "completing the backup of today's data",
    Replicate: isRollback
      ? "rolling back: replicating today's data"
      : `starting the programs on ${to}, and replicating from it`,
  }[step];
}

/** No node is a usable primary while a restore is active. */
export const restoreVerdict = (group: GroupFacts, restore: Restore): PrimaryVerdict => ({
  current: restore.original.node,
  settled: false,
  blocked: progressFinding(group, restore),
});

function progressFinding(group: GroupFacts, restore: Restore): Finding {
  const reason = Reason.RestoreInProgress;
  const state = group.whyIdle === undefined ? 'running' : `waiting, because ${group.whyIdle}`;
  const fact = `A restore is ${state} (${restoreStepText(restore)}).`;
  const why = 'Programs and writes resume when it ends.';
  const isStuck = group.whyIdle !== undefined || group.nodes.every((node) => isLongGone(node, group));
  const severity = isStuck || restore.failure?.kind === 'Failed' ? 'critical' : 'info';
  if (restore.step !== 'Load' || restore.failure === undefined)
    return worded({ reason, severity, fact, why });
  const more = paragraph(
    (jobOf(group, restore)?.failure ?? restore.failure).message,
    say`If this keeps failing, give up the previous data and continue with whatever ${restore.to} has: ${acceptDataOf(group, restore.to)}`,
  );
  return worded({ reason, severity: 'critical', asksForData: true, fact, why, more });
}

/** Returns the actions of the current step, in place of the ordinary plan. It never starts a program. */
export function restorePlan(group: GroupFacts, restore: Restore | undefined): Plan {
  const { spec, nodes, now } = group;
  if (spec.paused) return { actions: [] };
  const stops = nodes.flatMap((node) => endUnits(node, node.activeUnits ?? [], now));
  if (restore === undefined) {
    // A primary that a restore left without a replica has lost its data. Stop writes and programs; save what is left.
    const snapshots = nodes.flatMap((node) => preserveSteps(group, node) ?? []);
    return {
      actions: [...nodes.flatMap(refuseWrites), ...stops, ...redisStarts(group, nodes), ...snapshots],
      retryInMs: slowPollMs,
    };
  }
  const retryInMs = restore.step === 'Load' ? slowPollMs : fastPollMs;
  return { actions: [...stops, ...stepActions(group, restore)], retryInMs };
}

/** Snapshots writes that no backup has. []: wait for the snapshot. undefined: it is not needed, done or impossible. */
function preserveSteps(group: GroupFacts, node: NodeFacts): Effect[] | undefined {
  const { status } = group;
  // A restore left a "sidelined" node with the wrong data. `keeps` is the ID under which it may have taken writes.
  const unsavedId = sidelinedIn(status).find((entry) => entry.node === node.name)?.keeps;
  if (unsavedId === undefined || unsavedId !== node.data?.replicationId) return undefined;
  const { finding, action } = preserveStep(group, node, status.currentPrimary ?? '') ?? {};
  if (finding?.reason !== Reason.PreservingData) return undefined;
  return action === undefined ? [] : [action];
}

/** Starts a failed Redis. It may load old data, so a previous primary's host is first told to start it as a standby. */
const redisStarts = (group: GroupFacts, nodes: readonly NodeFacts[]): Effect[] =>
  nodes.flatMap((node) => standbyAssignments([node])[0] ?? redisToStart(group, node, []) ?? []);

function stepActions(group: GroupFacts, restore: Restore): Effect[] {
  const members = membersOf(group, restore);
  const original = nodeOf(group, restore.original.node);
  switch (restore.step) {
    case 'StopPrograms':
      // Close the primary only after the programs have exited, since they may write while they shut down.
      return members.some(({ activeUnits = [] }) => activeUnits.length > 0) ? [] : refuseWrites(original);
    case 'Load': {
      const next = preserveSteps(group, nodeOf(group, restore.to)) ?? loadBackup(group, restore);
      return [...group.nodes.flatMap(refuseWrites), ...next, ...redisStarts(group, members)];
    }
    case 'Replicate':
      return [...promote(group, restore), ...redisStarts(group, members)];
    case 'Prepare':
    case 'SaveCurrent':
      return [];
  }
}

/** Refuses writes, also in the config file, so that a server that restarts with an old snapshot accepts none either. */
function refuseWrites({ name: node, data }: NodeFacts): Effect[] {
  if (data === undefined || isClosedToWrites(data)) return [];
  return [{ kind: 'applyConfig', node, settings: closedToWrites, replicationLogin: false }];
}

/** Makes the target replicate from `feed`, the address at which the backup's RDB is served as if by a primary. */
export function loadBackup(group: GroupFacts, restore: Restore): Effect[] {
  const { feed, failure } = jobOf(group, restore) ?? {};
  const { name: node, data, replica } = nodeOf(group, restore.to);
  if (feed === undefined || failure !== undefined || data === undefined) return [];
  const { host, port } = feed;
  const isLoading = replica?.of.host === host && replica.of.port === port;
  return isLoading ? [] : [{ kind: 'loadBackup', node, source: { host, port } }];
}

function promote(group: GroupFacts, restore: Restore): Effect[] {
  const { node: holder, state } = holderOf(group, restore);
  const { name: node, replica } = holder;
  if (state !== 'intact') return [];
  if (replica !== undefined) return [{ kind: 'promoteRestored', node, replicationId: replica.replicationId }];
  return hasSavedRole(holder) ? [] : [{ kind: 'persistRole', node }];
}
