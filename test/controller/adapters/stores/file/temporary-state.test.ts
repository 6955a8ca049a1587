import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readdir, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

const module = import.meta.resolve('../../../../../controller/adapters/stores/file/state-dir.ts');

test('the state of a vanished temporary folder is deleted, unless it has a preserved snapshot', async (t) => {
  const home = temporaryFolder(t);
  const root = join(home, 'understudy');
  const files = { plain: 'group.status.json', preserving: '.preserved/main/b/one-dump.rdb' };
  for (const [name, file] of Object.entries(files)) {
    await mkdir(dirname(join(root, name, file)), { recursive: true });
    await writeFile(join(root, name, file), '');
    await writeFile(join(root, name, '.folder'), join(home, 'vanished'));
    await utimes(join(root, name), 0, 0);
  }
  const script = `await (await import(${JSON.stringify(module)})).pruneTemporaryState()`;
  const env = { XDG_STATE_HOME: home, TMPDIR: dirname(home) };
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], { env });
  assert.deepEqual(await readdir(root), ['preserving']);
});
