import type { Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { highestEpoch } from '../facts/group-facts.ts';

/**
 * If another process began the open change: its record under a new epoch of this process. Otherwise undefined. Orders of the
 * other process may still arrive at the nodes, until those know the newer epoch. So the epoch is announced first, and only
 * the next look counts.
 */
export function takenOver(group: GroupFacts): Status | undefined {
  const { status, spec } = group;
  const { transition } = status;
  if (transition === undefined || spec.paused || group.progress !== undefined) return undefined;
  // safeguard: takeover-epoch
  const epoch = highestEpoch(group) + 1;
  return { ...status, epoch, transition: { ...transition, epoch } };
}
