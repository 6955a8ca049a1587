/** What the periodic checks of a power fence have reported of its machine. Each answer is a state. */

/** Every answer since `since` (ms) was "on". */
interface ReportedOn {
  readonly answer: 'on';
  readonly since: number;
}

/** Every answer since `since` (ms) was "off". */
export interface ReportedOff {
  readonly answer: 'off';
  readonly since: number;
  /** When (ms) the node was first seen alive despite that, so the fence may lie. */
  readonly beliedAt?: number;
}

/** The last check failed. */
interface NotReported {
  readonly answer: 'none';
}

export type PowerReading = ReportedOn | ReportedOff | NotReported;

/** The same answer as before continues the state. Another one begins anew at `at` (ms). */
export function readingAfter(
  before: PowerReading | undefined,
  answer: PowerReading['answer'],
  at: number,
): PowerReading {
  if (before?.answer === answer) return before;
  return answer === 'none' ? { answer } : { answer, since: at };
}

/** Notes a sign of life at `at` (ms) from a machine that is reported off. */
export const asBelied = (reading: ReportedOff, at: number): ReportedOff => ({
  ...reading,
  beliedAt: reading.beliedAt ?? at,
});

export const isBelied = (reading: PowerReading | undefined): boolean =>
  reading?.answer === 'off' && reading.beliedAt !== undefined;

export const reportedOnSince = (reading: PowerReading | undefined): number | undefined =>
  reading?.answer === 'on' ? reading.since : undefined;
