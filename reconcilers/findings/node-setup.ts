/** Reports what `node install` has to renew on a host: missing guards and an outdated script. */

import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { type UnitView, unitsOn } from '../facts/observation.ts';
import { installNode } from '../facts/operator-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/**
 * Reports units without their guard: the systemd drop-in that keeps them from starting while another node is primary.
 */
export const unguardedUnits = (group: GroupFacts): Finding[] =>
  group.nodes.flatMap(({ name: node, host }) =>
    unitsOn(host)
      .flatMap(unguardedNames)
      .map((name) =>
        worded({
          reason: Reason.UnitUnguarded,
          subject: `${node}/${name}`,
          fact: `${name} has no guard on ${node}, so it can be started there while another node is primary.`,
          step: 'If one of its drop-ins has an empty Assert line, which cancels the guard, delete that line.',
          more: say`To restore the drop-in understudy.conf, run: ${installNode(group, node)}`,
        }),
      ),
  );

/** Returns which of the unit and its timer job lack the guard. A unit that is not set up has a finding of its own. */
const unguardedNames = (unit: UnitView): string[] =>
  unit.notSetUp === true
    ? []
    : [unit, unit.job].flatMap((one) => (one?.isUnguarded === true ? one.name : []));

export function outdatedScript(group: GroupFacts, node: string): Finding {
  const host = group.nodes.find(({ name }) => name === node)?.host;
  const fact =
    host?.state === 'answers' && host.isUnsupported === true
      ? `The script of Understudy on ${node} is of a version that the controller does not support, so no failover relies on its lease.`
      : `The script of Understudy on ${node} is of another version than the controller, so it may lack checks and fixes.`;
  return worded({
    reason: 'script',
    subject: node,
    fact,
    step: say`To update it, run: ${installNode(group, node)}`,
  });
}

export const outdatedScripts = (group: GroupFacts): Finding[] =>
  group.nodes
    .filter(({ host }) => host.state === 'answers' && host.isOutdated === true)
    .map(({ name }) => outdatedScript(group, name));
