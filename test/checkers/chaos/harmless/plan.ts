import { Chance } from '../../simulator/chance.ts';
import { administratorAnnoyances } from './administrator-annoyances.ts';
import type { Annoyance, Store } from './annoyance.ts';
import { controllerAnnoyances } from './controller-annoyances.ts';
import { redisAnnoyances } from './redis-annoyances.ts';
import { standbyAnnoyances } from './standby-annoyances.ts';
import { storeAnnoyances } from './store-annoyances.ts';

export const annoyances: readonly Annoyance[] = [
  ...redisAnnoyances,
  ...standbyAnnoyances,
  ...controllerAnnoyances,
  ...storeAnnoyances,
  ...administratorAnnoyances,
];

/** Every run plays these, however short it is. */
export const openings: Readonly<Record<Store, readonly string[]>> = {
  file: [
    'controller-distant-and-standby-stopped',
    'failing-saves',
    'subscriber-network-away',
    'action-fails-and-standby-stopped',
    'short-batches',
    'slow-command',
  ],
  database: ['database-down'],
};

export const named = (names: readonly string[]): Annoyance[] =>
  names.flatMap((name) => annoyances.filter((one) => one.name === name));

/**
 * What follows the opening, without end, and the same for the same seed. Each annoyance comes once before any comes
 * again. With a database, its own come first.
 */
export function* plannedAnnoyances(seed: number, store: Store): Generator<Annoyance, never> {
  const chance = new Chance(seed, `annoyances with a ${store}`);
  const possible = annoyances.filter((one) => (one.store ?? store) === store);
  const first = possible.filter(
    (one) => !openings[store].includes(one.name) && (store === 'file' || one.store === store),
  );
  for (let left = first; ; left = [...possible])
    while (left.length > 0) yield* left.splice(chance.below(left.length), 1);
}
