/** Tracks "sidelined" nodes, on which a restore has left the wrong data (docs/design/restore.md#sidelined-nodes). */
import type { OnlyCopy, Sidelined } from '../../crd/requests/restore-request.ts';
import type { Status } from '../../crd/status.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { recordedPrimary } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { withInternal } from '../facts/internal.ts';
import { activeRestore, isLoadingAhead, isOriginal, isSidelined } from '../facts/replication/restoring.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { holderAt } from './holders.ts';
import { isIntact, lostCopy } from './only-copy.ts';

export const sidelinedIn = ({ internal }: Status): readonly Sidelined[] => internal?.sidelined ?? [];

/** Stores the sidelined nodes (the last entry for each) and `onlyCopy`, a primary that is left without a replica. */
export function withSidelined(
  status: Status,
  entries: readonly Sidelined[],
  onlyCopy: OnlyCopy | undefined,
): Status {
  const sidelined = [...new Map(entries.map((one) => [one.node, one])).values()];
  return withInternal(status, { sidelined, onlyCopy });
}

/**
 * Takes nodes off the list once they have resynced, or `accept-data-of` names them while the primary is off.
 * A node that has become the primary, or has left the spec, goes too.
 */
export function withReleasedNodes(group: GroupFacts): Status {
  const { status, nodes } = group;
  const { sidelined, onlyCopy } = status.internal ?? {};
  if ((sidelined ?? onlyCopy) === undefined) return status;
  if (activeRestore(status) !== undefined || isLoadingAhead(status.restores?.open)) return status;
  const primary = recordedPrimary(group);
  const isLost = lostCopy(group) !== undefined;
  // If the only copy has the restored data instead of the original, a replica must show its replication ID.
  // That proves a complete resync, because a replica keeps its old ID after a failed one.
  const hasResynced = ({ replica, inSyncWith }: NodeFacts): boolean =>
    onlyCopy === undefined || isOriginal(onlyCopy)
      ? inSyncWith === primary.name && !isLost
      : replica?.replicationId === onlyCopy.replicationId && replica.link !== 'syncing';
  const isChosen = ({ name, data }: NodeFacts): boolean =>
    primary.off !== undefined && data !== undefined && isDataAccepted(group, name);
  const isReleased = (node: NodeFacts): boolean => hasResynced(node) || isChosen(node);
  const remaining = sidelinedIn(status).flatMap((entry) => {
    const node = nodes.find(({ name }) => name === entry.node);
    if (node === undefined || node === primary || isReleased(node)) return [];
    // An unfenced primary may get writes that no backup has. `keeps` asks for a snapshot, even if it is fenced later.
    return node.primary === undefined || refusesAlone(node.primary)
      ? entry
      : { ...entry, keeps: node.primary.replicationId };
  });
  const isAccepted = primary.data !== undefined && isDataAccepted(group, primary.name);
  const isLossAccepted = isOriginal(onlyCopy) && isLost && isAccepted;
  // `onlyCopy` ends if the primary has moved, its lost data is given up, or another node has resynced or been chosen.
  const hasOnlyCopyEnded =
    onlyCopy?.node !== primary.name ||
    isLossAccepted ||
    nodes.some((node) => node !== primary && isReleased(node));
  if (hasOnlyCopyEnded || onlyCopy === undefined) return withSidelined(status, remaining, undefined);
  // Update `onlyCopy` while its data is trusted: a restarted Redis may take a new ID when its first replica connects.
  const trusted = isAccepted || isIntact(group, onlyCopy) ? primary.data : undefined;
  return withSidelined(status, remaining, { ...onlyCopy, ...(trusted && holderAt(primary.name, trusted)) });
}

/**
 * Hides the Redis of sidelined nodes, so they are neither promoted nor asked about the primary. Their hosts
 * still count.
 */
export function withoutSidelined(group: GroupFacts): GroupFacts {
  const { status } = group;
  if (status.internal?.sidelined === undefined) return group;
  const nodes = group.nodes.map((node): NodeFacts => {
    if (!isSidelined(status, node.name)) return node;
    return {
      ...node,
      data: undefined,
      primary: undefined,
      replica: undefined,
      follows: undefined,
      hearsPrimary: false,
      inSyncWith: undefined,
      content: undefined,
      recorded: node.recorded && { ...node.recorded, inSync: undefined },
    };
  });
  return { ...group, nodes };
}
