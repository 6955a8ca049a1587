// Records what a release offers and writes. Run it once for each release, oldest first, and commit the result.
// Only this script needs the Git history. The release runs with the dependencies of this checkout.
import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { declaredSurface } from './declared-surface.ts';
import { observedSurface } from './observed-surface.ts';
import { recordGroups } from './record-groups.ts';
import { recordNode } from './record-node.ts';
import { releaseFile, surfaceDigest } from './releases.ts';
import { growSurfaceList, readSurfaceList } from './surface-list.ts';

const git = (...args: readonly string[]): string =>
  execFileSync('git', args, { cwd: repository, encoding: 'utf8' }).trim();

async function record(commit: string): Promise<void> {
  const release = git('rev-parse', '--verify', '--short=7', `${commit}^{commit}`);
  const root = await mkdtemp(join(tmpdir(), 'understudy-release-'));
  try {
    git('archive', '--output', join(root, 'release.tar'), release);
    execFileSync('tar', ['-xf', 'release.tar'], { cwd: root });
    await symlink(join(repository, 'node_modules'), join(root, 'node_modules'));
    await rm(releaseFile(release), { recursive: true, force: true });
    await mkdir(releaseFile(release));

    console.error(`${release}: recording a node`);
    await recordNode(root, release);
    console.error(`${release}: recording specs, status files and backups`);
    await cp(join(root, 'crd/examples'), releaseFile(release, 'examples'), { recursive: true });
    await recordGroups(root, release);
    console.error(`${release}: recording the public surface`);
    await growSurfaceList([...(await declaredSurface(root)), ...(await observedSurface(root))], release);
    await writeFile(releaseFile(release, 'surface.sha256'), surfaceDigest(await readSurfaceList(), release));
  } finally {
    await rm(root, { recursive: true });
  }
}

await new Command('record.ts').argument('<commit>', 'the released commit or tag').action(record).parseAsync();
