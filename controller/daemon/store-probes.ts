import { accessSync, constants } from 'node:fs';
import type { ElectionEvent } from '../leadership/election.ts';
import { codeOf } from '../ports/error-code.ts';
import type { ApiFault } from '../stores/kubernetes/api-fault.ts';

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

/** Uses the leader election, which needs the API server and etcd all the time, as their probe. */
export class LeaseProbe {
  readonly #replica: string;
  #failedAt = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;

  constructor(replica: string) {
    this.#replica = replica;
  }

  note(event: ElectionEvent<ApiFault>): void {
    if (event.kind === 'leading' || event.kind === 'following') this.#problem = undefined;
    if (event.kind !== 'fault') return;
    // A single failed request is not an outage.
    this.#problem = this.#isRecent
      ? `The controller ${this.#replica} cannot use the Kubernetes API server: ${event.fault.message}. Unless another replica can, there is no failover. Check the control plane, the network and RBAC.`
      : undefined;
    this.#failedAt = performance.now();
  }

  get problem(): string | undefined {
    return this.#isRecent ? this.#problem : undefined;
  }

  get #isRecent(): boolean {
    return performance.now() - this.#failedAt < quietMs;
  }
}
