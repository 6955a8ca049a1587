/** Compares the ACL users of each pair of nodes. There may be thousands, so the result is kept until one changes. */
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { isSame } from '../is-same.ts';
import type { Memory } from '../memory.ts';
import { type UsersOfServer, userGaps } from './locked-out.ts';

const pairName = (one: NodeFacts, other: NodeFacts): string => [one.name, other.name].sort().join(' ');

/** Omits the ACL categories: only some probes read them, so the comparison would flap. */
const usersOf = ({ users = {}, version }: UsersOfServer): UsersOfServer => ({ users, version });

export const lastUsersNow = ({ data, memory }: NodeFacts): UsersOfServer | undefined =>
  data?.users === undefined ? memory.lastUsers : usersOf(data);

export function differingUsersNow({ nodes, memory }: GroupFacts): Pick<Memory, 'differingUsers'> {
  const listing = nodes.flatMap((node) => {
    const now = lastUsersNow(node);
    return now === undefined ? [] : { node, now, isUnchanged: isSame(now, node.memory.lastUsers) };
  });
  const entries = listing.flatMap((one, at) =>
    listing.slice(at + 1).map((other) => {
      const pair = pairName(one.node, other.node);
      const known = one.isUnchanged && other.isUnchanged ? memory.differingUsers?.[pair] : undefined;
      return [pair, known ?? differingNames(one.now, other.now)] as const;
    }),
  );
  return entries.length === 0 ? {} : { differingUsers: Object.fromEntries(entries) };
}

/** The sorted names of the users that differ between two nodes. Empty unless this probe has the users of both. */
export function differingUsers(memory: Memory, one: NodeFacts, other: NodeFacts): readonly string[] {
  if (one.data?.users === undefined || other.data?.users === undefined) return [];
  return (
    memory.differingUsers?.[pairName(one, other)] ?? differingNames(usersOf(one.data), usersOf(other.data))
  );
}

function differingNames(one: UsersOfServer, other: UsersOfServer): string[] {
  const [ones = {}, theirs = {}] = [one.users, other.users];
  const names = new Set([...Object.keys(ones), ...Object.keys(theirs)]);
  const unequal = [...names].filter((name) => !isSame(ones[name], theirs[name]));
  const lacking = new Set(userGaps(one, other, unequal).map(({ user }) => user));
  const undecided = unequal.filter((name) => !lacking.has(name));
  for (const { user } of userGaps(other, one, undecided)) lacking.add(user);
  return unequal
    .filter((name) => lacking.has(name) || !isSame(ones[name]?.flags, theirs[name]?.flags))
    .sort();
}
