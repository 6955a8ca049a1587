import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';

export interface StateDirs {
  readonly current: string;
  /** Where earlier controllers kept the state of the same folder. Only read. */
  readonly previous: readonly string[];
}

/** The StateDirectory= entries of the shipped service. */
const serviceDirs = ['/var/lib/understudy-state', '/var/lib/understudy-controller'];
/** A file in each default directory that names its folder of groups. */
const labelFile = '.folder';
const temporaryStateMs = 600_000;

export function userRoot(): string {
  const { XDG_STATE_HOME: state = '' } = process.env;
  try {
    return join(state.startsWith('/') ? state : join(homedir(), '.local/state'), 'understudy');
  } catch {
    // The user has no entry in /etc/passwd.
    return '/nonexistent';
  }
}

const rootIn = (serviceDir: string): string => join(serviceDir, '.state');

/** Names the state directory of `folder`. Links stay unresolved, so the name is the same after one is swapped. */
function nameFor(folder: string): string {
  return `${basename(folder).slice(0, 40)}-${createHash('sha256').update(folder).digest('hex').slice(0, 16)}`;
}

/** The state directory of a folder of groups without --state-dir: systemd's StateDirectory=, or the user's. */
function defaultStateDir(folder: string): string {
  const systemdDirs = (process.env.STATE_DIRECTORY ?? '').split(':').filter((dir) => dir !== '');
  const dir = systemdDirs.find((one) => one !== folder) ?? systemdDirs[0];
  return join(dir === undefined ? userRoot() : rootIn(dir), nameFor(folder));
}

export async function createDefaultStateDir(folder: string): Promise<string | undefined> {
  const dir = defaultStateDir(folder);
  try {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    if (!existsSync(join(dir, labelFile))) await writeFile(join(dir, labelFile), folder);
    return dir;
  } catch {
    return undefined;
  }
}

/** Returns the folder's default state directories that exist: this user's, the service's and the folder owner's. */
export async function knownStateDirs(folder: string): Promise<string[]> {
  const names = [folder, await realpath(folder).catch(() => folder)].map(nameFor);
  const roots = [userRoot(), ...serviceDirs.map(rootIn), ...(await ownerRoot(folder).catch(() => []))];
  const dirs = roots.flatMap((root) => names.map((name) => join(root, name)));
  return [...new Set([defaultStateDir(folder), ...dirs])].filter((dir) => existsSync(dir));
}

async function ownerRoot(folder: string): Promise<string[]> {
  const { uid } = await stat(folder);
  if (uid === process.getuid?.()) return [];
  const users = (await readFile('/etc/passwd', 'utf8')).split('\n').map((line) => line.split(':'));
  const home = users.find((fields) => fields[2] === String(uid))?.[5];
  return home === undefined ? [] : [join(home, '.local/state/understudy')];
}

/** Deletes the state of temporary folders that no longer exist, such as the demo's. Never rejects. */
export async function pruneTemporaryState(): Promise<void> {
  const root = dirname(defaultStateDir('/'));
  const prune = async (dir: string): Promise<void> => {
    if (Date.now() - (await stat(dir)).mtimeMs < temporaryStateMs) return;
    // A preserved snapshot may be the only copy of a write.
    if ((await readdir(dir, { recursive: true })).some((name) => name.endsWith('.rdb'))) return;
    const folder = await readFile(join(dir, labelFile), 'utf8');
    if (folder.startsWith(`${tmpdir()}/`) && !existsSync(folder)) await rm(dir, { recursive: true });
  };
  for (const name of await readdir(root).catch(() => []))
    await prune(join(root, name)).catch(() => undefined);
}

export function serversOf({ spec }: FailoverGroup): string[] {
  return spec.nodes.map(({ redis }) => `${redis.host}:${redis.port}`);
}

/**
 * True if stored state has a server in common with the group. Only then may a later group of the same name inherit it.
 */
export function sharesServer(group: FailoverGroup, servers: readonly string[] | undefined): boolean {
  return servers === undefined || serversOf(group).some((server) => servers.includes(server));
}
