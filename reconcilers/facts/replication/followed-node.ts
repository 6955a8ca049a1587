import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { NodeObservation, ReplicaView } from '../observation.ts';
import type { Situation } from '../situation.ts';
import { isSameAddress } from './replication-addresses.ts';
import { isSidelined } from './restoring.ts';

interface Known extends Pick<Situation, 'spec' | 'status'> {
  readonly probes: readonly Pick<NodeObservation, 'name' | 'redis'>[];
}

/**
 * Returns the node that the replica `name` replicates from. An address only says where a replica is pointed:
 * it may know its primary by any other, and through a tunnel even by the one that the spec gives to itself.
 */
export function followedNode(known: Known, name: string, replica: ReplicaView): string | undefined {
  const addressed = nodeAt(replica, known.spec);
  // The replica of a replica has the primary's replication ID too, so only its address tells them apart.
  if (addressed !== undefined && addressed !== name) return addressed;
  return (
    (isRedirected(known, name, replica) ? undefined : streamSource(known, replica)) ??
    recordedSource(known, name, replica) ??
    addressed
  );
}

/** A restore points its standby at the backup. It keeps its replication ID until that is loaded. */
const isRedirected = ({ status }: Known, name: string, { link }: ReplicaView): boolean =>
  link !== 'up' && (status.restores?.open?.to === name || isSidelined(status, name));

/** Returns the node that has this host and port in the spec. */
export function nodeAt({ of }: Pick<ReplicaView, 'of'>, { nodes }: FailoverGroupSpec): string | undefined {
  return nodes.find(({ redis }) => isSameAddress(redis, of))?.name;
}

/**
 * Returns the primary whose replication ID the replica has. A link that has gone down counts only while that
 * primary does not answer, since it has taken the link with it. Otherwise the replica may point elsewhere.
 */
function streamSource({ probes, status }: Known, replica: ReplicaView): string | undefined {
  const { link, linkDownSeconds, replicationId } = replica;
  const wasLinked = link === 'up' || (link === 'down' && linkDownSeconds !== undefined);
  return probes.find(({ name, redis }) =>
    redis.state === 'answers'
      ? link === 'up' && redis.role === 'primary' && redis.replicationId === replicationId
      : wasLinked && name === status.currentPrimary && status.primaryReplicationId === replicationId,
  )?.name;
}

/**
 * Returns the node that a replica has on record under the address that it uses. An edit of that node's
 * address voids the record, so that a replica without a link gets the new one at once.
 */
const recordedSource = ({ status, spec }: Known, replica: string, { of }: ReplicaView): string | undefined =>
  status.internal?.replicationAddresses?.find(
    (one) =>
      one.replica === replica &&
      one.addresses.some((address) => isSameAddress(address, of)) &&
      nodeAt({ of: one.inSpec }, spec) === one.primary,
  )?.primary;
