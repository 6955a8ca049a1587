import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgedStage } from './judged-stage.ts';
import { Outages } from './outages.ts';

/** Describes the primary a, which only the controller @1 reaches. Both controllers believe that they lead. */
function describePrimary(frozen: readonly string[], primary: object = {}): string {
  const { stage } = judgedStage({});
  for (const other of ['@2', '@2/host', 'b']) stage.cut(other, 'a', true);
  stage.server('b').link = 'down';
  Object.assign(stage.server('a'), primary);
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

test('a primary that drops every connection is out of service only while it also refuses writes', () => {
  const full = { isFull: true, hasTls: true };
  const closed = { 'min-replicas-to-write': '1000', 'min-replicas-max-lag': '3' };
  assert.equal(describePrimary([], full), 'is in service');
  assert.equal(describePrimary([], { isFull: true, hasTls: false, config: closed }), 'is in service');
  assert.match(describePrimary([], { ...full, config: closed }), /unreachable/);
});
