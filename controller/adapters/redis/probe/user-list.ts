import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { AclUser, AclUsers, Rights } from '../../../../reconcilers/facts/clients/client-view.ts';
import { entriesIn, isRoleRule, rolesOf, selectorsOf } from '../acl-list.ts';
import { type Answer, type Command, list } from '../answers.ts';
import { impliedRules, isGuardLine } from '../guard/guard-users.ts';

/**
 * Users change rarely, so only one probe in this many asks for them, unless the resync guard has read them meanwhile.
 */
const probesBetween = 30;
/** After a refusal the list is skipped for an hour of probes: each refusal adds an entry to the server's ACL LOG. */
const probesAfterRefusal = 3600;

/** Caches the ACL users of a server, and decides which probes refresh them with ACL LIST. */
export class UserList {
  static readonly question: Command = ['acl', 'LIST'];

  #users: AclUsers | undefined;
  #lines: readonly string[] = [];
  #probesLeft = 0;

  /** The same object until a user changes. undefined when the server has not been asked yet, or refuses to answer. */
  get known(): AclUsers | undefined {
    return this.#users;
  }

  /** The reply that `known` was read from. */
  get lines(): readonly string[] {
    return this.#users === undefined ? [] : this.#lines;
  }

  /** True if this probe should send ACL LIST. Call it exactly once per probe, since it counts them. */
  isDue(): boolean {
    this.#probesLeft -= 1;
    return this.#probesLeft < 0;
  }

  take(answer: Answer | undefined): void {
    const isRefused = answer !== undefined && 'error' in answer && /^(NOPERM|ERR)\b/.test(answer.error);
    this.#probesLeft = isRefused ? probesAfterRefusal : probesBetween;
    if (isRefused) this.#users = undefined;
    const lines = list(answer);
    if (lines.length === 0) return;
    // The guard users change with each change of primary, which must not cause all other users to be parsed again.
    const isKnown =
      this.#users !== undefined && isDeepStrictEqual(operatorLines(lines), operatorLines(this.#lines));
    this.#lines = lines;
    if (isKnown) return;
    const listed = usersIn(lines);
    if (!isDeepStrictEqual(listed, this.#users)) this.#users = listed;
  }
}

const operatorLines = (lines: readonly string[]): string[] => lines.filter((line) => !isGuardLine(line));

/** Reads the users in the lines of ACL LIST. The permissions of a role count as selectors of its members. */
export function usersIn(lines: readonly string[]): AclUsers {
  const roles = new Map(
    entriesIn(lines, 'role').map(({ name, rules }) => [name, selectorsOf(rules).map(rightsOf)]),
  );
  const users = entriesIn(operatorLines(lines), 'user');
  return Object.fromEntries(users.map(({ name, rules }) => [name, userOf(rules, roles)]));
}

/** Rules that `Rights` or the user's other fields express, or that every user has by default. */
const isKnownRule = (rule: string): boolean =>
  /^([~%&#+-]|db=|(on|off|nopass|resetchannels|resetdbs)$)/.test(rule) ||
  isRoleRule(rule) ||
  impliedRules.includes(rule);

function userOf(rules: readonly string[], roles: ReadonlyMap<string, readonly Rights[]>): AclUser {
  const selectors = selectorsOf(rules);
  const [rootRules] = selectors;
  const inherited = rolesOf(rootRules).flatMap((role) => roles.get(role) ?? []);
  const digests = rootRules.filter((rule) => rule.startsWith('#')).map(digestOf);
  return {
    isEnabled: rootRules.includes('on'),
    passwords: rootRules.includes('nopass') ? 'any' : digests.sort(),
    rights: [...selectors.map(rightsOf), ...inherited],
    ...(inherited.length > 0 && { hasRoles: true }),
    flags: rootRules.filter((rule) => !isKnownRule(rule)).sort(),
  };
}

const digestOf = (rule: string): string => hash('sha256', rule).slice(0, 16);

function rightsOf(rules: readonly string[]): Rights {
  const databases = rules.find((rule) => rule.startsWith('db=') || rule === 'resetdbs');
  return {
    commands: inFixedOrder(rules.filter((rule) => /^[+-]/.test(rule))),
    keys: rules.filter((rule) => /^[~%]/.test(rule)).sort(),
    channels: rules.filter((rule) => rule.startsWith('&')).sort(),
    ...(databases !== undefined && { databases: databases.match(/\d+/g) ?? [] }),
  };
}

/**
 * Sorts rules so that equal permissions compare equal. It reorders only neighbours that name single commands, which
 * come in no fixed order before Redis 7.2, and then neighbours with the same sign. Elsewhere the order matters.
 */
function inFixedOrder(rules: readonly string[]): string[] {
  const isSingle = (rule: string): boolean => rule[1] !== '@';
  const singles = sortRuns(rules, (one, next) => isSingle(one) && isSingle(next));
  return sortRuns(singles, (one, next) => one[0] === next[0] && !one.endsWith('@all'));
}

function sortRuns(rules: readonly string[], commute: (one: string, next: string) => boolean): string[] {
  const runs: string[][] = [];
  for (const [at, rule] of rules.entries()) {
    const before = rules[at - 1];
    if (before !== undefined && commute(before, rule)) runs.at(-1)?.push(rule);
    else runs.push([rule]);
  }
  return runs.flatMap((run) => run.sort((one, other) => (one.slice(1) < other.slice(1) ? -1 : 1)));
}
