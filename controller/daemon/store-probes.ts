import { accessSync, constants } from 'node:fs';
import type { ElectionEvent } from '../leadership/election.ts';
import { codeOf } from '../ports/error-code.ts';

/** Notices a disk that the kernel has remounted read-only, and lost permissions. */
export function whyNotWritable(stateDir: string): string | undefined {
  try {
    accessSync(stateDir, constants.W_OK);
    return undefined;
  } catch (cause) {
    return `The state directory ${stateDir} is not writable (${codeOf(cause)}), so the controller cannot fail over. Check its disk and permissions.`;
  }
}

/** A failing election tries again within 6 s. */
const quietMs = 8_000;

/** Uses the leader election, which needs the store all the time, as its probe. */
export class LeaseProbe<Fault> {
  readonly #describe: (fault: Fault) => string;
  #failedAt = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;

  constructor(describe: (fault: Fault) => string) {
    this.#describe = describe;
  }

  note(event: ElectionEvent<Fault>): void {
    if (event.kind === 'leading' || event.kind === 'following') this.#problem = undefined;
    if (event.kind !== 'fault') return;
    // A single failed request is not an outage.
    this.#problem = this.#isRecent ? this.#describe(event.fault) : undefined;
    this.#failedAt = performance.now();
  }

  get problem(): string | undefined {
    return this.#isRecent ? this.#problem : undefined;
  }

  get #isRecent(): boolean {
    return performance.now() - this.#failedAt < quietMs;
  }
}
