import { constants } from 'node:fs';
import { lstat, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ParsedGroup, parseFailoverGroup } from '../../../crd/parse.ts';
import { decodeText } from '../../../crd/yaml/encoding.ts';
import { maxBytes, tooLarge } from '../../../crd/yaml/limits.ts';
import { codeOf } from '../../ports/error-code.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { isMissing } from './stamp.ts';

export const isGroupFileName = (name: string): boolean =>
  /^[^.].*\.ya?ml$/.test(name) && !/^kustomization\.ya?ml$/.test(name);

/** The files of a folder that should hold a group, sorted. */
export async function groupFilesIn(folder: string): Promise<string[]> {
  return (await readdir(folder))
    .filter(isGroupFileName)
    .sort()
    .map((name) => join(folder, name));
}

/** Rejects, without reading or blocking, if the file is too large, a pipe or a device. */
export async function readGroupText(file: string): Promise<string> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = await handle.stat();
    if (!stats.isFile() && !stats.isDirectory()) throw new Error('it is not a regular file');
    if (stats.size > maxBytes) throw new Error(tooLarge);
    return decodeText(await handle.readFile());
  } finally {
    await handle.close();
  }
}

/** The error for a --file that cannot be used at all. */
export function unreadablePath(path: string, cause: unknown): UnderstudyError {
  const message =
    codeOf(cause) === 'ENOENT'
      ? `${path} does not exist. Name the group's file (or its folder) with --file or $UNDERSTUDY_FILE.`
      : `${path} cannot be read (${codeOf(cause)}).`;
  return new UnderstudyError('GroupInvalid', message, { cause });
}

export const danglingLink = 'it is a link whose target does not exist';

export async function isLink(file: string): Promise<boolean> {
  return (await lstat(file).catch(() => undefined))?.isSymbolicLink() === true;
}

/** The group as its file defines it, without stored requests. Never rejects. */
export async function readGroupFile(file: string): Promise<ParsedGroup> {
  try {
    return parseFailoverGroup(await readGroupText(file), file);
  } catch (error) {
    const why = isMissing(error) && (await isLink(file)) ? danglingLink : (error as Error).message;
    return {
      ok: false,
      problems: [{ file, line: 0, column: 0, path: '', message: `cannot be read (${why})` }],
    };
  }
}
