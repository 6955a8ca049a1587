import type { Command } from '../transport/connection.ts';

/** The ACL users of the resync guard (reconcilers/facts/replication/resync-guard.ts): one for each node, on every server. */
const prefix = 'understudy-replica-';

export const guardUser = (node: string): string => `${prefix}${node}`;

export const isGuardUser = (user: string | undefined): boolean => user?.startsWith(prefix) === true;

/** Valkey's dual-channel replication sends SYNC. */
const permissions = ['+psync', '+sync', '+replconf', '+ping'];

export interface AclUser {
  readonly isEnabled: boolean;
  /** As ACL rules, sorted: `#HASH` or `nopass`. */
  readonly passwords: readonly string[];
}

/** Parses the lines of ACL LIST, such as `user NAME on #HASH ~* +@all`. */
export function parseUsers(lines: readonly string[]): ReadonlyMap<string, AclUser> {
  return new Map(
    lines.map((line): [string, AclUser] => {
      const [, name = '', ...rules] = line.split(' ');
      const passwords = rules.filter((rule) => rule === 'nopass' || rule.startsWith('#')).sort();
      return [name, { isEnabled: rules.includes('on'), passwords }];
    }),
  );
}

/** The nodes whose guard users are enabled. */
export function admittedIn(users: ReadonlyMap<string, AclUser>): string[] {
  return [...users].flatMap(([name, { isEnabled }]) =>
    isGuardUser(name) && isEnabled ? [name.slice(prefix.length)] : [],
  );
}

/** Unlike ACL DELUSER, this leaves the user's connections open. */
export function defineUser(node: string, { isEnabled, passwords }: AclUser): Command {
  return ['acl', 'SETUSER', guardUser(node), 'reset', isEnabled ? 'on' : 'off', ...passwords, ...permissions];
}

export const switchUser = (node: string, state: 'on' | 'off'): Command => [
  'acl',
  'SETUSER',
  guardUser(node),
  state,
];

/** Redis checks the permission first and then rejects the space in the name, so this changes nothing. */
export const permissionTrial: Command = ['acl', 'SETUSER', 'understudy trial'];
