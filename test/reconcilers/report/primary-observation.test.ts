import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withMemory } from '../../../reconcilers/facts/derive.ts';
import { noteProbe } from '../../../reconcilers/note-probe.ts';
import {
  isObservationDue,
  primaryObservation,
  statusAtExit,
} from '../../../reconcilers/report/primary-observation.ts';
import { runLoop, runWithWrites, settledGroup } from '../../support/world/sim-steps.ts';
import { bytesPerWrite } from '../../support/world/world.ts';
import { alone, seconds } from '../alone.ts';
import { ago, groupOf, primaryView } from '../group-of.ts';

test('while no replica is in sync, where the primary stands is written ever less often, and not at all when it rests', async () => {
  const group = await alone();
  const often = await seconds(group, 60, 1);
  assert.ok(often >= 3 && often <= 6, String(often));
  const rarely = await seconds(group, 600, 1);
  assert.ok(rarely >= 2 && rarely <= 5, String(rarely));
  const hourly = await seconds(group, 6 * 3600, 1);
  assert.ok(hourly >= 5 && hourly <= 10, String(hourly));
  assert.equal(await seconds(group, 2 * 3600), 1);
  assert.equal(await seconds(group, 2 * 3600), 0);
});

test('the last write seen of a hung primary is reported as lost, even by the next controller', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { world } = group;
  await runLoop(group, 15);
  await runWithWrites(group, 5_000);
  const replicated = world.get('b').data;
  world.write();
  await group.pass();
  world.hang('a');
  world.get('b').data = replicated;
  await runLoop(group, 3);
  assert.equal(group.status.transition, undefined);
  group.restart();
  await runLoop(group, 50);
  assert.equal(group.status.currentPrimary, 'b');
  assert.equal(group.status.lastTransition?.lostBytes, bytesPerWrite);
});

test('status gets no size of an AOF that a rewrite is about to replace, but memory keeps it', () => {
  const sizes = (isAofRewriting: boolean) => {
    const redis = primaryView({ offset: 9_000, aofBytes: 40, isAofRewriting });
    const primaryLastSeen = { replicationId: redis.replicationId, offset: 1, keys: 1, time: ago(30) };
    const before = groupOf({ status: { primaryLastSeen }, nodes: { ct100: { redis } } });
    const group = withMemory(before, noteProbe(before));
    const records = [
      group.memory.nodes.ct100?.lastSeen,
      primaryObservation(group, 'ct100').primaryLastSeen,
      statusAtExit(group.status, group.memory)?.primaryLastSeen,
    ];
    assert.ok(records.every((record) => record?.offset === 9_000));
    return records.map((record) => record?.aofBytes);
  };
  assert.deepEqual(sizes(false), [40, 40, 40]);
  assert.deepEqual(sizes(true), [40, undefined, undefined]);
});

test('status is written once when the size of the AOF becomes known, and not for its growth or a rewrite', () => {
  const withSize = (aofBytes?: number) => ({
    primaryLastSeen: { replicationId: 'id-1', offset: 1, keys: 1, aofBytes, time: ago(1) },
  });
  const isDue = (before?: number, after?: number) =>
    isObservationDue(withSize(before), withSize(after), groupOf().wall);
  assert.deepEqual(
    [isDue(undefined, 0), isDue(0, 90), isDue(90, undefined), isDue()],
    [true, false, false, false],
  );
});

test('the rewrite of either AOF is written to status, and their growth is not', () => {
  const statusWith = (offset: number, aofBytes: number, replicaBytes: number) => {
    const file = { node: 'ct101', runId: 'run', offset, aofBytes: replicaBytes, aofBaseBytes: 0 };
    const seen = { replicationId: 'id-1', offset, aofBytes, replicaFiles: [file], time: ago(0) };
    return { primaryLastSeen: seen };
  };
  const { wall } = groupOf({});
  const isDue = (aofBytes: number, replicaBytes: number): boolean =>
    isObservationDue(statusWith(1_000, 5_000, 3_000), statusWith(9_900, aofBytes, replicaBytes), wall);
  assert.deepEqual([isDue(13_000, 11_000), isDue(13_000, 11_023)], [false, false]);
  assert.deepEqual([isDue(4_000, 11_000), isDue(6_000, 11_000), isDue(13_000, 4_000)], [true, true, true]);
});
