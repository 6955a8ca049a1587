import type { Memory } from '../facts/memory.ts';
import type { Situation } from '../facts/situation.ts';

/** By field name, at any depth. `number`: any number equals any other. `anything`: the field is not compared. */
type Tolerance = ReadonlyMap<string, 'number' | 'anything'>;

const numbers = (...names: readonly string[]) => names.map((name) => [name, 'number'] as const);
const anything = (...names: readonly string[]) => names.map((name) => [name, 'anything'] as const);

/**
 * Values that differ between any two probes of a healthy group. Each matters only through a limit that `hasMargins` checks,
 * or through memory. A field that is not listed must be equal, so a new one is safe.
 */
const progress: Tolerance = new Map([
  ...numbers(
    'begunAt',
    'askedAt',
    'redisAt',
    'offset',
    'start',
    'backlogStart',
    'keys',
    'persistentKeys',
    'aofBytes',
  ),
  ...numbers('lastIoSeconds', 'lagSeconds', 'freeDiskBytes', 'cpuSeconds', 'endedSeconds'),
  // A brief probe lacks these two.
  ...anything('errorReplies', 'fullResyncs'),
]);

/** Only a complete probe reads these gauges. They have limits of their own, but start no timer except through memory. */
const progressAndGauges: Tolerance = new Map([
  ...progress,
  ...numbers('usedMemoryBytes', 'uncountedMemoryBytes', 'clients'),
]);

/** What every probe refreshes. Decisions read it only once a node has failed. */
const sightings: Tolerance = new Map([
  ...numbers('redisHeardAt', 'hostHeardAt', 'until', 'upSince'),
  ...anything('lastSeen', 'pace', 'previousView', 'heard', 'cpu', 'reception'),
]);

/** Whether two situations differ only in time, memory and progress; with `gauges`, also in memory use and clients. */
export function hasSameInputs(before: Situation, after: Situation, also?: 'gauges'): boolean {
  for (const name in after) {
    if (name === 'now' || name === 'memory' || name === 'observation') continue;
    if (!isSame(before[name as keyof Situation], after[name as keyof Situation])) return false;
  }
  if (Object.keys(before).length !== Object.keys(after).length) return false;
  return isSame(before.observation, after.observation, also === undefined ? progress : progressAndGauges);
}

export const hasSameMemory = (before: Memory, after: Memory): boolean => isSame(before, after, sightings);

type Fields = Readonly<Record<string, unknown>>;

/** Deep equality of plain data. A key without a value counts as absent. */
export function isSame(one: unknown, other: unknown, tolerance?: Tolerance): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (!Array.isArray(one)) return hasSameFields(one as Fields, other as Fields, tolerance);
  if (!Array.isArray(other) || one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (!isSame(one[at], other[at], tolerance)) return false;
  return true;
}

function hasSameFields(one: Fields, other: Fields, tolerance: Tolerance | undefined): boolean {
  for (const name in one) {
    const before = one[name];
    if (before === undefined) continue;
    const after = other[name];
    if (before === after) continue;
    const tolerated = tolerance?.get(name);
    if (tolerated === 'anything') continue;
    if (tolerated === 'number' && typeof before === 'number' && typeof after === 'number') continue;
    if (!isSame(before, after, tolerance)) return false;
  }
  for (const name in other)
    if (other[name] !== undefined && one[name] === undefined && tolerance?.get(name) !== 'anything')
      return false;
  return true;
}
