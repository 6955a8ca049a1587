import { Deadline } from '../../time/deadline.ts';

/** Timeouts grow with the round-trip time up to this value (ms), so each has an upper bound (docs/requirements.md). */
export const supportedRoundTripMs = 300;

/** The estimate uses this many replies, so that a few slow ones do not count. */
const sampleCount = 5;

/**
 * Extends timeouts by a server's round-trip time. It uses the fastest recent reply, as each includes the server's work.
 */
export class RoundTrip {
  #samplesMs: readonly number[] = [];

  noteReply(ms: number): void {
    this.#samplesMs = [...this.#samplesMs.slice(1 - sampleCount), ms];
  }

  /**
   * A new connection may take another route, so a slow step of its handshake counts at once, until a reply is faster.
   */
  noteHandshake(ms: number): void {
    this.#samplesMs = [Math.max(ms, this.allowanceMs(1))];
  }

  /** Returns the time (ms) to add to a timeout for this many round trips. */
  allowanceMs(trips: number): number {
    return this.#samplesMs.length === 0 ? 0 : trips * Math.min(supportedRoundTripMs, ...this.#samplesMs);
  }

  /** A deadline that adapts to round trips measured while it runs, such as those of the first connection. */
  deadline(floorMs: number, trips: number): Deadline {
    return new Deadline(floorMs, () => this.allowanceMs(trips));
  }
}
