import { plural } from '../../../crd/plural.ts';
import { isSame } from '../is-same.ts';
import { excerpt } from '../outside-text.ts';
import type { AclUser, ClientView, Rights } from './client-view.ts';
import { type CommandComparison, grantsByText } from './command-rights.ts';
import { type RightsComparer, rightsComparer } from './user-rights.ts';

export interface UsersOfServer extends Pick<ClientView, 'users' | 'categories'> {
  readonly version?: string | undefined;
}

/** A login or permission that an ACL user has on one server, and lacks on another. */
export interface UserGap {
  readonly user: string;
  /** Returns a phrase for messages, such as 'is disabled' or 'lacks +get'. It contains no password or hash. */
  readonly lack: () => string;
}

const maxNamedRules = 4;

/**
 * Returns the ACL users of `from` that could not log in on `to`, or could do less there. Empty unless both list users.
 * `among` limits the comparison to these names.
 */
export function userGaps(
  from: UsersOfServer,
  to: UsersOfServer,
  among: readonly string[] = Object.keys(from.users ?? {}),
): UserGap[] {
  if (to.users === undefined) return [];
  const comparer = rightsComparer(comparisonOf(from, to));
  return among.flatMap((user) => {
    const wanted = userOn(from, user);
    const lack = wanted?.isEnabled ? gapOf(user, wanted, userOn(to, user), comparer) : undefined;
    return lack === undefined ? [] : { user, lack };
  });
}

const userOn = ({ users = {} }: UsersOfServer, name: string): AclUser | undefined =>
  Object.hasOwn(users, name) ? users[name] : undefined;

const commandsOf = ({ rights }: AclUser): Rights['commands'][] => rights.map(({ commands }) => commands);

/** False if the text of the command rules suffices for `userGaps`, so that the categories (ACL CAT) need not be read. */
export const needsCategories = ({ users = {} }: UsersOfServer, to: UsersOfServer): boolean =>
  Object.entries(users).some(([name, user]) => {
    const other = userOn(to, name);
    if (!user.isEnabled || other?.isEnabled !== true) return false;
    const [wanted, offered] = [commandsOf(user), commandsOf(other)];
    return (
      !isSame(wanted, offered) && wanted.some((one) => !offered.every((rules) => grantsByText(one, rules)))
    );
  });

/**
 * Chooses how to compare command rules. Redis up to 7.0 rewrites them, so their text compares only within a release.
 */
function comparisonOf(from: UsersOfServer, to: UsersOfServer): CommandComparison {
  if (from.categories !== undefined && to.categories !== undefined) return [from.categories, to.categories];
  const releaseOf = ({ version = '' }: UsersOfServer): string => version.replace(/\.\d+$/, '');
  return releaseOf(from) === releaseOf(to) ? 'byText' : 'unknown';
}

function gapOf(
  user: string,
  wanted: AclUser,
  offered: AclUser | undefined,
  comparer: RightsComparer,
): UserGap['lack'] | undefined {
  if (offered === undefined) return () => 'is missing';
  const problem = loginProblem(user, wanted, offered);
  if (problem !== undefined) return () => problem;
  if (comparer.grantsAll(wanted.rights, offered.rights)) return undefined;
  return () => `lacks ${rulesText([...new Set(comparer.missing(wanted.rights, offered.rights))])}`;
}

function loginProblem(user: string, wanted: AclUser, offered: AclUser): string | undefined {
  if (!offered.isEnabled) return 'is disabled';
  const [known, accepted] = [wanted.passwords, offered.passwords];
  if (known === 'any' && accepted !== 'any') return 'needs a password';
  // AUTH without a user name is an error where the default user has no password.
  if (known !== 'any' && accepted === 'any' && user === 'default') return 'has no password, so AUTH fails';
  if (known !== 'any' && accepted !== 'any' && !new Set(known).isSubsetOf(new Set(accepted)))
    return 'lacks a password';
  return undefined;
}

function rulesText(rules: readonly string[]): string {
  const more =
    rules.length > maxNamedRules ? ` and ${plural(rules.length - maxNamedRules, 'more rule')}` : '';
  const named = rules.slice(0, maxNamedRules).map((rule) => excerpt(rule));
  return `${named.join(' ')}${more}`;
}

const gapText = ({ user, lack }: UserGap, node: string): string =>
  `the ACL user ${excerpt(user)} ${lack()} on ${node}`;

/** Describes the first five gaps and counts the rest, so that a message stays short. */
export function gapTexts(gaps: readonly UserGap[], node: string): string[] {
  const texts = gaps.slice(0, 5).map((gap) => gapText(gap, node));
  return gaps.length > 5
    ? [...texts, `${plural(gaps.length - 5, 'more user differs', 'more users differ')} on ${node}`]
    : texts;
}

/** Names the commands that align these users. Their rights may come from a role, which ACL SETUSER does not change. */
export function aclCommandsFor(
  servers: readonly (UsersOfServer | undefined)[],
  names: readonly string[],
): string {
  const hasRoles = servers.some((server) => names.some((name) => server?.users?.[name]?.hasRoles));
  return hasRoles ? 'ACL SETROLE and ACL SETUSER' : 'ACL SETUSER';
}
