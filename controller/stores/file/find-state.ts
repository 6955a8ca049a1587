import { existsSync } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { announcedStateDir } from './announcement.ts';
import { folderLockName, lockNameOf } from './lock-file.ts';
import { newestRecord, recordsIn } from './newest-record.ts';
import { knownStateDirs } from './state-dir.ts';
import { statusFileOf } from './status-file.ts';

const claimSchema = z.object({ folder: z.string(), stateDir: z.string(), time: z.number() });

/** What a controller writes into its lock files. It stays there after the controller has exited. */
export type Claim = z.infer<typeof claimSchema>;

/** The claims on a folder under these lock names, newest first. */
export async function claimsOn(folder: string, lockNames: readonly string[]): Promise<Claim[]> {
  const read = async (lock: string): Promise<Claim[]> => {
    const claim = claimSchema.parse(JSON.parse(await readFile(lock, 'utf8')));
    // A copy of a folder contains the lock file of the original.
    const isOurs = claim.folder === folder || (await realpath(claim.folder)) === (await realpath(folder));
    return isOurs && existsSync(claim.stateDir) ? [claim] : [];
  };
  const dirs = [folder, ...(await knownStateDirs(folder))];
  const locks = dirs.flatMap((dir) => lockNames.map((name) => join(dir, name)));
  const claims = await Promise.all(locks.map((lock) => read(lock).catch(() => [])));
  return claims.flat().sort((a, b) => b.time - a.time);
}

/** The state directory of the controller that manages this file, or last did. `given`: --state-dir. */
export async function findStateDir(file: string, given?: string): Promise<string | undefined> {
  if (given !== undefined) return resolve(given);
  const folder = dirname(file);
  const names = [lockNameOf(file), folderLockName];
  const [claim] = await claimsOn(folder, names);
  if (claim !== undefined) return claim.stateDir;
  const hasLock = (dir: string): boolean => names.some((name) => existsSync(join(dir, name)));
  // Any user can forge an announcement, so it is the last resort, for a folder that the controller cannot write to.
  const announced = hasLock(folder)
    ? undefined
    : ((await announcedStateDir(file)) ?? (await announcedStateDir(folder)));
  return announced !== undefined && hasLock(announced) ? announced : (await knownStateDirs(folder))[0];
}

/** The newest readable status file of a group. Pass `group` if the file is valid, to rule out another group's record. */
export async function recordFileOf(file: string, stateDir?: string, group?: FailoverGroup): Promise<string> {
  const dir = await findStateDir(file, stateDir);
  const own = await newestRecord(file, [statusFileOf(file, dir)], group);
  if (own !== undefined || group === undefined || dir === undefined) return own?.path ?? statusFileOf(file);
  // The file may have been renamed since the controller last wrote.
  const others = (await recordsIn([dir])).map(({ path }) => path);
  return (await newestRecord(file, others, group))?.path ?? statusFileOf(file);
}
