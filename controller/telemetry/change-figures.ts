import { Counter, Histogram, type Registry } from 'prom-client';
import type { Status, TransitionKind, TransitionRecord } from '../../crd/status.ts';
import { freshChanges } from '../../reconcilers/transition/history.ts';

const kinds: readonly TransitionKind[] = ['Switchover', 'Failover', 'Failback', 'Adoption'];
/** From a switchover in milliseconds to a night without a person (s). */
const buckets = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800];

const parts: readonly (readonly [string, string, (record: TransitionRecord) => number | undefined])[] = [
  ['understudy_write_gap_seconds', 'Write downtime', (record) => record.writeGapSeconds],
  ['understudy_program_gap_seconds', 'Time until the programs were started', (record) => record.unitsSeconds],
  [
    'understudy_detection_seconds',
    'Time from the last successful probe to the decision',
    (record) => record.detectSeconds,
  ],
];

/** Changes of primary as this process has completed them. */
export class ChangeFigures {
  readonly #changes: Counter;
  readonly #parts: readonly (readonly [Histogram, (record: TransitionRecord) => number | undefined])[];

  constructor(registry: Registry) {
    const registers = [registry];
    this.#changes = new Counter({
      name: 'understudy_transitions_total',
      help: 'Changes of primary',
      labelNames: ['group', 'kind'],
      registers,
    });
    this.#parts = parts.map(([name, what, of]) => {
      const help = `${what} in a change of primary`;
      const histogram = new Histogram({ name, help, labelNames: ['kind'], buckets, registers });
      for (const kind of kinds) histogram.zero({ kind });
      return [histogram, of];
    });
  }

  /** A new group. Its series begin with 0: an increase from nothing would be seen by no rule. */
  begin(group: string): void {
    for (const kind of kinds) this.#changes.inc({ group, kind }, 0);
  }

  /** Status went from one record to the next. */
  note(group: string, before: Status, after: Status): void {
    for (const record of freshChanges(before, after)) {
      const { kind } = record;
      this.#changes.inc({ group, kind });
      for (const [histogram, of] of this.#parts) {
        const seconds = of(record);
        if (seconds !== undefined) histogram.observe({ kind }, seconds);
      }
    }
  }

  end(group: string): void {
    for (const kind of kinds) this.#changes.remove({ group, kind });
  }
}
