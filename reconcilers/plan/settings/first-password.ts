/**
 * Gives the group's password to a Redis that has none. Redis cannot accept a password beside `nopass`, so unlike a
 * rotation this has no grace period. Only connections that are open already keep working without it.
 */
import type { Effect } from '../../action.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';

/** True if the group has a password, and this Redis asks for none. Only a server of the group is used in that state. */
export const needsFirstPassword = ({ data }: NodeFacts): boolean =>
  data?.password === 'former' && data.users?.default?.passwords === 'any';

/**
 * Returns a node whose watchdog cannot be given the first password, and so could not fence its Redis afterwards. Once
 * any Redis has the password, the others do not wait: they need it to replicate.
 */
export function hostAwaitingPassword({ nodes }: GroupFacts): NodeFacts | undefined {
  const reachable = nodes.filter(({ data }) => data !== undefined);
  if (!reachable.every(needsFirstPassword)) return undefined;
  return reachable.find(({ host }) => host.state !== 'answers' && host.state !== 'none');
}

export function firstPasswordActions(group: GroupFacts): Effect[] {
  if (hostAwaitingPassword(group) !== undefined) return [];
  return group.nodes
    .filter(needsFirstPassword)
    .map(({ name }) => ({ kind: 'rotatePassword', node: name, stage: 'first' }));
}
