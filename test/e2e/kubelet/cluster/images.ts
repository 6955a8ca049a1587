/** The images that every node has. There is no registry. */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import manifest from '../../../../package.json' with { type: 'json' };
import { buildImageArchive } from '../../../deploy/image-build.ts';
import { until } from '../../../support/redis/until.ts';
import { latestRelease } from '../../../support/releases.ts';
import { repository } from '../../../support/repository.ts';
import { conda, debian, imageArchives } from './layout.ts';

export const sandboxImage = 'registry.invalid/pause:1';

const run = (program: string, ...args: string[]): string => execFileSync(program, args).toString().trim();

/** The part of Debian's tools that the pods' scripts, or a person in a pod, may call. */
const tools =
  `sh awk basename cat chmod cksum cmp cp cut date dd df dirname du env find grep head hostname id ln ls mkdir
  mktemp mv od printf readlink rm rmdir sed sha256sum sleep sort stat sync tail tar tee timeout touch tr uname wc xargs`.split(
    /\s+/,
  );

function addProgram(root: string, program: string): void {
  const copy = (file: string, to: string): void => cpSync(realpathSync(file), join(root, to));
  copy(program, `bin/${basename(program)}`);
  // ldd fails on a static program.
  for (const [, arrow, library = ''] of run('sh', '-c', 'ldd "$0" 2>&1 || :', program).matchAll(
    /(=> )?(\/.+) \(0x/g,
  ))
    copy(library, arrow ? `lib/${basename(library)}` : library);
}

function addRedis(root: string): void {
  for (const name of ['redis-server', 'redis-cli']) addProgram(root, join(conda('redis-8'), name));
  for (const name of ['redis-check-aof', 'redis-check-rdb'])
    symlinkSync('redis-server', join(root, 'bin', name));
}

function writeArchive(name: string, entrypoint: readonly string[], fill: (root: string) => void): void {
  const folder = mkdtempSync(join(imageArchives, 'draft-'));
  const root = join(folder, 'root');
  fill(root);
  run('tar', '-C', root, '-cf', join(folder, 'layer.tar'), '.');
  const layer = createHash('sha256')
    .update(readFileSync(join(folder, 'layer.tar')))
    .digest('hex');
  const files = {
    'manifest.json': [{ Config: 'config.json', RepoTags: [name], Layers: ['layer.tar'] }],
    'config.json': {
      architecture: process.arch.replace('x64', 'amd64'),
      os: 'linux',
      config: { Env: ['PATH=/bin'], Entrypoint: entrypoint },
      rootfs: { type: 'layers', diff_ids: [`sha256:${layer}`] },
    },
  };
  for (const [file, content] of Object.entries(files))
    writeFileSync(join(folder, file), JSON.stringify(content));
  const archive = join(imageArchives, `${name.replace(/\W/g, '-')}.tar`);
  run('tar', '-C', folder, '-cf', archive, 'layer.tar', ...Object.keys(files));
  rmSync(folder, { recursive: true });
}

export function unpackRelease(folder: string, commit: string = latestRelease): void {
  mkdirSync(folder, { recursive: true });
  run('sh', '-c', 'git -C "$0" archive "$1" | tar -xC "$2"', repository, commit, folder);
}

/** The controller's images come from the Dockerfile. The others stand in for the official ones. */
export async function buildImages(withRelease: boolean): Promise<void> {
  rmSync(imageArchives, { recursive: true, force: true });
  mkdirSync(imageArchives, { recursive: true });
  // Like Kubernetes' pause, it reaps the orphans of a pod that shares its PID namespace.
  writeArchive(sandboxImage, ['catatonit', '-P'], (root) =>
    addProgram(root, join(debian, 'usr/bin/catatonit')),
  );
  writeArchive('redis:8', [], (root) => {
    for (const program of run('which', ...tools).split('\n')) addProgram(root, program);
    addRedis(root);
  });
  writeArchive('redis:8-alpine', [], (root) => {
    addProgram(root, run('which', 'busybox'));
    for (const tool of run('busybox', '--list').split('\n'))
      if (tool !== 'busybox') symlinkSync('busybox', join(root, 'bin', tool));
    addRedis(root);
  });
  const build = (context: string, tag: string, file: string): Promise<void> =>
    buildImageArchive(context, file, `registry.invalid/understudy:${tag}`);
  await build(repository, manifest.version, join(imageArchives, 'current.tar'));
  if (!withRelease) return;
  // A release never changes, so its archive is kept.
  const [kept, archive] = [`${imageArchives}-${latestRelease}.tar`, join(imageArchives, 'released.tar')];
  if (existsSync(kept)) return linkSync(kept, archive);
  const source = join(imageArchives, 'source');
  unpackRelease(source);
  await build(source, latestRelease, archive);
  linkSync(archive, kept);
  rmSync(source, { recursive: true });
}

const imageStore = '/var/lib/images';

/** Inside the cluster's namespaces: unpacks the archives once, for all nodes. */
export async function importImages(): Promise<void> {
  const [config, socket] = ['/run/containerd.toml', '/run/containerd/containerd.sock'];
  const disabled = '["io.containerd.internal.v1.opt", "io.containerd.grpc.v1.cri"]';
  writeFileSync(config, `version = 2\nroot = "${imageStore}"\ndisabled_plugins = ${disabled}\n`);
  const containerd = spawn('containerd', ['--config', config], { stdio: ['ignore', 2, 2] });
  await until('containerd', async () => existsSync(socket));
  for (const archive of readdirSync(imageArchives))
    await promisify(execFile)('ctr', ['-n', 'k8s.io', 'images', 'import', join(imageArchives, archive)]);
  containerd.kill();
  await once(containerd, 'exit');
}

/** The layers never change, so hard links do for them. The databases are real copies. */
export function copyImageStore(folder: string): void {
  run('cp', '-al', imageStore, folder);
  for (const file of [
    'io.containerd.metadata.v1.bolt/meta.db',
    'io.containerd.snapshotter.v1.overlayfs/metadata.db',
  ])
    run('cp', '--remove-destination', join(imageStore, file), join(folder, file));
}
