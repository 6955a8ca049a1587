import { drainAnnotation } from '../../crd/annotations.ts';
import type { Advice } from '../reasons.ts';
import { say } from './advice.ts';
import type { GroupFacts, NodeFacts } from './group-facts.ts';
import { type InForce, inForce, type Requests } from './in-force.ts';
import { isRemoved } from './members.ts';
import { understudy } from './operator-command.ts';

/**
 * Returns the nodes that the primary and programs must avoid: drained by the spec or `understudy drain`, or removed.
 */
export const drainedNodes = (situation: Requests): InForce[] => {
  const { spec, overrides, status } = situation;
  return spec.nodes.flatMap((member) => {
    const { name, drain } = member;
    if (isRemoved(member)) return [{ name, bySpec: false }];
    const commands = overrides.drains?.filter(({ node }) => node === name);
    const subject = {
      name,
      bySpec: drain === true,
      annotation: drainAnnotation,
      recorded: status.drainedNodes,
    };
    return inForce(subject, commands ?? [], situation);
  });
};

/**
 * Whether the node has been a standby during its drain. Maintenance may have left its programs half installed, so none
 * starts there, even if it is promoted for its data. A drained primary keeps its programs until it has handed over.
 */
export function isVacated(group: Pick<GroupFacts, 'status'>, { name, isDrained }: NodeFacts): boolean {
  if (!isDrained) return false;
  const { currentPrimary = name, transition, failedAttempt, internal } = group.status;
  const target = transition?.kind === 'Failover' ? undefined : transition?.to;
  const isInUse = [currentPrimary, transition?.from, target, failedAttempt?.back].includes(name);
  return !isInUse || internal?.vacated?.includes(name) === true;
}

/**
 * Whether all other nodes are drained, so that none may take over. This node must then survive the loss of the others
 * and of a controller on them: it neither refuses writes nor stops its programs when it is isolated.
 */
export const areOthersDrained = (
  nodes: readonly { readonly name: string }[],
  drained: readonly { readonly name: string }[],
  node: string,
): boolean => nodes.every(({ name }) => name === node || drained.some((one) => one.name === name));

export function howToUndrain(group: GroupFacts, node: string): Advice {
  const isNode = ({ name }: { readonly name: string }): boolean => name === node;
  if (isRemoved(group.spec.nodes.find(isNode))) return say`To keep ${node}, put it back into spec.nodes.`;
  return group.drained.find(isNode)?.bySpec === true
    ? say`To end the drain, remove "drain: true" from it in spec.nodes.`
    : say`To end the drain, run: ${understudy(group, 'undrain', node)}`;
}
