/** Reports the ACL users that differ between the primary and a standby, in one finding however many they are. */
import { plural } from '../../crd/plural.ts';
import { say } from '../facts/advice.ts';
import { differingUsers } from '../facts/clients/differing-users.ts';
import { aclCommandsFor } from '../facts/clients/locked-out.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { excerpt, firstFew } from '../facts/outside-text.ts';
import { groupUser, keepInAcl, redisCommand } from '../facts/redis-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

interface Pair {
  readonly spec: GroupFacts['spec'];
  readonly memory: GroupFacts['memory'];
  readonly primary: NodeFacts;
  readonly standby: NodeFacts;
}

interface DifferingUser {
  readonly name: string;
  /** undefined: both nodes have the user. */
  readonly missingOn: NodeFacts | undefined;
}

/** A user that `spec.acknowledge` names gets a finding of its own, so that it does not hide the others. */
export function userDifferences(pair: Pair): Finding[] {
  const { acknowledge = [] } = pair.spec;
  const subjects = new Set(acknowledge.map(({ subject }) => subject));
  const { named = [], others = [] } = Object.groupBy(reportedUsers(pair), (user) =>
    subjects.size > 0 && subjects.has(subjectOf(pair, user)) ? 'named' : 'others',
  );
  return others.length > 1
    ? [severalUsers(pair, others), ...named.map((user) => oneUser(pair, user))]
    : [...others, ...named].map((user) => oneUser(pair, user));
}

/** Skips the user in `spec.redis.auth`, whose password may be in rotation. */
function reportedUsers({ spec, memory, primary, standby }: Pair): DifferingUser[] {
  const [ones = {}, theirs = {}] = [primary.data?.users, standby.data?.users];
  return differingUsers(memory, primary, standby)
    .filter((name) => name !== groupUser(spec))
    .map((name) => {
      if (!Object.hasOwn(ones, name)) return { name, missingOn: primary };
      return { name, missingOn: Object.hasOwn(theirs, name) ? undefined : standby };
    });
}

const subjectOf = ({ standby }: Pair, { name }: DifferingUser): string =>
  `${standby.name}/user/${excerpt(name)}`;

/** Returns the node that has the users, which is the primary unless it lacks them all. */
const sourceOf = ({ primary, standby }: Pair, users: readonly DifferingUser[]): NodeFacts =>
  users.every(({ missingOn }) => missingOn === primary) ? standby : primary;

const commandsFor = ({ primary, standby }: Pair, users: readonly DifferingUser[]): string =>
  aclCommandsFor(
    [primary.data, standby.data],
    users.map(({ name }) => name),
  );

function oneUser(pair: Pair, user: DifferingUser): Finding {
  const { spec, primary, standby } = pair;
  const [name, source, commands] = [excerpt(user.name), sourceOf(pair, [user]), commandsFor(pair, [user])];
  return worded({
    reason: Reason.SettingsDiffer,
    subject: subjectOf(pair, user),
    fact: user.missingOn
      ? `The ACL user ${name} is missing on ${user.missingOn.name}.`
      : `The ACL user ${name} has other rules or passwords on ${standby.name} than on ${primary.name}.`,
    why: user.missingOn
      ? `Set it there with ${commands}, as on ${source.name}.`
      : `Give both the ones that its clients need, with ${commands}.`,
    step: say`To see its rules, run on ${source.name}: ${redisCommand(spec, source, ['ACL', 'LIST'])}`,
    more: keepInAcl,
  });
}

function severalUsers(pair: Pair, users: readonly DifferingUser[]): Finding {
  const { spec, primary, standby } = pair;
  const source = sourceOf(pair, users);
  const lists = [...Map.groupBy(users, ({ missingOn }) => missingOn)].map(([node, some]) => {
    const names = firstFew(some.map(({ name }) => name));
    return node === undefined ? `Rules or passwords differ for ${names}.` : `${node.name} lacks ${names}.`;
  });
  return worded({
    reason: Reason.SettingsDiffer,
    subject: `${standby.name}/user`,
    fact: `${plural(users.length, 'ACL user')} differ between ${primary.name} and ${standby.name}.`,
    why: `${lists.join(' ')} Redis does not replicate users, so set them on each node with ${commandsFor(pair, users)}.`,
    step: say`To see their rules, run on ${source.name}: ${redisCommand(spec, source, ['ACL', 'LIST'])}`,
    more: keepInAcl,
  });
}
