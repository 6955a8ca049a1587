import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionKind, TransitionRecord } from '../../../crd/status.ts';
import { type AddressRecord, addressOverlapMs, addressProblems } from './address-verdict.ts';

const ip = '10.92.3.30';
const everyMs = 20;

/** Who answered each question, from 0 ms on: `1` is ct100, `2` is ct101, `3` is both, and 0 nobody. */
function record(answered: string): AddressRecord {
  const answers = [...answered].flatMap((who, index) =>
    ['ct100', 'ct101']
      .filter((_, bit) => Number(who) & (1 << bit))
      .map((node) => ({ atMs: index * everyMs, node })),
  );
  return { ip, answers, untilMs: answered.length * everyMs };
}

const change = (kind: TransitionKind, startMs: number): TransitionRecord => {
  const startTime = new Date(startMs).toISOString();
  return { kind, to: 'ct101', epoch: 2, cause: 'Test', startTime, completionTime: startTime };
};
const settled = '2'.repeat(40);

test('after a failure the address goes from one host to the other, and is never on both', () => {
  const changes = [change('Failover', 40)];
  assert.deepEqual(addressProblems(record(`11100${settled}`), 'ct101', changes), []);
  const [problem = '', ...more] = addressProblems(record(`111333${settled}`), 'ct101', changes);
  assert.match(problem, /^ct100 and ct101 both had 10\.92\.3\.30 for 60 ms after a failover/);
  assert.deepEqual(more, []);
});

test('in a planned move both hosts may have it for a moment', () => {
  const moved = record(`111333${settled}`);
  assert.deepEqual(addressProblems(moved, 'ct101', [change('Switchover', 40)]), []);
  assert.equal(addressOverlapMs(moved), 60);
  assert.equal(addressOverlapMs(record(`111${settled}`)), 0);
});

test('the last change of primary that had begun counts', () => {
  const changes = [change('Failback', 200), change('Failover', 20)];
  assert.equal(addressProblems(record(`1133${settled}`), 'ct101', changes).length, 1);
  assert.deepEqual(addressProblems(record(`11222222222233${settled}`), 'ct101', changes), []);
});

test('a host that comes back with the address after a failure is told', () => {
  const back = record(`1100${settled}3${settled}`);
  assert.equal(addressProblems(back, 'ct101', [change('Failover', 20)]).length, 1);
});

test("in the end the primary's host has the address, and nobody else", () => {
  const end = (answered: string) => addressProblems(record(answered), 'ct101', []);
  assert.deepEqual(end('1'.repeat(40)), [`${ip} ends on ct100 instead of ct101`]);
  assert.deepEqual(end(`${settled}${'0'.repeat(40)}`), [`${ip} ends on no host instead of ct101`]);
  assert.deepEqual(end('3'.repeat(40)), [`${ip} ends on ct100 and ct101 instead of ct101`]);
  assert.deepEqual(end(''), [`${ip} ends on no host instead of ct101`]);
});
