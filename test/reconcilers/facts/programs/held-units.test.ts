import assert from 'node:assert/strict';
import { test } from 'node:test';
import { heldUnits } from '../../../../reconcilers/facts/programs/held-units.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { simSpec, units } from '../../../support/world/sim-group.ts';

const [first = '', second = ''] = units;
const spec = simSpec(['a', 'b']);

test('a unit is held by the spec, or by an operator until the time is over or it is released', () => {
  const held = (now: number, hold?: boolean) =>
    heldUnits({
      spec: { ...spec, units: [{ name: first, hold }, { name: second }] },
      overrides: { holds: [{ unit: second, until: 1_000 }, { unit: 'taken-out.service' }] },
      status: {},
      now,
      wall: agreedWall,
    });
  assert.deepEqual(held(999), [
    { name: second, until: 1_000, untilTime: '1970-01-01T00:00:01Z', bySpec: false },
  ]);
  assert.deepEqual(held(1_000), []);
  assert.deepEqual(held(1_000, true), [{ name: first, bySpec: true }]);
});
