import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { restoreStage, sizes } from './restore-stage.ts';

const skip = process.getuid?.() !== 0 && 'needs root';

test('the command supplies backups that belong to another user than the controller', {
  skip,
}, async (context) => {
  const unprivileged = ['setpriv', '--bounding-set', '-all', '--inh-caps', '-all'];
  const { stage, start, endsWith } = await restoreStage(context, {}, unprivileged);
  const [inSpec, elsewhere] = [join(stage.folder, 'backups'), join(stage.folder, 'private')];
  execFileSync('chown', ['-R', 'nobody', inSpec]);
  const restored = await start('restore', 'latest', '--yes').ended;
  assert.equal(restored.code, 0, restored.err);
  assert.match(restored.err, /this command supplies/);
  await endsWith(sizes.backup);
  execFileSync('cp', ['-a', inSpec, elsewhere]);
  const undone = await start('restore', '--undo', '--yes', '--to', elsewhere).ended;
  assert.equal(undone.code, 0, undone.err);
  assert.ok(undone.out.includes(`restore --undo --to ${elsewhere}`), undone.out);
  execFileSync('chown', ['-R', 'root', inSpec]);
  const stale = await start('restore', '--undo', '--yes').ended;
  assert.equal(stale.code, 2, "the group's own store can only undo the restore before the last");
  assert.ok(stale.err.includes(`--to ${elsewhere}`), stale.err);
  await endsWith(sizes.today);
});
