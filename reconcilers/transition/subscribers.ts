import { ipsOf } from '../../crd/spec/address-spec.ts';
import type { Transition, TransitionRecord } from '../../crd/status.ts';
import type { KeptSubscribers } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isPlanned } from './change.ts';

/** Subscribers stay on the old primary of a planned change, unless its Redis is about to stop. */
export function subscriberTerms(
  { spec: { address } }: Pick<GroupFacts, 'spec'>,
  from: NodeFacts,
): { readonly keepSubscribers?: KeptSubscribers } {
  return from.isLeaving ? {} : { keepSubscribers: { exceptAt: ipsOf(address) } };
}

const oldPrimary = ({ nodes }: GroupFacts, { from }: Transition): NodeFacts | undefined =>
  nodes.find(({ name }) => name === from);

/** A planned change stays open until it is known whether the old primary passes messages on. */
export function awaitsSubscribers(group: GroupFacts): boolean {
  const open = group.status.transition;
  return (
    open !== undefined && isPlanned(open) && oldPrimary(group, open)?.data?.subscribers?.isSettled === false
  );
}

/** An old primary that has stopped or restarted since the handover has lost all of them. */
export function disconnectedSubscribers(
  group: GroupFacts,
  open: Transition,
): Pick<TransitionRecord, 'disconnectedSubscribers'> {
  const count = oldPrimary(group, open)?.data?.subscribers?.disconnected ?? group.progress?.subscribers ?? 0;
  return isPlanned(open) && count > 0 ? { disconnectedSubscribers: count } : {};
}
