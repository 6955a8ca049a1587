import type { Effect } from '../action.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { processEvidence } from '../facts/process-evidence.ts';

/** Nodes whose Redis this plan ends, or an earlier one stopped, if they have not answered since. */
export function stoppedRedis(
  { nodes, status, spec }: Pick<GroupFacts, 'nodes' | 'status' | 'spec'>,
  planned: readonly Effect[],
): string[] {
  const before = (status.stoppedRedis ?? []).filter((name) =>
    nodes.some((node) => node.name === name && node.data === undefined),
  );
  const byOperator = nodes
    .filter(({ host }) => processEvidence(host) === 'stoppedCleanly')
    .map(({ name }) => name);
  const ends = (action: Effect) =>
    (action.kind === 'fence' && action.method === 'stopRedis' && !byOperator.includes(action.node)) ||
    (action.kind === 'kill' && action.units.includes(spec.redis.unit));
  const begun = planned.flatMap((action) => (ends(action) && 'node' in action ? [action.node] : []));
  return [...new Set([...before, ...begun])].sort();
}

/** Former primaries whose demotion is planned or not known to be complete. They stay recorded until it is. */
export function demotionsUnderWay(
  { nodes, status }: Pick<GroupFacts, 'nodes' | 'status'>,
  planned: readonly Effect[],
): string[] {
  const { currentPrimary: current, demoting = [] } = status;
  const before = demoting.filter((name) =>
    nodes.some((node) => node.name === name && name !== current && node.memory.demotedFor !== current),
  );
  const begun = planned.flatMap((action) =>
    action.kind === 'repoint' && action.wasPrimary ? [action.node] : [],
  );
  return [...new Set([...before, ...begun])].sort();
}
