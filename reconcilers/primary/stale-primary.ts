import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { isDrained } from '../facts/drained-nodes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { endedHistories, sightOnRecord } from '../facts/last-seen.ts';
import type { PrimaryView, ServerView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { admittedBy, cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { watchedMs } from '../facts/time/watched-time.ts';
import { compare, hasReached } from '../lineage/compare.ts';
import { missingBytes } from '../lineage/estimate.ts';
import { branchOf, type History, mayBeFlushed } from '../lineage/history.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import type { Advice } from '../reasons.ts';
import { leadInBytes, seemsNewer } from './newer-standby.ts';

/** The server was a replica of the recorded primary `name` and is a primary now: its history continues the recorded one. */
export function branchedOff(status: Status, view: ServerView, name: string): boolean {
  const own = status.primaryReplicationId;
  return own !== undefined && status.currentPrimary === name && view.previousReplicationId === own;
}

/**
 * Whether the node came back with less data than one of its replicas still has. As soon as that replica syncs, it loses the
 * better copy. A restarted primary always has a new replication id, and continues the old one only up to its last snapshot
 * (Redis 7 keeps id and offset in the RDB, not in the AOF).
 */
export function isStale(group: GroupFacts, node: NodeFacts): boolean {
  const { name, primary } = node;
  const { status, progress } = group;
  const isCurrent = status.currentPrimary === name;
  const isPromoted = status.transition?.to === name;
  // safeguard: stale-after-promotion
  if (primary === undefined || !(isCurrent || isPromoted)) return false;
  if (isPromoted && goesOnAs(progress?.promotedWith, primary)) return false;
  return othersThan(group.nodes, node).some((other) => {
    const { data, follows } = other;
    if (data === undefined || (!isCurrent && isLeftBehind(group, data, primary))) return false;
    const own = data.role === 'replica' ? follows === name : branchedOff(status, data, name);
    // safeguard: stale-primary
    return own && holdsLostData(group, other, node);
  });
}

/**
 * Whether the recorded primary is about to resync from a primary that lacks some of its data, as when both restart from old
 * config files. Roles that a person swapped differ from that: the other node continues the recorded history or admits this
 * one, and the resync guard is still on wherever it can be.
 */
export function followsOlderData(group: GroupFacts, node: NodeFacts): boolean {
  const { name, replica, follows } = node;
  const source = group.nodes.find((other) => other.name === follows);
  if (group.status.currentPrimary !== name || replica === undefined || replica.link === 'up') return false;
  if (source?.primary === undefined || replica.linkDownSeconds !== undefined) return false;
  const continues = branchedOff(group.status, source.primary, name) || admittedBy(source).includes(name);
  if (continues && (isGuarded(node) || cannotAdmit(source))) return false;
  const lead = leadInBytes(group, replica, source.primary);
  return lead > 0 || (lead === 0 && mayLoseData(ledgerOf(group), replica, source.primary));
}

/** The primary continues the history that this process promoted it with: it has lost nothing since. */
function goesOnAs(held: History | undefined, primary: PrimaryView): boolean {
  return held !== undefined && hasReached(branchOf(primary), held);
}

/** After a failover, another node may have more of the old history than the new primary. That is no loss by a restart. */
function isLeftBehind(
  { status, nodes }: Pick<GroupFacts, 'status' | 'nodes'>,
  view: ServerView,
  primary: PrimaryView,
): boolean {
  const { transition: open, primaryReplicationId: old } = status;
  if (open?.kind !== 'Failover' || view.replicationId !== old) return false;
  if (primary.previousReplicationId === old) return true;
  // The old one came back just before, and the new one took up that life of it: what came before is in there.
  const returned = nodes.find(({ name }) => name === open.from)?.data;
  if (returned === undefined || returned.replicationId !== primary.previousReplicationId) return false;
  return hasReached(branchOf(returned), view);
}

/** Whether the standby has data that the primary `node` had before its restart. History decides; an estimate, where it cannot. */
export function holdsLostData(group: GroupFacts, standby: NodeFacts, node: NodeFacts): boolean {
  const { primaryReplicationId: own } = group.status;
  const { data: view } = standby;
  const { primary } = node;
  if (own === undefined || view === undefined || primary === undefined) return false;
  if (primary.replicationId === own || primary.replicationId === view.replicationId) return false;
  // safeguard: continued-history
  const ledger = ledgerOf(group);
  const relation = compare(ledger, view, primary);
  if (relation.kind === 'unknown') return seemsNewer(group, standby, node);
  if (view.replicationId !== own && view.previousReplicationId !== own) return false;
  // Deletions are writes too.
  if (view.keys === 0) return relation.kind === 'contains' && primary.keys > 0 && !mayBeFlushed(view);
  const { maxLagBytes } = group.spec.failover;
  return mayLoseData(ledger, view, primary) && !isLeftBehindBy(own, view, { primary, maxLagBytes });
}

/** An empty standby has no key to lose, but it may be the only node that has the deletions. */
export function holdsLostDeletions(group: GroupFacts, standby: NodeFacts, node: NodeFacts): boolean {
  const { data } = standby;
  const { currentPrimary, primaryReplicationId: own } = group.status;
  if (data?.keys !== 0 || node.name !== currentPrimary) return false;
  // Somebody promoted it in order to flush it.
  const isDiscarded = data.replicationId !== own && data.previousReplicationId !== undefined;
  return !isDiscarded && holdsLostData(group, standby, node);
}

/**
 * Whether the server left the recorded history too early to take over. The primary never had the writes that this server
 * accepted after that, so it has not lost them.
 */
function isLeftBehindBy(
  recorded: string,
  { role, previousReplicationId: left, previousEndOffset: end }: ServerView,
  { primary, maxLagBytes }: { readonly primary: PrimaryView; readonly maxLagBytes: number },
): boolean {
  const { previousReplicationId, previousEndOffset: kept } = primary;
  if (left !== recorded || left !== previousReplicationId) return false;
  // A node that was promoted by hand may lack up to maxLagBytes and still stay primary. A replica may lack nothing.
  const allowed = role === 'primary' ? maxLagBytes : 0;
  return end !== undefined && kept !== undefined && kept - end > allowed;
}

/** How long (ms) the choice of primary waits for a comparison. After that an estimate chooses, and the comparison goes on. */
const comparisonWaitMs = 2_000;
/** How long (s) it waits for a standby that was in sync: if the primary evidently has less than before, or only may have. */
const standbyWaitSeconds = { evident: 90, possible: 15, none: 0 } as const;

/** Why a primary that has just restarted is not used yet. Both waits count from the first answer of its new process. */
export function whyUnverified(group: GroupFacts, node: NodeFacts): Advice | undefined {
  const { status } = group;
  const { name, primary, memory } = node;
  if (primary === undefined || memory.run === undefined || status.currentPrimary !== name) return undefined;
  const { primaryReplicationId: own = primary.replicationId } = status;
  if (own === primary.replicationId || status.transition !== undefined) return undefined;
  if (isDataAccepted(group, name)) return undefined;
  const waitedMs = watchedMs(group, memory.run.since);
  const others = othersThan(group.nodes, node);
  // Without the guard, a replica that waits would resync.
  const compared = others.find((other) => other.content?.state === 'running' && isGuarded(other));
  if (compared !== undefined && waitedMs < comparisonWaitMs)
    return { message: `The controller compares its keys with those of ${compared.name}.` };
  const away = others.find((other) => isAwaited(group, other, primary));
  // A replica that has the data takes over, whoever else is away.
  if (away === undefined || isStale(group, node)) return undefined;
  // Once clients write, waiting only puts more of their writes at risk.
  if (memory.run.hasChanged === true && !refusesAlone(primary)) return undefined;
  const seconds = standbyWaitSeconds[lossAtRestart(group, node, primary)];
  if (waitedMs >= seconds * 1000) return undefined;
  return say`No program starts for up to ${String(seconds)} s while ${away.name}, which was in sync, does not answer. To continue with the data of ${name} now, run: ${acceptDataOf(group, name)}`;
}

function isAwaited(group: GroupFacts, node: NodeFacts, primary: PrimaryView): boolean {
  const { data, off, recorded, memory } = node;
  if (data !== undefined || off !== undefined || recorded?.inSync === undefined || isDrained(group, node))
    return false;
  if (recorded.inSync) return true;
  // It may have stopped a moment before its primary, as when a whole site shuts down.
  const { replicationId = '', syncedOffset: offset = 0 } = group.status.primaryLastSeen ?? {};
  return leadInBytes(group, memory.run?.position ?? { replicationId, offset }, primary) > 0;
}

/** The record may be hours old, so only a controller that saw the history end can show that nothing is missing. */
function lossAtRestart(
  group: GroupFacts,
  { name }: NodeFacts,
  primary: PrimaryView,
): keyof typeof standbyWaitSeconds {
  const [last] = endedHistories(group, name);
  const seen = last ?? sightOnRecord(group.status, name);
  if (seen === undefined) return 'possible';
  const ledger = ledgerOf(group);
  if (compare(ledger, seen, primary).kind === 'behind') return last === undefined ? 'possible' : 'none';
  const isEmptied = primary.keys === 0 && last === undefined;
  return isEmptied || (missingBytes(ledger, seen, primary) ?? 0) > 0 ? 'evident' : 'possible';
}
