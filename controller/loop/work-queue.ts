import type { Timers } from '../ports/timers.ts';
import { processTimers } from '../time/process-timers.ts';
import { AdmissionControl } from './admission-control.ts';

/** A failure that lasts longer than this (ms) is waiting for something other than the processor. */
const precedenceMs = 1_000;
/** How often (ms) routine work that waits for a failure checks whether that is over. */
const recheckMs = 100;

/**
 * Keys waiting for work, as in controller-runtime. Only one worker at a time works on a key. A key that is added during its
 * work is worked on once more. If a key is added several times with a delay, the earliest time counts.
 */
export class WorkQueue {
  readonly #work: (key: string) => Promise<void>;
  readonly #admission: AdmissionControl;
  readonly #again = new Set<string>();
  readonly #timers = new Map<string, { readonly disarm: () => void; readonly due: number }>();
  readonly #running = new Map<string, Promise<void>>();
  /** When the failure of a key began (ms). */
  readonly #failing = new Map<string, number>();
  readonly #timing: Timers;
  #closed = false;

  /** `work` must not reject. */
  constructor(work: (key: string) => Promise<void>, timing: Timers = processTimers) {
    this.#work = work;
    this.#timing = timing;
    this.#admission = new AdmissionControl((key) => this.#running.set(key, this.#run(key)), timing);
  }

  add(key: string): void {
    if (this.#closed) return;
    this.#disarm(key);
    if (this.#running.has(key)) this.#again.add(key);
    else this.#admission.request(key, this.#failing.has(key));
  }

  /** Adds the key after a delay, unless it is due earlier already. */
  addAfter(key: string, milliseconds: number): void {
    this.#arm(key, milliseconds, () => this.add(key));
  }

  /** Like `addAfter`, but while another key has just failed, this one waits for up to `yieldMs` more. */
  addRoutine(key: string, milliseconds: number, yieldMs: number): void {
    const latest = this.#timing.now() + milliseconds + yieldMs;
    const onDue = (): void => {
      const leftMs = yieldMs > 0 ? latest - this.#timing.now() : 0;
      if (leftMs <= 0 || this.#failing.has(key) || !this.#hasFreshFailure()) this.add(key);
      else this.#arm(key, Math.min(leftMs, recheckMs), onDue);
    };
    this.#arm(key, milliseconds, onDue);
  }

  /** The start of a failure gives a key precedence over routine work. */
  setFailing(key: string, isFailing: boolean): void {
    if (!isFailing) this.#failing.delete(key);
    else if (!this.#failing.has(key)) this.#failing.set(key, this.#timing.now());
  }

  forget(key: string): void {
    this.#disarm(key);
    this.#admission.withdraw(key);
    this.#again.delete(key);
    this.#failing.delete(key);
  }

  /** Accepts no more work. Resolves when the running work has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const key of [...this.#timers.keys()]) this.#disarm(key);
    this.#admission.withdrawAll();
    this.#again.clear();
    await Promise.all(this.#running.values());
  }

  async #run(key: string): Promise<void> {
    // Work never begins inside the call of add(): the caller goes on first.
    await Promise.resolve();
    do {
      this.#again.delete(key);
      await this.#work(key);
    } while (this.#again.has(key) && !this.#closed);
    this.#running.delete(key);
    this.#admission.ended(key);
  }

  #hasFreshFailure(): boolean {
    for (const since of this.#failing.values()) if (this.#timing.now() - since < precedenceMs) return true;
    return false;
  }

  #arm(key: string, milliseconds: number, onDue: () => void): void {
    if (this.#closed) return;
    const due = this.#timing.now() + milliseconds;
    const known = this.#timers.get(key);
    if (known !== undefined && known.due <= due) return;
    this.#disarm(key);
    const disarm = this.#timing.after(milliseconds, () => {
      this.#timers.delete(key);
      onDue();
    });
    this.#timers.set(key, { disarm, due });
  }

  #disarm(key: string): void {
    this.#timers.get(key)?.disarm();
    this.#timers.delete(key);
  }
}
