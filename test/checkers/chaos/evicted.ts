import type { TransitionRecord } from '../../../crd/status.ts';
import { isPlanned, wasMissingBefore } from './attribution.ts';
import type { History, PastFault } from './history.ts';
import { keyOf, type WriteRecord } from './write-log.ts';

/**
 * A node with too little memory drops keys as soon as it is primary. A failover may have no other choice. A planned move must
 * not go there: keys that it loses that way are a fault. Returns the fault that explains the loss of this write, if any.
 */
export function evictedBy(write: WriteRecord, history: History): PastFault | undefined {
  const { faults, transitions, wallOffsetMs } = history;
  const start = (at: string): number => Date.parse(at) - wallOffsetMs;
  return faults.find(
    ({ kind, node, from, to }) =>
      kind === 'too little memory' &&
      write.sent <= to &&
      !wasMissingBefore(write, history, from) &&
      transitions.some((record, index) => {
        const next = transitions[index + 1];
        const ceased = next === undefined ? Number.POSITIVE_INFINITY : start(next.completionTime);
        const began = start(record.startTime);
        return (
          record.to === node &&
          began <= to &&
          ceased >= from &&
          (!isPlanned(record.kind) || start(record.completionTime) < from)
        );
      }),
  );
}

/** Those that the new primary may never have received. Replication keeps the order, so none is older than a write that it has. */
export function mayBeUnreplicated(
  evicted: readonly WriteRecord[],
  { from, completionTime }: TransitionRecord,
  { acked, missing, wallOffsetMs }: History,
): WriteRecord[] {
  const end = Date.parse(completionTime) - wallOffsetMs;
  const isOfOld = ({ node, sent }: WriteRecord): boolean => node === from && sent <= end;
  const lastKept = acked
    .filter((write) => isOfOld(write) && !missing.has(keyOf(write)))
    .reduce((latest, { sent }) => Math.max(latest, sent), 0);
  return evicted.filter((write) => isOfOld(write) && write.answered >= lastKept);
}
