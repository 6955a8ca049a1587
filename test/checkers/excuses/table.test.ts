import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { read, root } from '../../docs/pages.ts';
import { restartExcuses } from '../restarts/excuses.ts';
import { excusedScenarios } from '../simulator/excused-scenarios.ts';
import { allowances, fenceAllowances, nightAllowances, webAllowances } from './allowances.ts';
import { measured } from './measured.ts';
import { type Excuse, excuses } from './table.ts';

const table: readonly (readonly [string, Excuse])[] = Object.entries(excuses);

test('every excuse and allowance names one of the known limits', () => {
  const [, limits = ''] = read('docs/guarantees.md').split('\n## Known limits\n');
  const [, limitsOfTests = ''] = read('test/README.md').split('\n## Excuses\n');
  const rows = [...limits.matchAll(/^#### (.+)$/gm), ...limitsOfTests.matchAll(/\*\*(.+?)\.\*\*/g)].map(
    ([, row]) => row,
  );
  const uncovered = [
    ...table,
    ...Object.entries({
      ...allowances,
      ...fenceAllowances,
      ...nightAllowances,
      ...webAllowances,
      ...restartExcuses,
    }),
  ].filter(([, { row }]) => !rows.includes(row));
  assert.deepEqual(uncovered, []);
});

function unusedIn(folder: string, ids: readonly string[]): string[] {
  const source = globSync(`test/checkers/${folder}/**/*.ts`, { cwd: root })
    .filter((file) => !file.endsWith('.test.ts'))
    .map(read)
    .join('\n');
  return ids.filter((id) => !source.includes(`'${id}'`));
}

for (const checker of ['simulator', 'chaos'] as const)
  test(`every excuse for ${checker} is used by one of its checks`, () => {
    const ids = table.filter(([, { checkers }]) => checkers.includes(checker)).map(([id]) => id);
    assert.deepEqual(unusedIn(checker, ids), []);
  });

test('every excuse for the simulator has fired in a measured run, or has a scenario that needs it', () => {
  const counted = [measured.simulator, measured.nodes]
    .flatMap(({ incidents }) => Object.entries(incidents))
    .flatMap(([id, { count }]) => (count > 0 ? id : []));
  const needed = [...counted, ...excusedScenarios.map(({ excuse }) => excuse)];
  const idle = table.filter(([id, { checkers }]) => checkers.includes('simulator') && !needed.includes(id));
  assert.deepEqual(
    idle.map(([id]) => id),
    [],
  );
});

test('every allowance is used by chaos --harmless', () => {
  assert.deepEqual(unusedIn('chaos/harmless', Object.keys(allowances)), []);
});

test('every allowance for fences is used by the simulator', () => {
  assert.deepEqual(unusedIn('simulator', Object.keys(fenceAllowances)), []);
});
