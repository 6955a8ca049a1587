import type { RepairPlan } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { mayRepair, type Repair } from '../facts/repairs.ts';
import { couldReconnect } from '../facts/replication/could-reconnect.ts';
import { awaitingResync } from '../facts/replication/full-resync.ts';
import { needsEveryReplica } from '../facts/replication/replication-link.ts';
import { isStale, whyUnverified } from '../primary/stale-primary.ts';

const emptyPlan: RepairPlan = { actions: [], repairs: [] };

const repairOf = ({ name }: NodeFacts): Repair => ({ kind: 'incompleteData', node: name });

/** Fully resyncs a replica that may lack data despite its offset. One at a time: it has no usable copy meanwhile. */
export function forcedResync(group: GroupFacts, source: NodeFacts): RepairPlan {
  const { primary } = source;
  const node = awaitingResync(group, source).find(
    (one) => couldReconnect(group, one, source) && mayRepair(group, repairOf(one)),
  );
  // A full resync needs a snapshot.
  if (primary === undefined || primary.diskFailing || node === undefined) return emptyPlan;
  // Do not overwrite the replica from a primary that is about to stop, or that may have lost data in a restart.
  if (source.isLeaving || isStale(group, source) || whyUnverified(group, source) !== undefined)
    return emptyPlan;
  // The replica stops acknowledging, so wait until `min-replicas-to-write` is lifted, or clients would see NOREPLICAS.
  if (needsEveryReplica(primary) || group.nodes.some((other) => isResyncing(other, source))) return emptyPlan;
  const { replicationId } = primary;
  return {
    actions: [{ kind: 'resyncReplica', node: node.name, to: source.name, replicationId }],
    repairs: [repairOf(node)],
  };
}

const isResyncing = ({ replica, follows }: NodeFacts, { name }: NodeFacts): boolean =>
  follows === name && (replica?.link === 'syncing' || replica?.isInHandshake === true);
