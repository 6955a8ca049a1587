import type { Categories, Rights } from './client-view.ts';

/**
 * How to compare command rules: expanded by both servers' ACL CAT, as text, or not at all (`unknown` reports no gap).
 */
export type CommandComparison = readonly [Categories, Categories] | 'byText' | 'unknown';

const usesChannels = /^\+(@(all|pubsub|fast|slow)|[ps]?subscribe|s?publish)$/;

/** Compares two sets of Redis ACL permissions, and returns the rules of `wanted` that `offered` does not grant. */
export function missingRights(wanted: Rights, offered: Rights, comparison: CommandComparison): string[] {
  const { databases: allowed } = offered;
  // Ignore the channels of a user without Pub/Sub commands, because Redis 6.2 gives every user all channels.
  const channels = wanted.commands.some((rule) => usesChannels.test(rule)) ? wanted.channels : [];
  return [
    ...missingCommands(wanted.commands, offered.commands, comparison),
    ...wanted.keys.filter((rule) => !grantsKeys(offered.keys, rule)),
    // PSUBSCRIBE needs an exact match of its pattern, so a wider pattern is not enough.
    ...channels.filter((rule) => !offered.channels.some((one) => covers(one, rule, 'channel'))),
    ...(allowed === undefined ? [] : missingDatabases(wanted.databases, allowed)),
  ];
}

const missingDatabases = (wanted: Rights['databases'], allowed: readonly string[]): string[] =>
  wanted?.filter((one) => !allowed.includes(one)).map((one) => `db=${one}`) ?? ['alldbs'];

function grantsKeys(offered: readonly string[], rule: string): boolean {
  const modesOf = (one: string): string => (one.startsWith('%') ? one.slice(1, one.indexOf('~')) : 'RW');
  const patternOf = (one: string): string => one.slice(one.indexOf('~'));
  return [...modesOf(rule)].every((mode) =>
    offered.some((one) => modesOf(one).includes(mode) && covers(patternOf(one), patternOf(rule), 'key')),
  );
}

/**
 * True if the glob `wide` matches everything that `narrow` does. Both begin with `~` or `&`. Returns false if in doubt.
 */
function covers(wide: string, narrow: string, kind: 'key' | 'channel'): boolean {
  if (wide === narrow || wide.slice(1) === '*') return true;
  if (kind === 'channel' && /[*?[]/.test(narrow)) return false;
  const [first = '', ...parts] = wide.split('*');
  const last = parts.pop();
  if (last === undefined || /[[\\]/.test(wide) || !narrow.startsWith(first)) return false;
  if (/[[\\]/.test(narrow) && [...parts, last].join('') !== '') return false;
  let at = first.length;
  for (const part of parts) {
    at = narrow.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return narrow.slice(at).endsWith(last);
}

/**
 * Returns what `wanted` allows and `offered` does not: the differing rules if compared by text, or else each command.
 */
function missingCommands(
  wanted: readonly string[],
  offered: readonly string[],
  comparison: CommandComparison,
): string[] {
  if (comparison === 'unknown' || grantsByText(wanted, offered)) return [];
  if (comparison === 'byText') {
    const grants = wanted.filter((rule) => isGrant(rule) && !offered.includes(rule));
    const denials = offered.filter((rule) => !isGrant(rule) && rule !== '-@all' && !wanted.includes(rule));
    const named = new Set([...grants, ...denials.map((rule) => `+${rule.slice(1)}`)]);
    return named.size > 0 ? [...named] : wanted.filter(isGrant);
  }
  const [before, after] = [commandsOf(comparison[0]), commandsOf(comparison[1])];
  const named = [...wanted, ...offered].map((rule) => rule.slice(1)).filter((name) => !name.startsWith('@'));
  const all = [...new Set([...before.keys(), ...after.keys(), ...named])];
  const containers = new Set([...before.keys(), ...after.keys()].map(parentOf));
  // Ignore a command that one server lacks, or that a release has moved to another category: the ACL is not at fault.
  const isLost = (name: string): boolean =>
    [before, after].every((commands) => mayRun(wanted, name, commands) === true) &&
    mayRun(offered, name, after) === false;
  return all
    .filter((name) => !containers.has(name) && isLost(name))
    .map((name) => `+${name}`)
    .sort();
}

const isGrant = (rule: string): boolean => rule.startsWith('+');

/** `config` for `config|get`; undefined for a command of its own. */
const parentOf = (name: string): string | undefined => (name.includes('|') ? name.split('|')[0] : undefined);

/**
 * True if the text alone shows that `offered` allows no less: it allows everything, or only adds grants or
 * drops denials.
 */
function grantsByText(wanted: readonly string[], offered: readonly string[]): boolean {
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

type Commands = ReadonlyMap<string, readonly string[]>;

function commandsOf(categories: Categories): Commands {
  const commands = new Map<string, string[]>();
  for (const [category, names] of Object.entries(categories))
    for (const name of names) commands.set(name, [...(commands.get(name) ?? ['@all']), `@${category}`]);
  return commands;
}

/**
 * True if `rules` allow the command, undefined if it is unknown. Redis 6.2 lists no subcommands: use the
 * parent's entry.
 */
function mayRun(rules: readonly string[], name: string, commands: Commands): boolean | undefined {
  const parent = parentOf(name);
  const inherits =
    parent !== undefined &&
    !commands.has(name) &&
    ![...commands.keys()].some((one) => parentOf(one) === parent);
  const categories = commands.get(inherits ? parent : name);
  if (categories === undefined) return undefined;
  const names = [name, parent, ...categories];
  return isGrant(rules.findLast((rule) => names.includes(rule.slice(1))) ?? '-');
}
