import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Reason, traitsOf } from '../../../reconcilers/reasons.ts';
import { faults } from '../../e2e/scenarios/cases/planted-faults.ts';
import { advisingReasons } from './advising-reasons.ts';
import { changingCases } from './changing-cases.ts';
import { redisCases } from './redis-cases.ts';
import { simulatedCases } from './simulated-cases.ts';

const elsewhere = globSync(join(import.meta.dirname, '../../**/*.ts')).flatMap((file) =>
  [...readFileSync(file, 'utf8').matchAll(/followAdviceOf\('(\w+)'/g)].map(([, reason]) => reason),
);

const isFollowed = (reason: string): boolean =>
  elsewhere.includes(reason) ||
  [...changingCases, ...redisCases, ...simulatedCases].some((one) => one.reason === reason) ||
  faults.some(
    ({ subject, mend }) => mend === undefined && subject === (traitsOf(reason).inDoctor?.subject ?? reason),
  );

test('every reason that advises a command says in the catalogue whether that needs judgement', () => {
  const advising = advisingReasons();
  assert.ok(advising.includes('WritesPaused') && advising.includes('redis-at-boot'));
  assert.deepEqual(
    advising.filter((reason) => traitsOf(reason).advice === undefined),
    [],
  );
});

test('a test follows all advice that needs no judgement', (t) => {
  const marked = Object.values(Reason).filter((reason) => traitsOf(reason).advice !== undefined);
  const lists = Map.groupBy(
    marked,
    (reason) => `${traitsOf(reason).advice}, ${isFollowed(reason) ? '' : 'not '}followed`,
  );
  for (const [kind, reasons] of lists) t.diagnostic(`${kind} (${reasons.length}): ${reasons.join(' ')}`);
  assert.deepEqual(lists.get('safe, not followed') ?? [], []);
});
