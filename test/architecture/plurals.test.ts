import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plural } from '../../crd/plural.ts';
import { sourcesOf } from './source-files.ts';

const nouns = 'keys|bytes|writes|databases|subscribers|attempts|rules|users|rows|programs|backups|snapshots';
/** A limit is a constant, and never 1. */
const fixedPlural = new RegExp(
  `\\$\\{(?!max)[^{}]*\\} (?:more |lost |acknowledged )?(?:${nouns})\\b(?!/s)`,
  'g',
);
const ownChoice = /=== 1 \? ['`]/g;

test('only one is singular', () => {
  assert.deepEqual(
    [plural(0, 'key'), plural(1, 'key'), plural(2, 'entry', 'entries')],
    ['0 keys', '1 key', '2 entries'],
  );
});

test('every count gets its noun and verb from crd/plural.ts', () => {
  const found = ['crd', 'reconcilers', 'controller']
    .flatMap(sourcesOf)
    .filter(({ path }) => path !== 'crd/plural.ts')
    .flatMap(({ path, text }) =>
      [...text.matchAll(fixedPlural), ...text.matchAll(ownChoice)].map(([match]) => `${path}: ${match}`),
    );
  assert.deepEqual(found, []);
});
