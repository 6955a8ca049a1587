/** Compares the command rules of two ACL users, such as `-@all +@read -keys`. */
import type { Categories } from './client-view.ts';

/**
 * How to compare command rules: expanded by both servers' ACL CAT, as text, or not at all (`unknown` reports no gap).
 */
export type CommandComparison = readonly [Categories, Categories] | 'byText' | 'unknown';

type Rules = readonly string[];

/**
 * Returns what `wanted` allows and `offered` does not: the differing rules if compared by text, or else each command.
 */
export type MissingCommands = (wanted: Rules, offered: Rules) => readonly string[];

/** Prepares the comparison once for all users of two servers. Users with the same rules share one result. */
export function commandComparer(comparison: CommandComparison): MissingCommands {
  if (comparison === 'unknown') return () => [];
  const compare = comparison === 'byText' ? missingByText : comparerByCategories(comparison);
  const results = new Map<string, readonly string[]>();
  return (wanted, offered) =>
    results.getOrInsertComputed(`${wanted.join(' ')}\n${offered.join(' ')}`, () =>
      grantsByText(wanted, offered) ? [] : compare(wanted, offered),
    );
}

export const isGrant = (rule: string): boolean => rule.startsWith('+');

/**
 * True if the text alone shows that `offered` allows no less: it allows everything, or only adds grants or
 * drops denials.
 */
function grantsByText(wanted: Rules, offered: Rules): boolean {
  if (offered.slice(Math.max(0, offered.lastIndexOf('+@all'))).every(isGrant) && offered.includes('+@all'))
    return true;
  let at = 0;
  for (const rule of offered) {
    const found = wanted.indexOf(rule, at);
    if (found >= 0 && !wanted.slice(at, found).some(isGrant)) at = found + 1;
    else if (!isGrant(rule)) return false;
  }
  return !wanted.slice(at).some(isGrant);
}

function missingByText(wanted: Rules, offered: Rules): string[] {
  const grants = wanted.filter((rule) => isGrant(rule) && !offered.includes(rule));
  const denials = offered.filter((rule) => !isGrant(rule) && rule !== '-@all' && !wanted.includes(rule));
  const named = new Set([...grants, ...denials.map((rule) => `+${rule.slice(1)}`)]);
  return named.size > 0 ? [...named] : wanted.filter(isGrant);
}

/** `config` for `config|get`; undefined for a command of its own. */
const parentOf = (name: string): string | undefined => (name.includes('|') ? name.split('|')[0] : undefined);

interface CommandTable {
  /** By command: the names by which a rule covers it, such as `config|get`, `config`, `@admin` and `@all`. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The commands whose subcommands are listed. */
  readonly containers: ReadonlySet<string | undefined>;
}

function tableOf(categories: Categories): CommandTable {
  const names = new Map<string, string[]>();
  for (const [category, commands] of Object.entries(categories))
    for (const command of commands)
      names.getOrInsert(command, [command, parentOf(command) ?? command, '@all']).push(`@${category}`);
  return { names, containers: new Set(names.keys().map(parentOf)) };
}

/** undefined: the server lacks the command. Redis 6.2 lists no subcommands, so they inherit the parent's entry. */
function namesOf({ names, containers }: CommandTable, command: string): readonly string[] | undefined {
  const listed = names.get(command);
  if (listed !== undefined) return listed;
  const parent = parentOf(command);
  const inherited = parent === undefined || containers.has(parent) ? undefined : names.get(parent);
  return inherited && [command, ...inherited];
}

/** Returns a test of whether `rules` allow the command that has these names. The last rule that covers it decides. */
function allowedBy(rules: Rules): (names: readonly string[]) => boolean {
  const positions = new Map(rules.map((rule, at) => [rule.slice(1), at]));
  return (names) =>
    isGrant(rules[names.reduce((last, name) => Math.max(last, positions.get(name) ?? -1), -1)] ?? '-');
}

function comparerByCategories([from, to]: readonly [Categories, Categories]): MissingCommands {
  const [before, after] = [tableOf(from), tableOf(to)];
  const listed = new Set([...before.names.keys(), ...after.names.keys()]);
  // Ignore a command that one server lacks: the ACL is not at fault.
  const onBoth = (commands: Iterable<string>) =>
    [...commands].flatMap((command) => {
      const [namesBefore, namesAfter] = [namesOf(before, command), namesOf(after, command)];
      const isContainer = before.containers.has(command) || after.containers.has(command);
      return namesBefore && namesAfter && !isContainer ? { command, namesBefore, namesAfter } : [];
    });
  const common = onBoth(listed);
  return (wanted, offered) => {
    const [isWanted, isOffered] = [allowedBy(wanted), allowedBy(offered)];
    const unlisted = new Set([...wanted, ...offered].map((rule) => rule.slice(1))).difference(listed);
    // Nor is it at fault if a release has moved the command to another category.
    return [...common, ...onBoth(unlisted)]
      .filter((one) => isWanted(one.namesBefore) && !isOffered(one.namesAfter) && isWanted(one.namesAfter))
      .map(({ command }) => `+${command}`)
      .sort();
  };
}
