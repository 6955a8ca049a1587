import assert from 'node:assert/strict';
import { test } from 'node:test';
import { claimPath } from '../../../../controller/adapters/stores/file/exclusive.ts';
import { hasLocalController } from '../../../../controller/commands/access/file/file-access.ts';
import { folderStage } from '../../adapters/stores/file/file-stage.ts';

test('a controller that works on a folder runs for every file in it, as the service of docs/two-hosts.md does', async (context) => {
  const stage = await folderStage();
  context.after(() => stage.dispose());
  const file = stage.file('one');
  assert.equal(await hasLocalController(file), false);
  const { release } = await claimPath(stage.folder);
  context.after(release);
  assert.equal(await hasLocalController(file), true);
});
