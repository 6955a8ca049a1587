/** Splits the reply to ACL LIST: lines such as `user NAME on #HASH ~* +@all (%R~log:* -@all +get) role=A,B`. */

/** A user or, since Valkey 9.2, a role: a named set of permissions, which its members have beside their own. */
export interface AclEntry {
  readonly name: string;
  readonly rules: readonly string[];
}

/** Returns the users or the roles. A role may have the same name as a user. */
export const entriesIn = (lines: readonly string[], kind: 'user' | 'role'): AclEntry[] =>
  lines.flatMap((line) => {
    if (!line.startsWith(`${kind} `)) return [];
    const [, name = '', ...rules] = line.split(' ');
    return { name, rules };
  });

const rolePrefix = 'role=';
export const isRoleRule = (rule: string): boolean => rule.startsWith(rolePrefix);

export const rolesOf = (rules: readonly string[]): string[] =>
  rules.filter(isRoleRule).flatMap((rule) => rule.slice(rolePrefix.length).split(','));

const isPattern = (rule: string): boolean => /^[~%&]/.test(rule);

/** Returns the rules outside parentheses, followed by those of each selector. */
export function selectorsOf(rules: readonly string[]): [root: string[], ...selectors: string[][]] {
  const rootRules: string[] = [];
  const selectors: string[][] = [];
  let selector: string[] | undefined;
  for (const word of rules) {
    const opens = selector === undefined && word.startsWith('(');
    if (opens) selectors.push([]);
    selector = opens ? selectors.at(-1) : selector;
    const rule = opens ? word.slice(1) : word;
    // A pattern may end with a parenthesis, but a selector's rules end with its commands.
    const closes = selector !== undefined && rule.endsWith(')') && !isPattern(rule);
    (selector ?? rootRules).push(closes ? rule.slice(0, -1) : rule);
    if (closes) selector = undefined;
  }
  return [rootRules, ...selectors];
}

/** Returns a user's rules with selectors in place of its roles, for a server that may start without those roles. */
export function selfContainedRules(lines: readonly string[], user: string): string[] | undefined {
  const rules = entriesIn(lines, 'user').find(({ name }) => name === user)?.rules;
  if (rules === undefined) return undefined;
  const roles = rolesOf(rules);
  const selectors = entriesIn(lines, 'role')
    .filter(({ name }) => roles.includes(name))
    .flatMap((role) => selectorsOf(role.rules));
  return [...rules.filter((rule) => !isRoleRule(rule)), ...selectors.map((one) => `(${one.join(' ')})`)];
}
