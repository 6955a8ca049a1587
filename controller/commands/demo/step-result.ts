import { forCount, plural } from '../../../crd/plural.ts';

/** The measurements of one step. Times are in ms; a field that does not apply is absent. */
export interface StepResult {
  readonly name: string;
  /** The longest time without an acknowledgement to any of the writers. */
  readonly writeGapMs: number;
  readonly ackedWrites: number;
  /** Acknowledged in this step, and not on the primary at its end. */
  readonly lostWrites: number;
  /** The longest time in which a bot did not work on any node. */
  readonly unitsGapMs: number;
  /** The part of `unitsGapMs` that the slowest bot needed for its own start-up. Absent if no bot started. */
  readonly unitsOwnStartMs?: number;
  /** How long a bot ran more than once at the same time. */
  readonly overlapMs: number;
  /** How many of the writes that the failover lost are in the preserved snapshot. Rejoin only. */
  readonly keptWrites?: number;
  /** Bytes of the replication stream that the controller counted as lost. Rejoin only. */
  readonly countedLostBytes?: number;
  /** false: `countedLostBytes` is a lower bound, because the process that knew the exact count died. Rejoin only. */
  readonly countedExactly?: boolean;
  /** The location of the preserved snapshot, as node:path. Rejoin only. */
  readonly preserved?: string;
  /** The timings that the controller reports in status.lastTransition. */
  readonly told: ReportedTimes;
}

export interface ReportedTimes {
  readonly detectMs?: number;
  readonly promoteMs?: number;
  readonly unitsMs?: number;
}

/** One line for each guarantee that the results violate. Empty if the demo passed. */
export function faultsOf(results: readonly StepResult[]): string[] {
  const faults = results.flatMap(({ name, lostWrites, overlapMs }) => [
    ...(overlapMs === 0 ? [] : [`${name}: a bot ran twice for ${overlapMs} ms`]),
    ...(lostWrites === 0 || name === 'failover'
      ? []
      : [`${name}: ${plural(lostWrites, 'acknowledged write was', 'acknowledged writes were')} lost`]),
  ]);
  const lost = results.find(({ name }) => name === 'failover')?.lostWrites ?? 0;
  for (const { name, keptWrites, countedLostBytes } of results) {
    if (keptWrites === undefined) continue;
    if (keptWrites !== lost)
      faults.push(
        `${name}: ${keptWrites} of ${plural(lost, 'lost write')} ${forCount(keptWrites ?? 0, 'was', 'were')} preserved`,
      );
    if (lost > 0 && (countedLostBytes ?? 0) === 0) faults.push(`${name}: the lost writes were not counted`);
  }
  return faults;
}
