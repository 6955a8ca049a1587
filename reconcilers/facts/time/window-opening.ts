import { nextOpenTime, type Window } from '../../../crd/spec/window-spec.ts';
import { type Clocks, offWall, onWall } from './wall-clock.ts';

/** When (ms) the window opens next. undefined: it is open now, or there is none. */
export function windowOpensAt(window: Window | undefined, { now, wall }: Clocks): number | undefined {
  const time = onWall(wall, now);
  const opens = window === undefined ? time : nextOpenTime(window, time);
  return opens > time ? offWall(wall, opens) : undefined;
}
