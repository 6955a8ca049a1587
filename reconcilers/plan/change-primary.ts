import { blockedBy } from '../checklist.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { Analysis } from '../primary/analysis.ts';
import { type Change, ownCauses } from '../transition/change.ts';
import { isUnderWay, openTransition, stepOf } from '../transition/open-transition.ts';
import { failover } from './failover.ts';
import { refusedRole } from './followers.ts';
import type { Plan } from './plan.ts';
import { whatKeeps, wouldBeWiped } from './preserve.ts';
import { stopDuplicates } from './programs/unit-placement.ts';
import { switchover } from './switchover.ts';

/** A change of primary, from its record to the last repointed replica. */
export function changePrimary(group: GroupFacts, change: Change, analysis: Analysis | undefined): Plan {
  const { status, spec, nodes } = group;
  const from = nodeOf(group, change.from);
  const to = nodeOf(group, change.to);
  const kept = change.how === 'promote' ? keptBefore(group, from, to) : undefined;
  if (kept !== undefined) return kept;
  const steps =
    change.how === 'handOver' ? switchover(group, from, to) : failover(group, { from, to, analysis });
  if ('reason' in steps) return { actions: stopDuplicates(nodes, from.name), ...blockedBy(steps) };
  if (isUnderWay(group, change)) {
    const blocked = refusedRole(to);
    return blocked === undefined ? steps : { ...steps, blocked };
  }
  const transition = openTransition(group, change, stepOf(steps.actions));
  const opened = {
    ...status,
    epoch: transition.epoch,
    transition,
    // What the controller does by itself overrides the last request. The primary moves again only after a new request.
    ...(isUnasked(change) ? { lastRequestedPrimary: spec.primary } : {}),
    // A demoted primary that becomes primary again continues from its present history. If that were not recorded, its next
    // history would look as if it had come back without its data.
    ...(from.name === to.name && to.data !== undefined
      ? { primaryReplicationId: to.data.replicationId }
      : {}),
  };
  return { ...steps, opened };
}

const isUnasked = ({ kind, cause }: Change): boolean => kind === 'Failover' || ownCauses.includes(cause);

/** Copies data that only a replica of the new primary has, before the promotion: right after it, the replica would lose that data. */
function keptBefore(group: GroupFacts, from: NodeFacts, to: NodeFacts): Plan | undefined {
  const [keep] = othersThan(group.nodes, to)
    .filter((node) => wouldBeWiped(group, node, to))
    .flatMap((node) => whatKeeps(group, node, to.name) ?? []);
  if (keep === undefined) return undefined;
  const { finding, action, retryInMs } = keep;
  const stops = stopDuplicates(group.nodes, from.name);
  return {
    actions: action === undefined ? stops : [...stops, action],
    blocked: finding,
    ...(retryInMs === undefined ? {} : { retryInMs }),
  };
}
