import { Deadline } from '../../time/deadline.ts';

/** The longest round trip (ms) that time limits grow with (docs/requirements.md). So every limit has a fixed upper bound. */
export const supportedRoundTripMs = 300;

/** The estimate uses this many replies, so that a few slow ones do not count. */
const sampleCount = 5;

/**
 * The round trip to one server, and the time limits that follow from it. A reply takes the round trip plus the server's own
 * time, so the fastest of the last replies is the estimate. It is 0 until something has answered.
 */
export class RoundTrip {
  #replies: readonly number[] = [];

  noteReply(ms: number): void {
    this.#replies = [...this.#replies.slice(1 - sampleCount), ms];
  }

  /** A new connection may take another route, so a slow step of its handshake counts at once, until a reply is faster. */
  noteHandshake(ms: number): void {
    this.#replies = [Math.max(ms, this.allowanceMs(1))];
  }

  /** What a time limit gets on top (ms) for this many round trips. */
  allowanceMs(trips: number): number {
    return this.#replies.length === 0 ? 0 : trips * Math.min(supportedRoundTripMs, ...this.#replies);
  }

  /** A deadline that adapts to round trips measured while it runs, such as those of the first connection. */
  deadline(floorMs: number, trips: number): Deadline {
    return new Deadline(floorMs, () => this.allowanceMs(trips));
  }
}
