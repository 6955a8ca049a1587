import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RepairKind, repairSpec } from '../../../crd/spec/repair-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { mayRepair } from '../../../reconcilers/facts/repairs.ts';
import { groupOf, openSwitchover } from '../group-of.ts';

test('only paused writes are repaired during a change of primary', () => {
  const kinds = repairSpec.keyof().options;
  const allowed = (status: Status): RepairKind[] =>
    kinds.filter((kind) => mayRepair(groupOf({ status }), { kind, node: 'ct101' }));
  assert.deepEqual(allowed({}), kinds);
  assert.deepEqual(allowed(openSwitchover()), ['pausedWrites']);
});
