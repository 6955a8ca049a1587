import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wasMissingBefore } from './attribution.ts';
import type { History } from './history.ts';

test('a lost sample stands for its neighbour only until a probe has found that one without it', () => {
  const write = { writer: 0, seq: 60, sent: 10, answered: 11, node: 'b' };
  const sample = new Set(['chaos:0:50']);
  const direct = { epoch: 1, from: 0, to: 20, samples: new Set(), missing: sample };
  const sampled = { epoch: 2, from: 30, to: 40, samples: sample, missing: sample };
  const transitions = [
    { epoch: 1, to: 'b' },
    { epoch: 2, to: 'a' },
  ];
  const wasMissing = (...probes: object[]) =>
    wasMissingBefore(write, { probes, transitions } as unknown as History, 50);
  assert.equal(wasMissing(sampled), true);
  assert.equal(wasMissing(direct, sampled), false);
});
