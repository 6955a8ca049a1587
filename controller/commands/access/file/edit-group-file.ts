import type { Stats } from 'node:fs';
import { appendFile, type FileHandle, open, readFile, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { EditError, setSpecField } from '../../../../crd/yaml/edit.ts';
import { decodeText, editBytes } from '../../../../crd/yaml/encoding.ts';
import { openExclusively } from '../../../adapters/stores/file/lock-file.ts';
import { codeOf } from '../../../ports/error-code.ts';
import type { SpecEdit } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

/**
 * Edits a group's file atomically, preserving its comments, mode and owner. A symlink keeps its target.
 * Concurrent edits are serialized. A file that cannot be replaced is written in place. Resolves with whether
 * the file changed. Throws UnderstudyError.
 */
export async function editGroupFile(file: string, edit: (text: string) => string): Promise<boolean> {
  try {
    return await editThroughDraft(file, edit);
  } catch (cause) {
    if (cause instanceof UnderstudyError) throw cause;
    const why = cause instanceof EditError ? cause.message : (obstacles[codeOf(cause)] ?? codeOf(cause));
    throw new UnderstudyError('EditFailed', `${file} was not changed: ${why}.`, { cause });
  }
}

const instead = 'Or edit it yourself (for a container, on the host): the controller follows the file';
const obstacles: Readonly<Record<string, string>> = {
  EACCES: `this user may not write it (EACCES). Run the command as the file's owner or as root (docker exec -u root). ${instead}`,
  EROFS: `it is mounted read-only (EROFS). Mount it writable. ${instead}`,
};

/**
 * Why a file that may be writable cannot be replaced: its folder is closed, it has another owner, or it is a
 * mount point.
 */
const irreplaceable: readonly string[] = ['EACCES', 'EROFS', 'EPERM', 'EBUSY'];

/** The temporary file (draft) of an edit, which is also its lock. The controller's file watcher ignores such names. */
const draftOf = (target: string): string => join(dirname(target), `.${basename(target)}.edit.tmp`);

/** Keeps commands from editing a file during `work`, unless it is a link into a folder that this user cannot write. */
export async function underEditLock(file: string, work: () => Promise<void>): Promise<void> {
  const temporary = draftOf(await realpath(file));
  const draft = await openExclusively(temporary).catch(() => undefined);
  try {
    await work();
  } finally {
    if (draft !== undefined) await Promise.all([draft.close(), rm(temporary, { force: true })]);
  }
}

/** Sets spec.primary and spec.paused in YAML. A field that already has the value, if only by default, is left alone. */
export function editedSpec(text: string, spec: SpecEdit, { primary, paused }: SpecEdit): string {
  const moved =
    primary === undefined || primary === spec.primary ? text : setSpecField(text, 'primary', primary);
  return paused === undefined || paused === spec.paused ? moved : setSpecField(moved, 'paused', paused);
}

/** Writes the edited text to the draft and puts that in the file's place. The draft is gone afterwards in any case. */
async function editThroughDraft(file: string, edit: (text: string) => string): Promise<boolean> {
  const target = await realpath(file);
  const temporary = draftOf(target);
  // Rejects in a folder that cannot be written, which does no harm when there is nothing to change.
  const draft = openExclusively(temporary);
  const refuse = (why: string) => new UnderstudyError('EditFailed', `${file} was not changed: ${why}`);
  const handle = await draft.catch(() => undefined);
  let isReplaced = false;
  try {
    const before = await readFile(target);
    const after = editBytes(before, edit);
    if (after.equals(before)) return false;
    if (!parseFailoverGroup(decodeText(after), file).ok)
      throw refuse('the edit would make it invalid. Edit it by hand.');
    const checkUnedited = async (): Promise<void> => {
      // Read through `file`, not `target`, since a symlink may have been replaced.
      if (!(await readFile(file)).equals(before))
        throw refuse('somebody else edited it at the same time. Run this again.');
    };
    try {
      await write(await draft, after, await stat(target));
      await checkUnedited();
      await rename(temporary, target);
      isReplaced = true;
    } catch (cause) {
      if (!irreplaceable.includes(codeOf(cause))) throw cause;
      await checkUnedited();
      await overwrite(target, after, before.length);
    }
    return true;
  } finally {
    await handle?.close();
    if (handle !== undefined && !isReplaced) await rm(temporary, { force: true });
  }
}

/** Pads with newlines until the file is cut, so that a reader finds neither an empty file nor the old text's end. */
async function overwrite(target: string, bytes: Buffer, oldLength: number): Promise<void> {
  // The file grows first, so that a full disk fails the edit before it has touched the text.
  if (bytes.length > oldLength) await appendFile(target, '\n'.repeat(bytes.length - oldLength));
  const handle = await open(target, 'r+');
  try {
    await handle.writeFile(Buffer.concat([bytes, Buffer.alloc(Math.max(0, oldLength - bytes.length), '\n')]));
    await handle.truncate(bytes.length);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function write(draft: FileHandle, bytes: Buffer, { mode, uid, gid }: Stats): Promise<void> {
  const draftStats = await draft.stat();
  if (draftStats.uid !== uid || draftStats.gid !== gid) await draft.chown(uid, gid);
  // chmod comes after chown, which clears the setuid and setgid bits.
  await draft.chmod(mode & 0o7777);
  await draft.writeFile(bytes);
  await draft.sync();
}
