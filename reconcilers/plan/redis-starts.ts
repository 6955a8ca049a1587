/**
 * Decides which stopped Redis servers the controller starts, and makes sure that an old primary returns as a standby.
 */
import type { Effect, RepairPlan } from '../action.ts';
import { isClosedSinceStart } from '../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { mayRepair, type Repair } from '../facts/repairs.ts';
import { isOursToStart, willRestart } from '../primary/remedy.ts';

const startRedis = (node: string): Effect => ({ kind: 'startRedis', node });

/**
 * True if a node replicates from this one, which is then not started: it may have lost data, and a resync spreads that.
 */
const hasReplica = ({ nodes }: GroupFacts, { name }: NodeFacts): boolean =>
  nodes.some(({ follows }) => follows === name);

/** Tells a replaced primary's host that it is a standby now, or its start hook could open Redis to writes again. */
export function standbyAssignments(nodes: readonly NodeFacts[], primary?: string): Effect[] {
  return nodes
    .filter(({ name, data }) => name !== primary && (data === undefined || isClosedSinceStart(data)))
    .filter(({ host }) => host.state === 'answers' && host.assignment?.role === 'primary')
    .map(({ name }) => ({ kind: 'assignStandby', node: name }));
}

/** Plans to restart each crashed Redis, subject to `spec.repair.crashedRedis` and its backoff. Skips fenced ones. */
export function crashedRedisStarts(group: GroupFacts): RepairPlan {
  const repairs = group.nodes
    .filter((node) => willRestart(group, node) && !isOursToStart(group, node) && !hasReplica(group, node))
    .map(({ name }): Repair => ({ kind: 'crashedRedis', node: name }))
    .filter((repair) => mayRepair(group, repair, group.memory.nodes[repair.node]?.redisHeardAt));
  return { actions: repairs.map(({ node }) => startRedis(node)), repairs };
}

/** Plans to start each Redis that crashed, was fenced, or is `local` and never ran. Never undoes an operator's stop. */
export function redisStarts(group: GroupFacts): RepairPlan {
  const dueNodes = group.nodes.filter((node) => isOursToStart(group, node) && !hasReplica(group, node));
  const { actions, repairs } = crashedRedisStarts(group);
  return { actions: [...dueNodes.map(({ name }) => startRedis(name)), ...actions], repairs };
}
