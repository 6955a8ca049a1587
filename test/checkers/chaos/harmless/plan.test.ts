import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Store } from './annoyance.ts';
import { harmfulBreaks } from './breaks.ts';
import { annoyances, openings, plannedAnnoyances } from './plan.ts';

function namesOf(seed: number, store: Store, count: number): string[] {
  const plan = plannedAnnoyances(seed, store);
  return [
    ...openings[store],
    ...Array.from({ length: count - openings[store].length }, () => plan.next().value.name),
  ];
}

test('the first rounds with both stores play every annoyance once', () => {
  const ofDatabase = annoyances.filter(({ store }) => store === 'database').length;
  const played = [
    ...namesOf(7, 'file', annoyances.length - ofDatabase),
    ...namesOf(7, 'database', ofDatabase),
  ];
  assert.deepEqual(played.sort(), [...new Set(annoyances.map(({ name }) => name))].sort());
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
