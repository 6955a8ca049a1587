import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup } from '../../../support/world/sim-group.ts';

test("the unit that awaits the virtual IP on a switchover's target is not reported as misplaced", async () => {
  const group = new SimGroup(['a', 'b'], 15);
  group.addAddress();
  assert.ok(await group.settle());
  group.edit({ primary: 'b' });
  group.meddling.unknowns.push({ node: 'a', applied: false });
  assert.equal(await group.pass(), 'failed');
  await group.pass();
  const decided = group.events.find((event) => event.kind === 'decided');
  const reasons = decided?.decision.status.conditions?.map(({ reason }) => reason) ?? [];
  assert.ok(reasons.includes('SwitchoverInProgress'), reasons.join());
  assert.ok(!reasons.includes('UnitsMisplaced'), reasons.join());
});
