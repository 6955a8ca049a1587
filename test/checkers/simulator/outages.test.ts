import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgedStage } from './judged-stage.ts';
import { Outages } from './outages.ts';

/** Describes the primary a, which only the controller @1 reaches. Both controllers believe that they lead. */
function describePrimary(frozen: readonly string[]): string {
  const { stage } = judgedStage({});
  for (const other of ['@2', '@2/host', 'b']) stage.cut(other, 'a', true);
  stage.server('b').link = 'down';
  const outages = new Outages(
    stage,
    () => ({ leaders: ['@1', '@2'], frozen, hasHosts: true }),
    () => 5_000,
  );
  outages.settled();
  return outages.describe('a');
}

test('a primary that a leader reaches is in service', () => {
  assert.equal(describePrimary([]), 'is in service');
});

test('a frozen leader that was replaced is no witness for the primary', () => {
  assert.match(describePrimary(['@1']), /unreachable/);
});
