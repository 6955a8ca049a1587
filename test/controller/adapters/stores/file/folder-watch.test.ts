import assert from 'node:assert/strict';
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { FolderWatch } from '../../../../../controller/adapters/stores/file/folder-watch.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

const watches = (): number =>
  process.getActiveResourcesInfo().filter((kind) => kind === 'FSEventWrap').length;

test('a watch that is closed while it looks where to watch leaves nothing behind', async (context) => {
  const folder = temporaryFolder(context);
  const watch = new FolderWatch(() => undefined);
  await watch.follow([join(folder, 'one.yaml')]);
  assert.equal(watches(), 1);
  watch.close();
  await until('it is closed', async () => watches() === 0);
  const closed = new FolderWatch(() => undefined);
  const following = closed.follow([join(folder, 'one.yaml')]);
  closed.close();
  await following;
  await until('nothing is watched', async () => watches() === 0);
});

test('a link is followed to its new target once the file behind it is another', async (context) => {
  const root = temporaryFolder(context);
  let moves = 0;
  const watch = new FolderWatch(() => {
    moves += 1;
  });
  context.after(() => watch.close());
  const link = join(root, 'current');
  for (const release of ['one', 'two']) {
    await mkdir(join(root, release));
    await writeFile(join(root, release, 'group.yaml'), '');
    await rm(link, { force: true });
    await symlink(release, link);
    await watch.follow([join(link, 'group.yaml')], release);
  }
  await writeFile(join(root, 'two', 'group.yaml'), 'edited');
  await until('the edit is reported', async () => moves > 0);
});
