/** A point in time, on the monotonic clock, by which a whole call must have ended. */
export class Deadline {
  readonly #at: number;
  readonly #extraMs: (() => number) | undefined;

  /** `extraMs`: time on top, which may change while the deadline runs. */
  constructor(milliseconds: number, extraMs?: () => number) {
    this.#at = performance.now() + milliseconds;
    this.#extraMs = extraMs;
  }

  /** Milliseconds left; 0 when it has passed. */
  get left(): number {
    return Math.max(0, this.#at + (this.#extraMs?.() ?? 0) - performance.now());
  }

  /** The promise's value, or `late` when the deadline comes first. The promise itself continues. */
  async race<T, L>(promise: Promise<T>, late: L): Promise<T | L> {
    let timer: NodeJS.Timeout | undefined;
    const expired = new Promise<L>((resolve) => {
      const check = (): void => {
        // A timer may fire up to 1 ms early.
        if (this.left > 1) timer = setTimeout(check, this.left);
        else resolve(late);
      };
      timer = setTimeout(check, this.left);
    });
    try {
      return await Promise.race([promise, expired]);
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Ends with another deadline, or sooner if a time that may be renewed runs out. */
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
