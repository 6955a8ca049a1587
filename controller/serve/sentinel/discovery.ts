/** Recognizes ioredis while it looks for the primary. It opens a connection for that, and closes it once it knows. */

/** How long (ms) a slow client may take for its next step. */
const pauseMs = 3_000;

/** All that it sends meanwhile, in its own spelling. It sends each once, unlike a health check. */
const steps =
  /^(hello|auth|client (SETINFO LIB-(NAME|VER)|MAINT_NOTIFICATIONS)|sentinel (get-master-addr-by-name|sentinels|slaves)) /;

/** Follows the commands of one connection. */
export class Discovery {
  readonly #taken = new Set<string>();
  /** Monotonic, in ms. */
  #until = performance.now() + pauseMs;

  /** False for good once the connection has sent anything else, repeated a step, or paused for longer. */
  get mayGoOn(): boolean {
    return performance.now() < this.#until;
  }

  /** Notes a command that has been answered. It came in at `askedAt`, so the time of the answer is no pause. */
  note(args: readonly string[], askedAt: number): void {
    const step = askedAt < this.#until ? steps.exec(args.join(' '))?.[0] : undefined;
    const isNext = step !== undefined && !this.#taken.has(step);
    if (isNext) this.#taken.add(step);
    this.#until = isNext ? performance.now() + pauseMs : 0;
  }
}
