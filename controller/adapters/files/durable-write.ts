import { randomBytes } from 'node:crypto';
import { closeSync, fsync, openSync, renameSync } from 'node:fs';
import { open, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

/**
 * Thrown when the file was replaced but the fsync of its folder failed, so a power failure may still undo the write.
 */
export class NotFlushed extends Error {}

interface WriteOptions {
  readonly ignoreUmask?: boolean;
  /** A second file that gets the same text at the same moment, if it can be written. */
  readonly copy?: string | undefined;
}

/**
 * Replaces a file atomically and durably: writes a temporary file (the draft), fsyncs and renames it, and fsyncs the
 * folder. Rejects with Node's error if the old text is still there, and with NotFlushed if the new one is.
 */
export async function writeDurably(
  file: string,
  text: string,
  mode = 0o644,
  { ignoreUmask = false, copy }: WriteOptions = {},
): Promise<void> {
  const suffix = `${randomBytes(6).toString('hex')}.tmp`;
  const draftOf = (path: string): string => join(dirname(path), `.${basename(path)}.${suffix}`);
  const files = copy === undefined ? [file] : [file, copy];
  const written = await Promise.allSettled(
    files.map((path) => writeDraft(draftOf(path), text, mode, ignoreUmask)),
  );
  for (const [index, path] of files.entries()) {
    try {
      if (written[index]?.status === 'rejected') throw written[index].reason;
      renameSync(draftOf(path), path);
    } catch (error) {
      await Promise.allSettled(files.map((one) => rm(draftOf(one), { force: true })));
      if (index === 0) throw error;
    }
  }
  const [flushed] = await Promise.allSettled(files.map((path) => flushPath(dirname(path))));
  if (flushed?.status === 'rejected')
    throw new NotFlushed(`${file} was replaced, but its folder could not be flushed`, {
      cause: flushed.reason,
    });
}

async function writeDraft(path: string, text: string, mode: number, ignoreUmask: boolean): Promise<void> {
  // Open with O_EXCL, so that root follows no symlink in the service's directory.
  const draft = await open(path, 'wx', mode);
  try {
    if (ignoreUmask) await draft.chmod(mode);
    await draft.writeFile(text);
    await draft.sync();
  } finally {
    // After the fsync, closing has no error left to report, so nothing waits for it.
    void draft.close().catch(() => undefined);
  }
}

/** Removes the drafts that killed writers of this file left behind. Call it only while nobody else writes the file. */
export async function clearDrafts(file: string): Promise<void> {
  const start = `.${basename(file)}.`;
  for (const name of await readdir(dirname(file)))
    if (name.startsWith(start) && /^\w+\.tmp$/.test(name.slice(start.length)))
      await rm(join(dirname(file), name), { force: true });
}

/** Fsyncs a file or folder. Only the fsync uses the thread pool, since a failover waits for each trip there. */
export async function flushPath(path: string): Promise<void> {
  const descriptor = openSync(path, 'r');
  try {
    await promisify(fsync)(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
