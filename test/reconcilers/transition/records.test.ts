import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeChange, outageDowntime } from '../../../reconcilers/report/change-lines.ts';
import { demote, endProcess, startProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites, settledGroup } from '../../support/world/sim-steps.ts';

const moves = ({ status }: SimGroup): string[] =>
  (status.history ?? []).map(({ kind, from = '', to }) => `${kind} ${from}>${to}`).toReversed();

const notified = ({ status }: SimGroup): string[] =>
  (status.notices?.outbox ?? []).filter(({ kind }) => kind === 'PrimaryChanged').map(({ title }) => title);

async function inUse(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  group.edit({ notify: [{ slack: { urlFrom: { env: 'URL' } } }] });
  await runWithWrites(group, 3_000);
  await runLoop(group, 3);
  return group;
}

test('a split brain that is settled against the recorded primary is in the history, and is notified', async () => {
  const group = await inUse();
  const { world } = group;
  const [a, b] = [world.get('a'), world.get('b')];
  endProcess(a, 'stopped', world.now);
  world.promote(b);
  world.write();
  startProcess(a, world.now);
  group.annotations = { 'understudy.dev/accept-data-of': `b@${group.status.epoch}` };
  await runLoop(group, 20);
  assert.deepEqual([group.status.currentPrimary, moves(group)], ['b', ['Adoption a>b']]);
  assert.match(notified(group).join(), /b is primary now, because its data was accepted/);
});

test('a failover stays in the history when its new primary dies before it is complete', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  const { world } = group;
  await runWithWrites(group, 3_000);
  endProcess(world.get('a'), 'crashed', world.now);
  const { meddling } = group;
  meddling.between = (command, node) => {
    if (/rewrite|persist/i.test(command)) meddling.unknowns.push({ node, applied: false });
  };
  for (let pass = 0; pass < 100 && group.status.currentPrimary === 'a'; pass += 1)
    await runLoop(group, 0.001);
  assert.deepEqual([group.status.currentPrimary, group.status.transition?.to], ['b', 'b']);
  meddling.between = () => undefined;
  endProcess(world.get('b'), 'crashed', world.now);
  await runLoop(group, 20);
  assert.deepEqual(moves(group), ['Failover a>b', 'Failover b>c']);
});

test('a primary that restarts as a replica of an absent standby has had no failover', async () => {
  const group = await inUse();
  const { world } = group;
  const a = world.get('a');
  group.edit({ failover: { ...group.spec.failover, fencing: 'BestEffort' } });
  await runLoop(group, 3);
  world.power('b', false);
  endProcess(a, 'stopped', world.now);
  a.savedRole = { role: 'replica', of: 'b' };
  startProcess(a, world.now);
  await runLoop(group, 60);
  assert.deepEqual([a.role, moves(group)], ['primary', ['Adoption >a']]);
});

test('no downtime is reported when the standby was promoted by hand before the primary stopped', async () => {
  const group = await inUse();
  const { world } = group;
  world.promote(world.get('b'));
  endProcess(world.get('a'), 'stopped', world.now);
  await runWithWrites(group, 10_000);
  const { currentPrimary, lastTransition } = group.status;
  assert.ok(currentPrimary === 'b' && lastTransition !== undefined);
  const texts = [...describeChange(lastTransition).downtime, ...outageDowntime(group.status)];
  assert.doesNotMatch(texts.join(), /no writes/);
});

test('the downtime of writes ends with a promotion by hand, not when the controller adopts it', async () => {
  const group = await inUse();
  const { world } = group;
  endProcess(world.get('a'), 'stopped', world.now);
  await runLoop(group, 2);
  world.promote(world.get('b'));
  await runLoop(group, 10);
  assert.equal(group.status.currentPrimary, 'b');
  assert.match(outageDowntime(group.status).join(), /no writes for 2(\.\d+)? s/);
});

test('a promotion by hand soon after a failover does not continue the outage of that failover', async () => {
  const group = await inUse();
  const { world } = group;
  endProcess(world.get('a'), 'crashed', world.now);
  await runLoop(group, 12);
  assert.deepEqual([moves(group), world.get('a').role], [['Failover a>b'], 'replica']);
  const { endTime } = group.status.outage ?? {};
  assert.ok(endTime !== undefined);
  world.promote(world.get('a'));
  demote(world.get('b'), 'a');
  await runLoop(group, 5);
  const { lastTransition, outage } = group.status;
  assert.equal(lastTransition?.cause, 'PromotedByHand');
  assert.ok(outage !== undefined && outage.startTime > endTime, JSON.stringify(outage));
  assert.equal(outage.relapsed, undefined);
});

test('the time after the last probe is not worded as the size of a counted loss', () => {
  const time = '2026-12-24T12:00:00Z';
  const change = {
    from: 'a',
    to: 'b',
    epoch: 2,
    cause: 'PrimaryProcessDead',
    startTime: time,
    completionTime: time,
  };
  const loss = {
    lostBytes: 1_562_929,
    lostBytesExact: false,
    lostBytesKnown: true,
    unreplicatedSeconds: 0.8,
  };
  assert.deepEqual(describeChange({ kind: 'Failover', ...change, ...loss }).losses, [
    'at least 1,562,929 bytes of writes lost',
    "the old primary's last 0.8 s of writes may be missing too",
  ]);
});
