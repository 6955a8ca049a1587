import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { answersClients } from '../support/node/held-address.ts';
import type { WorldEvent } from '../support/world/events.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { isMovedBack } from '../support/world/moved-back.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { settleWithOperator } from '../support/world/sim-steps.ts';
import { aDayLater, hasUnprovenProgram } from '../support/world/unproven-programs.ts';
import { propertyRuns } from './property-runs.ts';

interface Beginning {
  readonly begun: boolean;
  readonly leaseSeconds: number;
  readonly warm?: boolean;
  readonly hasAddress?: boolean;
}

/** A mess, then calm: whether it came to rest, and what it did once there. */
async function weather(
  names: readonly string[],
  { begun, leaseSeconds, warm = false, hasAddress = false }: Beginning,
  events: readonly WorldEvent[],
): Promise<SimGroup> {
  const group = new SimGroup(names, leaseSeconds);
  if (warm) group.edit({ units: group.spec.units.map((unit) => ({ ...unit, standby: 'Warm' })) });
  if (hasAddress) group.addAddress();
  if (begun) assert.ok(await group.settle(), 'a healthy group did not converge');
  for (const event of events) await happen(group, event);
  healEverything(group);
  return group;
}

const hostsWithAddress = ({ world }: SimGroup): string[] =>
  [...world.hosts.values()]
    .filter(({ units }) => [...units.values()].some(answersClients))
    .map(({ name }) => name);

/** Messes that a previous version did not get out of, as fast-check shrank them. */
const once: readonly (readonly WorldEvent[])[] = [
  // A switchover that a unit held up was still on record when an operator swapped the roles to a third node.
  [
    { kind: 'request', node: 1 },
    { kind: 'stubborn', node: 0, unit: 0 },
    { kind: 'pass' },
    { kind: 'swapByHand', node: 2 },
  ],
  // A replica that held the most was left in mid-sync from a primary that had come back with less.
  [{ kind: 'hang', node: 1 }, { kind: 'write' }, { kind: 'pass' }, { kind: 'crash', node: 0 }],
  // An operator demotes the new primary between the rewrite of its config file and the next probe.
  [
    { kind: 'request', node: 2 },
    { kind: 'promoteByHand', node: 1 },
    { kind: 'pass' },
    { kind: 'swapByHand', node: 1 },
  ],
];

function assertRolesSaved({ world }: SimGroup): void {
  for (const redis of world.redis.values())
    assert.equal(redis.savedRole.role, redis.role, `${redis.name} would come back in another role`);
}

test('messes that once did not converge do', async () => {
  for (const events of once) {
    const group = await weather(['a', 'b', 'c'], { begun: true, leaseSeconds: 0 }, events);
    assert.ok(await settleWithOperator(group), JSON.stringify(events));
    assert.equal(group.status.transition, undefined);
    assertRolesSaved(group);
  }
});

const start = fc.record({
  begun: fc.boolean(),
  leaseSeconds: fc.constantFrom(0, 15),
  warm: fc.boolean(),
  hasAddress: fc.boolean(),
});

for (const names of [
  ['a', 'b'],
  ['a', 'b', 'c'],
]) {
  test(`from any mess of ${names.length} nodes the loop converges once faults stop, then does nothing more, and no unit ever runs twice`, async () => {
    await fc.assert(
      fc.property(start, fc.array(anything, { maxLength: 40 }), async (begin, events) => {
        const group = await weather(names, begin, events);
        assert.ok(
          await settleWithOperator(group),
          `not converged: ${JSON.stringify(group.status.conditions?.map((c) => [c.type, c.status, c.reason, c.message]))}`,
        );
        if (hasUnprovenProgram(group.status)) {
          group.status = aDayLater(group.status);
          assert.ok(await group.settle(), 'not converged a day after the fault of a program');
        }
        assert.deepEqual(group.world.violations, []);
        const ready = group.condition('FailoverReady');
        // Or a program did not stay up after a switchover: a person has to look at it first.
        assert.ok(ready?.status === 'True' || isMovedBack(group.status), ready?.message);
        const primaries = [...group.world.redis.values()].filter((redis) => redis.role === 'primary');
        assert.deepEqual(
          primaries.map((redis) => redis.name),
          [group.status.currentPrimary],
        );
        assertRolesSaved(group);
        if (begin.hasAddress) assert.deepEqual(hostsWithAddress(group), [group.status.currentPrimary]);
        const before = { effects: group.meddling.effects.length, writes: group.statusWrites };
        for (let pass = 0; pass < 5; pass += 1) {
          group.world.write();
          group.world.advance(1000);
          await group.pass();
        }
        assert.deepEqual(
          { effects: group.meddling.effects.length, writes: group.statusWrites },
          before,
          'something was done in steady state',
        );
      }),
      propertyRuns(),
    );
  });
}
