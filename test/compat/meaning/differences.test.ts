import assert from 'node:assert/strict';
import { test } from 'node:test';
import { upgradeGuides } from '../upgrade-guides.ts';
import { contradictions, sinceLatest } from './differences.ts';

test('the upgrade guides have a row for each difference, which says what to use instead', () => {
  const rows = upgradeGuides.match(/^\|.*/gm) ?? [];
  assert.deepEqual(
    [...contradictions, ...sinceLatest]
      .map(({ documented }) => documented)
      .filter((words) => !rows.some((row) => words.every((word) => row.includes(word)))),
    [],
  );
});
