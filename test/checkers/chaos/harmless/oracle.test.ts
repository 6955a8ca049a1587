import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientTimeoutMs, type Harm, recountMs, refusalBoundMs, violationsOf } from './oracle.ts';

const window = { from: 10_000, to: 30_000 };

const error = (cause: string, at = 15_000, change: Partial<Harm> = {}): Harm => ({
  side: 'managed',
  type: 'error',
  victim: 'writer',
  route: 'direct',
  cause,
  from: at,
  to: at + 1,
  ...change,
});
const lost = (change: Partial<Harm> = {}): Harm =>
  error('disconnected', 15_000, { type: 'interruption', ...change });
const wait = (ms: number): Harm => error('slow reply', 15_000, { type: 'wait', to: 15_000 + ms });
const ofTwin = (harm: Harm): Harm => ({ ...harm, side: 'twin' });
const judge = (...harms: Harm[]): string[] =>
  violationsOf({ window, losesStandby: false, outlastsFence: false, harms });
const judgeAlone = (...harms: Harm[]): string[] =>
  violationsOf({ window, losesStandby: true, outlastsFence: false, harms });

test('one error that the twin did not have is a violation, which names the cause, the client and its route', () => {
  assert.deepEqual(judge(error('no primary named', 15_000, { victim: 'newcomer', route: 'Sentinel' })), [
    'no primary named: newcomer (Sentinel); 1 in 1 ms',
  ]);
});

test('harm to the twin alone is no violation', () => {
  assert.deepEqual(judge(ofTwin(error('BUSY')), ofTwin(lost()), ofTwin(wait(20_000))), []);
});

test('an error that any client of the twin had during the annoyance may meet any client, any number of times', () => {
  const twin = ofTwin(error('BUSY', 11_000));
  assert.deepEqual(judge(twin, error('BUSY'), error('BUSY', 16_000, { victim: 'blocked worker' })), []);
});

test("the twin's error covers no other cause", () => {
  assert.match(judge(ofTwin(error('BUSY')), error('NOREPLICAS')).join(), /^NOREPLICAS/);
});

test("the twin's error during the annoyance covers none before or after it", () => {
  for (const at of [9_000, 30_001])
    assert.match(judge(ofTwin(error('OOM')), error('OOM', at)).join(), /^OOM.*outside the annoyance$/);
});

test('a connection that was found closed after the annoyance may have closed during it', () => {
  assert.deepEqual(judge(ofTwin(lost()), lost({ from: 5_000, to: 31_000 })), []);
});

test('each route may lose a connection as often as the same client of the twin, and no more often', () => {
  assert.deepEqual(judge(ofTwin(lost()), lost(), lost({ route: 'HAProxy' })), []);
  assert.match(judge(ofTwin(lost()), lost(), lost()).join(), /^disconnected: writer \(direct\); 2 /);
  assert.match(judge(ofTwin(lost()), lost({ victim: 'subscriber' })).join(), /^disconnected: subscriber/);
});

test('a stopped program and a replaced primary are violations, also without a standby', () => {
  const harms = [lost({ victim: 'bot', cause: 'stopped' }), lost({ victim: 'primary', cause: 'replaced' })];
  assert.deepEqual(
    judgeAlone(...harms).map((words) => words.split(':')[0]),
    ['stopped', 'replaced'],
  );
});

test("a reply is a violation when it takes a client's timeout longer than the twin's slowest", () => {
  assert.deepEqual(judge(wait(clientTimeoutMs)), []);
  assert.equal(judge(wait(clientTimeoutMs + 1)).length, 1);
  assert.deepEqual(judge(ofTwin(wait(2_000)), wait(clientTimeoutMs + 2_000)), []);
});

test('writes may be refused when the standby is lost, up to the bound', () => {
  const refusals = (ms: number): Harm[] => [error('NOREPLICAS', 15_000), error('NOREPLICAS', 15_001 + ms)];
  assert.deepEqual(judgeAlone(...refusals(refusalBoundMs)), []);
  assert.match(judgeAlone(...refusals(refusalBoundMs + 1)).join(), /^writes were refused for 5001 ms/);
});

test('no write may be refused while the standby is there, or before it is lost', () => {
  assert.equal(judge(error('NOREPLICAS')).length, 1);
  assert.equal(judgeAlone(error('NOREPLICAS', 9_000)).length, 1);
});

test('after a command that outlasts the write fence, writes may be refused only until Redis counts its replicas again', () => {
  const judgeBlocked = (harm: Harm): string[] =>
    violationsOf({ window, losesStandby: false, outlastsFence: true, harms: [harm] });
  assert.deepEqual(judgeBlocked(error('NOREPLICAS', window.to + recountMs)), []);
  assert.equal(judgeBlocked(error('NOREPLICAS', window.to + recountMs + 1)).length, 1);
  assert.equal(judgeBlocked(error('READONLY', window.to)).length, 1);
});

test('a lost standby allows no other error', () => {
  assert.match(judgeAlone(error('READONLY')).join(), /^READONLY/);
});
