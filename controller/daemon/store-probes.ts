import { accessSync, constants } from 'node:fs';
import { writeRemedy } from '../../reconcilers/facts/causes/file-errors.ts';
import type { ElectionEvent } from '../leadership/election.ts';
import { codeOf } from '../ports/error-code.ts';

/** Notices a disk that the kernel has remounted read-only, and lost permissions. */
export function whyNotWritable(stateDir: string): string | undefined {
  try {
    accessSync(stateDir, constants.W_OK);
    return undefined;
  } catch (cause) {
    return `The state directory ${stateDir} is not writable (${codeOf(cause)}), so the controller cannot fail over. ${writeRemedy(codeOf(cause), 'Fix its permissions.')}`;
  }
}

/** A failing election tries again within 6 s. */
const quietMs = 8_000;

/** Terms that end in faults this close together (ms) are one outage, although the lease is won again in between. */
const flapMs = 30_000;

/** Uses the leader election, which needs the store all the time, as its probe. */
export class LeaseProbe<Fault> {
  readonly #describe: (fault: Fault) => string;
  #failedAt = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;
  #lastFault = '';
  #lostAt = Number.NEGATIVE_INFINITY;
  #flapping: string | undefined;

  constructor(describe: (fault: Fault) => string) {
    this.#describe = describe;
  }

  note(event: ElectionEvent<Fault>): void {
    if (event.kind === 'leading' || event.kind === 'following') this.#problem = undefined;
    if (event.kind === 'lost' && this.#isRecent) {
      this.#flapping = this.#hasJustLost
        ? `The leader keeps losing its lease. ${this.#lastFault}`
        : undefined;
      this.#lostAt = performance.now();
    }
    if (event.kind !== 'fault') return;
    this.#lastFault = this.#describe(event.fault);
    // A single failed request is not an outage.
    this.#problem = this.#isRecent ? this.#lastFault : undefined;
    this.#failedAt = performance.now();
  }

  get problem(): string | undefined {
    return this.flapping ?? (this.#isRecent ? this.#problem : undefined);
  }

  /** The problem, if it is that terms keep ending. */
  get flapping(): string | undefined {
    return this.#hasJustLost ? this.#flapping : undefined;
  }

  get #hasJustLost(): boolean {
    return performance.now() - this.#lostAt < flapMs;
  }

  get #isRecent(): boolean {
    return performance.now() - this.#failedAt < quietMs;
  }
}
