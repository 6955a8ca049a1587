import assert from 'node:assert/strict';
import { chmod, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../../support/redis/free-port.ts';
import { putRedisOnPath } from '../../../support/redis/redis-binary.ts';
import { restoreStage, sizes } from './restore-stage.ts';

putRedisOnPath();

test('a full restore through a fixed address, without a temporary directory', async (context) => {
  const env = { UNDERSTUDY_RESTORE_ADDRESS: `127.0.0.1:${await freePort()}`, TMPDIR: '/nonexistent' };
  const { stage, backup, controller, start, untilStatus, endsWith, seen } = await restoreStage(context, env);
  const restore = (...args: readonly string[]) => start('restore', '--yes', ...args);
  const setOnStandby = (name: string, value: string) =>
    stage.b.withClient((admin) => admin.config('SET', name, value));

  await context.test('cannot be undone before the first one, and says only that', async () => {
    const { code, err } = await restore('--undo').ended;
    assert.match(err, /^[^\n]*Nothing was restored lately[^\n]*\n$/);
    assert.equal(code, 2);
  });

  await context.test('is rolled back by Ctrl-C, and leaves nothing to undo', async () => {
    await setOnStandby('key-load-delay', '8000');
    const starts = await seen();
    const command = restore('latest');
    await untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load');
    await stage.until('no replica', async () => (await stage.a.info('connected_slaves')) === '0');
    assert.equal(await stage.a.withClient((admin) => admin.set('kept', 'during the load')), 'OK');
    command.child.kill('SIGINT');
    assert.match((await command.ended).err, /The group is as it was before/);
    assert.equal((await endsWith(sizes.today)).currentPrimary, 'a');
    assert.deepEqual(await seen(), starts);
    await setOnStandby('key-load-delay', '0');
    const { code, err } = await restore('--undo').ended;
    assert.match(err, /nothing to undo/);
    assert.equal(code, 2);
  });

  await context.test('replaces all data, reports no loss, and can be undone', async () => {
    const { code, out, err } = await restore('latest', '--json').ended;
    assert.equal(code, 0, err);
    assert.match(err, /there is no failover.*the backup is the only second copy.*checking the backup/s);
    assert.match(err, /writes and programs stop briefly/);
    assert.partialDeepStrictEqual(JSON.parse(out), { outcome: 'done', id: backup, primary: 'b' });
    await endsWith(sizes.backup);
    const undone = await restore('--undo').ended;
    assert.match(undone.out, /^a is primary/);
    assert.match(undone.err, /brings back the data of \S+, which is .+ old/);
    const { history = [], preserved } = await endsWith(sizes.today);
    assert.deepEqual(
      history.map(({ cause, lostBytes }) => lostBytes ?? cause),
      ['Restored', 'Restored'],
    );
    assert.equal(preserved, undefined);
    const events = (await start('events', '--json').ended).out;
    assert.match(events, /AdoptionCompleted/);
    assert.match(controller.log, /promoteRestored/);
    // The first start of the programs precedes the restores.
    for (const text of [events, controller.log])
      assert.doesNotMatch(
        text.slice(text.indexOf('RestoreInProgress')),
        /SplitBrain|UnitsNotRunning|FailedOver|DataPreserved/,
      );
  });

  await context.test('stops no program if the backup is too large or damaged', async () => {
    const starts = await seen();
    await setOnStandby('maxmemory', '100kb');
    assert.match((await restore(backup).ended).err, /maxmemory on b/);
    await setOnStandby('maxmemory', '0');
    const file = join(stage.folder, 'backups', 'crash', `${backup}.rdb.gz`);
    await chmod(file, 0o600);
    await truncate(file, 500);
    const { code, err } = await restore(backup).ended;
    assert.match(err, /not restored.*rdb\.gz/);
    assert.equal(code, 1);
    assert.match((await restore('--undo').ended).err, /nothing to undo.*before an earlier restore/);
    await endsWith(sizes.today);
    assert.deepEqual(await seen(), starts);
  });
});
