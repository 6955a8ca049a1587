import { say } from '../facts/advice.ts';
import { aclCommandsFor, gapTexts, userGaps } from '../facts/clients/locked-out.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { keepInAcl, redisCommand } from '../facts/redis-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Reports clients of `from` that a switchover would lock out, because their ACL user is missing or differs on `to`. */
export function lockedOutClients({ spec }: GroupFacts, from: NodeFacts, to: NodeFacts): Finding | undefined {
  // The loop reads `connectedUsers` only on demand, as before a non-urgent move (controller/loop/pass/client-needs.ts).
  const connected = from.data?.connectedUsers;
  if (from.data === undefined || connected === undefined || to.data === undefined) return undefined;
  const gaps = userGaps(from.data, to.data, connected);
  if (gaps.length === 0) return undefined;
  const commands = aclCommandsFor(
    [from.data, to.data],
    gaps.map(({ user }) => user),
  );
  return worded({
    reason: Reason.ClientsLockedOut,
    subject: to.name,
    fact: `Clients of ${from.name} would be locked out: ${gapTexts(gaps, to.name).join('; ')}.`,
    why: `Redis does not replicate users, so set them on ${to.name} with ${commands}.`,
    step: say`To see their rules, run on ${from.name}: ${redisCommand(spec, from, ['ACL', 'LIST'])}`,
    more: keepInAcl,
  });
}
