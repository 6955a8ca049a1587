import type { Effect, RepairPlan } from '../action.ts';
import { isClosedSinceStart } from '../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { mayRepair, type Repair } from '../facts/repairs.ts';
import { isOursToStart, willRestart } from '../primary/remedy.ts';

const start = (node: string): Effect => ({ kind: 'startRedis', node });

/** Whether a node replicates from this one. A restart may lose data, and that replica would resync and lose it too. */
const isFollowed = ({ nodes }: GroupFacts, { name }: NodeFacts): boolean =>
  nodes.some(({ follows }) => follows === name);

/**
 * Assigns the standby role to each previous primary whose Redis is down or has started closed, so that its host never
 * opens it. Without `primary`, no node may accept writes.
 */
export function assignments(nodes: readonly NodeFacts[], primary?: string): Effect[] {
  return nodes
    .filter(({ name, data }) => name !== primary && (data === undefined || isClosedSinceStart(data)))
    .filter(({ host }) => host.state === 'answers' && host.assignment?.role === 'primary')
    .map(({ name }) => ({ kind: 'assignStandby', node: name }));
}

export function crashedRedisStarts(group: GroupFacts): RepairPlan {
  const repairs = group.nodes
    .filter((node) => willRestart(group, node) && !isOursToStart(group, node) && !isFollowed(group, node))
    .map(({ name }): Repair => ({ kind: 'crashedRedis', node: name }))
    .filter((repair) => mayRepair(group, repair, group.memory.nodes[repair.node]?.redisHeardAt));
  return { actions: repairs.map(({ node }) => start(node)), repairs };
}

/** The Redis servers to start beside a living primary. One that a person stopped is left alone. */
export function redisStarts(group: GroupFacts): RepairPlan {
  const ours = group.nodes.filter((node) => isOursToStart(group, node) && !isFollowed(group, node));
  const { actions, repairs } = crashedRedisStarts(group);
  return { actions: [...ours.map(({ name }) => start(name)), ...actions], repairs };
}
