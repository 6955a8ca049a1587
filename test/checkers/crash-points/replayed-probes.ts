/** The result of a probe, as plain data: one answer from each witness. */
export type Observations = Readonly<Record<string, unknown>>;

/** Remembers the last answer of each Redis and host, and can replay it in place of the real one. */
export class ReplayedProbes {
  #last: Record<string, unknown> = {};
  #old: Map<string, unknown>;

  constructor(old: Observations = {}) {
    this.#old = new Map(Object.entries(old));
  }

  get last(): Observations {
    return { ...this.#last };
  }

  /** The next probe of each witness returns these answers. */
  replay(probes: Observations): void {
    this.#old = new Map(Object.entries(probes));
  }

  async answer<T>(witness: string, ask: () => Promise<T>): Promise<T> {
    if (this.#old.has(witness)) {
      const old = this.#old.get(witness) as T;
      this.#old.delete(witness);
      return old;
    }
    const answer = await ask();
    this.#last[witness] = answer;
    return answer;
  }
}
