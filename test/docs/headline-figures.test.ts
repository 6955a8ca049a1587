import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headlineSection } from '../bench/headline/drift.ts';
import { read } from './pages.ts';

const timesIn = (text: string): string[] => text.match(/\d[\d.,]* m?s\b/g) ?? [];

test('every headline figure of the README is one of docs/performance.md', () => {
  const headlines = timesIn(headlineSection(read('README.md')));
  const measured = timesIn(read('docs/performance.md'));
  assert.ok(headlines.length > 0);
  assert.deepEqual(
    headlines.filter((time) => !measured.includes(time)),
    [],
  );
});

test('every measured time in the guides to failures is one of docs/performance.md', () => {
  // Settings and bounds are whole seconds.
  const isMeasured = (time: string): boolean => !/^\d+ s$/.test(time);
  const quoted = timesIn(read('docs/what-happens-when.md') + read('docs/how-it-works.md')).filter(isMeasured);
  const measured = timesIn(read('docs/performance.md'));
  assert.ok(quoted.length > 0);
  assert.deepEqual(
    quoted.filter((time) => !measured.includes(time)),
    [],
  );
});
