import { type InForce, inForce } from '../in-force.ts';
import type { Situation } from '../situation.ts';

/** A unit of the group that an operator keeps stopped. */
export type HeldUnit = InForce;

/** The group's units that an operator keeps stopped now. */
export const heldUnits = ({
  spec,
  overrides: { holds = [] },
  now,
}: Pick<Situation, 'spec' | 'overrides' | 'now'>): HeldUnit[] =>
  spec.units.flatMap(({ name, hold }) => {
    const commands = holds.filter(({ unit }) => unit === name);
    return inForce({ name, bySpec: hold === true }, commands, now);
  });

interface Held {
  readonly held: readonly HeldUnit[];
}

export const isHeld = ({ held }: Held, unit: string): boolean => held.some(({ name }) => name === unit);

/** The group's units that should run beside the primary. */
export const unitsToRun = (group: Held & Pick<Situation, 'spec'>): string[] =>
  group.spec.units.map(({ name }) => name).filter((name) => !isHeld(group, name));
