import { isAddressUnit } from '../spec/address-spec.ts';

/** A name in the `hold` annotation (units to keep stopped) or the `drain` annotation (a node), with its expiry. */
export interface TimedName {
  readonly name: string;
  /** When the request expires (RFC 3339). Absent: it lasts until it is withdrawn. */
  readonly until?: string;
}

interface ParsedNames {
  readonly names: readonly TimedName[];
  /** One message for each invalid entry. */
  readonly problems: readonly string[];
}

const timePattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Parses comma-separated names, each with an optional expiry: `a until 2026-12-24T18:00:00Z, b`. One invalid
 * entry does not drop the others, and a name with an invalid time counts until it is withdrawn.
 */
function parseTimedNames(value: string, namePattern: RegExp, complaint: string): ParsedNames {
  const names: TimedName[] = [];
  const problems: string[] = [];
  for (const part of value.split(',').map((text) => text.trim())) {
    if (part === '') continue;
    const [, name = '', until] = /^(.+?)(?: until (\S+))?$/.exec(part.replaceAll(/\s+/g, ' ')) ?? [];
    const isValid = namePattern.test(name);
    const isTime = until !== undefined && timePattern.test(until) && !Number.isNaN(Date.parse(until));
    if (isValid) names.push({ name, ...(isTime ? { until } : {}) });
    if (!isValid || (until !== undefined && !isTime)) problems.push(`${complaint}, but has "${part}"`);
  }
  return { names, problems };
}

export const formatTimedNames = (names: readonly TimedName[]): string =>
  names.map(({ name, until }) => (until === undefined ? name : `${name} until ${until}`)).join(', ');

/** The name of a hold of every program, also of one that is added later: `all`, or `all except a.service b.timer`. */
export const allExcept = (units: readonly string[]): string =>
  units.length === 0 ? 'all' : `all except ${[...new Set(units)].join(' ')}`;

/** The units that a hold of every program leaves out. undefined: `name` is that of a single unit. */
export function exceptionsOf(name: string): string[] | undefined {
  const [first, _except, ...units] = name.split(' ');
  return first === 'all' ? units : undefined;
}

/** Whether the hold with this name covers the unit. The virtual IP is no program, and clients still need it. */
export const covers = (name: string, unit: string): boolean =>
  name === unit || (exceptionsOf(name)?.includes(unit) === false && !isAddressUnit(unit));

const holdPattern = /^(\S+\.(service|timer)|all( except( \S+\.(service|timer))+)?)$/;

/** Reads the value of `understudy.dev/hold`: units that an operator keeps stopped. */
export function parseHolds(value: string): ParsedNames {
  const complaint =
    'must list units, such as "bot.service, other.service until 2026-12-24T18:00:00Z", or be "all"';
  return parseTimedNames(value, holdPattern, complaint);
}

/**
 * Reads the value of `understudy.dev/drain`: nodes that an operator wants to switch off, each with an optional expiry.
 */
export function parseDrains(value: string): ParsedNames {
  const complaint = 'must list nodes, such as "ct100, ct101 until 2026-12-24T18:00:00Z"';
  return parseTimedNames(value, /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/, complaint);
}
