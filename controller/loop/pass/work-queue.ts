import type { Timers } from '../../ports/clock.ts';

/** Routine work yields for this long (ms) after a failure begins. A longer failure is not waiting for the CPU. */
const precedenceMs = 1_000;
/** How often (ms) routine work that waits for a failure checks whether that is over. */
const recheckMs = 100;
/**
 * Up to this many keys poll at the rate that they ask for. More keys share that rate: twice as many poll half as often.
 */
const fullRatePolls = 2;

/**
 * Schedules the passes of groups by key, like controller-runtime's workqueue. A key has one worker at a time, and runs
 * once more if it is added meanwhile. If a key is added several times with a delay, the earliest time counts.
 */
export class WorkQueue {
  readonly #work: (key: string) => Promise<void>;
  readonly #admission: AdmissionControl;
  readonly #requeued = new Set<string>();
  readonly #timers = new Map<string, { readonly disarm: () => void; readonly due: number }>();
  readonly #running = new Map<string, Promise<void>>();
  /** When the failure of a key began (ms). */
  readonly #failing = new Map<string, number>();
  readonly #polling = new Set<string>();
  readonly #timing: Timers;
  #closed = false;

  /** `work` must not reject. */
  constructor(work: (key: string) => Promise<void>, timing: Timers) {
    this.#work = work;
    this.#timing = timing;
    this.#admission = new AdmissionControl((key) => this.#running.set(key, this.#run(key)), timing);
  }

  add(key: string): void {
    if (this.#closed) return;
    this.#disarm(key);
    if (this.#running.has(key)) this.#requeued.add(key);
    else this.#admission.request(key, this.#failing.has(key));
  }

  addAfter(key: string, milliseconds: number): void {
    this.#setTimer(key, milliseconds, () => this.add(key));
  }

  /**
   * Like `addAfter`, for a key that polls for a change. The more such keys, the longer the delay, up to `maxDelayMs`.
   */
  addPoll(key: string, milliseconds: number, maxDelayMs: number): void {
    if (milliseconds < maxDelayMs) this.#polling.add(key);
    const slowdown = Math.max(1, this.#polling.size / fullRatePolls);
    this.addAfter(key, Math.min(milliseconds * slowdown, maxDelayMs));
  }

  /** Like `addAfter`, but while another key has just failed, this one waits for up to `yieldMs` more. */
  addRoutine(key: string, milliseconds: number, yieldMs: number): void {
    this.#polling.delete(key);
    const deadline = this.#timing.now() + milliseconds + yieldMs;
    const onDue = (): void => {
      const leftMs = yieldMs > 0 ? deadline - this.#timing.now() : 0;
      if (leftMs <= 0 || this.#failing.has(key) || !this.#hasFreshFailure()) this.add(key);
      else this.#setTimer(key, Math.min(leftMs, recheckMs), onDue);
    };
    this.#setTimer(key, milliseconds, onDue);
  }

  /** Marks a group that may need a failover or the lift of a write fence, so that it goes first, or clears the mark. */
  setFailing(key: string, isFailing: boolean): void {
    if (!isFailing) this.#failing.delete(key);
    else if (!this.#failing.has(key)) this.#failing.set(key, this.#timing.now());
  }

  forget(key: string): void {
    this.#disarm(key);
    this.#admission.withdraw(key);
    this.#requeued.delete(key);
    this.#polling.delete(key);
    this.#failing.delete(key);
  }

  /** Accepts no more work. Resolves when the running work has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const key of [...this.#timers.keys()]) this.#disarm(key);
    this.#admission.withdrawAll();
    this.#requeued.clear();
    await Promise.all(this.#running.values());
  }

  async #run(key: string): Promise<void> {
    // Work never begins inside the call of add(): the caller goes on first.
    await Promise.resolve();
    do {
      this.#requeued.delete(key);
      await this.#work(key);
    } while (this.#requeued.has(key) && !this.#closed);
    this.#running.delete(key);
    this.#admission.ended(key);
  }

  #hasFreshFailure(): boolean {
    for (const since of this.#failing.values()) if (this.#timing.now() - since < precedenceMs) return true;
    return false;
  }

  #setTimer(key: string, milliseconds: number, onDue: () => void): void {
    if (this.#closed) return;
    const due = this.#timing.now() + milliseconds;
    const existing = this.#timers.get(key);
    if (existing !== undefined && existing.due <= due) return;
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

const batchSize = 16;
/** Work that takes longer than this (ms) is waiting for a node, and gives up its slot in the batch. */
const turnMs = 5;
/** After this many urgent keys an ordinary one gets a turn, since only its probe can show that it is urgent too. */
const maxUrgentInARow = 3;

/**
 * Starts work in batches, urgent keys first. Without a limit, the answers to a thousand probes fill one turn
 * of the event loop, and timeouts fire on nodes that have long answered. With it, an overloaded controller
 * probes less often instead.
 */
class AdmissionControl {
  readonly #begin: (key: string) => void;
  readonly #timers: Timers;
  readonly #urgent = new Set<string>();
  readonly #waiting = new Set<string>();
  readonly #batch = new Set<string>();
  #urgentInARow = 0;
  #disarm: (() => void) | undefined;

  constructor(begin: (key: string) => void, timers: Timers) {
    this.#begin = begin;
    this.#timers = timers;
  }

  /**
   * Begins the key's work now or in its turn. A key that waits already keeps its place, unless it has become urgent.
   */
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
    for (;;) {
      const [[urgent], [waiting]] = [this.#urgent, this.#waiting];
      const key = this.#urgentInARow < maxUrgentInARow ? (urgent ?? waiting) : (waiting ?? urgent);
      if (key === undefined) return;
      if (this.#batch.size >= batchSize) {
        this.#disarm ??= this.#timers.after(turnMs, this.#nextTurn.bind(this, this.#timers.now()));
        return;
      }
      this.#urgentInARow = key === urgent ? this.#urgentInARow + 1 : 0;
      this.withdraw(key);
      this.#batch.add(key);
      this.#begin(key);
    }
  }

  /**
   * Frees slots in the batch. Frees fewer if the timer fired late: the CPU is busy, and more work would delay replies.
   */
  #nextTurn(since: number): void {
    this.#disarm = undefined;
    const slots = Math.ceil((batchSize * turnMs) / Math.max(turnMs, this.#timers.now() - since));
    for (const key of [...this.#batch].slice(0, slots)) this.#batch.delete(key);
    this.#admit();
  }
}
