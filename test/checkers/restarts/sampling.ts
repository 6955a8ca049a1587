import { Chance } from '../simulator/chance.ts';
import { type Case, dimensionNames, dimensions } from './cases.ts';

/** A value's number is the index of its dimension times this, plus its own index. */
const stride = Math.max(...Object.values(dimensions).map((values) => values.length));
const idCount = stride * dimensionNames.length;

/** One number for each pair of values in the case. */
function pairsOf(one: Case): number[] {
  const ids = dimensionNames.map(
    (name, at) => at * stride + (dimensions[name] as readonly string[]).indexOf(one[name]),
  );
  const pairs: number[] = [];
  for (const id of ids) for (const other of ids) if (id < other) pairs.push(id * idCount + other);
  return pairs;
}

/**
 * A covering array: every pair of values that occurs in `possible` occurs in the result. It greedily picks whole cases from
 * `possible`, so an exclusion over three or more dimensions cannot cost a pair.
 */
export function allPairs(possible: readonly Case[]): Case[] {
  // A fixed shuffle breaks ties, which would otherwise favour the first value of each dimension.
  const chance = new Chance(0, 'all pairs');
  const candidates = possible
    .map((one) => ({ one, pairs: pairsOf(one), rank: chance.unit() }))
    .sort((left, right) => left.rank - right.rank);
  const covered = new Uint8Array(idCount ** 2);
  const chosen: Case[] = [];
  for (;;) {
    let best: (typeof candidates)[number] | undefined;
    let bestGain = 0;
    for (const candidate of candidates) {
      let gain = 0;
      for (const pair of candidate.pairs) if (covered[pair] === 0) gain += 1;
      if (gain > bestGain) [best, bestGain] = [candidate, gain];
    }
    if (best === undefined) return chosen;
    for (const pair of best.pairs) covered[pair] = 1;
    chosen.push(best.one);
  }
}

/**
 * Up to `count` different cases. It draws one dimension at a time: most possible cases have an AOF and restart both nodes,
 * so a uniform draw would seldom try the others.
 */
export function randomCases(possible: readonly Case[], count: number, seed: number): Case[] {
  const chance = new Chance(seed, 'restarts');
  const remaining = new Set(possible);
  const drawn: Case[] = [];
  while (drawn.length < count) {
    let matching = [...remaining];
    for (const name of dimensionNames)
      matching = chance.pick([...Map.groupBy(matching, (one) => one[name]).values()]) ?? [];
    const [one] = matching;
    if (one === undefined) break;
    remaining.delete(one);
    drawn.push(one);
  }
  return drawn;
}
