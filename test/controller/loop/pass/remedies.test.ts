import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import type { SimGroup } from '../../../support/world/sim-group.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

const done = (group: SimGroup): string[] =>
  group.events.flatMap((event) => (event.kind === 'acted' ? [event.action.kind] : []));

async function ready(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  group.world.write();
  assert.ok(await group.settle());
  return group;
}

test('a primary that crashes while its standby is in maintenance is started again', async () => {
  const group = await ready();
  endProcess(group.world.get('b'), 'stopped', group.world.now);
  assert.equal(await group.settle(10), false);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  for (let pass = 0; pass < 5 && group.world.get('a').process !== 'running'; pass += 1) {
    await group.pass();
    group.world.advance(1000);
  }
  assert.equal(group.world.get('a').process, 'running');
});

test('a Redis that an operator stopped is left alone, and status names the command that starts it', async () => {
  const group = await ready();
  for (const name of ['b', 'a']) endProcess(group.world.get(name), 'stopped', group.world.now);
  for (let pass = 0; pass < 10; pass += 1) {
    await group.pass();
    assert.ok(!done(group).includes('startRedis'));
    group.world.advance(1000);
  }
  assert.match(group.condition('Ready')?.message ?? '', /run: rm \S+redis-server\.service\.record$/);
});

test('a snapshot is not started over a replica that may be out of sight only', async () => {
  const group = await ready();
  group.world.cut('@', 'b', true);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  for (let pass = 0; pass < 10; pass += 1) {
    await group.pass();
    assert.ok(!done(group).includes('startRedis'));
    group.world.advance(1000);
  }
  group.world.cut('@', 'b', false);
  assert.ok((await group.settle()) === false || group.status.currentPrimary === 'b');
  startProcess(group.world.get('a'), group.world.now);
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
});

test('when both have crashed, the last primary is started before its standby', async () => {
  const group = await ready();
  for (const name of ['b', 'a']) endProcess(group.world.get(name), 'crashed', group.world.now);
  for (let pass = 0; pass < 10 && !done(group).includes('startRedis'); pass += 1) {
    await group.pass();
    group.world.advance(1000);
  }
  const [first] = group.events.flatMap((event) =>
    event.kind === 'acted' && event.action.kind === 'startRedis' ? [event.action.node] : [],
  );
  assert.equal(first, 'a');
});

test('a Redis that a fence of ours stopped is started again when its standby dies, too', async () => {
  const group = await ready();
  for (const name of ['b', 'a']) endProcess(group.world.get(name), 'stopped', group.world.now);
  for (let pass = 0; pass < 10; pass += 1) {
    await group.pass();
    group.world.advance(1000);
  }
  const seen = await group.situation();
  const started = (stoppedRedis: string[]) =>
    reconcile({ ...seen, status: { ...seen.status, stoppedRedis } }).actions.flatMap((action) =>
      action.kind === 'startRedis' ? [action.node] : [],
    );
  assert.deepEqual(started([]), []);
  assert.deepEqual(started(['a']), ['a']);
});
