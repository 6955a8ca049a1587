import { type ExcuseCounts, entriesOf } from './ledger.ts';
import { type Measurement, measured, type RunKind } from './measured.ts';
import { type ExcuseId, excuses } from './table.ts';

export interface Run {
  readonly kind: RunKind;
  /** Simulated days, or minutes of chaos. */
  readonly length: number;
  /** A run of the simulator other than the measured one. */
  readonly hasOtherSeeds?: boolean;
}

/** A measurement can miss an excuse that fires this often in a run of its length. */
const missedIncidents = 3;
/** Other seeds may have a setting that no measured seed had, in which a rare excuse fires this often. */
const unknownCluster = 6;

/** The measured count, scaled to the run, plus three standard deviations, one cluster, and room for what was not measured. */
export function ceilingFrom(measurement: Measurement, id: ExcuseId, run: Run): number {
  const { count = 0, cluster = 1, length = measurement.length } = measurement.incidents[id] ?? {};
  const scale = run.length / length;
  const expected = count * scale;
  // Both the run and the measurement scatter.
  const deviation = Math.sqrt(cluster * expected * (1 + scale));
  const room = missedIncidents * Math.max(1, scale) + (run.hasOtherSeeds === true ? unknownCluster : 0);
  return Math.floor(expected + 3 * deviation + cluster + room);
}

/** The most incidents allowed in this run. */
export function ceilingOf(id: ExcuseId, run: Run): number {
  const ceiling = ceilingFrom(measured[run.kind], id, run);
  // The measurement on the nodes is too short to meet every excuse.
  return run.kind === 'nodes' ? Math.max(ceiling, ceilingFrom(measured.simulator, id, run)) : ceiling;
}

/** A sentence for each excuse that fired more often than its ceiling allows. Any of them fails the run. */
export function aboveCeiling(counts: ExcuseCounts, run: Run): string[] {
  return entriesOf(counts).flatMap(([id, count]) => {
    const ceiling = ceilingOf(id, run);
    return count > ceiling ? [`${id} was excused ${count} times, above its ceiling of ${ceiling}`] : [];
  });
}

/** One line of a report. */
export const excuseLine = (id: ExcuseId, count: number, run: Run): string =>
  `${id} (${excuses[id].row}): ${count} of at most ${ceilingOf(id, run)}`;
