import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseStages, parseSuites } from '../../support/gate/stage-table.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };

const rowsOf = (table: string) => parseStages(read(`.ci/${table}.stages`));

for (const [table, kinds] of [
  ['proof', read('.ci/proof').match(/(?<=^run_kinds .*)\w+/gm) ?? []],
  ['soak', /kind: \[(.*)\]/.exec(read('.github/workflows/soak.yml'))?.[1]?.split(', ') ?? []],
] as const)
  test(`each stage of the ${table} has a name of its own and a kind that is run`, () => {
    const rows = rowsOf(table);
    assert.equal(new Set(rows.map(({ name }) => name)).size, rows.length);
    assert.deepEqual(new Set(rows.map(({ kind }) => kind)), new Set(kinds));
  });

test('the gate draws no seed', () => {
  for (const { name, command } of rowsOf('proof')) {
    assert.doesNotMatch(command, /SEED|random/, name);
    if (command.includes('suite chaos')) assert.match(command, /--seed \d+/, name);
  }
});

test('the nightly soak has time for every stage of each kind', () => {
  const allowed = Number(/--minutes (\d+)/.exec(read('.github/workflows/soak.yml'))?.[1]);
  for (const [kind, rows] of Map.groupBy(rowsOf('soak'), (row) => row.kind))
    assert.ok(rows.reduce((sum, { minutes }) => sum + minutes, 0) <= allowed, kind);
});

test('CI, the gate, the soak and a release together run every checker and suite, and only scripts that exist', () => {
  const files = ['.ci/run', '.ci/proof.stages', '.ci/soak.stages', '.github/workflows/release.yml'];
  const text = files.map(read).join('\n');
  const called = new Set(text.match(/(?:npm run|\.ci\/suite) [\w:-]+/g));
  const offered = [
    ...Object.keys(scripts).map((name) => `npm run ${name}`),
    ...[...parseSuites(read('.ci/suites')).keys()].map((name) => `.ci/suite ${name}`),
  ];
  const byHand = /^npm run (test|format|generate|prepare)$|^\.ci\/suite (lab-hosts|cluster|replay)$/;
  assert.deepEqual(called, new Set(offered.filter((one) => !byHand.test(one))));
});

test('a release waits for the whole gate, and for the check of its artifacts', () => {
  const { jobs } = parse(read('.github/workflows/release.yml'));
  const commands = jobs.release.needs.map((name: string) => jobs[name].with?.command);
  for (const command of ['.ci/proof --all', 'npm run check:release'])
    assert.ok(commands.includes(command), command);
});
