import { setImmediate as turn } from 'node:timers/promises';
import type { Timers } from '../../../../controller/ports/clock.ts';

/** Timers on a clock that the test moves. */
export class ManualTimers implements Timers {
  readonly #armed = new Set<{ readonly due: number; readonly call: () => void }>();
  #now = 0;

  now(): number {
    return this.#now;
  }

  after(milliseconds: number, call: () => void): () => void {
    const timer = { due: this.#now + milliseconds, call };
    this.#armed.add(timer);
    return () => void this.#armed.delete(timer);
  }

  /** Fires the timers that are due by then, and lets the work that they start run. */
  async moveTo(time: number): Promise<void> {
    this.#now = time;
    for (const timer of [...this.#armed]) if (timer.due <= time && this.#armed.delete(timer)) timer.call();
    await turn();
  }
}
