// What a paused group does, and which restarted primary it opens. With the start hook, a primary starts closed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pauseAnnotation } from '../../../crd/annotations.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

async function pausedGroup(names = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  for (const server of group.world.servers.values()) server.hook = { journal: [] };
  assert.ok(await group.settle());
  for (let write = 0; write < 50; write += 1) group.world.write();
  await runLoop(group, 2);
  group.edit({ paused: true });
  await runLoop(group, 2);
  return group;
}

function restartEmpty({ world }: SimGroup, name: string): void {
  const server = world.get(name);
  endProcess(server, 'crashed', world.now);
  server.snapshot = emptyData(`${name}-empty`);
  startProcess(server, world.now);
}

const stop = ({ world }: SimGroup, name: string): void => endProcess(world.get(name), 'stopped', world.now);

const isOpen = ({ world }: SimGroup, name: string): boolean => takesWrites(world.get(name), world.now);

const staysClosed = (group: SimGroup, name: string, seconds: number) =>
  runLoop(group, seconds, { afterPass: () => assert.equal(isOpen(group, name), false) });

for (const isControllerKilled of [false, true])
  test(`an emptied primary stays closed once its standby stops${isControllerKilled ? ', also under a new controller' : ''}`, async () => {
    const group = await pausedGroup();
    const { world } = group;
    const writes = world.writesOn('b');
    restartEmpty(group, 'a');
    await staysClosed(group, 'a', 6);
    stop(group, 'b');
    if (isControllerKilled) group.restart();
    await staysClosed(group, 'a', 60);
    startProcess(world.get('b'), world.now);
    await staysClosed(group, 'a', 10);
    group.edit({ paused: false });
    assert.ok(await group.settle());
    assert.deepEqual([world.writesOn('a'), world.writesOn('b')], [writes, writes]);
  });

test('an emptied primary stays closed if its standby was stopped first', async () => {
  const group = await pausedGroup();
  stop(group, 'b');
  await runLoop(group, 5);
  restartEmpty(group, 'a');
  await staysClosed(group, 'a', 60);
});

test('an emptied primary stays closed beside a standby that may not be promoted', async () => {
  const group = await pausedGroup();
  group.world.get('b').config['replica-priority'] = '0';
  restartEmpty(group, 'a');
  await staysClosed(group, 'a', 20);
});

test('an emptied primary that was promoted by hand stays closed once its standby stops', async () => {
  const group = await pausedGroup();
  const { world } = group;
  world.promote(world.get('b'));
  world.follow(world.get('a'), 'b');
  await runLoop(group, 3);
  world.write();
  await runLoop(group, 3);
  world.get('a').savedRole = { role: 'replica', of: 'b' };
  world.get('b').savedRole = { role: 'primary', of: undefined };
  restartEmpty(group, 'b');
  await staysClosed(group, 'b', 6);
  stop(group, 'a');
  group.restart();
  await staysClosed(group, 'b', 60);
  startProcess(world.get('a'), world.now);
  group.edit({ paused: false });
  await runLoop(group, 60);
  assert.deepEqual(world.writesOn(group.status.currentPrimary ?? ''), [...world.acknowledged]);
});

for (const isStandbyUp of [true, false])
  test(`a primary that restarts cleanly is opened ${isStandbyUp ? 'beside' : 'without'} its standby`, async () => {
    const group = await pausedGroup();
    if (!isStandbyUp) stop(group, 'b');
    await runLoop(group, 3);
    stop(group, 'a');
    startProcess(group.world.get('a'), group.world.now);
    await runLoop(group, 2);
    assert.ok(isOpen(group, 'a'));
  });

test('a pause by command outlasts a sync of the spec, and ends with its annotation', async () => {
  const group = await pausedGroup();
  group.annotations = { [pauseAnnotation]: '2030-01-01T18:00:00Z' };
  group.edit({ paused: false });
  stop(group, 'a');
  await staysClosed(group, 'b', 30);
  assert.equal(group.condition('Paused')?.status, 'True');
  group.annotations = {};
  await runLoop(group, 30);
  assert.ok(isOpen(group, 'b'));
});
