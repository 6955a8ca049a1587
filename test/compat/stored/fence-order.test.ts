import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { Deployment } from '../deployment.ts';
import { lostLeaves } from '../json-leaves.ts';
import { installFiles } from '../recording.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { advanceOffset } from '../sample-data.ts';
import { assertStatusIsPrinted, assertStatusOpensWhole } from './whole-status.ts';

for (const release of releasesWith('fence-order'))
  test(`a fence order and the earlier settings of ${release} open whole, and the controller keeps them`, async () => {
    await using group = await Deployment.start(repository, { unit: false });
    await advanceOffset(await group.servers.a.admin());
    await installFiles(group, releaseFile(release, 'fence-order'));
    const stored = await group.stage.status();
    const order = stored.powerFences?.[0]?.order;
    const { earlierSettings } = stored.internal ?? {};
    assert.ok(order && earlierSettings, 'the recording is incomplete');
    await assertStatusOpensWhole(group);
    await assertStatusIsPrinted(group, stored);

    group.startController();
    const status = await group.until('the warning of the order', ({ findings }) =>
      findings?.some(({ reason }) => reason === 'PowerOffPending'),
    );
    assert.deepEqual(lostLeaves(order, status.powerFences?.[0]?.order), []);
    assert.deepEqual(lostLeaves(earlierSettings, status.internal?.earlierSettings), []);
  });
