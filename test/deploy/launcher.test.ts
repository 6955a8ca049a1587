import assert from 'node:assert/strict';
import { execFileSync, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { shippedFile } from '../../controller/ports/shipped-files.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const installed = 'node_modules/understudy-redis';

/** Starts the launcher of the package at `root`. Each of `files` is a fake Node that prints its value and arguments. */
function launch(
  context: TestContext,
  root: string,
  files: Readonly<Record<string, string>>,
): SpawnSyncReturns<string> {
  const folder = temporaryFolder(context, 'understudy launcher-');
  const bin = join(folder, 'bin');
  const launcher = join(folder, root, 'deploy/understudy');
  cpSync(shippedFile('deploy/understudy'), launcher);
  mkdirSync(bin);
  symlinkSync(launcher, join(bin, 'understudy'));
  symlinkSync(
    execFileSync('sh', ['-c', 'command -v readlink'], { encoding: 'utf8' }).trim(),
    join(bin, 'readlink'),
  );
  for (const [path, version] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `#!/bin/sh\nshift; echo ${version} "$@"\n`, { mode: 0o755 });
  }
  return spawnSync(join(bin, 'understudy'), ['status'], { env: { PATH: bin }, encoding: 'utf8' });
}

test('a checkout runs its sources even if a bundle was built', (context) => {
  const files = { 'bin/node': 'v26.1.0', 'clone/controller/main.ts': '', 'clone/deploy/dist/main.js': '' };
  assert.match(launch(context, 'clone', files).stdout, /clone\/controller\/main\.ts status\n$/);
});

test('a package runs its bundle on the Node that npm installed in it or beside it', (context) => {
  for (const own of [`${installed}/node_modules/.bin/node`, 'node_modules/.bin/node']) {
    const { stdout } = launch(context, installed, { 'bin/node': 'v20.20.2', [own]: 'v26.15.1' });
    assert.match(stdout, /^v26\.15\.1 .*\/deploy\/dist\/main\.js status\n$/);
  }
});

test('without its own Node, a package needs 26 or newer on PATH and says so', (context) => {
  for (const version of ['v26.0.0', 'v30.1.0'])
    assert.equal(launch(context, installed, { 'bin/node': version }).status, 0, version);
  for (const files of [
    {},
    ...['v18.19.0', 'v20.20.2', 'v24.21.0', 'v25.9.0'].map((version) => ({ 'bin/node': version })),
  ]) {
    const { status, stderr } = launch(context, installed, files);
    assert.equal(status, 1);
    assert.match(stderr, /no Node 26 or newer.*--include=optional/);
  }
});

test('the image gives Node the flags of the launcher, also when it fills the compile cache', () => {
  const flagsIn = (path: string): string[][] =>
    readFileSync(join(import.meta.dirname, '../..', path), 'utf8')
      .split('\n')
      .flatMap((line) => /\bnode\b(.*?)(?:controller\/main\.ts|"\$main")/.exec(line)?.[1] ?? [])
      .map((between) => between.match(/--[\w=-]+/g) ?? []);
  const [launcher = []] = flagsIn('deploy/understudy').slice(-1);
  assert.notDeepEqual(launcher, []);
  assert.deepEqual(flagsIn('Dockerfile'), [launcher, launcher]);
});

test('a clone with the line ends of Git for Windows has no CRLF in its scripts', (context) => {
  const [folder, cwd] = [temporaryFolder(context, 'understudy clone-'), join(import.meta.dirname, '../..')];
  const scripts = ['deploy/understudy', 'deploy/bootstrap.sh', 'deploy/compose/start-controller.sh'];
  execFileSync('git', ['-c', 'core.autocrlf=true', 'checkout-index', `--prefix=${folder}/`, ...scripts], {
    cwd,
  });
  for (const script of scripts) assert.doesNotMatch(readFileSync(join(folder, script), 'utf8'), /\r/, script);
});
