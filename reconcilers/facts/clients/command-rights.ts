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
export type MissingCommands = (wanted: Rules, offered: Rules) => Iterable<string>;

/** Prepares the comparison once for all users of two servers. */
export function commandComparer(comparison: CommandComparison): MissingCommands {
  if (comparison === 'unknown') return () => [];
  const compare = comparison === 'byText' ? missingByText : comparerByCategories(comparison);
  return (wanted, offered) => (grantsByText(wanted, offered) ? [] : compare(wanted, offered));
}

export const isGrant = (rule: string): boolean => rule.startsWith('+');

/**
 * True if the text alone shows that `offered` allows no less: it allows everything, or only adds grants or
 * drops denials.
 */
export function grantsByText(wanted: Rules, offered: Rules): boolean {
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
  const named = [...grants, ...denials.map((rule) => `+${rule.slice(1)}`)];
  return named.length > 0 ? named : wanted.filter(isGrant);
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

/** Returns a function that gives the commands which rules allow, as one bit per command. The last rule decides. */
function allowedAmong(table: CommandTable, commands: readonly string[]): (rules: Rules) => bigint {
  const covered = new Map<string, bigint>();
  for (const [at, command] of commands.entries())
    for (const name of namesOf(table, command) ?? [])
      covered.set(name, (covered.get(name) ?? 0n) | (1n << BigInt(at)));
  return (rules) =>
    rules.reduce((allowed, rule) => {
      const bits = covered.get(rule.slice(1)) ?? 0n;
      return isGrant(rule) ? allowed | bits : allowed & ~bits;
    }, 0n);
}

function comparerAmong(
  tables: readonly [CommandTable, CommandTable],
  names: Iterable<string>,
): MissingCommands {
  // Ignore a command that one server lacks: the ACL is not at fault.
  const commands = [...names]
    .filter((name) => tables.every((table) => namesOf(table, name) && !table.containers.has(name)))
    .sort();
  const [before, after] = [allowedAmong(tables[0], commands), allowedAmong(tables[1], commands)];
  return (wanted, offered) => {
    // Nor is it at fault if a release has moved the command to another category.
    const lost = before(wanted) & after(wanted) & ~after(offered);
    if (lost === 0n) return [];
    const bits = lost.toString(2);
    return commands
      .values()
      .filter((_, at) => bits.at(-1 - at) === '1')
      .map((command) => `+${command}`);
  };
}

function comparerByCategories([from, to]: readonly [Categories, Categories]): MissingCommands {
  const tables = [tableOf(from), tableOf(to)] as const;
  const listed = new Set(tables.flatMap(({ names }) => [...names.keys()]));
  const missingListed = comparerAmong(tables, listed);
  return (wanted, offered) => {
    // A rule may name a first argument, as in `+select|0`, or a subcommand that Redis 6.2 does not list.
    const unlisted = [...wanted, ...offered]
      .filter((rule) => rule.includes('|'))
      .map((rule) => rule.slice(1))
      .filter((name) => !listed.has(name));
    const missing = missingListed(wanted, offered);
    return unlisted.length === 0
      ? missing
      : Iterator.concat(missing, comparerAmong(tables, new Set(unlisted))(wanted, offered));
  };
}
