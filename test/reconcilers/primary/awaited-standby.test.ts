import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsPerson } from '../../../reconcilers/notices/alert-record.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

/** The standby loses power, and the primary then restarts without its data. `save`: the save points of both. */
async function emptiedAlone(save: string): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 15);
  const { world } = group;
  for (const server of world.servers.values()) {
    server.hook = { journal: [] };
    for (const settings of [server.config, server.savedConfig])
      Object.assign(settings, { save, appendonly: 'no' });
  }
  assert.ok(await group.settle());
  for (let write = 0; write < 30; write += 1) world.write();
  await runLoop(group, 2);
  world.power('b', false);
  await runLoop(group, 20);
  endProcess(world.get('a'), 'crashed', world.now);
  world.get('a').snapshot = emptyData(world.newId());
  startProcess(world.get('a'), world.now);
  await runLoop(group, 5);
  return group;
}

const waitOf = ({ status }: SimGroup) =>
  status.findings?.find(({ reason }) => reason === 'PrimaryUnverified') ?? assert.fail('no wait is reported');

test('the wait without a limit asks for a person, and its headline gives up no data', async () => {
  const group = await emptiedAlone('900 1');
  group.restart();
  await runLoop(group, 200);
  assert.ok(!takesWrites(group.world.get('a'), group.world.now));
  assert.ok(needsPerson(waitOf(group)));
  assert.match(waitOf(group).message, /accept-data-of a/);
  assert.doesNotMatch(headlineOf(group.status)?.message ?? assert.fail(), /accept-data-of/);
});

test('a cache asks for nobody, and opens by itself under the next controller', async () => {
  const group = await emptiedAlone('');
  assert.ok(!needsPerson(waitOf(group)));
  group.restart();
  await runLoop(group, 100);
  assert.ok(takesWrites(group.world.get('a'), group.world.now));
});
