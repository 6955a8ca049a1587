import type { ControllerEvent } from '../../../controller/loop/pass/controller.ts';
import type { Status } from '../../../crd/status.ts';

/** What one pass found to do; plain data, so that another process can report it. */
export interface Pass {
  readonly idle: boolean;
  readonly status: Status;
  /** Text for a failure message. */
  readonly told: string;
}

export function passOf(event: ControllerEvent): Pass | undefined {
  if (event.kind === 'fault') return { idle: false, status: {}, told: `fault: ${String(event.cause)}` };
  if (event.kind !== 'decided') return undefined;
  const { actions, status, plan } = event.decision;
  const { blocked, unitsBlocked } = plan;
  return { idle: actions.length === 0, status, told: JSON.stringify({ actions, blocked, unitsBlocked }) };
}

/** This many probes in a row must lead to no action. A change that is still in progress shows in one of them. */
const idleProbes = 6;

/** Notices when a controller has reached its goal and has nothing left to do. */
export class RestDetector {
  #idle = 0;
  #status: Status = {};
  #last = 'no look yet';
  readonly #waits = new Set<() => void>();
  readonly #patience = new Set<NodeJS.Timeout>();

  note(pass: Pass): void {
    this.#idle = pass.idle ? this.#idle + 1 : 0;
    this.#status = pass.status;
    this.#last = pass.told;
    for (const wait of [...this.#waits]) wait();
  }

  /** Resolves once enough consecutive probes, counted from now, find nothing to do. */
  atRest(goal: (status: Status) => boolean, timeoutMs = 30_000): Promise<void> {
    this.#idle = 0;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.#idle < idleProbes || !goal(this.#status)) return;
        clearTimeout(impatience);
        this.#patience.delete(impatience);
        this.#waits.delete(check);
        resolve();
      };
      const impatience = setTimeout(() => {
        this.#waits.delete(check);
        reject(
          new Error(`not at rest after ${timeoutMs} ms; the last look: ${this.#last} ${this.#conditions()}`),
        );
      }, timeoutMs);
      this.#patience.add(impatience);
      this.#waits.add(check);
    });
  }

  /** Nobody waits any more. */
  close(): void {
    for (const timer of this.#patience) clearTimeout(timer);
    this.#waits.clear();
  }

  #conditions(): string {
    return (this.#status.conditions ?? [])
      .map(({ type, status, reason }) => `${type} ${status} ${reason}`)
      .join(', ');
  }
}
