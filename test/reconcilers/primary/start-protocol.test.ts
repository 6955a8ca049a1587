import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptDataOfAnnotation } from '../../../crd/annotations.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { afterTakeOver } from '../../support/node/start-hook.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites } from '../../support/world/sim-steps.ts';

/** A group without a write fence, whose clients have written. */
async function written({ appendOnly = false, hasHook = true } = {}) {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  for (const server of world.servers.values())
    Object.assign(server, { appendOnly, hook: hasHook ? { journal: [] } : undefined });
  assert.ok(await group.settle());
  await runWithWrites(group, 3_000);
  return { group, world, a: world.get('a'), b: world.get('b') };
}

function assertNothingLost({ world, status, preserved }: SimGroup, mostSnapshots = 0): void {
  assert.deepEqual(world.writesOn(status.currentPrimary ?? ''), [...world.acknowledged]);
  assert.deepEqual(status.history?.filter(({ lostBytes }) => lostBytes) ?? [], []);
  assert.ok(preserved.length <= mostSnapshots, `${preserved.length} snapshots`);
}

for (const appendOnly of [false, true]) {
  const files = appendOnly ? 'an AOF' : 'an RDB';

  for (const name of ['a', 'b'])
    for (const end of ['stopped', 'crashed'] as const)
      test(`under writes, ${name} restarts from ${files} after it ${end}, with no loss and no warning`, async () => {
        const { group, world } = await written({ appendOnly });
        const server = world.get(name);
        server.snapshot = server.data;
        world.write();
        world.advance(1);
        endProcess(server, end, world.now);
        if (end === 'stopped') startProcess(server, world.now);
        await runWithWrites(group, 15_000);
        assert.ok(await group.settle());
        assertNothingLost(group, appendOnly && end === 'crashed' ? 1 : 0);
        const snapshots = group.status.findings?.filter(({ reason }) => reason === 'DataPreserved') ?? [];
        assert.ok(snapshots.every(({ severity }) => severity === 'info'));
      });

  for (const hasHook of [false, true]) {
    const node = `${files} and ${hasHook ? 'the' : 'no'} start hook`;

    /** The primary and the controller lose power, and the standby is promoted by hand. */
    async function takenOver() {
      const { group, world, a, b } = await written({ appendOnly, hasHook });
      a.snapshot = a.data;
      world.power('a', false);
      group.restart();
      world.promote(b);
      afterTakeOver(b);
      world.write();
      return { group, world, a, b };
    }

    test(`with ${node}, a standby that was taken over keeps its writes when the rest returns`, async () => {
      const { group, world, b } = await takenOver();
      if (hasHook) {
        b.snapshot = b.data;
        endProcess(b, 'crashed', world.now);
        startProcess(b, world.now);
      }
      world.power('a', true);
      assert.ok(await group.settle());
      assert.deepEqual(
        [group.status.currentPrimary, group.status.lastTransition?.cause],
        ['b', 'PromotedByHand'],
      );
      assertNothingLost(group, appendOnly ? 1 : 0);
    });

    for (const chosen of ['a', 'b'])
      test(`with ${node}, one of two nodes that both have written is closed until ${chosen} is chosen`, async () => {
        const { group, world, a, b } = await takenOver();
        world.cut('a', 'b', true);
        world.power('a', true);
        world.advance(5_000);
        world.write();
        world.cut('a', 'b', false);
        await runLoop(group, 30);
        assert.equal(group.condition('Ready')?.reason, 'SplitBrainUndecided');
        assert.deepEqual([takesWrites(a, world.now), takesWrites(b, world.now)], [false, true]);
        group.annotations = { 'understudy.dev/accept-data-of': `${chosen}@${group.status.epoch}` };
        assert.ok(await group.settle());
        assert.equal(group.status.currentPrimary, chosen);
        assert.deepEqual(new Set([...world.writesOn(chosen), ...group.preserved.flat()]), world.acknowledged);
      });
  }
}

test('a replaced primary is assigned while it is down, and stays closed when it starts in isolation', async () => {
  const { group, world, a } = await written();
  group.leaveCrashedRedisDown();
  endProcess(a, 'crashed', world.now);
  await runLoop(group, 5);
  world.cut('a', 'b', true);
  startProcess(a, world.now);
  world.advance(60_000);
  assert.equal(takesWrites(a, world.now), false);
});

test('keys that expire on a closed old primary cause neither a loss nor a snapshot', async () => {
  const { group, world, a } = await written();
  group.leaveCrashedRedisDown();
  a.snapshot = a.data;
  endProcess(a, 'crashed', world.now);
  await runLoop(group, 5);
  startProcess(a, world.now);
  const expire = () => {
    if (a.role === 'primary') a.data = { ...a.data, offset: a.data.offset + 33 };
  };
  expire();
  group.meddling.between = expire;
  assert.ok(await group.settle());
  assertNothingLost(group);
});

test('a crashed primary is started when its guarded replica cannot take over', async () => {
  const { group, world, a, b } = await written();
  a.snapshot = a.data;
  endProcess(b, 'stopped', world.now);
  endProcess(a, 'crashed', world.now);
  startProcess(b, world.now);
  group.restart();
  assert.ok(await group.settle());
  assertNothingLost(group);
});

test('a primary that has restarted cleanly does not wait for a standby that is away', async () => {
  const { group, world, a, b } = await written({ appendOnly: true });
  for (const server of [a, b]) endProcess(server, 'stopped', world.now);
  group.restart();
  startProcess(a, world.now);
  await group.pass();
  assert.ok(takesWrites(a, world.now));
});

test('two servers that have never been a group both stay open while the operator is asked', async () => {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  world.write();
  await runLoop(group, 5);
  assert.equal(group.condition('Ready')?.reason, 'SplitBrainUndecided');
  assert.ok([...world.servers.values()].every((server) => takesWrites(server, world.now)));
});

test('a paused controller opens a primary that was promoted by hand and has restarted', async () => {
  const { group, world, a, b } = await written();
  group.edit({ paused: true });
  await runLoop(group, 2);
  endProcess(a, 'stopped', world.now);
  world.promote(b);
  afterTakeOver(b);
  endProcess(b, 'stopped', world.now);
  startProcess(b, world.now);
  await runLoop(group, 2);
  assert.ok(takesWrites(b, world.now));
});

test('without the start hook, writes after the last probe that are in the AOF are not reported as lost', async () => {
  const { group, world, a } = await written({ appendOnly: true, hasHook: false });
  world.write();
  world.advance(1);
  endProcess(a, 'stopped', world.now);
  await group.pass();
  startProcess(a, world.now);
  await runWithWrites(group, 10_000);
  assertNothingLost(group, 1);
});

test('a rescue by a replica with an older file counts its loss from the position in status', async () => {
  const { group, world, a, b } = await written();
  const saved = b.data;
  await runWithWrites(group, 3_000);
  group.exit();
  const lostBytes = (group.status.primaryLastSeen?.offset ?? 0) - saved.offset;
  assert.ok(lostBytes > 0);
  for (const server of [a, b]) endProcess(server, 'crashed', world.now);
  [a.snapshot, b.snapshot] = [emptyData('a-empty'), saved];
  for (const server of [a, b]) startProcess(server, world.now);
  await runLoop(group, 20);
  const { lastTransition: last } = group.status;
  assert.deepEqual([last?.kind, last?.to, last?.lostBytes], ['Failover', 'b', lostBytes]);
});

test('accepting the AOF of a standby that has everything reports no loss', async () => {
  const { group, world, a, b } = await written({ appendOnly: true, hasHook: false });
  await runLoop(group, 2);
  group.exit();
  endProcess(a, 'stopped', world.now);
  endProcess(b, 'crashed', world.now);
  startProcess(b, world.now);
  await runLoop(group, 60);
  group.annotations = { [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
  await runLoop(group, 10);
  assert.equal(group.status.currentPrimary, 'b');
  assertNothingLost(group);
});

/** Both nodes restart cleanly, the standby last, and its host has not noted that start yet. */
async function withLateJournal() {
  const { group, world, a, b } = await written({ appendOnly: true });
  endProcess(b, 'stopped', world.now);
  await runWithWrites(group, 2_000);
  endProcess(a, 'stopped', world.now);
  startProcess(a, world.now);
  await runLoop(group, 1);
  startProcess(b, world.now);
  const hook = b.hook ?? assert.fail();
  const { journal } = hook;
  hook.journal = journal.slice(0, -1);
  return { group, world, a, b, noteStart: () => Object.assign(hook, { journal }) };
}

test('a standby whose busy host notes its clean start late needs no snapshot, and no write waits', async () => {
  const { group, world, a, noteStart } = await withLateJournal();
  await runLoop(group, 9);
  assert.ok(takesWrites(a, world.now));
  noteStart();
  assert.ok(await group.settle());
  assertNothingLost(group);
});

test('a standby whose host never notes its start still gets its resync', async () => {
  const { group, world } = await withLateJournal();
  await runLoop(group, 25);
  assert.deepEqual(world.writesOn('b'), [...world.acknowledged]);
});

test('a pause keeps a primary closed that has restarted without data which its replica has', async () => {
  const { group, world, a } = await written();
  group.edit({ paused: true });
  await runLoop(group, 2);
  endProcess(a, 'crashed', world.now);
  startProcess(a, world.now);
  await runLoop(group, 30, { afterPass: () => assert.ok(!takesWrites(a, world.now), 'a accepts writes') });
  group.edit({ paused: false });
  assert.ok(await group.settle());
  assert.deepEqual(world.writesOn('b'), [...world.acknowledged]);
});
