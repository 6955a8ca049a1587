/** Restarts warm programs (preloaded on a standby, waiting to be released) whose files have changed since they started. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { RepairPlan } from '../../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { failedChecks } from '../../facts/programs/failed-checks.ts';
import { isHeld } from '../../facts/programs/held-units.ts';
import { versionOf } from '../../facts/programs/loaded-code.ts';
import type { LoadedCode } from '../../facts/programs/rehearsal.ts';
import { isLoaded } from '../../facts/programs/rolling-out.ts';
import { hasFailedLately } from '../../facts/programs/unit-failures.ts';
import { isRepairOn, mayRepair, recentRepair } from '../../facts/repairs.ts';
import { instantOf } from '../../facts/time/wall-clock.ts';
import { mayStart } from '../../requests/exclusions.ts';

/** After one restart, the next waits until the files have not changed for this long (ms): some change all the time. */
const settledMs = 60_000;

/** Why a waiting program with old code is not restarted. With the first three, it may be the last copy that works. */
export type WhyKept = 'rolloutFailed' | 'failsOnPrimary' | 'checkFailed' | 'turnedOff';

export interface OutdatedProgram {
  readonly unit: UnitSpec;
  readonly kept: WhyKept | undefined;
}

/** The node's waiting programs that have old code. None during a rollout, which restarts them itself. */
export function outdatedPrograms(group: GroupFacts, node: NodeFacts): OutdatedProgram[] {
  const { host, memory } = node;
  if (host.state !== 'answers' || group.status.rollouts?.open !== undefined) return [];
  return group.spec.units.flatMap((unit) => {
    const loaded = memory.loadedCode?.[unit.name];
    if (loaded === undefined || (versionOf(unit, memory.rehearsal) ?? loaded.files) === loaded.files)
      return [];
    const isWaiting = host.units.some((view) => view.name === unit.name && isLoaded(view));
    return isWaiting && !isHeld(group, unit.name)
      ? [{ unit, kept: whyNotRestarted(group, node, { unit, loaded }) }]
      : [];
  });
}

function whyNotRestarted(
  group: GroupFacts,
  node: NodeFacts,
  { unit, loaded }: { readonly unit: UnitSpec; readonly loaded: LoadedCode },
): WhyKept | undefined {
  const { spec, status, nodes, wall } = group;
  const last = status.rollouts?.last;
  const wasRestarted = last?.steps.some((step) => step.node === node.name);
  if (last?.outcome === 'Failed' && !wasRestarted && loaded.since < instantOf(wall, last.startTime))
    return 'rolloutFailed';
  if (nodes.some((one) => one.name === status.currentPrimary && hasFailedLately(one, unit.name)))
    return 'failsOnPrimary';
  if (failedChecks(group, node).includes(unit.check ?? '')) return 'checkFailed';
  return isRepairOn(spec, 'outdatedPrograms') ? undefined : 'turnedOff';
}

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
