import type { Timers } from '../ports/timers.ts';

/** How much work begins in one turn of the event loop. */
const batchSize = 16;
/** Work that takes longer than this (ms) is waiting for a node, and no longer counts. */
const turnMs = 5;

/**
 * Lets work begin in batches, urgent keys first. Without a limit, the answers to a thousand probes fill one turn of the event
 * loop, and timeouts fire on nodes that have long answered. With it, an overloaded controller probes less often instead.
 */
export class AdmissionControl {
  readonly #begin: (key: string) => void;
  readonly #timers: Timers;
  readonly #urgent = new Set<string>();
  readonly #waiting = new Set<string>();
  readonly #batch = new Set<string>();
  #disarm: (() => void) | undefined;

  constructor(begin: (key: string) => void, timers: Timers) {
    this.#begin = begin;
    this.#timers = timers;
  }

  /** Begins the key's work now or in its turn. A key that waits already keeps its place, unless it has become urgent. */
  request(key: string, isUrgent: boolean): void {
    if (isUrgent) {
      this.#waiting.delete(key);
      this.#urgent.add(key);
    } else if (!this.#urgent.has(key)) this.#waiting.add(key);
    this.#admit();
  }

  ended(key: string): void {
    this.#batch.delete(key);
    this.#admit();
  }

  withdraw(key: string): void {
    this.#urgent.delete(key);
    this.#waiting.delete(key);
  }

  withdrawAll(): void {
    this.#urgent.clear();
    this.#waiting.clear();
    this.#disarm?.();
  }

  #admit(): void {
    for (const keys of [this.#urgent, this.#waiting])
      for (const key of keys) {
        if (this.#batch.size >= batchSize) {
          this.#disarm ??= this.#timers.after(turnMs, () => this.#nextTurn());
          return;
        }
        keys.delete(key);
        this.#batch.add(key);
        this.#begin(key);
      }
  }

  #nextTurn(): void {
    this.#disarm = undefined;
    this.#batch.clear();
    this.#admit();
  }
}
