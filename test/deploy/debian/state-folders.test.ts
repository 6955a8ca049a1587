import assert from 'node:assert/strict';
import { globSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { run, write } from '../../../deploy/release/project.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const earlier = ['private/understudy-controller/backup.rdb', 'private/understudy-state/status.json'];
const spec = 'understudy-controller/new.yaml';

/** The files in /var/lib after two repairs. */
function repaired(context: TestContext, files: readonly string[], links: readonly string[] = []): string[] {
  const root = temporaryFolder(context);
  const lib = join(root, 'var/lib');
  for (const file of files) write(join(lib, file), '');
  for (const name of links) symlinkSync(`private/${name}`, join(lib, name));
  const repair = () => run('sh', ['deploy/systemd/repair-state-folders.sh'], { DPKG_ROOT: root });
  repair();
  assert.equal(repair(), '', 'a second run changes nothing');
  return globSync(['private/*/*', spec], { cwd: lib })
    .map((file) => file.replace(/old-\w+/, 'old'))
    .sort();
}

test('folders whose links were deleted make way for a new installation, and keep their files', (context) => {
  assert.deepEqual(repaired(context, [...earlier, spec]), [
    'private/understudy-controller.old/backup.rdb',
    'private/understudy-state.old/status.json',
    spec,
  ]);
});

test('a first installation and one that systemd can start are left alone', (context) => {
  assert.deepEqual(repaired(context, [spec]), [spec]);
  assert.deepEqual(repaired(context, earlier, ['understudy-controller']), earlier);
});
