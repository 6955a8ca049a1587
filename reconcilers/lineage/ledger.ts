import type { LineageEntry } from '../../crd/lineage-status.ts';
import type { ContentComparison } from './content.ts';
import { type History, mayBeFlushed, type Server } from './history.ts';

/** Where replication IDs came from, newest first. Every entry stays true for good, so an old or lost ledger only knows less. */
export type Ledger = readonly LineageEntry[];

/** For a comparison by the two IDs that each server names itself. */
export const noLedger: Ledger = [];

export const entryOf = (ledger: Ledger, id: string): LineageEntry | undefined =>
  ledger.find(({ replicationId }) => replicationId === id);

const mostEntries = 16;
const mostIncluded = 4;

/** A Redis process at its last probe. */
export interface Run {
  readonly runId: string;
  /** When (ms) it first answered. */
  readonly since: number;
  readonly keys: number;
  /** Its offset or key count has changed since then. */
  readonly hasChanged?: boolean;
  /** Absent while its data may not match its position. */
  readonly position?: Pick<History, 'replicationId' | 'offset'>;
}

export function processAfter(
  before: Run | undefined,
  server: Server | undefined,
  now: number,
): Run | undefined {
  if (server === undefined) return before;
  const { runId, replicationId, offset, keys } = server;
  const same = before?.runId === runId ? before : undefined;
  const hasChanged =
    same !== undefined &&
    (same.hasChanged === true || same.keys !== keys || same.position?.offset !== offset);
  const run = { runId, since: same?.since ?? now, keys, hasChanged };
  return mayBeFlushed(server) ? run : { ...run, position: { replicationId, offset } };
}

export interface ProbedNode {
  readonly name: string;
  readonly data: Server | undefined;
  /** As of the previous probe. */
  readonly run: Run | undefined;
}

/** The only writer of the ledger. Returns the same object when a probe shows nothing new. */
export function ledgerAfter(
  before: Ledger,
  nodes: readonly ProbedNode[],
  comparisons: readonly ContentComparison[],
): Ledger {
  let ledger = before;
  for (const { name, data, run } of nodes) {
    if (data === undefined) continue;
    const equal = comparisons
      .filter(({ state, primary }) => state === 'equal' && primary === name)
      .flatMap(({ replica }) => nodes.find((node) => node.name === replica)?.data ?? []);
    const known = entryOf(ledger, data.replicationId);
    const blank = known ?? { replicationId: data.replicationId, node: name };
    const entry = [...renamed(run, data), ...equal].reduce(
      (grown, included) => withIncluded(grown, included, data.offset),
      withParent(blank, data),
    );
    if (entry !== blank) ledger = [entry, ...ledger.filter((other) => other !== known)].slice(0, mostEntries);
  }
  return ledger;
}

/** A replica names the offset at which it reconnected, which may be less than where its primary branched. */
function withParent(entry: LineageEntry, server: Server): LineageEntry {
  const { previousReplicationId: replicationId, previousEndOffset: end } = server;
  if (replicationId === undefined || end === undefined) return entry;
  const { parent } = entry;
  const isNews = parent === undefined || (parent.replicationId === replicationId && parent.offset < end - 1);
  return isNews ? { ...entry, parent: { replicationId, offset: Math.max(0, end - 1) } } : entry;
}

function withIncluded(entry: LineageEntry, { replicationId, offset }: History, since: number): LineageEntry {
  const { includes = [] } = entry;
  if (includes.some((known) => known.replicationId === replicationId && known.offset >= offset)) return entry;
  return { ...entry, includes: [{ replicationId, offset, since }, ...includes].slice(0, mostIncluded) };
}

/**
 * A primary without a backlog takes a new ID, and forgets the previous one, when its first replica connects. It still has its
 * data: only a resync could have replaced that, and a promotion after a resync names a previous ID.
 */
function renamed(run: Run | undefined, server: Server): History[] {
  const { runId, role, replicationId, previousReplicationId, offset } = server;
  const position = run?.runId === runId ? run.position : undefined;
  if (position === undefined || role !== 'primary' || previousReplicationId !== undefined) return [];
  return position.replicationId !== replicationId && position.offset <= offset ? [position] : [];
}
