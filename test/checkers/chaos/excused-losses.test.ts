import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionRecord } from '../../../crd/status.ts';
import { checkHistory } from './check-history.ts';
import { bytes, failover, probe, write } from './example-histories.ts';
import type { History, PastFault } from './history.ts';
import { bytesOf } from './losses.ts';
import { keyOf } from './write-log.ts';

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

test('a count may include the last writes of the old primary although the new one evicts, but no earlier ones', () => {
  const acked = Array.from({ length: 1_000 }, (_, seq) => write(seq, 'a', 9_900 + seq / 10));
  const isRight = (survivor: number) => {
    const lost = acked.filter(({ seq }) => seq !== survivor);
    const missing = new Set(lost.map(keyOf));
    const faults: PastFault[] = [{ kind: 'too little memory', node: 'b', from: 9_000, to: 15_000 }];
    const counted = { lostBytes: bytesOf(lost), lostBytesExact: true };
    return checkHistory(failover(counted, { acked, missing, faults, probes: [probe(2, 10_150, missing)] }))
      .lostBytesCountedRight;
  };
  assert.deepEqual([isRight(0), isRight(900)], [true, false]);
});
