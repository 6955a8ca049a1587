/**
 * What a restore from backup changes in a pass. It replaces the verdict and the plan while it has writes
 * stopped, or if the "only copy" is lost: a primary that the restore left without a replica. "Sidelined"
 * nodes, on which it left other data than the group's, cannot be chosen.
 */

import type { Effect } from '../action.ts';
import { say } from '../facts/advice.ts';
import { hasWriteFence } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { acceptDataOf, confirmOff } from '../facts/operator-command.ts';
import { activeRestore, isLoadingAhead, isSidelined } from '../facts/replication/restoring.ts';
import { paragraph, withoutWording, worded, wordingOf } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import type { Plan } from '../plan/plan.ts';
import { planFor } from '../plan/plan-for.ts';
import { isServing, type PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';
import { lostCopyVerdict } from './lost-copy-verdict.ts';
import { lostCopy } from './only-copy.ts';
import { loadBackup, restorePlan, restoreVerdict } from './restore-plan.ts';
import { withoutSidelined } from './sidelined.ts';

/** Returns undefined unless a restore decides in place of `decidePrimary`. */
export function verdictOfRestore(group: GroupFacts): PrimaryVerdict | undefined {
  const restore = activeRestore(group.status);
  if (restore !== undefined) return restoreVerdict(group, restore);
  const lost = lostCopy(group);
  return lost && lostCopyVerdict(group, lost);
}

/** Suggests `accept-data-of` for sidelined nodes: if the primary is gone for good, their data is better than none. */
export function withLastResort(group: GroupFacts, verdict: PrimaryVerdict): PrimaryVerdict {
  const { blocked, current = '' } = verdict;
  const sidelinedNodes = group.nodes.filter(
    ({ name, data }) => data !== undefined && isSidelined(group.status, name),
  );
  if (blocked === undefined || sidelinedNodes.length === 0) return verdict;
  const { data, host, off } = nodeOf(group, current);
  if (data !== undefined || host.state === 'answers') return verdict;
  const choices = sidelinedNodes.map(
    ({ name }) =>
      say`To continue with whatever a restore has left on ${name}, run: ${acceptDataOf(group, name)}`,
  );
  const backup = group.status.internal?.onlyCopy?.backup;
  const backupNote = backup && `The backup ${backup} has the data of ${current}, apart from its last writes.`;
  const powerOff = say`If ${current} is gone for good, power it off and run: ${confirmOff(group, current)}`;
  const more = paragraph(wordingOf(blocked).more, backupNote, ...(off === undefined ? [powerOff] : choices));
  return {
    ...verdict,
    blocked: worded({
      ...withoutWording(blocked),
      ...wordingOf(blocked),
      more,
      ...(off && { asksForData: true }),
    }),
  };
}

/** Returns undefined unless a restore plans this pass. */
export function planOfRestore(group: GroupFacts, verdict: PrimaryVerdict): Plan | undefined {
  const { status } = group;
  const restore = activeRestore(status);
  if (restore !== undefined || lostCopy(group) !== undefined) return restorePlan(group, restore);
  const open = status.restores?.open;
  if (!isServing(verdict) || open === undefined || !isLoadingAhead(open)) return undefined;
  // A standby loads the backup while the primary serves. Plan as if it were gone, also from the primary's replica list.
  const others = withoutSidelined(group);
  const { name, primary } = nodeOf(group, open.original.node);
  const hasStandby = others.nodes.some(({ inSyncWith }) => inSyncWith === name);
  const plan = withUnsavedConfig(group, planFor(hasStandby ? others : withoutReplicas(others), verdict));
  // Loading detaches the standby. If it is the last replica, `min-replicas-to-write` must be lifted first.
  const mayLoad = hasStandby || (primary !== undefined && !hasWriteFence(primary));
  return mayLoad ? { ...plan, actions: [...plan.actions, ...loadBackup(group, open)] } : plan;
}

/** Adjusts the plan for a serving primary to what an earlier restore has left. */
export const afterRestore = (group: GroupFacts, plan: Plan): Plan =>
  withExpectedStart(group, withUnsavedConfig(group, plan));

const withoutReplicas = (group: GroupFacts): GroupFacts => ({
  ...group,
  nodes: group.nodes.map((node) => ({ ...node, primary: node.primary && { ...node.primary, replicas: [] } })),
});

/** Keeps the only copy's role and settings out of its config file: it must not restart writable with older data. */
function withUnsavedConfig({ status }: GroupFacts, plan: Plan): Plan {
  const holder = status.internal?.onlyCopy?.node;
  if (holder === undefined) return plan;
  // `mayPass` makes the action skip its CONFIG REWRITE. One with `isTransient` is never saved anyway.
  const inMemoryOnly = (action: Effect): Effect =>
    action.kind === 'applyConfig' && action.node === holder && action.isTransient !== true
      ? { ...action, mayPass: true }
      : action;
  // `plan.lift` lifts the write fence. `reconcile` finds it among the actions by identity, so both must be one object.
  const lift = plan.lift && inMemoryOnly(plan.lift);
  const actions = plan.actions
    .filter((action) => action.kind !== 'persistRole' || action.node !== holder)
    .map((action) => (lift !== undefined && action === plan.lift ? lift : inMemoryOnly(action)));
  return { ...withFields(plan, { lift }), actions };
}

/** Reports programs that a restore has stopped as UnitsStarting, not as a fault, in the pass that starts them. */
function withExpectedStart({ status: { outage, internal } }: GroupFacts, plan: Plan): Plan {
  const isOfRestore = outage?.cause === Reason.RestoreInProgress || internal?.onlyCopy !== undefined;
  const isStopped = isOfRestore && outage !== undefined && outage.writesResumeTime === undefined;
  if (!isStopped || plan.unitsBlocked !== undefined) return plan;
  if (!plan.actions.some(({ kind }) => kind === 'startUnits')) return plan;
  const message = 'The programs are starting after a restore.';
  return { ...plan, unitsBlocked: { reason: Reason.UnitsStarting, message } };
}
