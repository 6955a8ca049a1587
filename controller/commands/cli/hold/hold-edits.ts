/** Computes the value of the `hold` annotation after a `hold` or `release`. */
import type { FailoverGroupSpec } from '../../../../crd/failover-group.ts';
import {
  allExcept,
  exceptionsOf,
  formatTimedNames,
  parseHolds,
  type TimedName,
} from '../../../../crd/requests/timed-names.ts';

export const isOfAll = ({ name }: TimedName): boolean => exceptionsOf(name) !== undefined;

/** The holds in the annotation, except expired ones and those of units that have left the spec. */
export const activeHolds = ({ units }: FailoverGroupSpec, value: string): TimedName[] =>
  parseHolds(value).names.filter(
    (hold) =>
      (isOfAll(hold) || units.some(({ name }) => name === hold.name)) &&
      (hold.until === undefined || Date.now() < Date.parse(hold.until)),
  );

/** A hold replaces the earlier one of its unit, and a hold of all programs the earlier ones of all programs. */
export function withHold(holds: readonly TimedName[], hold: TimedName): string {
  const others = holds.filter((one) => (isOfAll(hold) ? !isOfAll(one) : one.name !== hold.name));
  return formatTimedNames([...others, hold]);
}

/** Ends the unit's own hold, and makes it an exception to a hold of all programs. */
export const withoutHoldOf = (holds: readonly TimedName[], unit: string): string =>
  formatTimedNames(
    holds
      .filter(({ name }) => name !== unit)
      .map((hold) => {
        const exceptions = exceptionsOf(hold.name);
        return exceptions === undefined ? hold : { ...hold, name: allExcept([...exceptions, unit]) };
      }),
  );

/** The holds of single units stay, since each has a reason of its own. */
export const withoutHoldOfAll = (holds: readonly TimedName[]): string =>
  formatTimedNames(holds.filter((hold) => !isOfAll(hold)));
