import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository, run, source } from './project.ts';

export interface Dependency {
  readonly name: string;
  /** Relative to the repository. */
  readonly path: string;
  readonly version: string;
  readonly integrity?: string;
  readonly license?: string;
  readonly dev?: boolean;
  readonly optional?: boolean;
}

export const architectures = ['amd64', 'arm64'] as const;
export type Architecture = (typeof architectures)[number];

function lockedPackages(): Dependency[] {
  const packages: Record<string, Omit<Dependency, 'name' | 'path'>> = JSON.parse(
    source('package-lock.json'),
  ).packages;
  return Object.entries(packages)
    .filter(([path]) => path !== '')
    .map(([path, entry]) => ({ ...entry, path, name: path.replace(/.*node_modules\//, '') }));
}

/**
 * Lists the npm libraries that a release ships. Omits type declarations and the Bare runtime's shims, which never load.
 */
export function libraries(): Dependency[] {
  return lockedPackages()
    .filter(({ name, dev, optional }) => !dev && !optional && !/^(@types\/|undici-types$|bare-)/.test(name))
    .map((library) => ({
      ...library,
      license: library.license ?? JSON.parse(source(`${library.path}/package.json`)).licenses?.[0]?.type,
    }));
}

export function nodeRuntime(architecture: Architecture): Dependency {
  const wanted = `node-linux-${architecture === 'amd64' ? 'x64' : architecture}`;
  const runtime = lockedPackages().find(({ name }) => name === wanted);
  if (runtime === undefined) throw new Error(`package-lock.json has no ${wanted}`);
  return runtime;
}

/** The folder with bin/node and its LICENSE. npm installs only this machine's; another is fetched into `scratch`. */
export function nodeFolder(architecture: Architecture, scratch: string): string {
  const { name, path, version, integrity } = nodeRuntime(architecture);
  if (existsSync(join(repository, path, 'bin/node'))) return join(repository, path);
  const folder = join(scratch, name);
  mkdirSync(folder);
  run('npm', ['pack', `${name}@${version}`, '--prefer-offline', '--pack-destination', folder]);
  const tarball = join(folder, `${name}-${version}.tgz`);
  if (`sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}` !== integrity)
    throw new Error(`${name}@${version} does not match its checksum in package-lock.json`);
  run('tar', ['-xzf', tarball, '-C', folder, 'package/bin/node', 'package/LICENSE']);
  return join(folder, 'package');
}
