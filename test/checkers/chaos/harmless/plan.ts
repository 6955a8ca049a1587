import { Chance } from '../../simulator/chance.ts';
import { administratorAnnoyances } from './administrator-annoyances.ts';
import type { Annoyance, Store } from './annoyance.ts';
import { controllerAnnoyances } from './controller-annoyances.ts';
import { idleWorker } from './idle-worker.ts';
import { moveAnnoyances } from './move-annoyances.ts';
import { redisAnnoyances } from './redis-annoyances.ts';
import { standbyAnnoyances } from './standby-annoyances.ts';
import { storeAnnoyances } from './store-annoyances.ts';
import { redisUpgrade } from './upgrade.ts';

export const annoyances: readonly Annoyance[] = [
  ...redisAnnoyances,
  ...standbyAnnoyances,
  ...controllerAnnoyances,
  ...storeAnnoyances,
  ...administratorAnnoyances,
  ...moveAnnoyances,
  idleWorker,
  redisUpgrade,
];

/** Every run plays these, however short it is. */
export const openings: Readonly<Record<Store, readonly string[]>> = {
  file: [
    'controller-distant-and-standby-stopped',
    'failing-saves',
    'subscriber-network-away',
    'action-fails-and-standby-stopped',
    'short-batches',
    'controller-restarted',
    'standby-killed',
    'slow-command',
  ],
  database: ['database-down'],
};

/** What has harmed real applications. A long run plays these next, however slow the machine is. */
const ofApplications: readonly string[] = [
  'standby-stopped',
  'maxmemory-raised-by-hand',
  'user-only-on-primary',
  'password-only-on-primary',
  'switchover-and-back',
  idleWorker.name,
];
/** The file's share of a run of 10 minutes. */
const longMinutes = 7.5;

export const named = (names: readonly string[]): Annoyance[] =>
  names.flatMap((name) => annoyances.filter((one) => one.name === name));

interface Options {
  readonly seed: number;
  readonly store: Store;
  readonly minutes: number;
}

/**
 * The annoyances with one store, in the same order for the same seed. Each comes once before any comes again. With a
 * database, its own come first. The upgrade cannot be undone, so it comes when the time is up.
 */
export function* plannedAnnoyances(
  { seed, store, minutes }: Options,
  hasTime: () => boolean,
): Generator<Annoyance> {
  const isLong = store === 'file' && minutes >= longMinutes;
  const required = named([...openings[store], ...(isLong ? ofApplications : [])]);
  yield* required;
  const chance = new Chance(seed, `annoyances with a ${store}`);
  const possible = annoyances.filter((one) => (one.store ?? store) === store && one !== redisUpgrade);
  const left = possible.filter((one) => !required.includes(one) && (store === 'file' || one.store === store));
  while (hasTime()) {
    if (left.length === 0) left.push(...possible);
    yield* left.splice(chance.below(left.length), 1);
  }
  if (isLong) yield redisUpgrade;
}
