/** Finds the warm programs that wait on a standby with older code than their files, and says why one is kept. */
import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { isRepairOn } from '../repairs.ts';
import { instantOf } from '../time/wall-clock.ts';
import { failedChecks } from './failed-checks.ts';
import { isHeld } from './held-units.ts';
import { versionOf } from './loaded-code.ts';
import type { LoadedCode } from './rehearsal.ts';
import { isLoaded } from './rolling-out.ts';
import { hasFailedLately } from './unit-failures.ts';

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
