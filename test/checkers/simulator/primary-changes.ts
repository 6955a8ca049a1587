import type { Status } from '../../../crd/status.ts';
import type { Bench } from './bench.ts';

/** One fault can explain this many: a request that it interrupts, a failover, a failback, and the rollback of that. */
const most = 4;

/** The rule `primaryFlapping`: the primary does not keep moving while nothing else changes. */
export class PrimaryChanges {
  readonly #bench: Bench;
  /** The nodes that became primary since the last fault, repair or request. */
  #primaries: string[] = [];

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** A fault has begun or ended, or an operator has edited the spec. */
  disturbed(): void {
    this.#primaries = [];
  }

  recorded({ currentPrimary: from }: Status, { currentPrimary: to }: Status): void {
    if (from === undefined || to === undefined || from === to) return;
    this.#primaries.push(to);
    if (this.#primaries.length <= most) return;
    const text = `the primary moved to ${this.#primaries.join(', ')} with no new fault`;
    this.#bench.accuse('primaryFlapping', text);
  }
}
