import type { Stage } from '../../support/node/stage.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import type { Observations } from './observations.ts';
import type { OperatorActs } from './operator-acts.ts';
import type { SimStore } from './sim-store.ts';
import type { Tally } from './tally.ts';

/** A rule that is broken as stated. It fails the run unless a documented limit explains it. */
export interface Breach {
  readonly rule: string;
  readonly words: string;
  readonly excuse: SimulatorExcuse | undefined;
  /** What it has cost so far: ms of overlap, of downtime, or of writes. A shipped set-up has no excuse without it. */
  readonly costMs?: number;
  /** Breaches with the same excuse and incident count once. The default is the current time. */
  readonly incident?: string;
}

/** How long (ms) the clients take to write that much. */
export const writingMs = ({ options }: Stage, bytes: number): number =>
  (1000 * bytes) / (options.bytesPerWrite * options.writesPerSecond);

/** What all parts of the judge go by. */
export interface Bench {
  readonly stage: Stage;
  readonly store: SimStore;
  readonly observations: Observations;
  readonly operator: OperatorActs;
  readonly tally: Tally;
  readonly accuse: (rule: string, text: string) => void;
  readonly breach: (breach: Breach) => void;
}
