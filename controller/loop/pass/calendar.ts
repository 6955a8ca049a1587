import { type Due, dueAt, type Schedule } from '../../../crd/spec/schedule-spec.ts';
import type { LastDue } from '../../../reconcilers/facts/schedule-in-force.ts';
import { onWall, type Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import type { Clock } from '../../ports/clock.ts';

/** Computes when a cron schedule was last due. Cached until the next due time: it is too slow to do for every probe. */
export class Calendar {
  readonly #clock: Clock;
  #due: (Due & { readonly cacheKey: string }) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  lastDue(schedule: Schedule, wall: Wall): LastDue | undefined {
    const now = onWall(wall, this.#clock.now());
    const cacheKey = `${schedule.schedule} ${schedule.timeZone}`;
    if (this.#due?.cacheKey !== cacheKey || now >= this.#due.next || now < this.#due.at) {
      const due = dueAt(schedule, now);
      this.#due = due === undefined ? undefined : { ...due, cacheKey };
    }
    return this.#due && { at: this.#due.at, before: this.#due.before };
  }
}
