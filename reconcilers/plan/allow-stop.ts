import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import type { Effect, EffectOf } from '../action.ts';
import { isDrained } from '../facts/drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { unitsToRun } from '../facts/programs/held-units.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';

/** How long (ms) a standby may be away until the primary's host does not wait for it any more: longer than a reboot takes. */
const mayComeBackMs = 60_000;

/** Hosts on which Redis waits for another primary before it stops, and that need not wait any more. */
export function allowStop(
  group: GroupFacts,
  { current, change }: Pick<PrimaryVerdict, 'current' | 'change'>,
  planned: readonly Effect[],
): EffectOf<'allowStop'>[] {
  const isBusy = ({ name }: NodeFacts) =>
    change !== undefined || planned.some((action) => 'node' in action && action.node === name);
  const mayStop = (node: NodeFacts): boolean => {
    if (group.spec.paused) return true;
    if (isBusy(node)) return false;
    return node.name === current ? hasNobody(group, node) : node.primary === undefined;
  };
  return group.nodes
    .filter((node) => node.host.state === 'answers' && node.host.leaving === 'waits' && mayStop(node))
    .map(({ name: node }) => ({ kind: 'allowStop', node }));
}

/** Whether no standby is worth waiting for. A shutdown stops the programs first, and from then on the wait is downtime. */
function hasNobody(group: GroupFacts, primary: NodeFacts): boolean {
  const { nodes, spec, now } = group;
  const programs = unitsToRun(group).filter((unit) => !isAddressUnit(unit));
  const isDown = programs.length > 0 && !programs.some((unit) => primary.activeUnits?.includes(unit));
  return othersThan(nodes, primary).every((node) => {
    const awayMs = now - (node.memory.outOfSyncSince ?? now);
    const isUnreachable = node.data === undefined && awayMs >= spec.failover.unreachableAfterSeconds * 1000;
    const isAway = node.isLeaving || isUnreachable;
    return isDrained(group, node) || (isAway && isDown) || awayMs >= mayComeBackMs;
  });
}
