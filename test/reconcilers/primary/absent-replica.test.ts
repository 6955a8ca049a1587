import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forceAnnotation } from '../../../crd/annotations.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

const crash = ({ world }: SimGroup, name = 'a'): void => endProcess(world.get(name), 'crashed', world.now);
const promoted = ({ world }: SimGroup): string | undefined =>
  ['b', 'c'].find((name) => world.get(name).role === 'primary');

/** b has the first write, only c has the second, and c then stalls. */
async function stalledGroup(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b', 'c']);
  const { world } = group;
  world.write();
  await runLoop(group, 2);
  world.get('b').lagging = true;
  world.write();
  world.advance(10);
  world.hang('c');
  return group;
}

for (const isControllerNew of [false, true])
  test(`${isControllerNew ? 'a new' : 'the'} controller waits by default for a stalled replica that is ahead`, async () => {
    const group = await stalledGroup();
    crash(group);
    if (isControllerNew) group.restart();
    await runLoop(group, 6);
    assert.equal(group.condition('Ready')?.reason, 'WaitingForReplica');
    group.world.wake('c');
    await runLoop(group, 4);
    assert.deepEqual([promoted(group), group.world.writesOn('c')], ['c', [1, 2]]);
  });

test('the failover goes on if that replica stays away', async () => {
  const group = await stalledGroup();
  crash(group);
  await runLoop(group, 12);
  assert.equal(promoted(group), 'b');
});

test('if the primary restarts without its data, the replica with the most is waited for too', async () => {
  const group = await stalledGroup();
  crash(group);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 6);
  assert.deepEqual([promoted(group), takesWrites(group.world.get('a'), group.world.now)], [undefined, false]);
  group.world.wake('c');
  await runLoop(group, 4);
  assert.deepEqual([promoted(group), group.world.writesOn('c')], ['c', [1, 2]]);
});

test('a replica that restarts from its AOF with the most data replaces a primary that is back empty', async () => {
  const group = new SimGroup(['a', 'b', 'c']);
  const { world } = group;
  world.get('c').appendOnly = true;
  assert.ok(await group.settle());
  world.write();
  await runLoop(group, 2);
  world.get('b').lagging = true;
  world.write();
  await runLoop(group, 2);
  for (const name of ['a', 'c']) crash(group, name);
  for (const name of ['a', 'c']) startProcess(world.get(name), world.now);
  await runLoop(group, 6);
  assert.deepEqual([promoted(group), world.writesOn('c')], ['c', [1, 2]]);
});

const needless: readonly (readonly [string, (group: SimGroup) => Promise<void> | void])[] = [
  [
    'has long been unreachable',
    async (group) => {
      group.world.hang('c');
      await runLoop(group, 8);
    },
  ],
  [
    'was unreachable before the controller restarted',
    async (group) => {
      group.world.hang('c');
      await runLoop(group, 8);
      group.restart();
    },
  ],
  ['crashes together with the primary', (group) => crash(group, 'c')],
  [
    'is never promoted',
    async (group) => {
      group.world.get('c').config['replica-priority'] = '0';
      await runLoop(group, 2);
      group.world.hang('c');
    },
  ],
];

for (const [what, prepare] of needless)
  test(`a failover does not wait for a replica that ${what}`, async () => {
    const group = await settledGroup(['a', 'b', 'c']);
    await prepare(group);
    group.world.write();
    group.world.advance(10);
    crash(group);
    await runLoop(group, 2);
    assert.equal(promoted(group), 'b');
  });

test('a replica that only the controller has lost is waited for, however long ago that was', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  group.world.cut('@', 'c', true);
  await runLoop(group, 30);
  crash(group);
  await runLoop(group, 2);
  assert.equal(group.condition('Ready')?.reason, 'WaitingForReplica');
});

test('a request that has waited for switchover.window skips the wait for a replica only with --force', async () => {
  const group = await stalledGroup();
  const hour = (ahead: number): string => isoTime(group.world.now + ahead * 3_600_000).slice(11, 16);
  group.edit({
    primary: 'b',
    switchover: { ...group.spec.switchover, window: { from: hour(2), to: hour(3) } },
  });
  crash(group);
  await runLoop(group, 6);
  assert.equal(promoted(group), undefined);
  assert.match(group.condition('Ready')?.message ?? '', /run: understudy switchover b --force$/);
  group.annotations = { [forceAnnotation]: isoTime(group.world.now) };
  await runLoop(group, 2);
  assert.equal(promoted(group), 'b');
});
