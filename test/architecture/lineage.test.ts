import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSync, Visitor } from 'oxc-parser';
import { sourcesOf } from './source-files.ts';

const isAboutData = (code: string) => /offset|\bkeys\b(?!\()|\baofBytes\b|\bidleFrom\b/i.test(code);

/** The expressions that put two offsets, key counts or AOF sizes in order. A comparison with a constant orders nothing. */
function orderings(path: string, text: string): string[] {
  const found: string[] = [];
  const visitor = new Visitor({
    BinaryExpression({ operator, left, right, start, end }) {
      if (!['<', '<=', '>', '>='].includes(operator) || [left.type, right.type].includes('Literal')) return;
      if (isAboutData(text.slice(start, end))) found.push(`${path}: ${text.slice(start, end)}`);
    },
  });
  visitor.visit(parseSync(path, text).program);
  return found;
}

test('the search finds a comparison of two nodes, and none with a constant', () => {
  const code = 'a.offset >= b.offset; 2 * keys < most; a.keys > 0; a.offset === b.offset;';
  assert.deepEqual(orderings('x.ts', code), ['x.ts: a.offset >= b.offset', 'x.ts: 2 * keys < most']);
});

test('only lineage decides by offsets, key counts or AOF sizes which data is ahead', () => {
  // These two check an offset against a replication backlog, not against other data.
  const allowed = /^reconcilers\/(lineage\/|plan\/stalled-links|facts\/replication\/integrity)/;
  const others = sourcesOf('reconcilers').filter(({ path }) => !allowed.test(path));
  assert.deepEqual(
    others.flatMap(({ path, text }) => orderings(path, text)),
    [],
  );
});

test('no estimate reaches the code that admits, repoints or preserves a node', () => {
  const isEstimate = (specifier: string): boolean =>
    /lineage\/(.*estimate|restart|verdict|ranking)\.ts$/.test(specifier);
  const importers = (folder: string) => sourcesOf(folder).filter(({ imports }) => imports.some(isEstimate));
  assert.notDeepEqual(importers('reconcilers/primary'), []);
  assert.deepEqual(
    [...importers('reconcilers/plan'), ...importers('controller')].map(({ path }) => path),
    [],
  );
});

test('what admits or repoints a replica compares no offsets, key counts or file sizes, but asks the lineage', () => {
  const deciding = sourcesOf('reconcilers').filter(({ text }) =>
    /kind: '(?:admitReplicas|repoint)',/.test(text),
  );
  assert.ok(deciding.length >= 2);
  const figure = String.raw`\b(?:offset|keys|persistentKeys|aofBytes)\b`;
  const comparison = new RegExp(
    String.raw`${figure} (?:[<>]=?|[!=]==) |(?<= )(?:[<>]=?|[!=]==) [\w.?]*${figure}`,
  );
  for (const file of deciding) {
    assert.doesNotMatch(file.code, comparison, file.path);
    assert.ok(!file.imports.some((specifier) => /estimate|verdict|ranking/.test(specifier)), file.path);
  }
});

test('the choice and the change of primary compare data only through the verdict and the ranking', () => {
  const imported = ['primary', 'transition']
    .flatMap((folder) => sourcesOf(`reconcilers/${folder}`))
    .flatMap(({ imports }) =>
      imports.flatMap((specifier) => /lineage\/(.*)\.ts$/.exec(specifier)?.[1] ?? []),
    );
  // history.ts has the types, and facts about a single server.
  assert.deepEqual([...new Set(imported)].sort(), ['history', 'ranking', 'verdict']);
});
