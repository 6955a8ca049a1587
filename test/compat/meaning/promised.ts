// What this checkout must show, derived from the recordings and the listed differences.
import { readFileSync } from 'node:fs';
import { releaseFile, releasesWith } from '../releases.ts';
import { absent, contradictions, sinceLatest } from './differences.ts';
import type { Meaning } from './facts.ts';

export interface Promised {
  readonly moment: string;
  readonly fact: string;
  readonly value: string;
  readonly release: string;
}

export const recordings: ReadonlyMap<string, Meaning> = new Map(
  releasesWith('meaning.json').map((release) => [
    release,
    JSON.parse(readFileSync(releaseFile(release, 'meaning.json'), 'utf8')),
  ]),
);

const valueIn = (meaning: Meaning | undefined, { moment, fact }: Promised): string =>
  meaning?.[moment]?.[fact] ?? absent;

/** Where a later release stands, its value is promised instead, and the replacement has the earlier one. */
function afterContradictions(recorded: Promised): Promised[] {
  const { release, fact } = recorded;
  const found = contradictions.find((one) => one.release === release && one.facts.test(fact));
  if (found === undefined) return [recorded];
  const later = {
    ...recorded,
    release: found.stands,
    value: valueIn(recordings.get(found.stands), recorded),
  };
  // A contradiction excuses the earlier value, and forbids no addition.
  if (later.value === absent) return [];
  const { facts, replacement } = found;
  return replacement === undefined
    ? [later]
    : [later, { ...recorded, fact: fact.replace(facts, replacement) }];
}

function afterChanges(promise: Promised): Promised {
  const change = sinceLatest.find(({ now }) => now[promise.moment]?.[promise.fact] !== undefined);
  return change === undefined
    ? promise
    : { ...promise, release: 'differences.ts', value: valueIn(change.now, promise) };
}

/** At these moments `protection` is open already. Whether an update or a repetition of it arrives in time is a race. */
const isRace = ({ moment, fact }: Promised): boolean =>
  /protection\/\d+$/.test(fact) ||
  (/(has returned|is decided)$/.test(moment) && /(firing|trigger) \S*protection$/.test(fact));

export const promised: readonly Promised[] = [...recordings]
  .flatMap(([release, meaning]) =>
    Object.entries(meaning).flatMap(([moment, facts]) =>
      Object.entries(facts).map(([fact, value]) => ({ moment, fact, value, release })),
    ),
  )
  .filter((one) => !isRace(one))
  .flatMap(afterContradictions)
  .map(afterChanges);

export function brokenPromises(due: readonly Promised[], seen: Meaning): string[] {
  const broken = due.filter((one) => one.value !== valueIn(seen, one));
  return [
    ...new Set(
      broken.map(
        (one) =>
          `${one.moment}: ${one.fact} is "${valueIn(seen, one)}", but "${one.value}" in ${one.release}`,
      ),
    ),
  ];
}
