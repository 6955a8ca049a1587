import type { Excuse } from '../excuses/table.ts';
import { type Case, filesOf, restarted } from './cases.ts';
import type { Rule } from './oracle.ts';

interface RestartExcuse extends Pick<Excuse, 'row'> {
  readonly rule: Rule;
  readonly applies: (one: Case) => boolean;
  /** The share of a run's cases that may need it. */
  readonly mostShare: number;
}

/** Clients can write to a primary that has lost data before a controller checks it: it starts open, or is opened unchecked. */
const isWrittenUnchecked = (one: Case): boolean =>
  one.client === 'writing' &&
  restarted(one).includes('primary') &&
  (one.persistence === 'none' || one.stop === 'killed' || filesOf(one, 'primary') !== 'current') &&
  (one.hosts !== 'redis-unit' || one.controller !== 'running');

/** What the restart checker tolerates. Neither lets a write be destroyed. */
export const restartExcuses = {
  // The primary is back with an older file that names no history, and new writes hide what that lacks.
  'loss-hidden-by-writes': {
    row: 'Loss reports rest on probes',
    rule: 'loss-unreported',
    applies: (one) =>
      isWrittenUnchecked(one) &&
      !['current', 'missing'].includes(filesOf(one, 'primary')) &&
      (one.persistence === 'aof' || one.server === 'redis-6.2'),
    mostShare: 0.08,
  },
  // Both nodes restart, and a write to the primary ends the wait for a standby that has more.
  'wait-ended-by-writes': {
    row: 'Failures come close together',
    rule: 'program-on-stale-data',
    applies: (one) => isWrittenUnchecked(one) && restarted(one).length === 2,
    mostShare: 0.08,
  },
} as const satisfies Record<string, RestartExcuse>;

export type RestartExcuseId = keyof typeof restartExcuses;
export const excuseIds = Object.keys(restartExcuses) as readonly RestartExcuseId[];

export const excuseFor = (one: Case, rule: Rule): RestartExcuseId | undefined =>
  excuseIds.find((id) => restartExcuses[id].rule === rule && restartExcuses[id].applies(one));

/** A short run scatters more than its share allows. */
export const ceilingOf = (id: RestartExcuseId, cases: number): number =>
  2 + Math.ceil(restartExcuses[id].mostShare * cases);
