/** Keeps a program that has left `spec.units` in the effective spec, as held, until it is proved stopped everywhere. */
import type { FailoverGroupSpec, UnitSpec } from '../../../crd/failover-group.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { Status } from '../../../crd/status.ts';

/** The states in status of a unit that is down, or that the controller was never allowed to stop. */
const idleStates: readonly string[] = ['stopped', 'failed', 'unknownUnit', 'unmanaged'];

const isRemovedUnit = (unit: UnitSpec & { readonly isRemoved?: true }): boolean => unit.isRemoved === true;

export const removedUnits = ({ units }: FailoverGroupSpec): string[] =>
  units.filter(isRemovedUnit).map(({ name }) => name);

/** The units that the user's spec lists. */
export const listedUnits = ({ units }: FailoverGroupSpec): UnitSpec[] =>
  units.filter((unit) => !isRemovedUnit(unit));

/** Returns `spec` itself if no program has left it. */
export function withRemovedUnits(
  spec: FailoverGroupSpec,
  { internal, nodes = [] }: Status,
): FailoverGroupSpec {
  const running = nodes.flatMap(({ units = [] }) => units).filter(({ state }) => !idleStates.includes(state));
  const removed = [...new Set([...(internal?.programs ?? []), ...running.map(({ name }) => name)])]
    .filter((name) => !isAddressUnit(name) && !spec.units.some((unit) => unit.name === name))
    .map((name) => ({ name, hold: true, isRemoved: true }));
  return removed.length === 0 ? spec : { ...spec, units: [...spec.units, ...removed] };
}
