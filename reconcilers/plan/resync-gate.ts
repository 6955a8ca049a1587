/**
 * A last check of the plan, whichever planner made it: no action may let a resync destroy data that is not preserved.
 */
import type { Effect, EffectOf } from '../action.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { admittedBy, isGuarded } from '../facts/replication/resync-guard.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import { withoutDependents } from './action-order.ts';
import type { Plan } from './plan.ts';
import { preserveStep } from './preserve.ts';

/**
 * Drops each unsafe REPLICAOF (`repoint`), forced resync or admission of a replica, and the actions that depend on it.
 */
export function withSafeResyncs(group: GroupFacts, plan: Plan): Plan {
  const { actions } = plan;
  const at = actions.findIndex((action, index) => !isSafe(group, action, actions, index));
  const unsafe = actions[at];
  // safeguard: resync-gate
  return unsafe !== undefined ? withSafeResyncs(group, withoutAction(plan, unsafe, at)) : plan;
}

function withoutAction(plan: Plan, unsafe: Effect, at: number): Plan {
  const later = withoutDependents(plan.actions.slice(at + 1), [unsafe]);
  return { ...plan, actions: [...plan.actions.slice(0, at), ...later] };
}

function isSafe(group: GroupFacts, action: Effect, actions: readonly Effect[], index: number): boolean {
  if (action.kind === 'repoint') return mayRepoint(group, action, actions.slice(0, index));
  if (action.kind === 'resyncReplica')
    return mayResync(group, nodeOf(group, action.node), nodeOf(group, action.to));
  return action.kind !== 'admitReplicas' || mayAdmit(group, action, actions);
}

function mayRepoint(group: GroupFacts, action: EffectOf<'repoint'>, earlier: readonly Effect[]): boolean {
  const node = nodeOf(group, action.node);
  if (node.follows === action.to) return true;
  // The source is down. With the resync guard on, the node cannot sync until a later `admitReplicas` passes this check.
  if (action.whileDown === true)
    return earlier.some((other) => other.kind === 'setGuard' && other.node === node.name && other.on);
  return mayResync(group, node, nodeOf(group, action.to));
}

function mayAdmit(group: GroupFacts, action: EffectOf<'admitReplicas'>, actions: readonly Effect[]): boolean {
  const source = nodeOf(group, action.node);
  const isPromoted = actions.some((other) => other.kind === 'promote' && other.node === source.name);
  // If `source` stays a replica, a node that syncs from it gets the data of its primary, so compare with that.
  const origin = isPromoted || source.follows === undefined ? source : nodeOf(group, source.follows);
  return action.replicas
    .filter((name) => name !== origin.name && !admittedBy(source).includes(name))
    .map((name) => nodeOf(group, name))
    .every((node) => canAlreadySync(node, origin) || mayResync(group, node, origin));
}

/** True if the node can already sync from `origin`, so a further admission changes nothing. */
function canAlreadySync(node: NodeFacts, origin: NodeFacts): boolean {
  const isAdmitted = admittedBy(origin).includes(node.name);
  if (node.data === undefined) return isAdmitted;
  return node.follows === origin.name && (isAdmitted || !isGuarded(node));
}

/** True if `node` loses nothing by syncing from `source`, or if its data has been preserved or given up. */
function mayResync(group: GroupFacts, node: NodeFacts, source: NodeFacts): boolean {
  if (node.data === undefined || source.data === undefined) return false;
  return (
    !mayLoseData(ledgerOf(group), node.data, source.data) ||
    preserveStep(group, node, source.name) === undefined
  );
}
