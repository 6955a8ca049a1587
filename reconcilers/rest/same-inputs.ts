import { isSame, type Tolerance } from '../facts/is-same.ts';
import type { Memory } from '../facts/memory.ts';
import type { Situation } from '../facts/situation.ts';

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
    'unsavedChanges',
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
  ...anything('lastSeen', 'pace', 'previousView', 'heard', 'cpu', 'reception', 'run', 'keyCounts'),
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
