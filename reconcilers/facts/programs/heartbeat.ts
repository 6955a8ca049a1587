import type { HeartbeatSpec } from '../../../crd/failover-group.ts';
import type { HeartbeatView } from '../observation.ts';
import { shortHash } from '../short-hash.ts';

/**
 * Tracks a program's heartbeat, to detect a hang. The source is a query, key, file or URL. Times are ms on our clock.
 */
export interface HeartbeatMemory {
  /** A hash of the heartbeat source. When the spec names another source, all of this is dropped. */
  readonly source: string;
  /** When the source was last read, and when it was last read successfully. */
  readonly readAt: number;
  readonly goodAt: number;
  /** The source's replication lag: the last reading may have missed writes of this period. */
  readonly lagMs?: number | undefined;
  /** The time of the last heartbeat according to the source. `tookMs` is the uncertainty (ms) of that time. */
  readonly beatAt?: number | undefined;
  readonly tookMs?: number | undefined;
  /**
   * When `beatAt` last changed, or polling began or resumed. A hang is timed from this, not from `beatAt`: a wrong
   * clock or time zone may date a healthy heartbeat an hour back, but only a hung program's heartbeat never changes.
   */
  readonly movedAt: number;
  /**
   * Like `movedAt`, but set only by an observed change. `paceMs` is the longest normal interval between changes so far.
   */
  readonly beatenAt?: number | undefined;
  readonly paceMs?: number | undefined;
  /** When the source was last read before the newest heartbeat appeared. That heartbeat was written after this time. */
  readonly writtenAfter?: number | undefined;
  /** The source has been read successfully, with or without a heartbeat in it. */
  readonly wasRead?: boolean | undefined;
  /** The program does write this heartbeat: it appeared, changed, or was fresh when first read. */
  readonly isProven?: boolean | undefined;
  /** Why the source cannot be read. The first error is kept until a read succeeds. */
  readonly problem?: string | undefined;
  /** A node other than the primary that a heartbeat came from, and when. */
  readonly elsewhere?: { readonly node: string; readonly at: number } | undefined;
}

/**
 * A source that has been unreadable for this fraction of `staleAfterSeconds` is no longer evidence about the program.
 */
const unreadableFraction = 0.5;
/** Some sources count in whole seconds (ms). */
const jitterMs = 1_000;

export const isUnreadable = (
  { goodAt }: Pick<HeartbeatMemory, 'goodAt'>,
  { staleAfterSeconds }: HeartbeatSpec,
  now: number,
): boolean => now - goodAt > staleAfterSeconds * 1000 * unreadableFraction;

export const sourceHash = ({ postgres, redis, file, http }: HeartbeatSpec): string =>
  shortHash([postgres, redis, file, http]);

/**
 * Identifies a shared source, whose failure stops all of its heartbeats together. Each file or URL is its own source.
 */
export const sharedSource = (unit: string, { postgres, redis }: HeartbeatSpec): string =>
  postgres === undefined ? (redis === undefined ? unit : 'redis') : JSON.stringify(postgres.connectionFrom);

/** The earliest time (ms) that the last heartbeat can be from, if known. It shows if work resumed after an outage. */
export function lastBeatAt(known: HeartbeatMemory, view: HeartbeatView | undefined): number | undefined {
  const { beatAt, movedAt, writtenAfter } = known;
  if (beatAt === undefined) return undefined;
  // The source's clock is wrong if it dates the heartbeat after we first saw it, or before a reading that lacked it.
  const isClockWrong = beatAt > movedAt + jitterMs || beatAt < (writtenAfter ?? beatAt) - jitterMs;
  if (isClockWrong) return writtenAfter;
  return (view && earliestBeatIn(view)) ?? beatAt - jitterMs;
}

/** The earliest time (ms) that the heartbeat in one reading can be from. It is new if that is after a start. */
export function earliestBeatIn({ beatAt, readAt, tookMs = 0 }: HeartbeatView): number | undefined {
  if (beatAt === undefined) return undefined;
  // An age of whole seconds suggests that the source rounds, so the heartbeat may be up to a second older.
  const isWholeSeconds = (readAt - beatAt) % 1000 === 0;
  return Math.min(beatAt, readAt) - tookMs - (isWholeSeconds ? jitterMs : 0);
}

interface Context {
  readonly spec: HeartbeatSpec;
  readonly primary: string | undefined;
  readonly nodes: readonly string[];
}

/**
 * Updates memory with one more reading of the source. After an outage of the source, the heartbeat's age is
 * counted from the end of that outage: the program may not have been able to write either.
 */
export function heartbeatAfter(
  known: HeartbeatMemory | undefined,
  view: HeartbeatView,
  { spec, primary, nodes }: Context,
): HeartbeatMemory {
  const source = sourceHash(spec);
  const before = known?.source === source ? known : undefined;
  const { readAt, beatAt, tookMs = 0, lagMs, node } = view;
  if (before?.readAt === readAt) return before;
  const toleranceMs = jitterMs + tookMs + (before?.tookMs ?? 0);
  // A change backwards counts too, because the source's clock may have been set back.
  const hasMoved =
    beatAt !== undefined && (before?.beatAt === undefined || Math.abs(beatAt - before.beatAt) > toleranceMs);
  const problem = view.problem ?? (hasMoved ? undefined : view.hindrance);
  if (problem !== undefined)
    return {
      source,
      goodAt: readAt,
      movedAt: readAt,
      ...before,
      problem: before?.problem ?? problem,
      readAt,
    };
  const resetsAge = before === undefined || isUnreadable(before, spec, readAt);
  const sawChange = hasMoved && before?.beatAt !== undefined;
  // An old heartbeat in the first reading proves nothing: it may be a leftover, and restarts would hit a
  // healthy program.
  const isProof =
    hasMoved && (before?.wasRead === true || Math.abs(readAt - beatAt) <= spec.staleAfterSeconds * 1000);
  const isElsewhere =
    sawChange && !resetsAge && node !== undefined && node !== primary && nodes.includes(node);
  // Only a later timestamp proves a new write. An earlier one may be a leftover on a new primary.
  const isNewer = hasMoved && before?.wasRead === true && beatAt > (before.beatAt ?? 0);
  const pauseMs = sawChange && !resetsAge ? readAt - before.movedAt : 0;
  return {
    source,
    readAt,
    goodAt: readAt,
    lagMs,
    wasRead: true,
    isProven: isProof || before?.isProven,
    beatAt: hasMoved ? beatAt : before?.beatAt,
    tookMs: hasMoved ? tookMs : before?.tookMs,
    movedAt: resetsAge || hasMoved ? readAt : before.movedAt,
    beatenAt: sawChange ? readAt : before?.beatenAt,
    writtenAfter: isNewer ? before.goodAt - (before.tookMs ?? 0) : before?.writtenAfter,
    // A pause of twice `staleAfterSeconds` or more was a hang, and is not the program's normal interval.
    paceMs: Math.max(before?.paceMs ?? 0, pauseMs < 2_000 * spec.staleAfterSeconds ? pauseMs : 0),
    elsewhere: isElsewhere ? { node, at: readAt } : before?.elsewhere,
  };
}
