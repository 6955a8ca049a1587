import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkHistory } from './check-history.ts';
import { after, before, bytes, failover, lastOfOld } from './example-histories.ts';
import type { PastFault } from './history.ts';

const crash: PastFault = { kind: 'redis killed', node: 'a', from: 10_000, to: 12_000 };
const acked = [before, { ...lastOfOld, confirmed: true }, after];
const problems = (...faults: PastFault[]): string =>
  checkHistory(failover({ lostBytes: bytes }, { acked, faults })).problems.join();

test('a confirmed write that a single failure loses is a problem, even if it is counted and preserved', () => {
  assert.match(problems(crash), /confirmed by WAIT 1/);
  assert.match(problems(crash, { kind: 'switchover', from: 9_900, to: 9_950 }), /confirmed by WAIT 1/);
  assert.match(problems(crash, { kind: 'redis hangs', node: 'c', from: 0, to: 100 }), /confirmed by WAIT 1/);
});

test('two failures at once may lose a confirmed write', () => {
  assert.equal(problems(crash, { kind: 'redis hangs', node: 'c', from: 10_000, to: 15_000 }), '');
});
