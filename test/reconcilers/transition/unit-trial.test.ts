import assert from 'node:assert/strict';
import { test } from 'node:test';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../reconcilers/facts/observation.ts';
import { isOnTrial } from '../../../reconcilers/transition/unit-trial.ts';
import { simAddressUnit } from '../../support/world/held-address.ts';
import { plainUnit } from '../../support/world/plain-unit.ts';
import { SimGroup } from '../../support/world/sim-group.ts';

const ended: UnitView = {
  name: 'report.service',
  state: 'stopped',
  result: 'success',
  restarts: 0,
  enabledAtBoot: false,
  restartsItself: false,
};

/** Whether a switchover still waits an hour after the last change where the host also has this unit, and the spec wants it. */
async function waitsWith(unit: UnitView): Promise<boolean> {
  const sim = new SimGroup(['a', 'b']);
  assert.ok(await sim.settle());
  const seen = await sim.situation();
  const nodes = seen.observation.nodes.map((node) =>
    node.host.state === 'answers'
      ? { ...node, host: { ...node.host, units: [...node.host.units, unit] } }
      : node,
  );
  const spec = { ...seen.spec, units: [...seen.spec.units, { name: unit.name }] };
  const group = derive({ ...seen, spec, observation: { nodes }, now: seen.now + 3_600_000 });
  return isOnTrial(nodeOf(group, 'a'), group);
}

test('a switchover does not wait until a unit runs that only runs once', async () => {
  assert.equal(await waitsWith(ended), true);
  assert.equal(await waitsWith({ ...ended, runsOnce: true }), false);
});

test('a switchover does not wait until the clients’ address has proved itself, only for programs', async () => {
  assert.equal(await waitsWith(plainUnit('new.service', 'running')), true);
  assert.equal(await waitsWith(plainUnit(simAddressUnit, 'running')), false);
});
