/** Both versions have the same features. The short one only shortens the waits. All times are in seconds. */
export interface Timings {
  readonly load: number;
  readonly watchdog: number;
  readonly heartbeat: number;
  readonly staleAfter: number;
  readonly startup: number;
  readonly trial: number;
  readonly backsUpEveryMinute: boolean;
}

export const fullTimings: Timings = {
  load: 15,
  watchdog: 90,
  heartbeat: 5,
  staleAfter: 20,
  startup: 45,
  trial: 20,
  backsUpEveryMinute: true,
};
export const shortTimings: Timings = {
  load: 2,
  watchdog: 20,
  heartbeat: 1,
  staleAfter: 15,
  startup: 30,
  trial: 2,
  backsUpEveryMinute: false,
};
