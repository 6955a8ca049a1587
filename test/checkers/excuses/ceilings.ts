import { type ExcuseCounts, entriesOf } from './ledger.ts';
import { type Checker, type Excuse, type ExcuseId, excuses } from './table.ts';

/** Incidents come in clusters of about this size: a seed's setting makes the same limit recur. */
const clusterSize: Readonly<Record<Checker, number>> = { simulator: 5, chaos: 1 };

/**
 * The most incidents allowed in a run of this length: simulated days for the simulator, minutes for chaos. Short runs scatter
 * more, so the table's rate gets three standard deviations on top, and room for a rare excuse to fire at all.
 */
export function ceilingOf(id: ExcuseId, checker: Checker, length: number): number {
  const excuse: Excuse = excuses[id];
  const expected = (excuse[checker] ?? 0) * length;
  const cluster = clusterSize[checker];
  return Math.floor(expected + 3 * Math.sqrt(cluster * expected)) + cluster + 3;
}

/** A sentence for each excuse that fired more often than its ceiling allows. Any of them fails the run. */
export function aboveCeiling(counts: ExcuseCounts, checker: Checker, length: number): string[] {
  return entriesOf(counts).flatMap(([id, count]) => {
    const ceiling = ceilingOf(id, checker, length);
    return count > ceiling ? [`${id} was excused ${count} times, above its ceiling of ${ceiling}`] : [];
  });
}

/** One line of a report. */
export const excuseLine = (id: ExcuseId, count: number, checker: Checker, length: number): string =>
  `${id} (${excuses[id].subject}): ${count} of at most ${ceilingOf(id, checker, length)}`;
