/** Reports writers that do not follow the primary. Nothing is done about them, since only their owner knows them. */

import { say } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { setupOf } from '../facts/operator-command.ts';
import { excerpt } from '../facts/outside-text.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isAcknowledged } from './reported.ts';

/** The most services that status names. Those that are acknowledged give way to the others. */
const maxServices = 8;
/** The longest name that systemd allows. */
const maxUnitLength = 255;

export const strayWriters = (group: GroupFacts): Finding[] => [
  ...(group.reports.writtenReplicas ?? []).map((node) => writtenReplica(group, node)),
  ...unlistedWriters(group),
];

const writtenReplica = (group: GroupFacts, node: string): Finding =>
  worded({
    reason: Reason.StandbyGetsWrites,
    subject: node,
    fact: `A client keeps writing to the standby ${node}, which refuses it with READONLY.`,
    step: `If it runs on ${node}, add it to spec.units. Otherwise let it find the primary (docs/clients.md).`,
    more: say`To see the clients, run on ${node}: ${redisCommand(group.spec, nodeOf(group, node), ['CLIENT', 'LIST', 'TYPE', 'normal'])}`,
  });

function unlistedWriters(group: GroupFacts): Finding[] {
  const { spec, status, reports } = group;
  const reason = Reason.ProgramNotListed;
  const rankOf = (subject: string): number => Number(isAcknowledged(spec, { reason, subject }));
  const shown = (reports.unlistedWriters ?? [])
    .toSorted((one, other) => rankOf(one.unit) - rankOf(other.unit))
    .slice(0, maxServices);
  return shown.map(({ unit, nodes }) => {
    const subject = excerpt(unit, maxUnitLength);
    const earlier = status.findings?.find((one) => one.reason === reason && one.subject === subject);
    const setup = status.source === undefined ? setupOf(group, '--unit', subject) : undefined;
    return worded({
      reason,
      subject,
      // A new controller knows the nodes only after its own survey.
      fact:
        nodes.length === 0 && earlier?.fact !== undefined
          ? earlier.fact
          : `${subject} runs on ${nodes.join(' and ')} and writes to Redis, but is not in spec.units.`,
      why: 'It does not move with the primary, and nothing keeps it from running twice.',
      step: setup
        ? say`If it must run exactly once, run: ${setup}`
        : 'If it must run exactly once, add it to spec.units.',
      more: `To leave it as it is, add {reason: ${reason}, subject: ${subject}} to spec.acknowledge.`,
    });
  });
}
