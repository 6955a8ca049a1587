import type { Status } from '../../../crd/status.ts';
import { wallAfter } from '../../../reconcilers/facts/time/pinned-times.ts';
import { agreedWall, type Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { Clock } from '../../ports/clock.ts';

/**
 * Keeps timeouts that count from a time in status correct when the wall clock steps, as by NTP (docs/design/clocks.md).
 */
export class WallTracker {
  readonly #clock: Pick<Clock, 'now' | 'wallAheadMs'>;
  /** The relation between timestamps and the monotonic clock, as of the last `read`. */
  wall: Wall = agreedWall;
  #status: Status | undefined;
  /** The last pass's result. Its timestamps may not be stored yet, but need the same correction after a clock step. */
  lastDecision: Pick<Decision, 'status' | 'memory'> | undefined;

  constructor(clock: Pick<Clock, 'now' | 'wallAheadMs'>) {
    this.#clock = clock;
  }

  /** Updates `wall` if status or the wall clock's offset has changed. Call it between passes: each uses one offset. */
  read(status: Status): Wall {
    const aheadMs = this.#clock.wallAheadMs?.() ?? 0;
    if (status === this.#status && aheadMs === this.wall.aheadMs) return this.wall;
    // At the first call, all recorded times come from another process, so our clock steps do not apply to them.
    const previousWall = this.#status === undefined ? { aheadMs, pinned: {} } : this.wall;
    this.#status = status;
    const records = [status, this.lastDecision?.status, this.lastDecision?.memory];
    this.wall = wallAfter(previousWall, { now: this.#clock.now(), aheadMs }, records);
    return this.wall;
  }
}
