import type { Chance } from '../simulator/chance.ts';

/** The victim of a fault, in the present state of the group. `pick` chooses among several replicas. */
export type Victim =
  | { readonly role: 'primary' }
  | { readonly role: 'replica'; readonly pick: number }
  | { readonly role: 'any'; readonly pick: number };

export const drawVictim = (chance: Chance): Victim => {
  const pick = chance.below(6);
  return chance.happens(0.65) ? { role: 'primary' } : { role: 'replica', pick };
};

export const drawReplica = (chance: Chance): Victim => ({ role: 'replica', pick: chance.below(6) });

/** How long (ms) most faults last. */
export const drawLong = (chance: Chance): number => Math.round(chance.scaled(300, 8_000));
