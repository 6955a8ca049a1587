import { canPowerOn } from '../../crd/spec/fence-spec.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { isFenceInUse, isResponsive, nodesSharingFence } from '../facts/power-fence.ts';
import { asSentence, worded } from '../facts/wording.ts';
import { slowFence } from '../fencing/fence-speed.ts';
import { powerOnAdvice, powerOnText, switchedOffBy } from '../plan/switched-off.ts';
import { type Finding, Reason } from '../reasons.ts';

export const fenceFindings = (group: GroupFacts): Finding[] =>
  group.nodes.flatMap((node) =>
    node.powerFence === undefined
      ? []
      : [wrongNodeOff(group, node), failedPowerOff(node), fenceFault(group, node), slowFence(node)].flatMap(
          (finding) => (finding === undefined ? [] : { subject: node.name, ...finding }),
        ),
  );

/**
 * Returns why a failover cannot count on the node's power fence. `hit` is the node that the fence switches by mistake.
 */
export function fenceFault(group: GroupFacts, { name, powerFence }: NodeFacts): Finding | undefined {
  const unused = 'so it is not used';
  switch (powerFence?.state) {
    case 'Failing':
      return worded({
        reason: Reason.FenceFailing,
        fact: `The fence of ${name} does not work, so a failover cannot count on it.`,
        why: powerFence.message && `The reason: ${asSentence(powerFence.message)}`,
        step: say`To ask it again, run: ${understudy(group, 'doctor')}`,
      });
    case 'Wrong':
      return worded({
        reason: Reason.FenceWrong,
        fact: `The fence of ${name} says that ${name} is off while it runs, ${unused}.`,
        why: 'It points at another machine, such as a copy on a former hypervisor.',
        step: 'Correct the fence in spec.nodes.',
      });
    case 'Identical':
      return worded({
        reason: Reason.FencesIdentical,
        fact: `The fence of ${name} points at the same machine as that of ${nodesSharingFence(name, group.spec).join(' and ')}, ${unused}.`,
        step: "Give each node's fence its own ID or address in spec.nodes.",
      });
    case 'Misdirected': {
      const other = group.nodes.find((node) => node.powerFence?.hit?.node === name)?.name;
      const fact =
        powerFence.hit === undefined
          ? `may be swapped with that of ${other}, which points at ${name}`
          : `points at ${powerFence.hit.node}`;
      return worded({
        reason: Reason.FenceMisdirected,
        fact: `The fence of ${name} ${fact}, ${unused}.`,
        step: 'Correct the fences in spec.nodes.',
        more: `If the mistake was elsewhere, a power-off drill of ${powerFence.hit === undefined ? other : name} puts it back in use.`,
      });
    }
    default:
      return undefined;
  }
}

function wrongNodeOff(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const hit = node.powerFence?.hit;
  const fenceOwner = switchedOffBy(group, node);
  const fence = fenceOwner?.spec?.fence;
  if (hit === undefined || fenceOwner === undefined || fence === undefined) return undefined;
  const powerOnNote = canPowerOn(fence)
    ? (powerOnText(fenceOwner) ?? 'The controller switches it on again.')
    : powerOnAdvice(fence);
  const fact = `${hit.node} went off when the controller ordered the fence of ${node.name} to power ${node.name} off.`;
  const why = `${node.name} may still be running.`;
  return worded({ reason: Reason.WrongNodeSwitchedOff, subject: hit.node, fact, why, step: powerOnNote });
}

function failedPowerOff(node: NodeFacts): Finding | undefined {
  const { name, powerFence } = node;
  const isBack = isResponsive(node) && powerFence?.isInDoubt === true;
  if (powerFence?.failure === undefined || !isFenceInUse(node) || isBack) return undefined;
  return worded({
    reason: Reason.FenceFailed,
    fact: `The fence has failed to power ${name} off.`,
    why: powerFence.isInDoubt === true ? 'The order may still act.' : undefined,
    step: 'If that machine is only frozen, power it off before it resumes.',
    more: `The reason: ${powerFence.failure}`,
  });
}
