import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { knownBackups } from '../../../../controller/adapters/backup/find-copy.ts';
import { BackupStage } from './backup-stage.ts';

test("retention neither counts nor deletes another installation's backups", async (t) => {
  const stage = await BackupStage.start(t);
  const { place, backup } = await stage.backUp();
  const manifest = JSON.parse(await readFile(join(place, `${backup.id}.json`), 'utf8'));
  const others = { older: '2020-01-01T00:00:00Z', newer: '2090-01-01T00:00:00Z' };
  for (const [id, time] of Object.entries(others))
    await writeFile(
      join(place, `${id}.json`),
      JSON.stringify({ ...manifest, time, groupId: 'theirs', replicationId: 'theirs' }),
    );
  const kept = [(await stage.backUp()).backup.id, (await stage.backUp()).backup.id];
  const { backups } = await knownBackups(stage);
  assert.deepEqual(backups.map(({ id }) => id).sort(), [...kept, 'newer', 'older']);
  const { out } = await stage.servers.command('backups');
  assert.match(out, /older \*.*Retention leaves these alone/s);
});
