/** Reports a node that lacks a password, if the controller cannot give it that password now. */
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { type Wording, worded } from '../facts/wording.ts';
import { hostAwaitingPassword, needsFirstPassword } from '../plan/settings/first-password.ts';
import { nodesWithoutPrevious, previousPasswordSource } from '../plan/settings/password-rotation.ts';
import { type Finding, Reason } from '../reasons.ts';

export function missingPasswords(group: GroupFacts): Finding[] {
  const report = (nodes: readonly NodeFacts[], state: string, obstacle: Wording | undefined): Finding[] => {
    const cause = group.spec.paused
      ? { why: 'The group is paused.', step: say`To go on, run: ${understudy(group, 'resume')}` }
      : obstacle;
    if (cause === undefined) return [];
    return nodes.map(({ name }) =>
      worded({ reason: Reason.PasswordNotSet, subject: name, fact: `Redis on ${name} ${state}.`, ...cause }),
    );
  };
  const host = hostAwaitingPassword(group)?.name;
  const awaitsHost = {
    why: `The host of ${host} is unreachable, and its watchdog needs the password first.`,
    step: `Restore the access to ${host}.`,
  };
  const hasNoSource = {
    why: 'No reachable node has that password any more.',
    step: 'Give every client the new password.',
  };
  return [
    ...group.nodes.flatMap(ignoredPassword),
    ...report(
      group.nodes.filter(needsFirstPassword),
      'accepts clients without a password',
      host === undefined ? undefined : awaitsHost,
    ),
    ...report(
      nodesWithoutPrevious(group),
      'does not accept the previous password',
      previousPasswordSource(group) === undefined ? hasNoSource : undefined,
    ),
  ];
}

/** Finds a `requirepass` that somebody has added to a config file that CONFIG REWRITE had written before. */
function ignoredPassword({ name, data }: NodeFacts): Finding | [] {
  if (data?.hasRequirepass !== true || data.users?.default?.passwords !== 'any') return [];
  return worded({
    reason: Reason.PasswordOverridden,
    subject: name,
    fact: `Redis on ${name} accepts clients without a password, although it has a requirepass.`,
    why: "The line 'user default on nopass', which CONFIG REWRITE adds, overrides it.",
    step: 'Name the password in spec.redis.auth.passwordFrom, so that the controller sets it on every node.',
  });
}
