import { execFile } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { backupFailure } from './failures.ts';

export const foldersOnPath = (): string[] => (process.env.PATH ?? '').split(delimiter);

export const findProgram = (folders: readonly string[], names: readonly string[]): string | undefined =>
  folders.flatMap((folder) => names.map((name) => join(folder, name))).find(isExecutable);

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the path of this machine's redis-server or valkey-server. Throws UnderstudyError if there is none. */
export function serverProgram(): string {
  // Services often have a short PATH.
  const folders = [...foldersOnPath(), '/usr/local/bin', '/usr/bin'];
  const path = findProgram(folders, ['redis-server', 'valkey-server']);
  if (path !== undefined) return path;
  throw backupFailure(
    'This machine has no redis-server to load it with. Install one. It need not run as a service: with the Debian package of Understudy, redis-tools is enough.',
  );
}

/**
 * Whether the local server has the product and minor version of `server` ("Redis 7.0.15"), so their RDBs are
 * compatible.
 */
export async function hasServerLike(server: string): Promise<boolean> {
  try {
    const { stdout } = await promisify(execFile)(serverProgram(), ['--version']);
    const [, name, series] = /^(\w+) server v=(\d+\.\d+\.)/.exec(stdout) ?? [];
    return server.startsWith(`${name} ${series}`);
  } catch {
    return false;
  }
}
