import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PlannedFault, plannedFaults } from './fault-plan.ts';
import { localOnly, missedKinds, opening, plannedLabFaults } from './lab-plan.ts';

function some(seed: number): PlannedFault[] {
  const plan = plannedFaults(seed);
  return Array.from({ length: 400 }, () => plan.next().value);
}

test('the same seed gives the same faults and pauses, another one others', () => {
  assert.deepEqual(some(7), some(7));
  assert.notDeepEqual(some(7), some(8));
});

test('ten minutes hold well over a hundred faults, of every kind', () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    const faults = some(seed);
    let ms = 0;
    const within = faults.filter(({ pauseMs }) => {
      ms += pauseMs;
      return ms < 600_000;
    });
    assert.ok(within.length >= 130, `${within.length} faults`);
    assert.equal(new Set(faults.map(({ fault }) => fault.kind)).size, 30);
  }
});

test("a lab run plays the seed's plan, with a power loss for each fault that needs local nodes", () => {
  const drawn = some(7);
  const plan = plannedLabFaults(7);
  const onLab = Array.from({ length: drawn.length }, () => plan.next().value);
  for (const [index, planned] of drawn.entries())
    if (localOnly.includes(planned.fault.kind)) assert.equal(onLab[index]?.fault.kind, 'power loss');
    else assert.deepEqual(onLab[index], planned);
});

test('a lab run fails if no fault of a kind in its opening took place', () => {
  const done = opening.map(({ fault: { kind } }) =>
    kind === 'power loss' ? { kind, failure: 'no boot' } : { kind },
  );
  assert.deepEqual(missedKinds(done), ["no fault 'power loss' took place"]);
});
