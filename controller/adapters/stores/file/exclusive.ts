import { constants } from 'node:fs';
import { access, mkdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { attempt, codeOf, succeeds } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { onBeat } from '../../time/shared-beat.ts';
import { Announcement, isControllerRunning } from './announcement.ts';
import { type Claim, claimsOn } from './find-state.ts';
import { groupFilesIn } from './group-text.ts';
import { folderLockName, isLocked, LockFile, lockNameOf } from './lock-file.ts';
import { createDefaultStateDir, knownStateDirs, type StateDirs } from './state-dir.ts';

const renewMs = 500;

export interface ClaimedPath {
  /** The path itself, or the folder of a file. */
  readonly folder: string;
  readonly dirs: StateDirs;
  readonly warning: string | undefined;
  release(): Promise<void>;
}

const alreadyRunning = (path: string): UnderstudyError =>
  new UnderstudyError(
    'AlreadyRunning',
    `Another controller on this machine already manages ${path}. Stop that one first, or keep using it.`,
  );

const useStateDir = 'Pass --state-dir with a persistent, writable directory outside the checkout.';

async function chooseStateDir(folder: string, defaultDir: string | undefined, givenDir: string | undefined) {
  if (givenDir !== undefined) return { current: resolve(givenDir), warning: undefined };
  const code = await access(folder, constants.W_OK).then(() => undefined, codeOf);
  if (code === undefined) {
    const warning = `The state is kept in ${folder}, where Git can delete it, because this user has no writable home directory. ${useStateDir}`;
    return { current: defaultDir ?? folder, warning: defaultDir === undefined ? warning : undefined };
  }
  // Only systemd's StateDirectory= may hold the only copy: in a container, the home directory is not persistent.
  if (defaultDir === undefined || !process.env.STATE_DIRECTORY)
    throw new UnderstudyError(
      'BadUsage',
      `${folder} is not writable (${code}), so status cannot be recorded. ${useStateDir}`,
    );
  const warning = `${folder} is not writable (${code}), so status is only in ${defaultDir}. To choose another directory, pass --state-dir.`;
  return { current: defaultDir, warning };
}

/** One controller's lock in each of several directories. */
class Locks {
  readonly #locks = new Map<string, LockFile>();

  holds(path: string): boolean {
    const isAt = (lock: LockFile | undefined): boolean => lock?.isAt(path) === true;
    return attempt(() => isAt(this.#locks.get(path)) || [...this.#locks.values()].some(isAt)) ?? false;
  }

  /** Locks the file, or returns false if another process holds it. `claim` tells readers where the state is kept. */
  async take(path: string, claim?: Claim): Promise<boolean> {
    if (this.holds(path)) return true;
    const lock = await LockFile.take(path);
    if (lock === undefined) return false;
    this.#locks.get(path)?.release();
    this.#locks.set(path, lock);
    if (claim !== undefined) this.writeClaim(claim);
    return true;
  }

  writeClaim(claim: Claim): void {
    for (const lock of this.#locks.values()) lock.write(JSON.stringify(claim));
  }

  release(): void {
    for (const lock of this.#locks.values()) lock.release();
    this.#locks.clear();
  }
}

/**
 * Makes this controller the only one that manages a file or folder. It locks the state directory, which Git
 * cannot touch, and if possible the default one and the folder, where commands and other controllers look.
 * Throws UnderstudyError.
 */
export async function claimPath(path: string, stateDir?: string): Promise<ClaimedPath> {
  const isFolder = (await stat(path)).isDirectory();
  const folder = isFolder ? path : dirname(path);
  const name = isFolder ? folderLockName : lockNameOf(path);
  // The lock on a folder conflicts with the locks on its files. Maps each conflicting lock name to what it locks.
  const overlapping = new Map<string, string>(
    isFolder
      ? (await groupFilesIn(path)).map((file) => [lockNameOf(file), file])
      : [[folderLockName, folder]],
  ).set(name, path);
  const defaultDir = await createDefaultStateDir(folder);
  const { current, warning } = await chooseStateDir(folder, defaultDir, stateDir);
  const claims = await claimsOn(folder, [...overlapping.keys()]);
  const previous = new Set([...claims.map((one) => one.stateDir), ...(await knownStateDirs(folder))]);
  previous.delete(current);
  const lockDirs = new Set([current, defaultDir ?? current, folder]);
  const locks = new Locks();
  const take = async (dir: string, claim?: Claim): Promise<boolean> => {
    if (dir !== folder) await mkdir(dir, { recursive: true });
    return locks.take(join(dir, name), claim);
  };
  try {
    for (const dir of lockDirs) {
      const hasLock = await take(dir).catch(async (cause: unknown) => {
        if (cause instanceof UnderstudyError) throw cause;
        if (dir === current)
          throw new UnderstudyError('BadUsage', `${dir} is not writable (${codeOf(cause)}). ${useStateDir}`, {
            cause,
          });
        // This lock is optional. If its file exists but cannot be opened, go on unless a controller announces itself.
        const exists = await succeeds(stat(join(dir, name)));
        return !(exists && (await isControllerRunning(path)));
      });
      if (!hasLock)
        throw alreadyRunning(dir === current && stateDir !== undefined ? `the state in ${dir}` : path);
    }
    for (const dir of new Set([...lockDirs, ...previous]))
      for (const [other, what] of overlapping)
        if (!locks.holds(join(dir, other)) && (await isLocked(join(dir, other)))) throw alreadyRunning(what);
  } catch (error) {
    locks.release();
    throw error;
  }
  const claim = { folder, stateDir: current, time: Math.max(Date.now(), (claims[0]?.time ?? 0) + 1) };
  locks.writeClaim(claim);
  const stop = await keepClaim(path, claim, async () => {
    for (const dir of lockDirs) if (!locks.holds(join(dir, name))) await take(dir, claim).catch(() => false);
  });
  return {
    folder,
    dirs: { current, previous: [...previous] },
    warning,
    release: () => stop().then(() => locks.release()),
  };
}

/** Renews the locks and the announcement after a `git clean` or link swap, until the returned function is called. */
async function keepClaim(
  path: string,
  claim: Claim,
  relock: () => Promise<void>,
): Promise<() => Promise<void>> {
  // The announcement is a Unix socket on which any user can ask whether a controller runs, and where its state is.
  const announcement = new Announcement();
  const announce = (): Promise<void> => announcement.refresh(path, claim.stateDir);
  await announce();
  let renewing: Promise<void> | undefined;
  const stop = onBeat(renewMs, () => {
    renewing ??= relock()
      .then(announce)
      .finally(() => {
        renewing = undefined;
      });
  });
  return async () => {
    stop();
    await renewing;
    announcement.close();
  };
}
