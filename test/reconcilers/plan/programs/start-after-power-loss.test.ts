import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../../support/world/sim-group.ts';

test('programs that a power loss has ended get no backoff, however often that happens', async () => {
  const group = new SimGroup(['a', 'b'], 5);
  group.spec = { ...group.spec, failover: { ...group.spec.failover, cooldownSeconds: 0 } };
  assert.ok(await group.settle());
  const seconds: number[] = [];
  for (let round = 0; round < 18; round += 1) {
    const [dead, next] = round % 2 === 0 ? ['a', 'b'] : ['b', 'a'];
    group.world.power(dead, false);
    const begun = group.world.now;
    const runs = () => [...group.world.host(next).units.values()].every(({ state }) => state === 'running');
    for (; !runs() && group.world.now - begun < 90_000; group.world.advance(250)) await group.pass();
    seconds.push(Math.round((group.world.now - begun) / 1000));
    group.world.power(dead, true);
    assert.ok(await group.settle());
  }
  assert.ok(Math.max(...seconds) <= 13, seconds.join(' '));
});
