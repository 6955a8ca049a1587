import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { allMutants, markedFiles } from './all-mutants.ts';
import { markersIn, mutate, parse } from './mutate.ts';

const markers = markedFiles.flatMap(({ path, text }) => markersIn(text).map(({ name }) => ({ name, path })));

test('every safeguard that a mutant names is marked once, and every marker has a mutant', () => {
  const missing = allMutants.flatMap(({ name, mutation }) =>
    Object.keys(mutation)
      .filter((wanted) => !markers.some((marker) => marker.name === wanted))
      .map((wanted) => `"safeguard: ${wanted}" is missing from the source; the mutant "${name}" needs it`),
  );
  const wrong = markers.flatMap(({ name, path }) => {
    if (markers.filter((other) => other.name === name).length > 1)
      return [`"safeguard: ${name}" in ${path} is a duplicate`];
    const isUsed = allMutants.some(({ mutation }) => name in mutation);
    return isUsed ? [] : [`"safeguard: ${name}" in ${path} is used by no mutant`];
  });
  assert.deepEqual([...missing, ...wrong], []);
});

/** What the language names, and so no refactoring can rename. */
const builtIn = new Set('undefined Infinity Math min max Object values includes TypeError const'.split(' '));

/** Renames every local, parameter, function, property and type. */
function renamed(source: string): string {
  const names = parse(source).nodes.filter(
    ({ type, name }) => type === 'Identifier' && !builtIn.has(String(name)),
  );
  const starts = new Set(names.map(({ start }) => start));
  return source.replace(/\b\w/g, (letter, at: number) => (starts.has(at) ? `renamed_${letter}` : letter));
}

function reformatted(sources: readonly string[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-mutation-'));
  try {
    for (const [at, source] of sources.entries()) writeFileSync(join(folder, `${at}.ts`), source);
    const biome = fileURLToPath(import.meta.resolve('@biomejs/biome/bin/biome'));
    // Biome's defaults differ from the project's style in width, indentation and quotes.
    execFileSync(process.execPath, [biome, 'format', '--write', '.'], { cwd: folder, stdio: 'pipe' });
    return sources.map((_source, at) => readFileSync(join(folder, `${at}.ts`), 'utf8'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The syntax tree, without layout and comments. */
const treeOf = (source: string): string =>
  parse(source)
    .nodes.map(
      ({ type, name, operator, value }) => `${type} ${name ?? operator ?? (type === 'Literal' ? value : '')}`,
    )
    .join('\n');

test('every mutant makes the same change after the source is renamed, reformatted and moved', () => {
  const refactored = reformatted(markedFiles.map(({ text }) => renamed(text)));
  for (const { name, mutation } of allMutants) {
    const changes = markedFiles
      .map(({ text }, at) => ({ text, mutated: mutate(text, mutation), moved: refactored[at] ?? '' }))
      .filter(({ text, mutated }) => mutated !== text);
    assert.notEqual(changes.length, 0, `the mutant "${name}" changes nothing`);
    for (const { mutated, moved } of changes)
      assert.ok(
        treeOf(mutate(moved, mutation)) === treeOf(renamed(mutated)),
        `the mutant "${name}" depends on a name or on the layout of the source`,
      );
  }
});

test('a pattern that matches no code, or several places, is an error that names the safeguard', () => {
  const source = '// safeguard: limit\nconst sum = f(a + 1, b + 1);';
  for (const edit of ['$left - 1 -> $left', '$left + 1 -> $left'])
    assert.throws(
      () => mutate(source, { limit: edit }),
      /safeguard limit must match this pattern exactly once/,
    );
});

test('a marker after an operand marks that operand, although more code ends there', () => {
  for (const [before, after] of [
    ['const isOurs = (node) => node.isOff &&', ';'],
    ['const isOurs = (node) =>', ';'],
    ['const isOurs = node.isOff &&', ';'],
    ['const isOurs = node.isOff && node.isFenced &&', ' && node.isDrained;'],
  ]) {
    const marked = (operand: string) => `${before} ${operand} /* safeguard: ours */${after}`;
    assert.equal(mutate(marked('node.wasOn === true'), { ours: 'true' }), marked('true'));
  }
});
