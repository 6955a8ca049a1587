import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Status } from '../../crd/status.ts';
import type { Situation } from '../../reconcilers/facts/situation.ts';
import { renewals } from '../../reconcilers/fencing/lease.ts';
import { reconcile } from '../../reconcilers/reconcile.ts';
import { anything, happen, type WorldEvent } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { propertyRuns } from './property-runs.ts';

const report = ['findings', 'conditions', 'events', 'remedies'];

/** Without findings, conditions and advice, and with other words in every message that is left. */
const reworded = (status: Status): Status =>
  JSON.parse(JSON.stringify(status), (key, value) => {
    if (report.includes(key)) return undefined;
    return key === 'message' ? 'Other words.' : value;
  });

/** What a pass does, and what it leaves for the next one. */
function decided(situation: Situation): object {
  const { verdict, plan, status, epoch, memory } = reconcile(situation);
  const { current, settled, change, remedy } = verdict;
  const { transition, internal } = status;
  const leases = renewals(situation.spec, situation.status, memory);
  return { current, settled, change, remedy, actions: plan.actions, epoch, transition, internal, leases };
}

const crash: WorldEvent[] = [
  { kind: 'write' },
  { kind: 'crash', node: 0 },
  { kind: 'advance', ms: 2_000 },
  { kind: 'advance', ms: 2_000 },
];

/** The standby takes over, is too small, or is stopped. So few random histories may have none of these. */
const crashes: [WorldEvent[], boolean][] = [
  [crash, false],
  [crash, true],
  [[{ kind: 'stop', node: 1 }, ...crash], false],
];

test('after any history, a pass decides the same without the stored report', async () => {
  const seen = { faults: 0, changes: 0, starts: 0 };
  const { numRuns = 0, ...runs } = propertyRuns();
  await fc.assert(
    fc.property(
      fc.array(anything, { minLength: 2, maxLength: 8 }),
      fc.boolean(),
      async (events, isTooSmall) => {
        const group = new SimGroup(['a', 'b'], 15);
        assert.ok(await group.settle());
        group.world.get('b').isTooSmall = isTooSmall;
        for (const event of events) {
          await happen(group, event);
          for (const seconds of [0, 1, 6]) {
            group.world.advance(seconds * 1000);
            await group.pass();
            const pass = group.events.find((one) => one.kind === 'decided');
            if (pass === undefined) continue;
            const { situation, decision } = pass;
            assert.deepEqual(
              decided({ ...situation, status: reworded(situation.status) }),
              decided(situation),
            );
            seen.faults += Number(situation.status.internal?.faults !== undefined);
            seen.changes += Number(decision.verdict.change !== undefined);
            seen.starts += Number(decision.verdict.remedy !== undefined);
          }
        }
      },
    ),
    { ...runs, numRuns: Math.ceil(numRuns / 50), examples: crashes },
  );
  for (const [what, count] of Object.entries(seen)) assert.ok(count > 0, `no history had ${what}`);
});
