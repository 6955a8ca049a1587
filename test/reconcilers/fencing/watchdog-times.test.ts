import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lanFailover, pairFailover } from '../../../reconcilers/adopt/group-draft.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { worstDowntime } from '../../../reconcilers/fencing/watchdog-times.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { groupOf } from '../group-of.ts';

async function secondsAfterPowerLoss(group: SimGroup): Promise<number> {
  group.world.power('a', false);
  const begun = group.world.now;
  const runs = () => [...group.world.host('b').units.values()].every(({ state }) => state === 'running');
  // The next probe is a whole period away.
  for (group.world.advance(1000); !runs() && group.world.now - begun < 120_000; group.world.advance(100))
    await group.pass();
  assert.deepEqual(group.world.violations, []);
  return (group.world.now - begun) / 1000;
}

const cases = [
  ['the defaults', 15, 22],
  ['a short lease', 5, 13],
] as const;

for (const [what, leaseSeconds, worst] of cases)
  for (const isWriteFenced of [true, false])
    test(`with ${what} and write fencing ${isWriteFenced ? 'on' : 'off'}, programs move within ${worst} s`, async () => {
      const group = new SimGroup(['a', 'b'], leaseSeconds);
      assert.ok(await group.settle());
      if (!isWriteFenced) {
        group.world.cut('a', 'b', true);
        for (let second = 0; second < 5; second += 1, group.world.advance(1000)) await group.pass();
        group.world.cut('a', 'b', false);
        for (let second = 0; second < 4; second += 1, group.world.advance(1000)) await group.pass();
      }
      await group.pass();
      assert.equal(
        group.world.get('a').config['min-replicas-to-write'],
        isWriteFenced ? fenceValues.fenced : fenceValues.off,
      );
      assert.equal(worstDowntime(group.spec, group.status)?.byLeaseSeconds, worst);
      const took = await secondsAfterPowerLoss(group);
      assert.ok(took <= worst, `${took} s`);
    });

test('the settings for a LAN bound the downtime at 12 s', () => {
  const lease = { state: 'armed', seconds: 5, killAfterSeconds: 2 } as const;
  const { spec, status } = groupOf({ failover: lanFailover, nodes: { ct100: { recorded: { lease } } } });
  assert.deepEqual(worstDowntime(spec, status), { node: 'ct100', byLeaseSeconds: 12 });
});

test('the settings for two machines bound the downtime at 15 s', () => {
  const { leaseSeconds: seconds, killAfterSeconds } = pairFailover;
  const lease = { state: 'armed', seconds, killAfterSeconds } as const;
  const { spec, status } = groupOf({ failover: pairFailover, nodes: { ct100: { recorded: { lease } } } });
  assert.deepEqual(worstDowntime(spec, status), { node: 'ct100', byLeaseSeconds: 15 });
});

test('a group that waits for an operator has no bound', () => {
  for (const options of [{ failover: { mode: 'Manual' } }, { spec: { paused: true } }] as const) {
    const { spec, status } = groupOf(options);
    assert.equal(worstDowntime(spec, status), undefined);
  }
});
