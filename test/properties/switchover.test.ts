import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { happen, harmless, healEverything } from '../support/world/events.ts';
import { askAgain } from '../support/world/operator.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { propertyRuns } from './property-runs.ts';

const start = fc.record({ third: fc.boolean(), hasAddress: fc.boolean() });

test('a switchover never loses an acknowledged write, wherever it is interrupted or its outcome unknown', async () => {
  await fc.assert(
    fc.property(start, fc.array(harmless, { maxLength: 50 }), async ({ third, hasAddress }, events) => {
      const group = new SimGroup(third ? ['a', 'b', 'c'] : ['a', 'b']);
      if (hasAddress) group.addAddress();
      assert.ok(await group.settle());
      for (const event of events) {
        await happen(group, event);
        group.world.write();
      }
      healEverything(group);
      assert.ok(await group.settle(), JSON.stringify(group.status.conditions));
      if (askAgain(group)) assert.ok(await group.settle(), JSON.stringify(group.status.conditions));
      const kept = new Set(group.world.writesOn(group.status.currentPrimary ?? ''));
      const lost = [...group.world.acknowledged].filter((write) => !kept.has(write));
      assert.deepEqual(lost, []);
      assert.deepEqual(group.world.violations, []);
      assert.equal(group.status.currentPrimary, group.spec.primary, 'the request was not met');
    }),
    propertyRuns(),
  );
});
