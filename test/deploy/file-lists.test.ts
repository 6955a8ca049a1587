/** Builds the artifacts in a copy without Git, as from a source archive, with stray files in every folder. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { filesIn, sourceFolders } from '../../deploy/release/file-lists.ts';
import { repository, run } from '../../deploy/release/project.ts';

const copy = mkdtempSync(join(tmpdir(), 'understudy-strays-'));
const strayNames = ['.env', 'stray', 'stray.yaml', 'stray.md', 'stray.sh', 'stray.ts'];
const straysIn = (listing: string): string[] => listing.match(/\S*(\/\.env|\/stray(\.\w+)?)$/gm) ?? [];
const inCopy = (program: string, ...args: string[]): string =>
  execFileSync(program, args, {
    cwd: copy,
    encoding: 'utf8',
    stdio: 'pipe',
    env: { ...process.env, SOURCE_DATE_EPOCH: '1700000000', DEBFULLNAME: 'Ops', DEBEMAIL: 'ops@example.org' },
  });

before(() => {
  const tracked = run('git', ['ls-files', '--', '.', ':!test']).trim().split('\n');
  for (const path of tracked) cpSync(join(repository, path), join(copy, path));
  for (const folder of new Set(tracked.map((path) => join(copy, dirname(path)))))
    for (const name of strayNames) writeFileSync(join(folder, name), '# made-up\n');
  symlinkSync(join(repository, 'node_modules'), join(copy, 'node_modules'));
});
after(() => rmSync(copy, { recursive: true }));

test('the tarball has every listed file and the bundle, and no untracked file', () => {
  const listing = inCopy('tar', '-tzf', inCopy('npm', 'pack', '--silent').trim());
  assert.deepEqual(straysIn(listing), []);
  for (const path of [...filesIn('package'), 'deploy/dist/main.js'])
    assert.ok(listing.includes(`package/${path}\n`), path);
});

test('the Debian package and the charts have no untracked file', () => {
  inCopy(process.execPath, 'deploy/release/main.ts', '--fast', '--only', 'deb-amd64', 'chart');
  const archives = readdirSync(join(copy, 'dist')).filter((name) => name !== 'SHA256SUMS');
  assert.equal(archives.length, 3);
  for (const name of archives) {
    const file = join('dist', name);
    const listing = name.endsWith('.deb') ? inCopy('dpkg-deb', '-c', file) : inCopy('tar', '-tzf', file);
    assert.match(listing, /\/(values\.yaml|docker\.md)$/m);
    assert.deepEqual(straysIn(listing), [], name);
  }
});

test('the image drops each stray file among the sources, and none that it needs', () => {
  const unused = inCopy(process.execPath, 'deploy/release/unused-sources.ts').split('\0');
  for (const file of unused.filter(Boolean)) rmSync(join(copy, file));
  const left = inCopy('find', ...sourceFolders);
  assert.deepEqual(straysIn(left), []);
  assert.match(left, /assets\/index\.html/);
  inCopy('sh', 'deploy/build.sh');
});
