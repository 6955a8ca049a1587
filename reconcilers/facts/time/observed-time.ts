/**
 * A period (ms) in which the controller did not run: it was stopped, its machine suspended, or its event loop stalled.
 */
export interface Absence {
  readonly from: number;
  readonly to: number;
}

interface Observer {
  readonly now: number;
  readonly absences?: readonly Absence[] | undefined;
}

export function absentMs(absences: Observer['absences'], from: number, to: number): number {
  return (absences ?? []).reduce(
    (sum, absence) => sum + Math.max(0, Math.min(to, absence.to) - Math.max(from, absence.from)),
    0,
  );
}

/**
 * Returns how long (ms) the controller has run since `since`. Timeouts that blame a node or a program use this, because
 * those may have been paused along with the controller. A lease does not: it expires in real time.
 */
export function observedMs({ now, absences }: Observer, since: number): number {
  return now - since - absentMs(absences, since, now);
}
