import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const source = new URL('../../../../controller/adapters/stores/file/state-disk.ts', import.meta.url).href;

/** Runs where the directory is a tmpfs of 10 MiB. Prints what the controller and a command find as it fills and empties. */
const script = `
  import { writeFileSync } from 'node:fs';
  import { mock } from 'node:test';
  import { stateDiskFindings, withFullDisk } from '${source}';
  mock.timers.enable({ apis: ['setInterval'] });
  const dir = process.argv[1];
  const findings = stateDiskFindings(dir);
  for (const mebibytes of [5, 9.5, 8.5, 10, 1]) {
    writeFileSync(dir + '/filler', Buffer.alloc(mebibytes * 2 ** 20));
    mock.timers.tick(1000);
    console.log([findings(), withFullDisk({}, dir).findings].map((all) => all?.[0]?.reason ?? '-').join(' '));
  }`;

const unshare = ['--map-root-user', '--mount'];
const skip = spawnSync('unshare', [...unshare, 'true']).status !== 0 && 'needs a mount namespace';

test('a filling disk is reported before it is full, without flapping, and a command sees it unrecorded', {
  skip,
}, (t) => {
  const dir = temporaryFolder(t);
  const shell =
    'mount -t tmpfs -o size=10m tmpfs "$1" && exec "$2" --no-warnings --input-type=module -e "$3" "$1"';
  const out = execFileSync('unshare', [...unshare, 'sh', '-c', shell, 'sh', dir, process.execPath, script]);
  assert.deepEqual(String(out).trim().split('\n'), [
    '- -',
    'ControllerDiskLow -',
    'ControllerDiskLow -',
    'ControllerDiskFull ControllerDiskFull',
    '- -',
  ]);
});
