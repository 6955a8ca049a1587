import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { isOnTrial, withoutFailedChange } from '../../../reconcilers/transition/roll-back.ts';
import { groupOf, machine, openSwitchover, primaryView, replicaOf } from '../group-of.ts';

const afterRefusedStart = (host: Parameters<typeof machine>[1]) =>
  groupOf({
    status: openSwitchover(),
    progress: { unitsRefusal: { reason: 'UnitNotStarted', message: 'The transaction is destructive.' } },
    nodes: {
      ct100: { redis: replicaOf('ct101'), host: machine('stopped') },
      ct101: { redis: primaryView(), host: machine('stopped', host) },
    },
  });

test('a shutdown of the new primary ends its trial, and does not count as a failure of its programs', () => {
  assert.equal(withoutFailedChange(afterRefusedStart({})).failedAttempt?.to, 'ct101');
  const group = afterRefusedStart({ leaving: 'waits' });
  assert.equal(withoutFailedChange(group).failedAttempt, undefined);
  assert.equal(isOnTrial(nodeOf(group, 'ct101'), group), false);
});
