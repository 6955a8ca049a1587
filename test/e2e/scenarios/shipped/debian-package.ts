import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { repository } from '../../../support/tiers/tiers.ts';
import { run } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';

/** Builds the package of a checkout into the lab's folder, and returns its path. */
export async function buildPackage(lab: Lab, checkout: string = repository): Promise<string> {
  const out = join(lab.folder, 'dist', basename(checkout));
  const release = ['release', '--', '--only', 'deb-amd64', '--fast', '--out', out];
  const env = {
    SOURCE_DATE_EPOCH: '1700000000',
    DEBFULLNAME: 'Understudy',
    DEBEMAIL: 'understudy@example.org',
    ...process.env,
  };
  const [file] =
    /^.*\.deb$/m.exec(await run(['npm', '--prefix', checkout, 'run', '-s', ...release], { env })) ?? [];
  assert.ok(file);
  return file;
}

/** Copies a file into root's home on that host. */
export async function upload(lab: Lab, node: string, file: string): Promise<void> {
  await run(['sh', '-c', 'exec "$@" <"$0"', file, ...lab.sshArgv(node, [`cat >/root/${basename(file)}`])]);
}
