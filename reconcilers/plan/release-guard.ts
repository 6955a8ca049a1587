import type { EffectOf } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { admittedBy, isGuarded } from '../facts/replication/resync-guard.ts';
import { admitOnly, heldBack } from './admission.ts';

type GuardChange = EffectOf<'admitReplicas' | 'setGuard'>;

/**
 * Returns a group to ordinary replication, which needs no controller: it was deleted, or it is paused and its controller stops.
 * Unreachable nodes still log in as their guard users, so they are admitted for good; in a paused group only if they were
 * admitted before. A replica that holds the only copy of some data stays guarded.
 */
export function releaseGuard(group: GroupFacts, why: 'paused' | 'deleted'): GuardChange[] {
  const { nodes } = group;
  const unreachable = nodes.filter(({ data }) => data === undefined);
  const mustWait = (node: NodeFacts): boolean => {
    const source = nodes.find(({ name }) => name === node.follows);
    if (source === undefined) return false;
    // A primary that is down may come back empty. A paused group will have a controller again, which can check.
    if (source.data === undefined) return why === 'paused' && !node.hearsPrimary;
    return heldBack(group, node, source) !== undefined;
  };
  return nodes
    .filter((node) => isGuarded(node) && !mustWait(node))
    .flatMap((node): GuardChange[] => [
      ...admitOnly(
        node,
        unreachable.filter(({ name }) => why === 'deleted' || admittedBy(node).includes(name)),
      ),
      { kind: 'setGuard', node: node.name, on: false },
    ]);
}
