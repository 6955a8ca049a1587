import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Condition } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import { ago, now } from '../group-of.ts';

const condition = (type: Condition['type'], status: Condition['status']): Condition => ({
  type,
  status,
  reason: 'Before',
  message: 'as it was',
  observedGeneration: 1,
  lastTransitionTime: ago(60),
});
const why = { reason: Reason.SpecInvalid, message: 'cannot read /etc/understudy/password' };

test('a group that cannot be looked at is not ready, and of the rest nothing is known', () => {
  const conditions = [condition('Ready', 'False'), condition('PrimaryAvailable', 'True')];
  const status = unconnectedStatus({ epoch: 3, currentPrimary: 'ct100', conditions }, why, {
    generation: 2,
    now,
    wall: agreedWall,
  });
  assert.deepEqual([status.epoch, status.currentPrimary, status.observedGeneration], [3, 'ct100', 2]);
  assert.deepEqual(
    status.conditions?.map(({ type, status: is, reason, lastTransitionTime }) => [
      type,
      is,
      reason,
      lastTransitionTime,
    ]),
    [
      ['Ready', 'False', 'SpecInvalid', ago(60)],
      ['PrimaryAvailable', 'Unknown', 'SpecInvalid', ago(0)],
    ],
  );
});
