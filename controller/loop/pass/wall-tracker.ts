import type { Status } from '../../../crd/status.ts';
import { wallAfter } from '../../../reconcilers/facts/time/pinned-times.ts';
import { agreedWall, type Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { Clock } from '../../ports/clock.ts';

/** Tracks the wall clock for one group. Its records are searched for times only when they or the clock have changed. */
export class WallTracker {
  readonly #clock: Pick<Clock, 'now' | 'wallAheadMs'>;
  /** As of the last `read`. */
  wall: Wall = agreedWall;
  #status: Status | undefined;
  /** The last decision has times that may not be in the store yet. */
  decided: Pick<Decision, 'status' | 'memory'> | undefined;

  constructor(clock: Pick<Clock, 'now' | 'wallAheadMs'>) {
    this.#clock = clock;
  }

  /** Updates `wall` from the clock and the records. Call it between passes, so that one pass stamps all its times alike. */
  read(status: Status): Wall {
    const aheadMs = this.#clock.wallAheadMs?.() ?? 0;
    if (status === this.#status && aheadMs === this.wall.aheadMs) return this.wall;
    // What was recorded before the first reading came from another process, so our clock steps do not apply to it.
    const before = this.#status === undefined ? { aheadMs, pinned: {} } : this.wall;
    this.#status = status;
    const records = [status, this.decided?.status, this.decided?.memory];
    this.wall = wallAfter(before, { now: this.#clock.now(), aheadMs }, records);
    return this.wall;
  }
}
