import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { readStatus } from '../../crd/read-status.ts';
import { type SimGroup, units } from '../support/world/sim-group.ts';
import { settledGroup } from '../support/world/sim-steps.ts';
import { propertyRuns } from './property-runs.ts';

/** What people do to a group on an ordinary day. */
type Ordinary =
  /**
   * A program is taken out of the spec, or put into it; too early: before `node install` was run again, and somebody asks for
   * a switchover meanwhile.
   */
  | { readonly kind: 'remove' | 'add' | 'addTooEarly'; readonly unit: number }
  | { readonly kind: 'switchover'; readonly node: number }
  /** The hosts get the script of another version; so does the controller, with the record that the other one left. */
  | { readonly kind: 'unsupportedScript' | 'currentScript' | 'otherController' };

const ordinary: fc.Arbitrary<Ordinary> = fc.oneof(
  fc.record({
    kind: fc.constantFrom('remove' as const, 'add' as const, 'addTooEarly' as const),
    unit: fc.nat({ max: units.length - 1 }),
  }),
  fc.record({ kind: fc.constant('switchover' as const), node: fc.nat({ max: 1 }) }),
  fc.constantFrom<Ordinary>(
    { kind: 'unsupportedScript' },
    { kind: 'currentScript' },
    { kind: 'otherController' },
  ),
);

const names = ['a', 'b'];

async function takeStep(group: SimGroup, step: Ordinary): Promise<void> {
  const { world, spec } = group;
  switch (step.kind) {
    case 'switchover':
      group.edit({ primary: names[step.node] ?? 'a' });
      return;
    case 'unsupportedScript':
    case 'currentScript':
      world.hasUnsupportedScripts = step.kind === 'unsupportedScript';
      return;
    case 'otherController':
      group.status = readStatus({ ...group.status, ofALaterVersion: { since: 1 } })?.status ?? {};
      group.restart();
      return;
    default:
      await editUnits(group, step.kind, units[step.unit] ?? '', spec.units);
  }
}

async function editUnits(
  group: SimGroup,
  kind: 'remove' | 'add' | 'addTooEarly',
  name: string,
  listed: SimGroup['spec']['units'],
): Promise<void> {
  const others = listed.filter((unit) => unit.name !== name);
  const isNew = others.length === listed.length;
  group.edit({ units: kind === 'remove' ? others : [...others, { name }] });
  if (kind !== 'addTooEarly' || !isNew) return;
  const own = names.flatMap((node) => group.world.host(node).units.get(name) ?? []);
  for (const unit of own) unit.notSetUp = true;
  const before = runs(group);
  group.edit({ primary: names.find((node) => node !== group.status.currentPrimary) ?? '' });
  for (let pass = 0; pass < 3; pass += 1) {
    await group.pass();
    group.world.advance(1_000);
  }
  assert.deepEqual(runs(group), before, 'programs were stopped for a switchover that cannot be carried out');
  for (const unit of own) unit.notSetUp = false;
}

/** Since when each program of the spec runs beside the primary. */
function runs({ world, status, spec }: SimGroup): Record<string, number> {
  const own = world.host(status.currentPrimary ?? '').units;
  return Object.fromEntries(
    spec.units.flatMap(({ name }) => {
      const unit = own.get(name);
      return unit?.state === 'running' ? [[name, unit.since]] : [];
    }),
  );
}

test('edits of the unit list, other versions of script and controller, and switchovers, one after the other: no program is stopped unasked, and none runs twice', async () => {
  await fc.assert(
    fc.property(fc.array(ordinary, { maxLength: 5 }), fc.constantFrom(0, 15), async (steps, leaseSeconds) => {
      const group = await settledGroup(names, leaseSeconds);
      for (const step of steps) {
        const before = runs(group);
        const { currentPrimary } = group.status;
        await takeStep(group, step);
        assert.ok(await group.settle(), JSON.stringify([step, group.status.conditions]));
        const after = runs(group);
        assert.deepEqual(Object.keys(after).sort(), group.spec.units.map(({ name }) => name).sort());
        assert.equal(group.status.currentPrimary, group.spec.primary);
        if (group.status.currentPrimary === currentPrimary)
          for (const [name, since] of Object.entries(before))
            assert.equal(after[name] ?? since, since, `${step.kind} restarted ${name}`);
      }
      assert.deepEqual(group.world.violations, []);
    }),
    propertyRuns(),
  );
});
