/**
 * Restarts warm programs (preloaded on a standby, waiting to be released) whose files have changed since they started.
 */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { RepairPlan } from '../../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { outdatedPrograms } from '../../facts/programs/outdated-code.ts';
import { mayRepair, recentRepair } from '../../facts/repairs.ts';
import { mayStart } from '../../requests/exclusions.ts';

/** After one restart, the next waits until the files have not changed for this long (ms): some change all the time. */
const settledMs = 60_000;

/** Stops the outdated programs on the standbys. warm-standby.ts then starts them again, like any that is down. */
export function outdatedRestarts(group: GroupFacts, primary: NodeFacts): RepairPlan {
  // Not during a switchover's `trialSeconds`, for example: the primary may still move back to the waiting programs.
  const standbys = mayStart(group, 'restartOutdated') ? othersThan(group.nodes, primary) : [];
  const repairs = standbys
    .filter((node) => !node.isDrained && !node.isLeaving)
    .flatMap((node) =>
      outdatedPrograms(group, node).flatMap(({ unit, kept }) => {
        const repair = { kind: 'outdatedPrograms', node: node.name, name: unit.name } as const;
        const isDue = recentRepair(group, repair) === undefined || haveFilesSettled(node, unit, group.now);
        return kept === undefined && isDue && mayRepair(group, repair) ? [repair] : [];
      }),
    );
  return { repairs, actions: repairs.map(({ node, name }) => ({ kind: 'beginStop', node, units: [name] })) };
}

const haveFilesSettled = ({ memory }: NodeFacts, { sameFiles = [] }: UnitSpec, now: number): boolean =>
  sameFiles.every((path) => now - (memory.rehearsal?.files[path]?.since ?? now) >= settledMs);
