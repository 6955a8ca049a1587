import type { Rights } from './client-view.ts';
import { type CommandComparison, commandComparer, isGrant, type MissingCommands } from './command-rights.ts';

/** Takes the permissions of two users, and returns the rules of `wanted` that `offered` does not grant. */
export type MissingRights = (wanted: readonly Rights[], offered: readonly Rights[]) => string[];

/** Prepares the comparison once for all users of two servers. The members of a role share one result. */
export function rightsComparer(comparison: CommandComparison): MissingRights {
  const missingCommands = commandComparer(comparison);
  const texts = new Map<Rights, string>();
  const textOf = (rights: Rights): string => texts.getOrInsertComputed(rights, () => JSON.stringify(rights));
  const gaps = new Map<Rights, Map<Rights, string[]>>();
  const gapOf = (wanted: Rights, offered: Rights): string[] =>
    gaps
      .getOrInsert(wanted, new Map())
      .getOrInsertComputed(offered, () => missingRules(wanted, offered, missingCommands));
  return (wanted, offered) => {
    const offeredTexts = new Set(offered.map(textOf));
    return wanted
      .filter((rights) => rights.commands.some(isGrant) && !offeredTexts.has(textOf(rights)))
      .flatMap((rights) => shortest(offered.map((other) => gapOf(rights, other))));
  };
}

const shortest = (lists: readonly string[][]): string[] =>
  lists.reduce((best, list) => (list.length < best.length ? list : best), lists[0] ?? []);

const usesChannels = /^\+(@(all|pubsub|fast|slow)|[ps]?subscribe|s?publish)$/;

function missingRules(wanted: Rights, offered: Rights, missingCommands: MissingCommands): string[] {
  const { databases: allowed } = offered;
  // Ignore the channels of a user without Pub/Sub commands, because Redis 6.2 gives every user all channels.
  const channels = wanted.commands.some((rule) => usesChannels.test(rule)) ? wanted.channels : [];
  const coversChannel = coveredBy(offered.channels, 'channel');
  return [
    ...missingCommands(wanted.commands, offered.commands),
    ...missingKeys(wanted.keys, offered.keys),
    ...channels.filter((rule) => !coversChannel(rule)),
    ...(allowed === undefined ? [] : missingDatabases(wanted.databases, allowed)),
  ];
}

const missingDatabases = (wanted: Rights['databases'], allowed: readonly string[]): string[] =>
  wanted?.filter((one) => !allowed.includes(one)).map((one) => `db=${one}`) ?? ['alldbs'];

const modesOf = (rule: string): string => (rule.startsWith('%') ? rule.slice(1, rule.indexOf('~')) : 'RW');
const patternOf = (rule: string): string => rule.slice(rule.indexOf('~'));

function missingKeys(wanted: readonly string[], offered: readonly string[]): string[] {
  const modes = ['R', 'W'].map((mode) => {
    const patterns = offered.filter((rule) => modesOf(rule).includes(mode)).map(patternOf);
    return { mode, isCovered: coveredBy(patterns, 'key') };
  });
  return wanted.filter((rule) =>
    modes.some(({ mode, isCovered }) => modesOf(rule).includes(mode) && !isCovered(patternOf(rule))),
  );
}

/** Returns a test of whether one of the globs covers another. They are indexed by prefix, as there may be thousands. */
function coveredBy(globs: readonly string[], kind: 'key' | 'channel'): (narrow: string) => boolean {
  const exact = new Set(globs);
  const byPrefix = Map.groupBy(globs, (glob) => glob.split('*', 1).join());
  const lengths = [...new Set(byPrefix.keys().map(({ length }) => length))];
  return (narrow) =>
    exact.has(narrow) ||
    lengths.some((length) =>
      byPrefix.get(narrow.slice(0, length))?.some((wide) => covers(wide, narrow, kind)),
    );
}

/**
 * True if the glob `wide` matches everything that `narrow` does. Both begin with `~` or `&`. Returns false if in doubt.
 */
function covers(wide: string, narrow: string, kind: 'key' | 'channel'): boolean {
  if (wide.slice(1) === '*') return true;
  // PSUBSCRIBE needs an exact match of its pattern, so a wider pattern is not enough.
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
