import { plural } from '../../../crd/plural.ts';
import { isSame } from '../is-same.ts';
import { excerpt } from '../outside-text.ts';
import type { AclUser, ClientView } from './client-view.ts';
import type { CommandComparison } from './command-rights.ts';
import { type MissingRights, rightsComparer } from './user-rights.ts';

export interface UsersOfServer extends Pick<ClientView, 'users' | 'categories'> {
  readonly version?: string | undefined;
}

/** A login or permission that an ACL user has on one server, and lacks on another. */
export interface UserGap {
  readonly user: string;
  /** A phrase for messages, such as 'is disabled' or 'lacks +get'. It contains no password or hash. */
  readonly lack: string;
}

const maxNamedRules = 4;

/**
 * Returns the ACL users of `from` that could not log in on `to`, or could do less there. Empty unless both list users.
 */
export function userGaps(
  from: UsersOfServer,
  to: UsersOfServer,
  comparison: CommandComparison = comparisonOf(from, to),
): UserGap[] {
  const { users: wanted = {} } = from;
  const { users: offered } = to;
  if (offered === undefined) return [];
  const missingRights = rightsComparer(comparison);
  return Object.entries(wanted).flatMap(([user, rules]) => {
    const other = Object.hasOwn(offered, user) ? offered[user] : undefined;
    const lack = rules.isEnabled ? describeGap(user, rules, other, missingRights) : undefined;
    return lack === undefined ? [] : [{ user, lack }];
  });
}

/** True if reading the servers' command categories (ACL CAT) could change the result of `userGaps`. */
export const needsCategories = (from: UsersOfServer, to: UsersOfServer): boolean =>
  !isSame(userGaps(from, to, 'byText'), userGaps(from, to, 'unknown'));

/**
 * Chooses how to compare command rules. Redis up to 7.0 rewrites them, so their text compares only within a release.
 */
function comparisonOf(from: UsersOfServer, to: UsersOfServer): CommandComparison {
  if (from.categories !== undefined && to.categories !== undefined) return [from.categories, to.categories];
  const releaseOf = ({ version = '' }: UsersOfServer): string => version.replace(/\.\d+$/, '');
  return releaseOf(from) === releaseOf(to) ? 'byText' : 'unknown';
}

function describeGap(
  user: string,
  wanted: AclUser,
  offered: AclUser | undefined,
  missingRights: MissingRights,
): string | undefined {
  if (offered === undefined) return 'is missing';
  if (!offered.isEnabled) return 'is disabled';
  const [known, accepted] = [wanted.passwords, offered.passwords];
  if (known === 'any' && accepted !== 'any') return 'needs a password';
  // AUTH without a user name is an error where the default user has no password.
  if (known !== 'any' && accepted === 'any' && user === 'default') return 'has no password, so AUTH fails';
  if (known !== 'any' && accepted !== 'any' && !new Set(known).isSubsetOf(new Set(accepted)))
    return 'lacks a password';
  const rules = [...new Set(missingRights(wanted.rights, offered.rights))];
  if (rules.length === 0) return undefined;
  const more =
    rules.length > maxNamedRules ? ` and ${plural(rules.length - maxNamedRules, 'more rule')}` : '';
  const named = rules.slice(0, maxNamedRules).map((rule) => excerpt(rule));
  return `lacks ${named.join(' ')}${more}`;
}

const gapText = ({ user, lack }: UserGap, node: string): string =>
  `the ACL user ${excerpt(user)} ${lack} on ${node}`;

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
