import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup, units } from '../support/world/sim-group.ts';
import { runPasses } from '../support/world/sim-steps.ts';

test('a program without Restart= that crashes 15 s after each start is reported while it runs, too', async () => {
  const group = new SimGroup(['ct100', 'ct101']);
  // A move would end the crash loop that is counted here.
  group.edit({ repair: { failedPrograms: false } });
  assert.ok(await group.settle());
  const program = group.world.host('ct100').units.get(units[0] ?? '');
  assert.ok(program !== undefined);
  for (let crash = 0; crash < 4; crash += 1) {
    program.state = 'failed';
    while (program.state === 'failed') await runPasses(group, 1);
    await runPasses(group, 14);
    assert.equal(program.state, 'running');
  }
  assert.match(group.condition('UnitsPlaced')?.message ?? '', /bot-a.service on ct100 keeps ending/);
  const writes = group.statusWrites;
  program.state = 'failed';
  while (program.state === 'failed') await runPasses(group, 1);
  await runPasses(group, 14);
  assert.equal(group.statusWrites, writes, 'nothing new is to be told');
  await runPasses(group, 60);
  assert.equal(group.condition('UnitsPlaced')?.status, 'True', 'it has stayed up');
});
