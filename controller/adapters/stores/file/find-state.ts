import { existsSync } from 'node:fs';
import { readdir, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { announcedStateDir } from './announcement.ts';
import { folderLockName, lockNameOf } from './lock-file.ts';
import { preparedDraftOf } from './prepared-drafts.ts';
import { knownStateDirs, sharesServer } from './state-dir.ts';
import { peekStatusFile, type StatusRecord, statusFileOf } from './status-file.ts';

const claimSchema = z.object({ folder: z.string(), stateDir: z.string(), time: z.number() });

/**
 * Tells others where a controller keeps a folder's state. It is written into the lock files, and stays after an exit.
 */
export type Claim = z.infer<typeof claimSchema>;

/** Reads the claims in a folder's lock files with these names, newest first. */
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

/** Finds the state directory of the controller that manages this file, or last did. `given`: --state-dir. */
export async function findStateDir(file: string, given?: string): Promise<string | undefined> {
  if (given !== undefined) return resolve(given);
  const folder = dirname(file);
  const names = [lockNameOf(file), folderLockName];
  const [claim] = await claimsOn(folder, names);
  if (claim !== undefined) return claim.stateDir;
  const hasLock = (dir: string): boolean => names.some((name) => existsSync(join(dir, name)));
  // Ask the controller's socket only as a last resort, for a folder that it cannot write to: any user can
  // forge the reply.
  const announced = hasLock(folder)
    ? undefined
    : ((await announcedStateDir(file)) ?? (await announcedStateDir(folder)));
  return announced !== undefined && hasLock(announced) ? announced : (await knownStateDirs(folder))[0];
}

/**
 * The newest readable status file of a group. Pass `group` if the file is valid, to rule out another group's record.
 */
export async function recordFileOf(file: string, stateDir?: string, group?: FailoverGroup): Promise<string> {
  const dir = await findStateDir(file, stateDir);
  const own = await newestRecord(file, [statusFileOf(file, dir)], group);
  if (own !== undefined || group === undefined || dir === undefined) return own?.path ?? statusFileOf(file);
  // The file may have been renamed since the controller last wrote.
  const others = (await recordsIn([dir])).map(({ path }) => path);
  return (await newestRecord(file, others, group))?.path ?? statusFileOf(file);
}

export interface FoundRecord {
  readonly path: string;
  readonly record: StatusRecord;
}

/**
 * Returns the record in the status file's temporary file if that is newer, as when a power loss has undone the rename.
 */
export async function unrenamedRecord(path: string): Promise<StatusRecord | undefined> {
  const draft = await peekStatusFile(preparedDraftOf(path));
  const current = draft && (await peekStatusFile(path));
  return draft && current && isNewer(draft, current) ? draft : undefined;
}

async function recordsAt(paths: readonly string[]): Promise<FoundRecord[]> {
  const found: FoundRecord[] = [];
  for (const path of new Set(paths)) {
    const record = (await unrenamedRecord(path)) ?? (await peekStatusFile(path));
    if (record !== undefined) found.push({ path, record });
  }
  return found;
}

export async function recordsIn(dirs: readonly string[]): Promise<FoundRecord[]> {
  const lists = dirs.map(async (dir) => (await readdir(dir).catch(() => [])).map((name) => join(dir, name)));
  return recordsAt((await Promise.all(lists)).flat().filter((path) => path.endsWith('.status.json')));
}

function isNewer(a: StatusRecord, b: StatusRecord): boolean {
  if (a.revision !== undefined && b.revision !== undefined) return a.revision > b.revision;
  // Version 0.2.0 and earlier write no revision.
  return ((a.status.epoch ?? 0) - (b.status.epoch ?? 0) || (a.revision ?? 0) - (b.revision ?? 0)) > 0;
}

/**
 * Returns the group's newest status record, from beside its file or from `others`. The former wins a tie, because an
 * edit by hand keeps the revision. A copy that a rollback brings back has a lower revision.
 */
export async function newestRecord(
  file: string,
  others: readonly string[],
  group?: FailoverGroup,
): Promise<FoundRecord | undefined> {
  const siblingPath = statusFileOf(file);
  // Beside the file, the group's name or a shared server suffices. Elsewhere, a server and a name must both match.
  const belongsToGroup = ({ path, record }: FoundRecord): boolean => {
    if (group === undefined) return true;
    const hasName = record.group === group.metadata.name;
    if (path === siblingPath) return hasName || sharesServer(group, record.servers);
    return (hasName || basename(path) === basename(siblingPath)) && sharesServer(group, record.servers);
  };
  let newest: FoundRecord | undefined;
  for (const found of (await recordsAt([siblingPath, ...others])).filter(belongsToGroup))
    if (newest === undefined || isNewer(found.record, newest.record)) newest = found;
  return newest;
}
