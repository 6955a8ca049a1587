import assert from 'node:assert/strict';
import { test } from 'node:test';
import { patternOf, quotesOf } from '../bench/headline/drift.ts';
import { passages } from '../bench/headline/figures.ts';
import { read } from './pages.ts';

const performance = 'docs/performance.md';
const guides = ['docs/what-happens-when.md', 'docs/how-it-works.md'] as const;

const medianOf = (quoted: string | undefined): string | undefined => quoted?.replace(/ \(.*/, '');

test('every page quotes a headline figure as its own row of docs/performance.md has it', () => {
  const quotes = quotesOf(read);
  for (const { page, text, figure, quoted } of quotes) {
    const source = quotes.find(
      (one) =>
        one.page === performance && one.figure.bench === figure.bench && one.figure.path === figure.path,
    );
    assert.ok(quoted, `${page} lacks "${text}"`);
    assert.equal(medianOf(quoted), medianOf(source?.quoted), `${figure.path} in ${page}`);
  }
});

/** The figures that no record covers: the passage of a guide, and that of docs/performance.md. */
const unrecorded = [
  ['| Containers | Writes stop for # after `docker kill`', 'Writes stop for #, and with Sentinel'],
  ['| Pods | Writes stop for #, or about', "| The primary's node loses power | # |"],
] as const;

test('every other measured time in the guides to failures is that of its row in docs/performance.md', () => {
  let rest = guides.map(read).join('\n');
  for (const [inGuide, inPerformance] of unrecorded) {
    const quoted = patternOf(inGuide).exec(rest)?.[1];
    assert.ok(quoted, `the guides lack "${inGuide}"`);
    assert.equal(quoted, medianOf(patternOf(inPerformance).exec(read(performance))?.[1]), inGuide);
  }
  for (const [text] of [...unrecorded, ...guides.flatMap((guide) => passages[guide])])
    rest = rest.replace(patternOf(text), '');
  // Settings and bounds are whole seconds.
  assert.deepEqual(rest.match(/\d[\d.,]* ms\b|\d+\.\d+ s\b/g) ?? [], []);
});
