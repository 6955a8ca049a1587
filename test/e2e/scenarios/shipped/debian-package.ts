import assert from 'node:assert/strict';
import { copyFileSync, globSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repository } from '../../../support/repository.ts';
import { run } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';
import { guide, unattended } from '../../lab/page-blocks.ts';
import { shell } from '../../lab/shell.ts';
import { releaseCheckout } from './release-checkout.ts';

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

/** A release never changes, so its package is built once and kept in its checkout. */
export async function releasedPackage(lab: Lab, checkout: string): Promise<string> {
  const [cached] = globSync('*.deb', { cwd: checkout });
  if (cached !== undefined) return join(checkout, cached);
  const built = await buildPackage(lab, checkout);
  const file = join(checkout, basename(built));
  copyFileSync(built, `${file}.${process.pid}`);
  renameSync(`${file}.${process.pid}`, file);
  return file;
}

/** The name is resolved first, since the cache must not hold a branch. */
export async function packageOfCommit(lab: Lab, name: string): Promise<string> {
  const commit = await run(['git', '-C', repository, 'rev-parse', '--short=8', `${name}^{commit}`]);
  return releasedPackage(lab, await releaseCheckout(commit.trim()));
}

/** Copies a file into root's home on that host. */
export async function upload(lab: Lab, node: string, file: string): Promise<void> {
  await run(['sh', '-c', 'exec "$@" <"$0"', file, ...lab.sshArgv(node, [`cat >/root/${basename(file)}`])]);
}

/** The guides name the package with a wildcard, so it has to be the only one. */
export async function uploadPackage(lab: Lab, node: string, file: string): Promise<void> {
  await shell(lab, node, 'rm -f understudy_*.deb');
  await upload(lab, node, file);
}

/** Installs the package over an earlier one, by the first command of the upgrade guide. */
export async function upgradeWith(lab: Lab, node: string, file: string): Promise<void> {
  const command = 'apt install ./understudy_*_$(dpkg --print-architecture).deb';
  assert.ok(guide('upgrading').includes(command), `docs/upgrading.md lacks: ${command}`);
  const pid = (): Promise<string> => shell(lab, node, 'systemctl show -P MainPID understudy');
  const before = await pid();
  await uploadPackage(lab, node, file);
  await shell(lab, node, unattended(command));
  assert.notEqual(await pid(), before, 'the package has not restarted the controller');
}
