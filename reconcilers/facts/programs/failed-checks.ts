import type { GroupFacts, NodeFacts } from '../group-facts.ts';

/** Returns the `check` units whose last run on the node failed. Uses status until the host has reported a result. */
export const failedChecks = ({ spec }: GroupFacts, { memory, recorded }: NodeFacts): string[] =>
  spec.units.flatMap(({ check }) => {
    if (check === undefined) return [];
    const last = memory.rehearsal?.checks[check];
    const hasFailed = last === undefined ? recorded?.failedChecks?.includes(check) : last.state === 'failed';
    return hasFailed === true ? [check] : [];
  });
