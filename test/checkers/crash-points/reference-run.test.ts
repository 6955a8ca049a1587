import assert from 'node:assert/strict';
import { test } from 'node:test';
import { referenceRun } from './reference-run.ts';
import type { Run } from './run-scenario.ts';

const runOf = (...names: string[]) =>
  ({ effects: names.map((name) => ({ id: { name } })) }) as unknown as Run;

test('a run that repeated a command by chance is not the reference, wherever it comes', async () => {
  const usual = runOf('host a stopUnits', 'host b startUnits');
  const slow = runOf('host a stopUnits', 'host a stopUnits', 'host b startUnits');
  for (const runs of [
    [slow, usual, usual],
    [usual, slow, usual],
  ])
    assert.equal(await referenceRun(async () => runs.shift() ?? assert.fail('one run too many')), usual);
});
