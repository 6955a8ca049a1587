/** Finds the units whose containers a node may have failed to stop. */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { NodeStatus } from '../../../crd/status.ts';
import { type HostView, isStopInDoubt, unitsOn } from '../observation.ts';

/** The state of such a unit in status, where it stays while the host is unreachable. */
export const uncontainedState = 'uncontained';

export const stopsInDoubtOn = (host: HostView, activeUnits: readonly string[] = []): string[] =>
  activeUnits.filter((name) => unitsOn(host).some((unit) => unit.name === name && isStopInDoubt(unit)));

/** The units for which an expired lease is no proof, by what status has recorded of their node. */
export function recordedAsUncontained(recorded: NodeStatus | undefined, spec: FailoverGroupSpec): string[] {
  if (spec.failover.fencing !== 'Required') return [];
  return (recorded?.units ?? [])
    .filter(({ name, state }) => state === uncontainedState && spec.units.some((unit) => unit.name === name))
    .map(({ name }) => name);
}
