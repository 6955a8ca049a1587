import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { defaultReplicaPriority } from '../../crd/status.ts';
import type { PrimaryView, ReplicaView } from '../facts/observation.ts';
import { nodeAt } from '../facts/replication/followed-node.ts';
import { lagBytes, unheardAfterSeconds } from '../facts/replication/replication-link.ts';
import { isSidelined } from '../facts/replication/restoring.ts';
import type { Knowledge, NodeRole } from './node-roles.ts';

export interface Reader {
  readonly name: string;
  /** True if the node is a replica with the primary's data, so that clients may read from it. */
  readonly hasData: boolean;
  readonly isLinked: boolean;
  readonly lagBytes: number;
  /** `replica-announced`: false keeps it out of every list. */
  readonly isAnnounced: boolean;
  readonly priority: number;
}

interface Context {
  readonly spec: FailoverGroupSpec;
  /** undefined: no primary answers. */
  readonly primary: PrimaryView | undefined;
  /** The replica's `hasData` was true in the previous result, or status records it as in sync. */
  readonly hadData: boolean;
}

/** Describes every node but the primary as a target for read-only clients. `before` is the previous result. */
export function readersOf(
  { spec, status }: Knowledge,
  roles: readonly NodeRole[],
  primaryName: string | undefined,
  before: readonly Reader[] = [],
): readonly Reader[] {
  const primaryView = roles.find(({ name }) => name === primaryName)?.view;
  const primary = primaryView?.role === 'primary' ? primaryView : undefined;
  return roles
    .filter(({ name }) => name !== primaryName)
    .map((node) => {
      const { name, view, recorded } = node;
      const replica = view?.role === 'replica' ? view : undefined;
      const settings = status.nodes?.find((one) => one.name === name);
      const hadData = recorded?.inSync === true || before.some((one) => one.name === name && one.hasData);
      const context = { spec, primary, hadData };
      const isFresh =
        view === undefined ? isFreshByReports(node, context) : replica && isFreshByProbe(replica, context);
      return {
        name,
        hasData: isFresh === true && !isSidelined(status, name) && recorded?.integrity?.fault === undefined,
        isLinked: (replica?.link ?? recorded?.linkStatus) === 'up',
        lagBytes: replica && primary ? lagBytes(replica, primary) : (recorded?.lagBytes ?? 0),
        isAnnounced: (view === undefined ? settings?.unannounced : view.isUnannounced) !== true,
        priority: view?.priority ?? settings?.replicaPriority ?? defaultReplicaPriority,
      };
    });
}

/**
 * True if the replica's data is fresh enough for reads. It stays so in a short link break, and while no
 * primary answers.
 */
function isFreshByProbe(replica: ReplicaView, { spec, primary, hadData }: Context): boolean {
  const { link, linkDownSeconds, replicationId } = replica;
  if (link === 'up')
    return primary === undefined
      ? hadData || nodeAt(replica, spec) !== undefined
      : [primary.replicationId, primary.previousReplicationId].includes(replicationId);
  // Without `linkDownSeconds`, the replica has never connected since it started.
  if (!hadData || link === 'syncing' || linkDownSeconds === undefined || replica.resyncFailed) return false;
  return primary === undefined || linkDownSeconds <= unheardAfterSeconds(spec.failover);
}

/** Like `isFreshByProbe`, for a replica that this controller cannot reach: status or the primary's INFO decides. */
function isFreshByReports({ name, recorded }: NodeRole, { spec, primary, hadData }: Context): boolean {
  // A lagging replica still serves reads. Status records a lag only if the replica has the primary's replication ID.
  if (recorded?.linkStatus === 'up') return recorded.inSync !== false || recorded.lagBytes !== undefined;
  const isAttached = primary?.replicas.some(
    ({ state, lagSeconds, ...of }) =>
      state === 'online' && lagSeconds <= unheardAfterSeconds(spec.failover) && nodeAt({ of }, spec) === name,
  );
  return hadData && isAttached === true;
}
