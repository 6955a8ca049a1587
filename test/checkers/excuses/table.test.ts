import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { read, root } from '../../docs/pages.ts';
import { type Excuse, excuses } from './table.ts';

const table: readonly (readonly [string, Excuse])[] = Object.entries(excuses);

const headings: Readonly<Record<Excuse['subject'], string>> = {
  'split brain': 'Split brain',
  'data loss': 'Data loss',
  'loss reports': 'Incomplete loss reports',
  availability: 'Availability',
  "operator's choice": "Operator's choices",
  'blind spots': 'Blind spots of the checks',
};

test('every excuse has one row in the guarantees, under its subject, and every ID there is an excuse', () => {
  const [, ...sections] = read('docs/guarantees.md').split(/^### /m);
  const documented = sections.flatMap((section) =>
    [...section.matchAll(/\| `([a-z-]+)` \|$/gm)].map(([, id]) => `${section.split('\n')[0]}: ${id}`),
  );
  assert.deepEqual(documented.sort(), table.map(([id, { subject }]) => `${headings[subject]}: ${id}`).sort());
});

for (const checker of ['simulator', 'chaos'] as const)
  test(`every excuse with a ceiling for ${checker} is used by one of its checks`, () => {
    const files = globSync(`test/checkers/${checker}/**/*.ts`, { cwd: root });
    const source = files
      .filter((file) => !file.endsWith('.test.ts'))
      .map(read)
      .join('\n');
    const unused = table.filter(([id, excuse]) => checker in excuse && !source.includes(`'${id}'`));
    assert.deepEqual(unused, []);
  });

test('every excuse has a ceiling', () => {
  assert.deepEqual(
    table.filter(([, { simulator, chaos }]) => (simulator ?? chaos) === undefined),
    [],
  );
});
