import type { NodeStatus } from '../../crd/status.ts';
import { dropsConnections } from '../facts/clients/open-port.ts';
import { isFenced } from '../facts/closed-to-writes.ts';
import type { NodeObservation, ServerView } from '../facts/observation.ts';
import { followedNode } from '../facts/replication/followed-node.ts';
import { hears } from '../facts/replication/replication-link.ts';
import type { Situation } from '../facts/situation.ts';
import { Reason } from '../reasons.ts';
import { recordedRival } from '../report/unconnected.ts';

export type RedisProbe = readonly Pick<NodeObservation, 'name' | 'redis'>[];

export interface Knowledge extends Pick<Situation, 'spec' | 'status'> {
  /** The store is out of reach, so another controller may have written a newer status. */
  readonly isStale?: boolean;
  /** This controller's own probe, unless it predates the primary that status names. */
  readonly probe?: RedisProbe | undefined;
}

export interface NodeRole {
  readonly name: string;
  readonly role: NodeStatus['role'];
  readonly isPortClosed: boolean;
  /**
   * True if a Redis that may be from outside the group answers at the node's address, and no replica still
   * hears from the node.
   */
  readonly isForeign: boolean;
  /** True if the node is a primary that refuses writes because of `min-replicas-to-write`. */
  readonly isFenced: boolean;
  /** The node's reply to the probe, if any. */
  readonly view: ServerView | undefined;
  /** Its entry in `status.nodes`. Given a probe, it is left out if status is stale or names a rival controller. */
  readonly recorded: NodeStatus | undefined;
}

/** Returns each node's Redis role for client routing: from this controller's own probe, or else from status. */
export function rolesOf({ spec, status, isStale, probe }: Knowledge): readonly NodeRole[] {
  const isOutdated = probe !== undefined && (isStale === true || recordedRival(status) !== undefined);
  const nodes = spec.nodes.map(({ name }): NodeRole => {
    const redis = probe?.find((node) => node.name === name)?.redis;
    const view = redis?.state === 'answers' ? redis : undefined;
    const recorded = isOutdated ? undefined : status.nodes?.find((node) => node.name === name);
    return {
      name,
      role: view?.role ?? recorded?.role ?? 'unknown',
      // A tunnel accepts and drops connections even if Redis is down. Then use status, which has the host's report.
      isPortClosed:
        (dropsConnections(redis) ? recorded?.reason : (redis?.state ?? recorded?.reason)) === 'refused',
      isForeign: hasForeignAddress({ spec, status, probe }, name),
      isFenced: isFenced(view),
      view,
      recorded,
    };
  });
  // A node of unknown role counts as a primary while a replica is linked to it: only this controller has lost contact.
  const linkedTo = nodes.flatMap(({ name, view, recorded }) => {
    if (view === undefined) return recorded?.linkStatus === 'up' ? [status.currentPrimary] : [];
    return view.role === 'replica' && view.link === 'up'
      ? [followedNode({ spec, status, probes: probe ?? [] }, name, view)]
      : [];
  });
  return nodes.map((node) =>
    node.role === 'unknown' && linkedTo.includes(node.name) ? { ...node, role: 'primary' } : node,
  );
}

function hasForeignAddress({ spec, status, probe }: Knowledge, node: string): boolean {
  if (probe === undefined) {
    const reasons = (status.findings ?? [])
      .filter(({ subject }) => subject === node)
      .map(({ reason }) => reason);
    return reasons.includes(Reason.ForeignServer) && !reasons.includes(Reason.PrimaryIsolatedFromController);
  }
  const isLiveReplica = ({ name, redis }: RedisProbe[number]): boolean =>
    redis.state === 'answers' &&
    redis.role === 'replica' &&
    followedNode({ spec, status, probes: probe }, name, redis) === node &&
    hears(redis, spec.failover);
  const redis = probe.find(({ name }) => name === node)?.redis ?? {};
  return ('isForeign' in redis || 'isUnproved' in redis) && !probe.some(isLiveReplica);
}
