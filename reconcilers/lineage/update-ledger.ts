/**
 * Updates the ledger: the record of where each replication ID began, how it ended, and which other data it includes.
 */
import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import { compare } from './compare.ts';
import type { ContentComparison } from './content.ts';
import { entryOf, type History, type Ledger, type Server } from './history.ts';
import { type Journal, loadedRangeAt } from './journal.ts';
import { type BeforeRestart, restartOf } from './restart.ts';
import type { Run } from './run.ts';

const maxEntries = 16;
const maxIncluded = 4;

export interface ProbedNode {
  readonly name: string;
  readonly data: Server | undefined;
  readonly journal?: Journal | undefined;
  /** Its Redis process as of the previous probe. */
  readonly run: Run | undefined;
  /** Its last probe as a primary. */
  readonly lastSeen?: LastSeen | undefined;
  /** What status says of its data. It counts only at the first probe of a controller. */
  readonly recorded?: BeforeRestart | undefined;
  /** Data that one of its replicas has, while the node is down or lacks it. */
  readonly onReplica?: LineageEntry['lastOnReplica'];
}

function withEntry(
  ledger: Ledger,
  id: string,
  node: string,
  change: (entry: LineageEntry) => LineageEntry,
): Ledger {
  const existing = entryOf(ledger, id);
  const current = existing ?? { replicationId: id, node };
  const entry = change(current);
  return entry === current
    ? ledger
    : [entry, ...ledger.filter((other) => other !== existing)].slice(0, maxEntries);
}

/** Records a promotion at once: the new primary may exit before a probe sees it, and its files name only its own ID. */
export const withPromotion = (ledger: Ledger, node: string, history: History): Ledger =>
  withEntry(ledger, history.replicationId, node, (entry) => withParent(entry, history));

/** Follows the host's journal back from this ID, and adds only its ancestors. Other IDs would evict newer entries. */
function withJournal(before: Ledger, { name, journal = [] }: ProbedNode, replicationId: string): Ledger {
  let ledger = before;
  let id: string | undefined = replicationId;
  for (const record of journal.toReversed()) {
    if (record.replicationId !== id || record.event === 'stop') continue;
    if (record.event === 'promotion') {
      ledger = withPromotion(ledger, name, { ...record, previousEndOffset: record.offset + 1 });
      id = record.previousReplicationId;
      continue;
    }
    const minLoaded = loadedRangeAt(journal, record)?.min;
    if (minLoaded !== undefined && minLoaded.replicationId !== id)
      ledger = withEntry(ledger, id, name, (entry) => withIncluded(entry, minLoaded, 0));
    id = minLoaded?.replicationId;
  }
  return ledger;
}

/**
 * Adds the promotions, restarts, ended IDs and equal content that a probe shows. Returns `before` if nothing is new.
 */
export function ledgerAfter(
  before: Ledger,
  nodes: readonly ProbedNode[],
  comparisons: readonly ContentComparison[],
): Ledger {
  let ledger = before;
  for (const node of nodes) {
    const { name, data, run, lastSeen, onReplica } = node;
    if (onReplica !== undefined)
      ledger = withEntry(ledger, onReplica.replicationId, name, (entry) => ({
        ...entry,
        node: entry.last === undefined ? name : entry.node,
        lastOnReplica: onReplica,
      }));
    if (data === undefined) continue;
    ledger = withJournal(ledger, node, data.replicationId);
    if (lastSeen !== undefined)
      ledger = withEntry(ledger, lastSeen.replicationId, name, (entry) => withEnd(entry, node, data));
    const equalReplicas = comparisons
      .filter(({ state, primary }) => state === 'equal' && primary === name)
      .flatMap(({ replica }) => nodes.find((other) => other.name === replica)?.data ?? []);
    ledger = withEntry(ledger, data.replicationId, name, (entry) =>
      [...positionBeforeNewId(run, data), ...equalReplicas].reduce(
        (updated, included) => withIncluded(updated, included, data.offset),
        withRestart(withParent(entry, data), ledger, node, data),
      ),
    );
  }
  return ledger;
}

/** Records how the node's last stream as a primary ended, unless it continues or Redis has merely changed its ID. */
function withEnd(entry: LineageEntry, { name, run, lastSeen }: ProbedNode, server: Server): LineageEntry {
  const continues = server.role === 'primary' && server.replicationId === entry.replicationId;
  if (continues || entry.endedBy !== undefined) return entry;
  if (positionBeforeNewId(run, server).some(({ replicationId }) => replicationId === entry.replicationId))
    return entry;
  const endedBy = run?.runId === server.runId ? 'Demotion' : 'Restart';
  return { ...entry, node: name, endedBy, last: lastSeen };
}

/** Records a restart with its estimated loss, if replication IDs do not relate the new process to the old one. */
function withRestart(
  entry: LineageEntry,
  ledger: Ledger,
  { run, recorded }: ProbedNode,
  server: Server,
): LineageEntry {
  if (run?.runId === server.runId || entry.restart !== undefined) return entry;
  const before = run === undefined ? recorded : beforeRestart(run);
  // A replica that has been connected since its start may have its primary's data, which says nothing of the restart.
  const mayHaveCopied = server.link === 'up' || server.linkDownSeconds !== undefined;
  if (before === undefined || mayHaveCopied || compare(ledger, before, server).kind !== 'unknown')
    return entry;
  return { ...entry, restart: restartOf(before, server) };
}

const beforeRestart = ({
  position,
  keys,
  persistentKeys,
  expiringHashes,
  aofBytes,
  hasNoBacklog,
  written,
}: Run): BeforeRestart | undefined =>
  position && {
    ...position,
    keys,
    persistentKeys,
    expiringHashes,
    aofBytes,
    idleFrom: written?.offset,
    hadBacklog: hasNoBacklog !== true,
  };

/**
 * Records where the ID branched from its parent. The highest offset wins: a replica shows only where it reconnected.
 */
function withParent(entry: LineageEntry, server: History): LineageEntry {
  const { previousReplicationId: replicationId, previousEndOffset: end } = server;
  if (replicationId === undefined || end === undefined) return entry;
  const { parent } = entry;
  const isNew = parent === undefined || (parent.replicationId === replicationId && parent.offset < end - 1);
  return isNew ? { ...entry, parent: { replicationId, offset: Math.max(0, end - 1) } } : entry;
}

/** Records that the entry's ID, from its offset `since` on, has every write of another ID up to the given position. */
function withIncluded(entry: LineageEntry, { replicationId, offset }: History, since: number): LineageEntry {
  const { includes = [] } = entry;
  if (includes.some((existing) => existing.replicationId === replicationId && existing.offset >= offset))
    return entry;
  return { ...entry, includes: [{ replicationId, offset, since }, ...includes].slice(0, maxIncluded) };
}

/** A primary without a backlog takes a new ID when its first replica connects. Returns its position before that. */
function positionBeforeNewId(run: Run | undefined, server: Server): History[] {
  const { runId, role, replicationId, previousReplicationId, offset } = server;
  const position = run?.runId === runId ? run.position : undefined;
  // Only a resync could replace the data of the same process, and a promotion after one would show a previous ID.
  if (position === undefined || role !== 'primary' || previousReplicationId !== undefined) return [];
  return position.replicationId !== replicationId && position.offset <= offset ? [position] : [];
}
