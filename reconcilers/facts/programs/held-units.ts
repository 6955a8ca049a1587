import { holdAnnotation } from '../../../crd/annotations.ts';
import { covers } from '../../../crd/requests/timed-names.ts';
import type { UnitSpec } from '../../../crd/spec/unit-spec.ts';
import { type InForce, inForce, type Requests } from '../in-force.ts';
import type { Situation } from '../situation.ts';
import { programsOf } from './rolling-out.ts';

/** Returns the units that an operator keeps stopped ("held"), with `hold: true` in the spec or with a CLI command. */
export const heldUnits = (situation: Requests): InForce[] => {
  const { spec, overrides, status } = situation;
  return spec.units.flatMap(({ name, hold }) => {
    const commands = overrides.holds?.filter(({ unit }) => covers(unit, name));
    const subject = { name, bySpec: hold === true, annotation: holdAnnotation, recorded: status.heldUnits };
    return inForce(subject, commands ?? [], situation);
  });
};

interface Held {
  readonly held: readonly Pick<InForce, 'name'>[];
}

export const isHeld = ({ held }: Held, unit: string): boolean => held.some(({ name }) => name === unit);

export const unitsToRun = (group: Held & Pick<Situation, 'spec'>): string[] =>
  group.spec.units.map(({ name }) => name).filter((name) => !isHeld(group, name));

/** Returns the units that are not held, without timers and the virtual IP. */
export const wantedPrograms = (group: Held & Pick<Situation, 'spec'>): UnitSpec[] =>
  programsOf(group.spec).filter(({ name }) => !isHeld(group, name));
