import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { WorldEvent } from '../support/world/events.ts';
import { anything, happen, harmless, healEverything } from '../support/world/events.ts';
import type { SimGroup } from '../support/world/sim-group.ts';
import { settledGroup, settleWithOperator } from '../support/world/sim-steps.ts';
import { propertyRuns } from './property-runs.ts';

interface Drain {
  readonly kind: 'drain';
  readonly node: number;
  readonly isDrained: boolean;
}
type Event = WorldEvent | Drain;

const drain: fc.Arbitrary<Drain> = fc.record({
  kind: fc.constant('drain' as const),
  node: fc.nat(2),
  isDrained: fc.boolean(),
});
const mixedWith = (events: fc.Arbitrary<WorldEvent>): fc.Arbitrary<Event[]> =>
  fc.array(fc.oneof({ weight: 6, arbitrary: events }, { weight: 1, arbitrary: drain }), { maxLength: 40 });

function setDrained(group: SimGroup, node: number, isDrained: boolean): void {
  const at = node % group.spec.nodes.length;
  group.edit({
    nodes: group.spec.nodes.map((one, index) => (index === at ? { ...one, drain: isDrained } : one)),
  });
}

async function live(group: SimGroup, events: readonly Event[]): Promise<void> {
  for (const event of events) {
    if (event.kind === 'drain') setDrained(group, event.node, event.isDrained);
    else await happen(group, event);
    group.world.write();
  }
  healEverything(group);
}

async function settle(group: SimGroup): Promise<void> {
  assert.ok(await settleWithOperator(group), JSON.stringify(group.status.conditions));
}

test('a drained node loses the primary without a lost write, whatever is interrupted', async () => {
  await fc.assert(
    fc.property(fc.boolean(), mixedWith(harmless), fc.nat(2), async (third, events, last) => {
      const names = third ? ['a', 'b', 'c'] : ['a', 'b'];
      const group = await settledGroup(names);
      await live(group, events);
      for (const at of names.keys()) setDrained(group, at, at === last % names.length);
      await settle(group);
      // An attempt that was rolled back is repeated later.
      group.world.advance(3_600_000);
      await settle(group);
      assert.notEqual(group.status.currentPrimary, names[last % names.length], JSON.stringify(group.status));
      const kept = new Set(group.world.writesOn(group.status.currentPrimary ?? ''));
      assert.deepEqual(
        [...group.world.acknowledged].filter((write) => !kept.has(write)),
        [],
      );
      assert.deepEqual(group.world.violations, []);
    }),
    propertyRuns(),
  );
});

test('from any mess with drained nodes the loop converges once they are free, and no unit ever runs twice', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(0, 15), mixedWith(anything), async (leaseSeconds, events) => {
      const names = ['a', 'b', 'c'];
      const group = await settledGroup(names, leaseSeconds);
      await live(group, events);
      for (const at of names.keys()) setDrained(group, at, false);
      await settle(group);
      assert.equal(group.status.transition, undefined);
      assert.deepEqual(group.world.violations, []);
    }),
    propertyRuns(),
  );
});
