import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Ownership } from '../../../../controller/loop/pass/ownership.ts';
import type { ControllerConnection } from '../../../../controller/ports/presence.ts';

const other = (rank: ControllerConnection['rank'], idleSeconds = 0): ControllerConnection[] => [
  { group: 'g', address: 'other:1', rank, idleSeconds },
];

function setUp(wasWaiting = false) {
  const state = { now: 0, touches: 0, listed: [] as ControllerConnection[] | undefined };
  const due = new Map<() => void, number>();
  const after = (ms: number, call: () => void) => {
    due.set(call, state.now + ms);
    return () => void due.delete(call);
  };
  const ownership = new Ownership({ now: () => state.now, after }, { probeMs: 1_000, wasWaiting });
  const list = async () => state.listed;
  const nodes = [{ name: 'a', presence: { list, peek: list, touch: async () => ++state.touches > 0 } }];
  const tick = async (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) {
      state.now += 1_000;
      for (const [call, at] of due) if (at <= state.now && due.delete(call)) call();
      await turn();
    }
  };
  /** Runs one pass a second while the server lists these connections. Returns whether the last one may act. */
  const run = async (seconds: number, listed: ControllerConnection[] | undefined) => {
    state.listed = listed;
    let mayAct = false;
    for (let second = 0; second < seconds; second += 1) {
      await tick(1);
      await ownership.poll(nodes);
      mayAct = !ownership.isWaiting && (await ownership.mayAct(nodes));
    }
    return mayAct;
  };
  return { state, ownership, tick, run };
}

test("a vanished predecessor's connection delays the start only until it expires, and is not reported", async () => {
  const { run, ownership } = setUp();
  for (const idle of [0, 1, 2, 3, 4]) assert.equal(await run(1, other('older', idle)), false);
  assert.equal(ownership.rival, undefined);
  assert.equal(await run(1, other('older', 5)), true);
});

test('a waiting controller outwaits a restart of the owner and an outage of every server', async () => {
  const { run, ownership } = setUp();
  await run(9, other('older'));
  assert.equal(ownership.rival?.address, 'other:1');
  assert.equal(await run(9, []), false);
  assert.equal(await run(60, undefined), false);
  assert.equal(await run(9, []), false);
  assert.equal(await run(1, []), true);
});

test('the owner ignores a newcomer, unless that one never gives way', async () => {
  const { run } = setUp();
  await run(1, []);
  assert.equal(await run(15, other('newer')), true);
  assert.equal(await run(20, other('newer')), false);
});

test('a controller that was frozen gives way to its successor', async () => {
  const { run, state } = setUp();
  await run(1, []);
  state.now += 5_000;
  assert.equal(await run(1, other('newer')), false);
});

test('a new controller does not act before a server has listed its clients', async () => {
  const { run } = setUp();
  assert.equal(await run(2, undefined), false);
  assert.equal(await run(1, []), true);
});

test('a long action does not cost the ownership', async () => {
  const { run, tick, state } = setUp();
  await run(1, []);
  await tick(30);
  assert.equal(state.touches, 10);
  assert.equal(await run(1, other('newer')), true);
});

test('after a restart, a group that was waiting lets the other one go first', async () => {
  const { run } = setUp(true);
  assert.equal(await run(2, []), false);
  assert.equal(await run(1, []), true);
});
