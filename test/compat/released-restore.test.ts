/** The command of 0.4.0 reads and writes the backups itself with --to, or if the controller cannot. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { restoreStage, sizes } from '../controller/adapters/restore/restore-stage.ts';
import { ControllerProcess } from '../support/controller/controller-process.ts';
import { unpackSource } from '../support/released-source.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

test('the restore command of 0.4.0', async (t) => {
  const command = [
    process.execPath,
    join(unpackSource('37c08ba1', temporaryFolder(t)), 'controller/main.ts'),
  ];
  const { stage, backup, start, untilStatus, endsWith } = await restoreStage(t);
  const to = ['--to', join(stage.folder, 'backups')];
  const restore = (...args: readonly string[]): ControllerProcess => {
    const started = new ControllerProcess(['--file', stage.file, 'restore', '--yes', ...args], { command });
    stage.controllers.push(started);
    return started;
  };

  await t.test('restores with --to, and the current data is stored before the standby loads', async () => {
    await stage.b.withClient((admin) => admin.config('SET', 'key-load-delay', '2000'));
    const { ended } = restore('latest', '--json', ...to);
    const { restores } = await untilStatus(
      'the load',
      (status) => status.restores?.open?.step === 'Load' || status.restores?.last !== undefined,
    );
    const before = restores?.open?.before;
    const { code, out, err } = await ended;
    assert.equal(code, 0, out + err);
    assert.ok(before !== undefined);
    assert.partialDeepStrictEqual(JSON.parse(out), { outcome: 'done', id: backup, primary: 'b', before });
    await endsWith(sizes.backup);
  });

  await t.test('undoes that with --to', async () => {
    const { code, err } = await restore('--undo', ...to).ended;
    assert.equal(code, 0, err);
    await endsWith(sizes.today);
  });

  await t.test('does not undo an earlier restore after one that failed', async () => {
    await stage.b.withClient((admin) => admin.config('SET', 'maxmemory', '100kb'));
    assert.equal((await start('restore', backup, '--yes').ended).code, 1);
    await stage.b.withClient((admin) => admin.config('SET', 'maxmemory', '0'));
    // Without --to, it offers to supply the backup once the controller has refused.
    for (const args of [to, []]) {
      const { code, err } = await restore('--undo', ...args).ended;
      assert.match(err, /would undo an earlier one/);
      assert.equal(code, 2);
    }
    await endsWith(sizes.today);
  });
});
