import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { drillAnnotation } from '../../crd/annotations.ts';
import { mapStrings } from '../../crd/mask.ts';
import { formatDrillRequest } from '../../crd/requests/drill-request.ts';
import { fenceOf } from '../reconcilers/group-of.ts';
import { withShiftedTimes, yearMs } from '../support/wall-clock.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { settleWithOperator } from '../support/world/sim-steps.ts';
import { propertyRuns } from './property-runs.ts';

/** Each case makes hundreds of passes. */
const runs = { ...propertyRuns(), numRuns: Math.ceil((propertyRuns().numRuns ?? 0) / 40) };

const setUp = fc.record({
  names: fc.constantFrom<string[]>(['a', 'b'], ['a', 'b', 'c']),
  leaseSeconds: fc.constantFrom(0, 5),
  hasFences: fc.boolean(),
});
type SetUp = typeof setUp extends fc.Arbitrary<infer Value> ? Value : never;

async function settled({ names, leaseSeconds, hasFences }: SetUp): Promise<SimGroup> {
  const group = new SimGroup(names, leaseSeconds);
  group.world.hasHypervisor = hasFences;
  const fence = (name: string) => ({ ...fenceOf(name), powerOn: ['pct', 'start', name] });
  group.edit({
    notify: [
      { afterSeconds: 3, slack: { urlFrom: { env: 'URL' } } },
      { afterSeconds: 3, webhook: { urlFrom: { env: 'URL' } } },
    ],
    failback: { policy: 'Automatic', stableSeconds: 12 },
    nodes: group.spec.nodes.map((node) => (hasFences ? { ...node, fence: fence(node.name) } : node)),
  });
  assert.ok(await group.settle());
  return group;
}

/** All that the controller has done and recorded, apart from the times themselves. */
const story = ({ meddling, status, world }: SimGroup) => ({
  now: world.now,
  effects: meddling.effects,
  // Figures that change all the time are recorded only with other news, which a step may be.
  status: mapStrings(
    { ...status, nodes: [], primaryLastSeen: undefined, lineage: [], findings: [], internal: {} },
    (text) => text.replaceAll(/\d{4}-\d\d-\d\d[T ][\d:.]+Z/g, 'TIME'),
  ),
});

const errorMs = fc.constantFrom(0, 2_537, -2_671, 9 * 3_600_000 + 7, -9 * 3_600_000 - 11, yearMs, -yearMs);
const episodes = <Event>(event: fc.Arbitrary<Event>) =>
  fc.array(
    fc.record({
      events: fc.array(event, { maxLength: 2 }),
      drill: fc.option(fc.constantFrom('switchover', 'kill-redis', 'power-off'), { freq: 2 }),
      heals: fc.boolean(),
      passes: fc.nat({ max: 30 }),
      stepAt: fc.nat({ max: 8 }),
      errorMs,
    }),
    { minLength: 2, maxLength: 5 },
  );

async function nextPass(group: SimGroup): Promise<void> {
  const result = await group.pass();
  group.world.write();
  group.world.advance(result === 'idle' || result === 'failed' ? 1_000 : 10);
}

test('steps of the wall clock change nothing that a running controller does, nor when it does it', async () => {
  const withoutKills = anything.filter(({ kind }) => kind !== 'killController' && kind !== 'killAfter');
  await fc.assert(
    fc.property(setUp, episodes(withoutKills), async (options, all) => {
      const [steady, stepping] = [await settled(options), await settled(options)];
      for (const { events, drill, heals, passes, stepAt, errorMs } of all) {
        for (const group of [steady, stepping]) {
          if (heals) healEverything(group);
          for (const event of events) await happen(group, event);
          // A request is a matter of the calendar, so it gets a single pass.
          const { annotations, world, clockErrorMs } = group;
          if (drill === null) continue;
          const request = formatDrillRequest({ kind: drill, at: world.now + clockErrorMs });
          group.annotations = { ...annotations, [drillAnnotation]: request };
          await nextPass(group);
          group.annotations = annotations;
        }
        for (let pass = 0; pass < passes; pass += 1) {
          if (pass === stepAt) stepping.clockErrorMs = errorMs;
          for (const group of [steady, stepping]) await nextPass(group);
          assert.deepEqual(story(stepping), story(steady));
        }
      }
    }),
    runs,
  );
});

test('a status whose times are a year off, either way, delays neither recovery nor the next failover', async () => {
  const shift = fc.constantFrom(yearMs, -yearMs);
  await fc.assert(
    fc.property(setUp, episodes(anything), shift, async (options, all, shiftMs) => {
      const group = await settled(options);
      for (const { events, passes } of all) {
        for (const event of events) await happen(group, event);
        for (let pass = 0; pass < passes; pass += 1) await nextPass(group);
      }
      group.status = withShiftedTimes(group.status, shiftMs);
      group.restart();
      healEverything(group);
      assert.ok(await settleWithOperator(group), JSON.stringify(group.status.conditions));
      const old = group.status.currentPrimary ?? '';
      await happen(group, { kind: 'crash', node: options.names.indexOf(old) });
      for (let pass = 0; pass < 15 && group.status.currentPrimary === old; pass += 1) await nextPass(group);
      assert.notEqual(group.status.currentPrimary, old);
    }),
    runs,
  );
});
