/** A name that an operator's word is about, such as a unit that is held. */
export interface TimedName {
  readonly name: string;
  /** Until then (RFC 3339); absent: until it is taken back. */
  readonly until?: string;
}

interface ParsedNames {
  readonly names: readonly TimedName[];
  /** What is wrong with the others, a sentence each. */
  readonly problems: readonly string[];
}

const time = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Reads names, separated by commas, each with a time if it has an end: `a until 2026-12-24T18:00:00Z, b`. One mistake does not
 * drop the others, and a name whose time cannot be read counts until it is taken back.
 */
function parseTimedNames(value: string, isName: RegExp, complaint: string): ParsedNames {
  const names: TimedName[] = [];
  const problems: string[] = [];
  for (const part of value.split(',').map((text) => text.trim())) {
    if (part === '') continue;
    const [, name = '', until] = /^(\S+)(?: until (\S+))?$/.exec(part.replaceAll(/\s+/g, ' ')) ?? [];
    const isKnown = isName.test(name);
    const isTime = until !== undefined && time.test(until) && !Number.isNaN(Date.parse(until));
    if (isKnown) names.push({ name, ...(isTime ? { until } : {}) });
    if (!isKnown || (until !== undefined && !isTime)) problems.push(`${complaint}, but has "${part}"`);
  }
  return { names, problems };
}

export const formatTimedNames = (names: readonly TimedName[]): string =>
  names.map(({ name, until }) => (until === undefined ? name : `${name} until ${until}`)).join(', ');

/** Reads the value of `understudy.dev/hold`: units that an operator keeps stopped. */
export function parseHolds(value: string): ParsedNames {
  const complaint = 'must list units, such as "bot.service, other.service until 2026-12-24T18:00:00Z"';
  return parseTimedNames(value, /\.(service|timer)$/, complaint);
}

/** Reads the value of `understudy.dev/drain`: nodes that an operator wants to switch off, each until a time if it has one. */
export function parseDrains(value: string): ParsedNames {
  const complaint = 'must list nodes, such as "ct100, ct101 until 2026-12-24T18:00:00Z"';
  return parseTimedNames(value, /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/, complaint);
}
