/** Decides whether to force a full resync of a replica that has dropped writes or keys, or may have. */
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import { isRepairOn } from '../repairs.ts';
import { lacksCommands, mayNotLoad, mayRunCommands } from './server-abilities.ts';

type Group = Pick<GroupFacts, 'spec' | 'nodes'>;

/** A process that still loses data after this many full resyncs has a cause that a person must find. */
export const maxResyncs = 3;

/**
 * - cannotLoad: the replica might end up empty.
 * - causeRemains: it would lose data again.
 * - primaryDisk: the primary would fail to write the snapshot, and refuse writes from then on (MISCONF).
 * - notAllowed: by the spec, or by the replica's ACL.
 */
export type ResyncObstacle = 'cannotLoad' | 'causeRemains' | 'primaryDisk' | 'notAllowed';

/** Returns what forbids a full resync of a faulty replica (second argument) from its primary (third), if anything. */
export function resyncObstacle(
  { spec }: Group,
  { data, integrity }: NodeFacts,
  { data: source, host }: NodeFacts,
): ResyncObstacle | undefined {
  if (data === undefined || source === undefined || mayNotLoad(data, source)) return 'cannotLoad';
  // Redis exits on a snapshot with a database that it lacks.
  if (Number(data.config.databases) < Number(source.config.databases)) return 'cannotLoad';
  const freeBytes = host.state === 'answers' ? host.freeDiskBytes : undefined;
  const isDiskShort = source.syncsViaDisk === true && (freeBytes ?? Infinity) < source.usedMemoryBytes;
  if (source.diskFailing || isDiskShort) return 'primaryDisk';
  const stillRejects = integrity?.fault === 'RejectedWrites' && lacksCommands(data, source);
  const stillEvicts = integrity?.evictions?.state === 'asReplica' && data.evictsAsReplica === true;
  if (stillRejects || stillEvicts || (integrity?.resyncs ?? 0) >= maxResyncs) return 'causeRemains';
  const mayChangeRole = mayRunCommands(data, 'replicaof', 'client|pause');
  return spec.paused || !isRepairOn(spec, 'incompleteData') || !mayChangeRole ? 'notAllowed' : undefined;
}

/**
 * Returns the faulty replicas that are about to be resynced. A live link shows that the primary lets them replicate.
 */
export const awaitingResync = (group: Group, primary: NodeFacts): NodeFacts[] =>
  group.nodes.filter(
    (node) =>
      node.integrity?.fault !== undefined &&
      node.follows === primary.name &&
      node.hearsPrimary &&
      !node.isLeaving &&
      node.replica?.link === 'up' &&
      node.replica.replicationId === primary.primary?.replicationId &&
      resyncObstacle(group, node, primary) === undefined,
  );

/** Whether a full resync is about to disconnect the only replica that acknowledges the primary's writes. */
export const losesReplicaToResync = (group: Group, primary: NodeFacts): boolean =>
  awaitingResync(group, primary).length > 0 &&
  !othersThan(group.nodes, primary).some(({ inSyncWith }) => inSyncWith === primary.name);
