import type { Excuses } from './excuses.ts';
import type { Sights } from './sights.ts';
import type { SimStore } from './sim-store.ts';
import type { Stage } from './stage.ts';
import type { Tally } from './tally.ts';

/** What all parts of the judge go by. */
export interface Bench {
  readonly stage: Stage;
  readonly store: SimStore;
  readonly sights: Sights;
  readonly excuses: Excuses;
  readonly tally: Tally;
  readonly accuse: (rule: string, words: string) => void;
}
