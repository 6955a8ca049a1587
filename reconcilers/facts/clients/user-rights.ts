import { isSame } from '../is-same.ts';
import type { Rights } from './client-view.ts';
import { type CommandComparison, commandComparer, isGrant } from './command-rights.ts';

/** Compares the permissions of two users. Thousands may differ, so the verdict does not wait for the details. */
export interface RightsComparer {
  grantsAll(wanted: readonly Rights[], offered: readonly Rights[]): boolean;
  /** The rules of `wanted` that `offered` does not grant. */
  missing(wanted: readonly Rights[], offered: readonly Rights[]): string[];
}

/** A list of patterns or selectors up to this length is searched faster than it is indexed. */
const maxUnindexed = 32;

const isEmpty = (items: Iterable<unknown>): boolean => Iterator.from(items).next().done === true;

/** Prepares the comparison once for all users of two servers. The members of a role share one result. */
export function rightsComparer(comparison: CommandComparison): RightsComparer {
  const missingCommands = commandComparer(comparison);
  const results = new Map<Rights, Map<Rights, boolean>>();
  const compare = (wanted: Rights, offered: Rights): boolean =>
    isSame(wanted, offered) ||
    (isEmpty(missingTargets(wanted, offered)) && isEmpty(missingCommands(wanted.commands, offered.commands)));
  const grants = (wanted: Rights, offered: Rights): boolean =>
    results
      .getOrInsertComputed(wanted, () => new Map())
      .getOrInsertComputed(offered, () => compare(wanted, offered));
  const missingRules = (wanted: Rights, offered: Rights): string[] => [
    ...new Set([...missingCommands(wanted.commands, offered.commands), ...missingTargets(wanted, offered)]),
  ];
  const texts = new Map<Rights, string>();
  const textOf = (rights: Rights): string => texts.getOrInsertComputed(rights, () => JSON.stringify(rights));
  const lacking = (wanted: readonly Rights[], offered: readonly Rights[]): IteratorObject<Rights> => {
    let offeredTexts: ReadonlySet<string> | undefined;
    return wanted.values().filter((rights, at) => {
      // A user may have hundreds of selectors. Most are at the same place on both servers, or else have the same text.
      const counterpart = offered[at];
      if (!rights.commands.some(isGrant) || (counterpart && grants(rights, counterpart))) return false;
      if (offered.length > maxUnindexed) offeredTexts ??= new Set(offered.map(textOf));
      return !offeredTexts?.has(textOf(rights)) && !offered.some((other) => grants(rights, other));
    });
  };
  return {
    grantsAll: (wanted, offered) => isEmpty(lacking(wanted, offered)),
    missing: (wanted, offered) =>
      [...lacking(wanted, offered)].flatMap((rights) =>
        shortest(offered.map((other) => missingRules(rights, other))),
      ),
  };
}

const shortest = (lists: readonly string[][]): string[] =>
  lists.reduce((best, list) => (list.length < best.length ? list : best), lists[0] ?? []);

const usesChannels = /^\+(@(all|pubsub|fast|slow)|[ps]?subscribe|s?publish)$/;

/** Finds the missing keys, channels and databases one by one, since the first is enough for a verdict. */
function missingTargets(wanted: Rights, offered: Rights): Iterable<string> {
  // Ignore the channels of a user without Pub/Sub commands, because Redis 6.2 gives every user all channels.
  const channels = wanted.commands.some((rule) => usesChannels.test(rule)) ? wanted.channels : [];
  return Iterator.concat(
    missingPatterns(wanted.keys, offered.keys, 'key'),
    missingPatterns(channels, offered.channels, 'channel'),
    offered.databases === undefined ? [] : missingDatabases(wanted.databases, offered.databases),
  );
}

const missingDatabases = (wanted: Rights['databases'], allowed: readonly string[]): string[] =>
  wanted?.filter((one) => !allowed.includes(one)).map((one) => `db=${one}`) ?? ['alldbs'];

type Kind = 'key' | 'channel';

/** A channel has no modes, so it counts as readable and writable. */
const modesOf = (rule: string): string => (rule.startsWith('%') ? rule.slice(1, rule.indexOf('~')) : 'RW');
const patternOf = (rule: string): string => (rule.startsWith('%') ? rule.slice(rule.indexOf('~')) : rule);

const prefixOf = (glob: string): string => (glob.includes('*') ? glob.slice(0, glob.indexOf('*')) : glob);

function missingPatterns(
  wanted: readonly string[],
  offered: readonly string[],
  kind: Kind,
): Iterable<string> {
  const exact = offered.length > maxUnindexed ? new Set(offered) : undefined;
  let candidatesFor: ReturnType<typeof byPrefix> | undefined;
  return wanted.values().filter((rule) => {
    if (exact?.has(rule) ?? offered.includes(rule)) return false;
    if (exact !== undefined) candidatesFor ??= byPrefix(offered);
    const narrow = patternOf(rule);
    const candidates = candidatesFor?.(narrow) ?? offered;
    const covering = candidates.filter((other) => covers(patternOf(other), narrow, kind));
    const modes = covering.map(modesOf).join('');
    return ![...modesOf(rule)].every((mode) => modes.includes(mode));
  });
}

/** Returns a function that finds the rules whose glob begins like a pattern. There may be thousands of rules. */
function byPrefix(rules: readonly string[]): (pattern: string) => string[] {
  const index = Map.groupBy(rules, (rule) => prefixOf(patternOf(rule)));
  const lengths = [...new Set([...index.keys()].map(({ length }) => length))];
  return (pattern) => lengths.flatMap((length) => index.get(pattern.slice(0, length)) ?? []);
}

/**
 * True if the glob `wide` matches everything that `narrow` does. Both begin with `~` or `&`. Returns false if in doubt.
 */
function covers(wide: string, narrow: string, kind: Kind): boolean {
  if (!narrow.startsWith(prefixOf(wide))) return false;
  if (wide === narrow || wide.slice(1) === '*') return true;
  // PSUBSCRIBE needs an exact match of its pattern, so a wider pattern is not enough.
  if (kind === 'channel' && /[*?[]/.test(narrow)) return false;
  const [first = '', ...parts] = wide.split('*');
  const last = parts.pop();
  if (last === undefined || /[[\\]/.test(wide)) return false;
  if (/[[\\]/.test(narrow) && [...parts, last].join('') !== '') return false;
  let at = first.length;
  for (const part of parts) {
    at = narrow.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return narrow.slice(at).endsWith(last);
}
