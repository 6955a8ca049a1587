import type { ChaosExcuse } from '../excuses/table.ts';
import type { Fault } from './fault-plan.ts';
import type { History } from './history.ts';
import { keyOf, type WriteRecord } from './write-log.ts';

/** It is in a copy of the data of a node that had it. */
export const isKept = (write: WriteRecord, holder: string, { copies }: History): boolean =>
  copies.some(({ node, holds }) => node === holder && holds.has(keyOf(write)));

/**
 * A fault deletes data only when all of it exists twice (Mayhem). So it excuses only the loss of writes that were accepted
 * since it began, or were still on their way to the replicas then. `inSync` allows a replica to be this far behind (ms).
 */
const onItsWayMs = 5_000;

/** How a fault deleted the data before a copy was due, if one did. A copy must exist when the node is in sync again. */
export function destructionOf(write: WriteRecord, holder: string, history: History): ChaosExcuse | undefined {
  const due =
    history.rejoined.find(({ node, at }) => node === holder && at > write.answered)?.at ??
    Number.POSITIVE_INFINITY;
  const isDue = (at: number): boolean => write.sent <= at && at <= due;
  const isSpoilt = history.spoilt.some(
    ({ node, from, at }) => node === holder && write.answered >= from - onItsWayMs && isDue(at),
  );
  if (isSpoilt) return 'data-gone-before-snapshot';
  return diesFenced(write, holder, history) ? 'killed-without-aof' : undefined;
}

/**
 * A server that does not answer is killed before another one leads. Without an append-only file, what it had alone
 * dies with it.
 */
function diesFenced(write: WriteRecord, holder: string, { volatile, faults }: History): boolean {
  return (
    volatile.includes(holder) &&
    faults.some(
      ({ kind, node, from, to }) =>
        node === holder && silencing.has(kind) && write.answered >= from - onItsWayMs && write.sent <= to,
    )
  );
}

const silencing: ReadonlySet<Fault['kind']> = new Set([
  'redis hangs',
  'blocked by a script',
  'blocked by a command',
  'cut from the controller',
  'cut from all',
  'slow network',
]);
