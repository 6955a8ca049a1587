import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { packagedUnit } from '../../../deploy/release/debian-package.ts';
import { run, source, write } from '../../../deploy/release/project.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const unit = 'etc/systemd/system/understudy.service';
const shipped = source('deploy/systemd/understudy.service');
const asSetupInstalls = (text: string): string => text.replaceAll(/^(# )?LoadCredential=.*\n/gm, '');

/** Migrates a machine with these files, twice, and returns a reader for the result. */
function migrated(context: TestContext, files: Readonly<Record<string, string>>): (path: string) => string {
  const root = temporaryFolder(context);
  write(join(root, 'lib/systemd/system/understudy.service'), packagedUnit('understudy.service'));
  for (const [path, text] of Object.entries(files)) write(join(root, path), text);
  const migrate = (): string => run('sh', ['deploy/debian/migrate-checkout.sh'], { DPKG_ROOT: root });
  migrate();
  assert.equal(migrate(), '', 'a second run changes nothing');
  return (path) => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : 'absent');
}

test('a copied unit is saved and removed, and its drop-in keeps its options and foreign credentials', (context) => {
  const dropIn = `${unit}.d/http.conf`;
  const read = migrated(context, {
    [unit]: shipped,
    [dropIn]: `LoadCredential=token:/etc/understudy/token
LoadCredential=key:/srv/key
ExecStart=/opt/understudy/deploy/understudy run --http-token-from \${CREDENTIALS_DIRECTORY}/token\n`,
  });
  assert.deepEqual([read(unit), read('var/backups/understudy/understudy.service')], ['absent', shipped]);
  assert.equal(
    read(dropIn),
    `LoadCredential=key:/srv/key
ExecStart=/usr/bin/understudy run --http-token-from /run/credentials/understudy.service/token\n`,
  );
});

test('the units that setup has installed are removed too, so that those of the package take effect', (context) => {
  const mirror = 'etc/systemd/system/understudy-secrets.service';
  const read = migrated(context, {
    [unit]: asSetupInstalls(shipped),
    [mirror]: source('deploy/systemd/understudy-secrets.service'),
  });
  assert.deepEqual([read(unit), read(mirror)], ['absent', 'absent']);
});

test('a unit that a checkout between two releases has shipped is removed, unless it was edited', (context) => {
  const between = shipped.replace('RestartSec=1', 'RestartSec=2');
  const checkout = { 'opt/understudy/deploy/systemd/understudy.service': between };
  assert.equal(migrated(context, { ...checkout, [unit]: between })(unit), 'absent');
  const edited = between.replace('/etc/understudy/ssh-key', '/srv/ssh-key');
  assert.match(migrated(context, { ...checkout, [unit]: edited })(unit), /LoadCredential=ssh-key:\/srv/);
});

test('an edited unit keeps its edits, and gains the mirror and the options file', (context) => {
  const read = migrated(context, {
    [unit]: '[Service]\nExecStart=/opt/understudy/deploy/understudy run --file /srv\n',
  });
  assert.match(
    read(unit),
    /=\/usr\/bin\/understudy run --file \/srv\n.*\[Unit\]\nWants=.*\[Service\]\nEnvironmentFile=.*BindReadOnlyPaths=.*_MIRROR=/s,
  );
});

test("an edit of the checkout's own unit is kept where setup has installed it", (context) => {
  const edited = shipped.replace('run --file', 'run --sentinel 26379 --file');
  const read = migrated(context, {
    'opt/understudy/deploy/systemd/understudy.service': edited,
    [unit]: asSetupInstalls(edited),
  });
  assert.match(read(unit), /^ExecStart=\/usr\/bin\/understudy run --sentinel 26379 /m);
});
