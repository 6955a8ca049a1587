import type { TransitionRecord } from '../../../crd/status.ts';
import type { ChaosLedger } from '../excuses/ledger.ts';
import type { History } from './history.ts';
import { destructionOf, isKept } from './kept-data.ts';
import { keyOf, streamBytes, type WriteRecord } from './write-log.ts';

/** What a change of primary has cost. */
export interface Loss {
  readonly epoch: number;
  readonly kind: string;
  readonly cause: string;
  readonly from: string | undefined;
  readonly to: string;
  readonly writes: number;
  readonly bytes: number;
  /** What the controller said. */
  readonly countedBytes: number | undefined;
  /** What was written in the last seconds, which the controller said may be missing too. */
  readonly boundedBytes: number;
  readonly exact: boolean | undefined;
  /** Lost writes that are in a copy of the old primary's data. */
  readonly inCopies: number;
  /** Lost writes whose only other place was taken away by a fault. */
  readonly destroyed: number;
}

/** Writes that a node lost which it had taken while another was the group's primary by the records. */
export interface StrayLoss {
  readonly node: string;
  readonly writes: number;
  readonly bytes: number;
  /** When they were answered (monotonic ms). */
  readonly from: number;
  readonly to: number;
  readonly inCopies: number;
  readonly destroyed: number;
}

export function lossOf(
  record: TransitionRecord,
  writes: readonly WriteRecord[],
  history: History,
  ledger: ChaosLedger,
): Loss {
  return {
    epoch: record.epoch,
    kind: record.kind,
    cause: record.cause,
    from: record.from,
    to: record.to,
    writes: writes.length,
    bytes: bytesOf(writes),
    countedBytes: record.lostBytes,
    boundedBytes: bytesOf(withinBound(record, writes)),
    exact: record.lostBytesExact,
    ...whereabouts(writes, (write) => holdersOf(write, record, history), history, {
      ledger,
      incident: `epoch ${record.epoch}`,
    }),
  };
}

function withinBound(record: TransitionRecord, writes: readonly WriteRecord[]): WriteRecord[] {
  const { lostBytesKnown, lostBytesExact, unreplicatedSeconds = Number.POSITIVE_INFINITY } = record;
  if (lostBytesKnown !== true || lostBytesExact === true) return [];
  const last = writes.reduce((latest, { answered }) => Math.max(latest, answered), 0);
  return writes.filter(({ answered }) => answered > last - unreplicatedSeconds * 1000);
}

export function strayLoss(
  node: string,
  writes: readonly WriteRecord[],
  history: History,
  ledger: ChaosLedger,
): StrayLoss {
  const times = writes.map(({ answered }) => answered);
  return {
    node,
    writes: writes.length,
    bytes: bytesOf(writes),
    from: times.reduce((one, other) => Math.min(one, other)),
    to: times.reduce((one, other) => Math.max(one, other)),
    ...whereabouts(writes, () => [node], history, { ledger, incident: node }),
  };
}

/**
 * The nodes that had a write before it was lost: the one that accepted it, every primary since, and the last primary by the
 * record. The last one may be another node, if a failover to it was cancelled for a failover to a third node.
 */
function holdersOf(
  { node, answered }: WriteRecord,
  { epoch, from = node }: TransitionRecord,
  { transitions, wallOffsetMs }: History,
): readonly string[] {
  const since = transitions.filter(
    (record) => record.epoch < epoch && Date.parse(record.completionTime) - wallOffsetMs >= answered,
  );
  return [...new Set([node, ...since.map(({ to }) => to), from])];
}

function whereabouts(
  writes: readonly WriteRecord[],
  holders: (write: WriteRecord) => readonly string[],
  history: History,
  { ledger, incident }: { ledger: ChaosLedger; incident: string },
): { inCopies: number; destroyed: number } {
  const elsewhere = writes.filter((write) => !holders(write).some((node) => isKept(write, node, history)));
  const destroyed = elsewhere.flatMap(
    (write) =>
      holders(write)
        .map((node) => destructionOf(write, node, history))
        .find((id) => id !== undefined) ?? [],
  );
  for (const id of new Set(destroyed)) ledger.excuse(id, incident);
  return { inCopies: writes.length - elsewhere.length, destroyed: destroyed.length };
}

export const bytesOf = (writes: readonly WriteRecord[]): number =>
  writes.reduce((sum, write) => sum + streamBytes(write), 0);

export const textOf = ({ epoch, kind, cause, from, to, writes, bytes }: Loss): string =>
  `${kind} ${from ?? '?'}→${to} (epoch ${epoch}, ${cause}) lost ${writes} acknowledged writes of ${bytes} bytes`;

export const sample = (writes: readonly WriteRecord[]): string =>
  writes
    .slice(0, 5)
    .map((write) => `${keyOf(write)} at ${write.node}`)
    .join(', ');
