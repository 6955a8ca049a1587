import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionRecord } from '../../../crd/status.ts';
import { checkHistory } from './check-history.ts';
import { bytes, failover } from './example-histories.ts';
import type { History, PastFault } from './history.ts';

const problems = (record: Partial<TransitionRecord>, fault: PastFault, volatile: readonly string[] = []) =>
  checkHistory(
    failover(
      { lostBytes: bytes, lostBytesExact: false, ...record },
      { faults: [fault], volatile, copies: [] },
    ),
  ).problems;

test('keys that a node with too little memory drops are excused after a failover to it, not after a planned move', () => {
  const small: PastFault = { kind: 'too little memory', node: 'b', from: 9_000, to: 15_000 };
  assert.deepEqual(problems({}, small), []);
  assert.match(problems({ kind: 'Switchover' }, small).join(), /a planned move loses nothing/);
  assert.notDeepEqual(problems({}, { ...small, node: 'a' }), []);
  assert.notDeepEqual(problems({}, { ...small, to: 9_500 }), []);
});

test('what a hung server without an append-only file had alone dies with it; with one there must be a copy', () => {
  const hung: PastFault = { kind: 'redis hangs', node: 'a', from: 9_900, to: 12_000 };
  assert.deepEqual(problems({}, hung, ['a']), []);
  assert.match(problems({}, hung).join(), /in no copy of a/);
  assert.match(problems({}, { ...hung, kind: 'disk full' }, ['a']).join(), /in no copy of a/);
});

test('an excuse is counted only where the loss would otherwise be a problem', () => {
  const small: PastFault = { kind: 'too little memory', node: 'b', from: 9_000, to: 15_000 };
  const hung: PastFault = { kind: 'redis hangs', node: 'a', from: 9_900, to: 12_000 };
  const excuses = (more: Partial<History>) =>
    checkHistory(failover({ lostBytes: bytes }, { volatile: ['a'], ...more })).excuses;
  assert.deepEqual(excuses({ faults: [small], copies: [] }), { 'eviction-after-failover': 1 });
  assert.deepEqual(excuses({ faults: [hung], copies: [] }), { 'killed-without-aof': 1 });
  assert.deepEqual(excuses({ faults: [small, hung] }), {});
});

test('eviction does not excuse a write that was found missing before memory ran short', () => {
  const small: PastFault = { kind: 'too little memory', node: 'b', from: 60_000, to: 65_000 };
  assert.match(problems({}, small).join(), /in no copy of a/);
});
