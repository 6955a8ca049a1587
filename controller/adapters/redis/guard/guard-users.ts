import { guardUserPrefix as prefix } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import { entriesIn } from '../acl-list.ts';
import type { Command } from '../answers.ts';

/**
 * Names the ACL user that a node replicates as. The resync guard enables it on a primary only when a resync is safe.
 */
export const guardUser = (node: string): string => `${prefix}${node}`;

export const isGuardUser = (user: string | undefined): boolean => user?.startsWith(prefix) === true;

const guardLineStart = `user ${prefix}`;

/** True for a guard user's line in ACL LIST. A server may have thousands of other users, which need no parsing. */
export const isGuardLine = (line: string): boolean => line.startsWith(guardLineStart);

/** For a group without a password, since Redis sends `masteruser` only with one. The node script has this value too. */
export const placeholderPassword = 'understudy-no-password';

/** A guard user's rules. SYNC is for Valkey's dual-channel replication. `reset` alone may leave all channels open. */
const permissions = ['resetchannels', '-@all', '+psync', '+sync', '+replconf', '+ping'];

/** Rules that `reset` implies, and that only some servers list. */
export const impliedRules: readonly string[] = ['sanitize-payload', 'alldbs'];

const neutralRules: ReadonlySet<string> = new Set(['on', 'off', ...impliedRules]);

export interface AclUser {
  readonly isEnabled: boolean;
  /** As ACL rules, sorted: `#HASH` or `nopass`. */
  readonly passwords: readonly string[];
}

export interface ListedUser extends AclUser {
  readonly hasGuardRules: boolean;
}

const isPassword = (rule: string): boolean => rule === 'nopass' || rule.startsWith('#');

/**
 * Parses the guard users and `ownUser` in the lines of ACL LIST, such as `user NAME on #HASH ~* +@all`. Before
 * Redis 7.2, rules come in no fixed order.
 */
export function parseUsers(lines: readonly string[], ownUser: string): ReadonlyMap<string, ListedUser> {
  const ownStart = `user ${ownUser} `;
  const relevant = lines.filter((line) => isGuardLine(line) || line.startsWith(ownStart));
  return new Map(
    entriesIn(relevant, 'user').map(({ name, rules }): [string, ListedUser] => {
      const others = rules.filter((rule) => !isPassword(rule) && !neutralRules.has(rule));
      const hasGuardRules =
        others.length === permissions.length && permissions.every((rule) => others.includes(rule));
      const passwords = rules.filter(isPassword).sort();
      return [name, { isEnabled: rules.includes('on'), passwords, hasGuardRules }];
    }),
  );
}

/** Returns the nodes that may replicate from this server: those whose guard users are enabled. */
export function admittedIn(users: ReadonlyMap<string, AclUser>): string[] {
  return [...users].flatMap(([name, { isEnabled }]) =>
    isGuardUser(name) && isEnabled ? [name.slice(prefix.length)] : [],
  );
}

/** Creates or resets a node's guard user. Unlike ACL DELUSER, this leaves the user's connections open. */
export function defineUser(node: string, { isEnabled, passwords }: AclUser): Command {
  return ['acl', 'SETUSER', guardUser(node), 'reset', isEnabled ? 'on' : 'off', ...passwords, ...permissions];
}

/**
 * Tests the right to ACL SETUSER, and changes nothing: Redis checks it first, and then rejects the space in the name.
 */
export const permissionTrial: Command = ['acl', 'SETUSER', 'understudy trial'];
