import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action } from '../../../reconcilers/action.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const bot = 'bot-a.service';

const nameOf = (action: Action) => (action.kind === 'preserve' ? action.step : action.kind);

/** Runs a pass every 100 ms, with `undo` before each. Returns the times at which an action of this kind was done. */
async function timesOf(group: SimGroup, kind: string, seconds: number, undo = () => {}): Promise<number[]> {
  const times: number[] = [];
  for (let pass = 0; pass < seconds * 10; pass += 1) {
    undo();
    await group.pass();
    for (const event of group.events)
      if (event.kind === 'acted' && nameOf(event.action) === kind && event.outcome.kind === 'done')
        times.push(group.world.now);
    group.world.advance(100);
  }
  return times;
}

const longestGap = (times: number[]) =>
  Math.max(...times.slice(1).map((at, before) => at - (times[before] ?? 0)));

const ineffective = ({ status }: SimGroup) =>
  (status.findings ?? [])
    .filter(({ reason }) => reason === 'ActionIneffective')
    .map(({ subject }) => subject);

const turnGuardOff = (group: SimGroup) => () => {
  const b = group.world.get('b');
  b.guard = b.guard && { ...b.guard, isOn: false };
};

test('an action that is always undone is repeated ever more rarely and reported, until it lasts', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const times = await timesOf(group, 'setGuard', 120, turnGuardOff(group));
  assert.ok(times.length > 10 && times.length < 25, `${times.length} times`);
  assert.ok(longestGap(times) <= 30_100);
  assert.deepEqual(ineffective(group), ['b/setGuard']);
  const finding = group.status.findings?.find(({ reason }) => reason === 'ActionIneffective');
  assert.match(finding?.message ?? '', /turn the resync guard on.*script.*redis-cli -h b CLIENT LIST$/);

  await timesOf(group, 'setGuard', 40);
  assert.equal(group.world.get('b').guard?.isOn, true);
  assert.deepEqual(ineffective(group), []);
});

for (const saveMs of [150, 8_000])
  test(`snapshots of ${saveMs} ms that never count as preserved back off, and the node keeps its data`, async () => {
    const group = await settledGroup(['a', 'b'], 15);
    const { world } = group;
    const b = world.get('b');
    world.promote(b);
    b.data = world.withWrite(b.data);
    const own = world.acknowledged.size;
    b.saveMs = saveMs;
    // Each probe shows one more write than the snapshot in progress has.
    const outgrow = () => {
      b.data = { ...b.data, offset: b.data.offset + 1 };
    };
    const times = await timesOf(group, 'save', 300, outgrow);
    assert.ok(times.length < 30, `${times.length} times`);
    assert.deepEqual(ineffective(group), ['b/preserve']);
    assert.ok(world.writesIn(b.data).includes(own));
  });

test('a program that keeps being started on the standby is still stopped every second', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const times = await timesOf(group, 'stopUnits', 60, () => group.world.startUnit('b', bot));
  assert.ok(times.length < 80, `${times.length} times`);
  assert.ok(longestGap(times) <= 1_100);
  assert.deepEqual(ineffective(group), ['b/stopUnits']);
});

test('an action in backoff does not delay a failover', async () => {
  const delays = [];
  for (const seconds of [0, 70]) {
    const group = await settledGroup(['a', 'b'], 15);
    await timesOf(group, 'setGuard', seconds, turnGuardOff(group));
    const crashedAt = group.world.now;
    endProcess(group.world.get('a'), 'crashed', crashedAt);
    const [promotedAt = Number.NaN] = await timesOf(group, 'promote', 10);
    delays.push(Math.round(promotedAt - crashedAt));
  }
  assert.ok(Number.isFinite(delays[0]));
  assert.equal(delays[1], delays[0]);
});

test('an action that is needed again now and then is neither delayed nor reported', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  for (let round = 0; round < 15; round += 1) {
    const changedAt = group.world.now;
    turnGuardOff(group)();
    assert.equal((await timesOf(group, 'setGuard', 7))[0], changedAt);
  }
  assert.deepEqual(ineffective(group), []);
});

test('a standby that keeps restarting is repaired at once each time', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const b = group.world.get('b');
  for (let round = 0; round < 15; round += 1) {
    endProcess(b, 'crashed', group.world.now);
    startProcess(b, group.world.now);
    turnGuardOff(group)();
    assert.notEqual((await timesOf(group, 'setGuard', 1)).length, 0);
  }
  assert.deepEqual(ineffective(group), []);
});
