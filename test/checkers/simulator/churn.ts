import type { Status } from '../../../crd/status.ts';
import type { Server } from '../../support/node/server.ts';
import type { Bench } from './bench.ts';

const spanMs = 60_000;
/** A change of primary, and all that is set up after it, takes five. */
const most = 8;
/** A file that cannot be written is tried again by each controller that begins; that costs no fsync. */
const mostInVain = 16;

interface Write {
  readonly at: number;
  readonly isInVain: boolean;
}

/** Nothing is done again and again: the config file of a primary that stays one is not written every few seconds. */
export class Churn {
  readonly #bench: Bench;
  #restoredAt = 0;
  readonly #rewrites = new Map<string, Write[]>();

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** A controller that has lost its record repeats the actions that only the record showed as done. */
  restored(): void {
    this.#restoredAt = this.#bench.stage.now;
  }

  /** Nothing in this world keeps undoing an action, so the backoff would only hide a fault of the planner. */
  recorded({ findings = [] }: Status): void {
    for (const { reason, subject } of findings)
      if (reason === 'ActionIneffective')
        this.#bench.accuse('churn', `${subject} is repeated without effect`);
  }

  rewriting({ name, role, raisedAt, isConfigWritable }: Server): void {
    const { stage, breach } = this.#bench;
    const { now } = stage;
    const recent = (this.#rewrites.get(name) ?? []).filter(({ at }) => now - at < spanMs);
    recent.push({ at: now, isInVain: !isConfigWritable });
    this.#rewrites.set(name, recent);
    if (role !== 'primary' || now - raisedAt < spanMs || recent.length <= most) return;
    const counted = recent.filter(({ at }) => at >= this.#restoredAt);
    const inVain = counted.filter((write) => write.isInVain).length;
    const isRetried = counted.length - inVain <= most && inVain <= mostInVain;
    breach({
      rule: 'churn',
      words: `the config file of ${name} was written ${recent.length} times within a minute`,
      excuse: isRetried ? 'config-rewrite-retries' : undefined,
      incident: `${name} ${raisedAt}`,
    });
  }
}
