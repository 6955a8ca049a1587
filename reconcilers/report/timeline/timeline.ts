import type { RecordedEvent } from '../../../crd/status/event-status.ts';
import type { Severity } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import { stamp, type Wall } from '../../facts/time/wall-clock.ts';
import { Reason } from '../../reasons.ts';
import { mainEvents } from './routine.ts';

/** One thing that happened to a group: an entry of its timeline, a line of the log, a Kubernetes Event. */
export interface GroupEvent
  extends Pick<RecordedEvent, 'kind' | 'severity' | 'reason' | 'subject' | 'message' | 'ended'> {
  /** When it happened (ms). Absent: in the pass that records it. */
  readonly at?: number | undefined;
}

const eventOf =
  (kind: GroupEvent['kind']) =>
  (severity: Severity, reason: string, message: string): GroupEvent => ({ kind, severity, reason, message });
export const [observed, decided, done] = [eventOf('observed'), eventOf('decided'), eventOf('done')];

/** Status is written on the failover's path and held in memory for every group, so the timeline is small. */
export const timelineLimits = { events: 80, bytes: 24_576, message: 1_000 } as const;
/** This many of the newest events stay even if they are routine, so that `events --follow --json` misses none. */
const keptWhole = 30;

/** The results of failovers, their corrections, and other changes. Trimming drops the newest of each list last. */
const milestones: readonly (readonly string[])[] = [
  [Reason.FailoverCompleted, Reason.PrimaryRestartedStale],
  [Reason.LossRecounted],
  [Reason.SwitchoverCompleted, Reason.FailbackCompleted, Reason.AdoptionCompleted, Reason.ChangeRolledBack],
];
const maxPinnedPerList = 10;
const isMilestone = ({ reason }: RecordedEvent): boolean =>
  milestones.some((reasons) => reasons.includes(reason));

/**
 * Appends events to `status.events` in time order, merges repeats and trims the list. `now` (ms) is the default time.
 */
export function withEvents(
  timeline: readonly RecordedEvent[],
  events: readonly GroupEvent[],
  now: number,
  wall: Wall,
): RecordedEvent[] {
  const all = [...timeline];
  for (const { at = now, ...event } of events.toSorted((one, other) => (one.at ?? now) - (other.at ?? now))) {
    const id = (all.at(-1)?.id ?? 0) + 1;
    const old = foldedInto(all, event);
    if (old !== undefined) all.splice(all.indexOf(old), 1);
    const repeats = old && { count: (old.count ?? 1) + 1, firstTime: old.firstTime ?? old.time };
    all.push({ id, time: stamp(wall, at), ...event, message: storableText(event.message), ...repeats });
  }
  return trimToLimits(all);
}

/**
 * Returns the entry that a repeated event replaces and counts, if any. Only entries after the last milestone qualify.
 */
export function foldedInto(timeline: readonly RecordedEvent[], event: GroupEvent): RecordedEvent | undefined {
  const { kind, severity, reason, subject } = event;
  const from = timeline.findLastIndex(isMilestone);
  // Reason and subject identify a fault, whose figures may differ each time.
  const isFault = kind === 'observed' && severity !== 'info';
  const earlierRepeats = timeline
    .slice(from + 1)
    .filter((old) => old.reason === reason && old.subject === subject && old.severity === severity)
    .filter((old) => isFault || old.message === storableText(event.message));
  // A recovery stays as long as its fault does, or the next fault would look like a stage of that one.
  if (reason === Reason.Converged)
    return mainEvents(timeline).findLast(
      (old, at, main) => earlierRepeats.includes(old) && main[at - 1]?.reason === reason,
    );
  // The first occurrence stays next to its cause and the second is appended. Each later one replaces the latest.
  return earlierRepeats.length < 2 ? undefined : earlierRepeats.at(-1);
}

/** PostgreSQL rejects JSON with a NUL or half a surrogate pair, and a rejected status would block a failover. */
function storableText(message: string): string {
  const cut =
    message.length > timelineLimits.message ? `${message.slice(0, timelineLimits.message - 1)}…` : message;
  return cut.toWellFormed().replaceAll('\0', '\ufffd');
}

const bytesOf = (value: object): number => new TextEncoder().encode(JSON.stringify(value)).length;

/**
 * Drops the oldest routine steps first, then the oldest main events, and only then the newest events and milestones.
 */
function trimToLimits(timeline: readonly RecordedEvent[]): RecordedEvent[] {
  const pinned = milestones.flatMap((reasons) =>
    timeline.filter(({ reason }) => reasons.includes(reason)).slice(-maxPinnedPerList),
  );
  const [main, newest] = [mainEvents(timeline), timeline.slice(-keptWhole)];
  const ranks = new Map(
    [main, newest, pinned].flatMap((list, at) => list.map((one) => [one, at + 1] as const)),
  );
  const rankOf = (event: RecordedEvent): number => ranks.get(event) ?? 0;
  const keptEvents = new Set(timeline);
  let bytes = bytesOf(timeline);
  // The newest event always stays, since the next ID follows from it.
  for (const event of timeline.slice(0, -1).sort((one, other) => rankOf(one) - rankOf(other))) {
    if (keptEvents.size <= timelineLimits.events && bytes <= timelineLimits.bytes) break;
    keptEvents.delete(event);
    bytes -= bytesOf(event);
  }
  return [...keptEvents];
}

/** Returns the time after which the main events, or all, are complete. undefined: none is known to be missing. */
export function completeAfter({ events = [], history = [] }: Status, withRoutine = true): string | undefined {
  const [first] = events;
  if (first === undefined) return undefined;
  // Each occurrence takes one ID, listed or counted. So if the counts add up to the last ID, nothing was trimmed.
  if (events.reduce((sum, { count = 1 }) => sum + count, 0) === events.at(-1)?.id) {
    // A change of primary from before the first event still shows that some are missing.
    const beganLate = history.some(
      ({ completionTime }) => Date.parse(completionTime) < Date.parse(first.time),
    );
    return beganLate ? first.time : undefined;
  }
  // Trimming leaves no gaps in the IDs after the first event of the rank that it drops first. Those come from repeats.
  const main = mainEvents(events);
  const firstOrdinary = events.findIndex(
    (event) => !isMilestone(event) && main.includes(event) !== withRoutine,
  );
  const oldest = firstOrdinary === -1 ? events : events.slice(0, firstOrdinary + 1);
  return oldest.findLast(({ id }, at) => events[at - 1]?.id !== id - 1)?.time;
}

export function eventText({ reason, subject, message }: GroupEvent): string {
  if (reason === Reason.ActionDone) return message;
  return `${reason}${subject === undefined ? '' : ` (${subject})`}: ${message}`;
}
