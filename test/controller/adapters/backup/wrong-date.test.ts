import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { knownBackups } from '../../../../controller/adapters/backup/find-copy.ts';
import { stampOf } from '../../../../controller/adapters/backup/manifest.ts';
import { wrongWallClock, yearMs } from '../../../support/wall-clock.ts';
import { BackupStage } from './backup-stage.ts';

test('backups count in the order in which they were made, whatever their dates', async (t) => {
  const [stage, setError] = [await BackupStage.start(t), wrongWallClock(t)];
  const made: string[] = [];
  const backUpWith = async (errorMs: number): Promise<void> => {
    setError(errorMs);
    const { backup } = await stage.backUp();
    setError(0);
    made.unshift(backup?.id ?? assert.fail('no backup was made'));
    const { backups } = await knownBackups(stage);
    assert.deepEqual(
      backups.map(({ id }) => id),
      made.slice(0, 2),
    );
    assert.equal((await stage.latest()).id, made[0]);
  };
  await backUpWith(0);

  const { place = '' } = await knownBackups(stage);
  const running = `${stampOf(Date.now())}-a.rdb.gz.1.part`;
  await writeFile(join(place, running), '');
  await backUpWith(yearMs);
  assert.ok((await readdir(place)).includes(running), 'a clock that is ahead deleted a running backup');
  assert.match((await stage.latest()).about, /^dated in the future/);

  for (const errorMs of [60_000, -yearMs, 120_000]) await backUpWith(errorMs);
});
