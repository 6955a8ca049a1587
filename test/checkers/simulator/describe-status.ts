import type { Status } from '../../../crd/status.ts';

/** A status write, as a line of the trace. */
export function describeStatus(before: Status, after: Status): string {
  const parts = [`epoch ${after.epoch}`, `primary ${after.currentPrimary}`];
  const { transition } = after;
  if (transition !== undefined)
    parts.push(
      `${transition.kind} ${transition.from}→${transition.to} ${transition.step} (${transition.cause})`,
    );
  else if (before.transition !== undefined) parts.push('transition over');
  for (const condition of after.conditions ?? []) {
    const known = before.conditions?.find(({ type }) => type === condition.type);
    if (known?.status !== condition.status || known.reason !== condition.reason)
      parts.push(`${condition.type} ${condition.status} ${condition.reason}`);
  }
  if (after.fences !== undefined)
    parts.push(`fences ${after.fences.map(({ node, proof }) => `${node} ${proof}`).join(' ')}`);
  if (after.demoting !== undefined) parts.push(`demoting ${after.demoting.join(' ')}`);
  return parts.join(', ');
}
