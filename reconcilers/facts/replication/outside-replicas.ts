import type { NodeFacts } from '../group-facts.ts';
import { othersThan } from '../group-facts.ts';
import type { PrimaryView } from '../observation.ts';

/** A replica that was silent for longer than this (s) is probably an old connection of one that has since reconnected. */
const longestQuietSeconds = 10;

/**
 * Whether a primary has more replicas than the group has other nodes that may be attached. Then one is outside the spec, and
 * may go on acknowledging writes when the primary is cut off from the whole group. Replicas are counted, not matched by
 * address: behind NAT, or with a second address, a node of the group appears under another address.
 */
export function hasMoreReplicas(
  { replicas }: PrimaryView,
  primary: NodeFacts,
  nodes: readonly NodeFacts[],
): boolean {
  const attached = replicas.filter(
    ({ state, lagSeconds }) => state === 'online' && lagSeconds <= longestQuietSeconds,
  );
  const explained = othersThan(nodes, primary).filter((node) => mayBeAttached(node, primary));
  return attached.length > explained.length;
}

/** A node may be attached even if it does not answer the controller, or follows the primary under another address. */
function mayBeAttached({ name, data, follows }: NodeFacts, primary: NodeFacts): boolean {
  if (data === undefined) return true;
  if (data.role === 'primary' || data.link === 'down') return false;
  return follows === undefined || follows === primary.name || follows === name;
}
