import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChaosExcuse } from '../excuses/table.ts';
import { checkHistory } from './check-history.ts';
import { after, before, bytes, change, failover, lastOfOld, probe, write } from './example-histories.ts';
import { excusesOf } from './excuses-of.ts';
import type { History, PastFault } from './history.ts';
import type { ChaosResult } from './run-chaos.ts';
import { keyOf } from './write-log.ts';

const lossless = { lostBytes: 0, lostBytesExact: true };
const switchover = change({ epoch: 2, start: 10_001, kind: 'Switchover', cause: 'Requested', ...lossless });
const crash: PastFault = { kind: 'redis killed', node: 'a', from: 10_000, to: 10_900 };

/** The last write of a is lost in a failover, and counted. */
const counted = (more: Partial<History>): History => failover({ lostBytes: bytes }, more);

/** b has replaced a, which accepts a write every 50 ms for so long. They end up in a snapshot. */
function beside(ms: number, more: Partial<History>): History {
  const own = Array.from({ length: ms / 50 }, (_, turn) => write(10 + turn, 'a', 11_000 + turn * 50));
  const missing = new Set(own.map(keyOf));
  const copies = [{ node: 'a', path: '/copy', epoch: 2, holds: missing }];
  return failover(lossless, { acked: [before, after, ...own], missing, probes: [], copies, ...more });
}

/** A failover loses 20 writes of b. A switchover before it may have lost one more. */
function unattributed(): History {
  const own = Array.from({ length: 20 }, (_, turn) => write(10 + turn, 'b', 19_900 + turn));
  const missing = new Set([lastOfOld, ...own].map(keyOf));
  return counted({
    acked: [before, lastOfOld, after, ...own],
    missing,
    transitions: [switchover, change({ epoch: 3, start: 20_000, from: 'b', to: 'a', lostBytes: 20_000 })],
    probes: [probe(3, 30_000, missing)],
    copies: [
      { node: 'a', path: '/copy', epoch: 3, holds: new Set([keyOf(lastOfOld)]) },
      { node: 'b', path: '/copy', epoch: 3, holds: new Set(own.map(keyOf)) },
    ],
  });
}

/** The type demands a case for each excuse of chaos. */
const cases: Readonly<Record<ChaosExcuse, History & { readonly answers?: readonly string[] }>> = {
  'eviction-after-failover': counted({
    faults: [{ kind: 'too little memory', node: 'b', from: 9_000, to: 15_000 }],
    copies: [],
  }),
  'killed-without-aof': counted({
    faults: [{ kind: 'redis hangs', node: 'a', from: 9_900, to: 12_000 }],
    volatile: ['a'],
    copies: [],
  }),
  'data-gone-before-snapshot': counted({ spoilt: [{ node: 'a', from: 9_999, at: 10_050 }], copies: [] }),
  'failure-during-recovery': counted({
    acked: [before, { ...lastOfOld, confirmed: true }, after],
    faults: [{ kind: 'redis hangs', node: 'c', from: 5_000, to: 9_000 }, crash],
  }),
  'untracked-writes': failover({ lostBytes: bytes + 1_500, lostBytesExact: true }),
  'unattributed-loss': unattributed(),
  'operator-needed': { ...counted({}), answers: ['b@2'] },
  'former-primary': beside(1_000, {}),
  'restarted-primary': beside(1_000, { transitions: [switchover], faults: [crash] }),
  'second-primary-unreported': beside(1_000, { transitions: [switchover], faults: [crash] }),
  'manual-promotion': beside(1_000, {
    transitions: [switchover],
    faults: [{ ...crash, kind: 'promoted by hand' }],
  }),
  'second-primary-out-of-reach': beside(14_000, {
    faults: [{ kind: 'controller frozen', from: 12_000, to: 20_000 }],
  }),
  'cancelled-change': beside(1_000, {
    transitions: [
      switchover,
      change({ epoch: 4, start: 12_100, kind: 'Switchover', cause: 'PutBack', ...lossless }),
    ],
  }),
};

for (const [excuse, { answers = [], ...history }] of Object.entries(cases))
  test(`${excuse} lets its history through`, () => {
    const verdict = checkHistory(history);
    const excuses = excusesOf({ verdict, answers } as ChaosResult);
    assert.deepEqual(verdict.problems, []);
    assert.ok(excuse in excuses, `the history used only ${Object.keys(excuses).join(', ')}`);
  });
