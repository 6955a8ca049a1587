import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientTimeoutMs, type Harm, refusalMs, violationsOf } from './oracle.ts';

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
const gone = (cause: string, victim: string): Harm => error(cause, 15_000, { type: 'loss', victim });
const judge = (...harms: Harm[]): string[] => violationsOf({ window, moves: [], harms });
/** With a requested move at the usual time of a harm. Gives the causes. */
const judgeMove = (...harms: Harm[]): string[] =>
  violationsOf({ window, moves: [{ from: 14_000, to: 16_000 }], harms }).map((text) =>
    text.replace(/:.*/, ''),
  );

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

test('a stopped program and a replaced primary are violations', () => {
  const harms = [lost({ victim: 'bot', cause: 'stopped' }), lost({ victim: 'primary', cause: 'replaced' })];
  assert.deepEqual(
    judge(...harms).map((text) => text.split(':')[0]),
    ['stopped', 'replaced'],
  );
});

test("a reply is a violation when it takes a client's timeout longer than the twin's slowest", () => {
  assert.deepEqual(judge(wait(clientTimeoutMs)), []);
  assert.equal(judge(wait(clientTimeoutMs + 1)).length, 1);
  assert.deepEqual(judge(ofTwin(wait(2_000)), wait(clientTimeoutMs + 2_000)), []);
});

test('one refused write is a violation', () => {
  assert.match(judge(error('NOREPLICAS')).join(), /^NOREPLICAS/);
});

test('a refusal lasts from the first reply to the last request', () => {
  assert.equal(
    refusalMs([error('NOREPLICAS', 15_000), error('NOREPLICAS', 17_001), error('OOM', 20_000)]),
    2_000,
  );
});

test('a lost write or key is a violation unless the twin lost one too', () => {
  const [write, key] = [gone('lost write', 'bookkeeper'), gone('lost key', 'data')];
  assert.equal(judge(write, key).length, 2);
  assert.deepEqual(judge(ofTwin(write), write, write), []);
  assert.match(judge(ofTwin(write), key).join(), /^lost key/);
});

test("a missed message is a violation unless the twin's subscriber was disconnected", () => {
  const missed = gone('missed message', 'subscriber');
  assert.match(judge(missed).join(), /^missed message/);
  assert.match(judge(ofTwin(lost()), missed).join(), /^missed message/);
  assert.deepEqual(judge(ofTwin(lost({ victim: 'subscriber' })), missed), []);
});

test("a requested move may close each writer's connection and stop each program, once and while it lasts", () => {
  const stopped = lost({ victim: 'bot', cause: 'stopped' });
  const newcomer = error('turned away', 15_000, { victim: 'newcomer' });
  assert.deepEqual(judgeMove(lost(), lost({ route: 'HAProxy' }), newcomer, stopped), []);
  assert.deepEqual(judgeMove(lost(), lost(), stopped, { ...stopped }), ['disconnected', 'stopped']);
  assert.deepEqual(judgeMove(lost({ from: 17_000, to: 17_100 })), ['disconnected']);
});

test('through HAProxy, a requested move may close a connection three times', () => {
  const cut = (): Harm => lost({ victim: 'subscriber', route: 'HAProxy' });
  const missed = { ...gone('missed message', 'subscriber'), route: 'HAProxy' };
  assert.deepEqual(judgeMove(cut(), cut(), cut(), missed), []);
  assert.deepEqual(judgeMove(cut(), cut(), cut(), cut()), ['disconnected']);
  assert.deepEqual(judgeMove(missed), ['missed message']);
  assert.deepEqual(judgeMove(cut(), { ...missed, route: 'Sentinel' }), ['missed message']);
  assert.deepEqual(judgeMove(error('READONLY', 15_000, { route: 'HAProxy' })), []);
});

test('a requested move may disconnect a subscriber once, which then misses messages', () => {
  const cut = (): Harm => lost({ victim: 'subscriber' });
  assert.deepEqual(judgeMove(cut(), gone('missed message', 'subscriber')), []);
  assert.deepEqual(judgeMove(cut(), cut()), ['disconnected']);
});

test('a requested move may cost nothing else', () => {
  const harms = [
    gone('missed message', 'subscriber'),
    gone('lost write', 'bookkeeper'),
    lost({ victim: 'bot', cause: 'killed' }),
    ...['READONLY', 'NOREPLICAS', 'WRONGPASS', 'no primary named'].map((cause) => error(cause)),
  ];
  for (const harm of harms) assert.deepEqual(judgeMove(harm), [harm.cause]);
});
