import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Played } from './run-harmless.ts';
import { summaryOf } from './summary.ts';

const codeOf = (change: Partial<Played>, writes = 1): number =>
  summaryOf([
    {
      folder: '',
      played: [{ name: 'flushdb', violations: [], failures: [], refusedMs: 0, ...change }],
      counts: { writer: writes },
    },
  ]).code;

test('a run passes only without violations, and if every annoyance and every client had an effect', () => {
  assert.equal(codeOf({}), 0);
  assert.equal(codeOf({ violations: ['disconnected'], failures: ['no recovery'] }), 2);
  assert.equal(codeOf({ failures: ['it did not take effect'] }), 1);
  assert.equal(codeOf({}, 0), 1);
});
