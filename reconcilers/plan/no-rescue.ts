import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import type { Finding } from '../reasons.ts';
import { admissible, admitOnly, heldBack } from './admission.ts';
import type { Plan } from './plan.ts';

/**
 * The primary restarted without data that only its replicas have, and none of them may take over, as `refusal` says. Their data
 * is preserved, and then they resync.
 */
export function withoutRescue(group: GroupFacts, primary: NodeFacts, refusal: Finding): Plan {
  if (!group.nodes.some(isGuarded)) return { actions: [] };
  const held = group.nodes.flatMap((node) => heldBack(group, node, primary) ?? []);
  const actions = [
    ...admitOnly(primary, admissible(group, primary)),
    ...held.flatMap(({ action }) => action ?? []),
  ];
  const [first] = held;
  if (first === undefined) return { actions };
  const { finding, retryInMs } = first;
  const blocked = { ...finding, ...say`${refusal}\n${finding}` };
  return { actions, blocked, ...(retryInMs === undefined ? {} : { retryInMs }) };
}
