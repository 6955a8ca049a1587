/** With `ignoreStalls`, the clock is read this often (ms). The part of a gap beyond `maxGapMs` counts as a stall. */
const stepMs = 100;
const maxGapMs = 120;

/** A point in time, on the monotonic clock, by which a whole call must have ended (docs/design/clocks.md#timeouts). */
export class Deadline {
  #readAt = performance.now();
  #expiresAt: number;
  #ignoresStalls = false;
  readonly #extraMs: (() => number) | undefined;

  /** `extraMs`: time on top, which may change while the deadline runs. */
  constructor(milliseconds: number, extraMs?: () => number) {
    this.#expiresAt = this.#readAt + milliseconds;
    this.#extraMs = extraMs;
  }

  /** Adds stalls of this process in `race` or `onExpiry` to the time. A call may then act after the original limit. */
  ignoreStalls(): this {
    this.#ignoresStalls = true;
    return this;
  }

  /** Milliseconds left; 0 when it has passed. */
  get left(): number {
    const now = performance.now();
    if (this.#ignoresStalls) this.#expiresAt += Math.max(0, now - this.#readAt - maxGapMs);
    this.#readAt = now;
    return Math.max(0, this.#expiresAt + (this.#extraMs?.() ?? 0) - now);
  }

  /**
   * Runs `call` at expiry, and returns a function that cancels it. With `readsFirst`, sockets are read before the call.
   * Node runs overdue timers before I/O, so a reply that has already arrived would otherwise count as late.
   */
  onExpiry(call: () => void, readsFirst = true): () => void {
    let afterReading: NodeJS.Immediate | undefined;
    const arm = () => setTimeout(check, this.#ignoresStalls ? Math.min(stepMs, this.left) : this.left);
    const check = (): void => {
      // A timer may fire up to 1 ms early.
      if (this.left > 1) timer = arm();
      else if (readsFirst) afterReading = setImmediate(call);
      else call();
    };
    let timer = arm();
    return () => (afterReading === undefined ? clearTimeout(timer) : clearImmediate(afterReading));
  }

  /** The promise's value, or `late` when the deadline comes first. The promise itself continues. */
  race<T, L>(promise: Promise<T>, late: L): Promise<T | L> {
    const expired = Promise.withResolvers<L>();
    const cancel = this.onExpiry(() => expired.resolve(late), this.#ignoresStalls);
    return Promise.race([promise, expired.promise]).finally(cancel);
  }
}

/** Expires with `deadline`, or sooner if `capMs`, a renewable time such as a lease, runs out. */
export class CappedDeadline extends Deadline {
  readonly #leftMs: () => number;

  constructor(deadline: Deadline, capMs: () => number = () => Number.POSITIVE_INFINITY) {
    super(0);
    this.#leftMs = () => Math.min(deadline.left, capMs());
  }

  override get left(): number {
    return this.#leftMs();
  }
}
