import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headlineText, isReady } from '../../../controller/render/headline.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../reconcilers/report/unconnected.ts';
import { lookAt, now } from './look-fixture.ts';

for (const reason of [Reason.Unconnected, Reason.ShardHandover, Reason.NoShard])
  test(`healthy nodes do not make a group ready while the controller records ${reason}`, () => {
    const healthy = lookAt().decision.status;
    assert.equal(isReady(lookAt({ status: healthy })), true);
    const status = unconnectedStatus(healthy, { reason, message: 'It cannot work.' }, { generation: 3, now });
    assert.equal(isReady(lookAt({ status })), false);
    assert.match(headlineText(lookAt({ status })), /^ct100 is primary.* It cannot work\.$/);
  });
