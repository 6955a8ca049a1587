import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCopy } from '../../../../controller/adapters/backup/find-copy.ts';
import { BackupStage } from './backup-stage.ts';

test('kept and latest are not taken for IDs when there is nothing that they could mean', async (t) => {
  const stage = await BackupStage.start(t);
  await assert.rejects(findCopy(stage, {}, 'kept'), {
    message: /^There is no preserved snapshot\. .*understudy backups$/,
  });
  await assert.rejects(stage.latest(), { message: /^There is no backup that "latest" could mean\. / });
});
