import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Store } from './annoyance.ts';
import { harmfulBreaks } from './breaks.ts';
import { annoyances, openings, plannedAnnoyances } from './plan.ts';

/** The time is up after so many annoyances. */
function namesOf(seed: number, store: Store, count: number, minutes = 15): string[] {
  const names: string[] = [];
  for (const { name } of plannedAnnoyances({ seed, store, minutes }, () => names.length < count))
    names.push(name);
  return names;
}

test('the first rounds with both stores play every annoyance once', () => {
  const ofDatabase = annoyances.filter(({ store }) => store === 'database').length;
  const played = [
    ...namesOf(7, 'file', annoyances.length - ofDatabase - 1),
    ...namesOf(7, 'database', ofDatabase),
  ];
  assert.deepEqual(played.sort(), [...new Set(annoyances.map(({ name }) => name))].sort());
});

test('a long run plays what has harmed applications even when its time is up, and the upgrade last', () => {
  assert.deepEqual(namesOf(7, 'file', 0).slice(openings.file.length), [
    'standby-stopped',
    'maxmemory-raised-by-hand',
    'user-only-on-primary',
    'password-only-on-primary',
    'switchover-and-back',
    'idle-worker-and-controller-away',
    'redis-upgraded',
  ]);
  assert.equal(namesOf(7, 'file', 200).indexOf('redis-upgraded'), 200);
});

test('a short run plays only its opening', () => {
  assert.deepEqual(namesOf(7, 'file', 0, 0.15), openings.file);
});

test('the seed decides the order', () => {
  assert.deepEqual(namesOf(7, 'file', 20), namesOf(7, 'file', 20));
  assert.notDeepEqual(namesOf(7, 'file', 20), namesOf(8, 'file', 20));
});

test('every run plays the annoyance that shows each break', () => {
  assert.deepEqual(
    harmfulBreaks.filter(({ annoyance }) => !openings.file.includes(annoyance)),
    [],
  );
});
