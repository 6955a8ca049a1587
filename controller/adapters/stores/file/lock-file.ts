import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  fchownSync,
  fstatSync,
  ftruncateSync,
  openSync,
  statSync,
  writeSync,
} from 'node:fs';
import { type FileHandle, lstat, open, rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt, codeOf } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

/** How often to try for the lock: a process that only checks whether it is taken holds it for a moment. */
const maxAttempts = 5;
const pauseMs = 50;

export const folderLockName = '.understudy.lock';
export const lockNameOf = (file: string): string => `.${basename(file)}.lock`;

/**
 * A file that is locked with flock(2). Only its owner and root can open it, so no other user can block a controller.
 */
export class LockFile {
  readonly #descriptor: number;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Undefined if another process holds the lock. Rejects if the file cannot be opened. */
  static async take(path: string): Promise<LockFile | undefined> {
    const { uid, gid } = statSync(dirname(path));
    const file = openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
    let lock: LockFile | undefined;
    try {
      // A controller that root ran by hand must not lock the service out.
      if (process.getuid?.() === 0) fchownSync(file, uid, gid);
      for (let tries = 0; tries < maxAttempts && lock === undefined; tries += 1)
        if (await tryLock(file)) lock = new LockFile(file);
        else await delay(pauseMs);
      return lock;
    } finally {
      if (lock === undefined) closeSync(file);
    }
  }

  /** False once the file was deleted, or the path leads elsewhere. */
  isAt(path: string): boolean {
    const [own, found] = [fstatSync(this.#descriptor), statSync(path, { throwIfNoEntry: false })];
    return own.ino === found?.ino && own.dev === found.dev;
  }

  write(text: string): void {
    // A full disk must not stop a controller from starting.
    attempt(() => ftruncateSync(this.#descriptor, writeSync(this.#descriptor, text, 0)));
  }

  release(): void {
    closeSync(this.#descriptor);
  }
}

export async function isLocked(path: string): Promise<boolean> {
  const file = attempt(() => openSync(path, constants.O_RDWR | constants.O_NOFOLLOW));
  if (file === undefined) return false;
  try {
    return !(await tryLock(file));
  } finally {
    closeSync(file);
  }
}

/**
 * Locks the open file, or returns false if another process has the lock. flock(1) shares the open file description with
 * this process, so the lock outlasts it. The kernel releases the lock when this process exits or crashes.
 */
async function tryLock(file: number): Promise<boolean> {
  const child = spawn('flock', ['-n', '3'], { stdio: ['ignore', 'ignore', 'ignore', file] });
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } catch (cause) {
    throw new UnderstudyError('NotSupported', 'flock is missing: install util-linux.', { cause });
  }
}

/** A change takes milliseconds, so a file that is older than this was left by a killed process. */
const staleMs = 5_000;

/** Creates a file that serves as a lock until it is removed or renamed: whoever comes second waits. */
export async function openExclusively(path: string): Promise<FileHandle> {
  for (;;) {
    try {
      return await open(path, 'wx', 0o600);
    } catch (error) {
      if (codeOf(error) !== 'EEXIST') throw error;
      const stats = await lstat(path).catch(() => undefined);
      if (stats !== undefined && Math.abs(Date.now() - stats.mtimeMs) > staleMs)
        await rm(path, { force: true });
      await delay(10);
    }
  }
}
