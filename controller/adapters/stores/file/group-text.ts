import { constants } from 'node:fs';
import { lstat, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ParsedGroup, parseFailoverGroup } from '../../../../crd/parse.ts';
import { decodeText } from '../../../../crd/yaml/encoding.ts';
import { maxBytes, tooLarge } from '../../../../crd/yaml/limits.ts';
import { readYaml } from '../../../../crd/yaml/yaml-source.ts';
import { codeOf } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { isMissing } from '../../files/stamp.ts';

export const isGroupFileName = (name: string): boolean =>
  /^[^.].*\.ya?ml$/.test(name) && !/^kustomization\.ya?ml$/.test(name);

const ourApiVersion = /(?:^|[{,])[\ufeff \t]*["']?apiVersion["']? *: *["']?understudy\.dev\//m;

/** Whether the text declares a FailoverGroup. It is not parsed, so that an invalid group counts too. */
export const declaresGroup = (text: string): boolean =>
  ourApiVersion.test(text) && text.includes('FailoverGroup');

const resemblesGroup = (text: string): boolean =>
  ourApiVersion.test(text) ||
  /^kind: *["']?FailoverGroup/im.test(text) ||
  (/\bprimary:/.test(text) && /\bnodes:/.test(text));

/** Parsing blocks the event loop, so a longer text is parsed only if it looks like a group. */
const maxStrayLength = 16_384;

/**
 * Parses one file of a folder. A stray file (another program's YAML) gets advice on excluding it, not schema errors.
 */
export function parseUnlessStray(text: string, file: string): ParsedGroup {
  const isParsed = text.length <= maxStrayLength || text.includes('FailoverGroup');
  const parsed = isParsed ? parseFailoverGroup(text, file) : undefined;
  if (parsed !== undefined && (parsed.ok || text.trim() === '' || resemblesGroup(text))) return parsed;
  const message =
    'has no "kind: FailoverGroup". If it belongs to another program, name only the group\'s file, or a folder of groups, with --file or --git-path';
  const syntax = parsed === undefined || readYaml(text).ok ? [] : parsed.problems.slice(0, 1);
  return { ok: false, problems: [...syntax, { file, line: 0, column: 0, path: '', message }] };
}

export async function groupFilesIn(folder: string): Promise<string[]> {
  return (await readdir(folder))
    .filter(isGroupFileName)
    .sort()
    .map((name) => join(folder, name));
}

/** Reads a group's file. Rejects, without reading or blocking, if it is too large, a pipe or a device. */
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
