import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess } from '../support/node/server.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { settledGroup } from '../support/world/sim-steps.ts';

test('a controller without a record leaves the primary where a failover left it, until spec.primary is edited', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  // The group's file comes from Git, where nobody wrote down the switchover, and the record is gone.
  group.edit({ primary: 'a' });
  group.status = {};
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
  const asRequested = group.status.conditions?.find(({ type }) => type === 'PrimaryAsRequested');
  assert.equal(asRequested?.status, 'False');
  group.edit({ primary: 'c' });
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'c');
});

test('a crashed Redis is started again under an old backup of the record, though its host has seen newer epochs (seed 10171)', async () => {
  const group = await settledGroup(['a', 'b']);
  for (const name of ['a', 'b']) {
    group.world.host(name).epoch = 12;
    endProcess(group.world.get(name), 'crashed', group.world.now);
  }
  group.restart();
  await group.settle(20);
  assert.equal(group.condition('PrimaryAvailable')?.status, 'True');
});

test('an answer that chose the first primary does not choose one again after the record is lost (simulator, seed 30199)', async () => {
  const group = new SimGroup(['a', 'b']);
  group.annotations = { 'understudy.dev/accept-data-of': 'a@0' };
  assert.ok(await group.settle());
  group.edit({ primary: 'b' });
  assert.ok(await group.settle());
  // b is primary, and nobody can ask it.
  for (const witness of ['@', '@host']) group.world.cut(witness, 'b', true);
  group.status = {};
  group.restart();
  await group.pass();
  group.world.advance(1_000);
  await group.pass();
  assert.equal(group.status.currentPrimary, undefined);
  assert.equal(group.condition('Ready')?.reason, 'NoPrimaryKnown');
  const { epoch = 0 } = group.status;
  assert.ok(epoch > 0, 'the same answer would count');
  group.annotations = { 'understudy.dev/accept-data-of': `a@${epoch}` };
  for (let pass = 0; pass < 5; pass += 1) {
    await group.pass();
    group.world.advance(1_000);
  }
  assert.equal(group.status.currentPrimary, 'a');
});
