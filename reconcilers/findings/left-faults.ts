/** Reports a standby that the primary had to leave, unless another finding shows its fault. */

import type { Remedy } from '../../crd/status/finding-status.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { leftFaultsOn } from '../facts/internal.ts';
import { understudy } from '../facts/operator-command.ts';
import { programsOf } from '../facts/programs/rolling-out.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { worded } from '../facts/wording.ts';
import { lacksMemory, mayLackDisk } from '../primary/left-faults.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';

/** The command whose success shows that the program works on the node. */
export function proofFor(group: GroupFacts, node: string, unit: string): Remedy {
  const hasCheck = group.spec.units.some(({ name, check }) => name === unit && check !== undefined);
  if (hasCheck) return understudy(group, 'rehearse');
  // A copy that waits at its gate has the code from before the fix. A rollout restarts it, but chooses its own target.
  const canRollOut =
    group.nodes.length === 2 && programsOf(group.spec).every(({ standby }) => standby === 'Warm');
  return canRollOut ? understudy(group, 'rollout', '--stay') : understudy(group, 'switchover', node);
}

function programFault(group: GroupFacts, node: NodeFacts, unit: string): Advice {
  const proof = proofFor(group, node.name, unit);
  const fact = `${unit} did not work on ${node.name}, and nothing shows that this is fixed.`;
  return worded({ fact, step: unitLog(node, unit), more: say`To show that it is fixed, run: ${proof}` });
}

function writeFault(group: GroupFacts, node: NodeFacts): Advice | undefined {
  const { name, data, host } = node;
  if (data === undefined || data.diskFailing) return undefined;
  const past = `${name} refused writes as the primary`;
  if (lacksMemory(group, node))
    return worded({
      fact: `${past}, and its data is still near its maxmemory.`,
      step: 'Raise spec.redis.config.maxmemory.',
    });
  if (!mayLackDisk(node)) return undefined;
  return host.state === 'answers'
    ? worded({ fact: `${past}, and its disk is still nearly full.`, step: 'Free space there.' })
    : worded({
        fact: `${past}, and its free disk space is unknown.`,
        step: "Check the controller's SSH access to it.",
      });
}

export const unprovenStandby = (group: GroupFacts, node: NodeFacts): Finding[] =>
  leftFaultsOn(group, node.name).flatMap(({ unit, isShown }) => {
    if (isShown === true) return [];
    const advice = unit === undefined ? writeFault(group, node) : programFault(group, node, unit);
    const subject = unit === undefined ? node.name : `${node.name}/${unit}`;
    return advice === undefined ? [] : { reason: Reason.CandidateUnproven, subject, ...advice };
  });
