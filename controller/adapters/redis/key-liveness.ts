import { type Liveness, unreadable } from '../../ports/liveness.ts';
import type { Reply } from '../../ports/redis-node.ts';
import { type Answer, errorOf, list } from './answers.ts';

/** The error for a key that exists but is not a string, such as a hash. */
const wrongType = /^WRONGTYPE/;
/** A Unix time of at least this value is in milliseconds. */
const minUnixMs = 1e11;

/**
 * Reads the age of a program's heartbeat key from the replies to TIME, EXISTS and GETRANGE. A key without a timestamp
 * counts as fresh while it exists. Uses the server's clock, since the program may run on its machine.
 */
export function livenessInKey([time, exists, beat]: readonly Answer[]): Reply<Liveness> {
  const refusal = [time, exists].find((answer) => answer === undefined || 'error' in answer);
  if (time === undefined || exists === undefined || beat === undefined || refusal !== undefined)
    return unreadable(`Redis refuses to read the key: ${errorOf(refusal) || 'no answer'}`);
  if ('value' in exists && Number(exists.value) === 0) return { kind: 'done', value: {} };
  if ('error' in beat)
    return wrongType.test(beat.error) ? justNow : unreadable(`Redis refuses to read the key: ${beat.error}`);
  const at = parseTimestamp(String(beat.value));
  if (at === undefined) return justNow;
  const [seconds = 0, microseconds = 0] = list(time).map(Number);
  return { kind: 'done', value: { ageSeconds: seconds + microseconds / 1e6 - at, stamp: at } };
}

/** Parses a Unix time (s or ms) or an ISO date into Unix seconds. Returns undefined for any other value. */
function parseTimestamp(text: string): number | undefined {
  if (/^\d{9,}(\.\d+)?$/.test(text)) return Number(text) >= minUnixMs ? Number(text) / 1000 : Number(text);
  if (!/^\d{4}-\d\d-\d\d[T ]\d\d:\d\d/.test(text)) return undefined;
  // Without a zone it is taken as UTC, which is what servers write.
  const at = Date.parse(/(Z|[+-]\d\d:?\d\d)$/.test(text) ? text : `${text.replace(' ', 'T')}Z`);
  return Number.isNaN(at) ? undefined : at / 1000;
}

const justNow: Reply<Liveness> = { kind: 'done', value: { ageSeconds: 0 } };
