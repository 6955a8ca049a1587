import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Case,
  caseNamed,
  dimensionNames,
  dimensions,
  exclusionOf,
  nameOf,
  possibleCases,
} from './cases.ts';
import { allPairs, randomCases } from './sampling.ts';

const possible = possibleCases();
const covering = allPairs(possible);

test('the default cases have every pair of values that is possible, and no excluded case', () => {
  for (const [at, first] of dimensionNames.entries())
    for (const second of dimensionNames.slice(at + 1)) {
      const pairs = (cases: readonly Case[]) => new Set(cases.map((one) => `${one[first]} ${one[second]}`));
      assert.deepEqual(pairs(covering), pairs(possible), `${first} and ${second}`);
    }
  assert.deepEqual(covering.filter(exclusionOf), []);
  assert.ok(covering.length <= 55, `${covering.length} cases`);
});

test('no value is excluded altogether', () => {
  for (const name of dimensionNames)
    assert.deepEqual(new Set(covering.map((one) => one[name])), new Set(dimensions[name]));
});

test('a selection gives the same cases every time, with only the selected values', () => {
  const chosen = () => allPairs(possibleCases({ server: ['redis-8'], persistence: ['none', 'rdb'] }));
  assert.deepEqual(chosen(), chosen());
  assert.deepEqual(
    new Set(chosen().map(({ server, persistence }) => `${server} ${persistence}`)),
    new Set(['redis-8 none', 'redis-8 rdb']),
  );
});

test('a seed repeats its draw, and another seed gives another', () => {
  assert.deepEqual(randomCases(possible, 5, 1), randomCases(possible, 5, 1));
  assert.notDeepEqual(randomCases(possible, 5, 1), randomCases(possible, 5, 2));
});

test('a draw repeats no case, and ends when none is left', () => {
  const drawn = randomCases(covering, 1_000, 1);
  assert.deepEqual(drawn.map(nameOf).sort(), covering.map(nameOf).sort());
});

test('a name replays its case', () => {
  for (const one of covering) assert.deepEqual(caseNamed(nameOf(one)), one);
});

test('a name that is malformed or excluded is refused with the reason', () => {
  const name =
    'redis-8,rdb,restart-primary,clean,primary-old,standby-current,config-current,away,hosts-none,grew';
  assert.equal(caseNamed(name)['primary-files'], 'old');
  assert.throws(() => caseNamed('redis-8,rdb'), /11 parts/);
  assert.throws(() => caseNamed(name.replace('grew', 'grown')), /no "grown"/);
  assert.throws(() => caseNamed(name.replace('old', 'truncated')), /truncated RDB/);
  assert.throws(() => caseNamed(name.replace('standby-current', 'standby-old')), /stays up/);
});
