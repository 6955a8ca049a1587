import { existsSync, readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { didYouMean } from '../../../../crd/nearest-name.ts';
import { formatProblem } from '../../../../crd/parse.ts';
import { findStateDir, recordFileOf } from '../../../adapters/stores/file/find-state.ts';
import { groupFilesIn, readGroupFile, readGroupText } from '../../../adapters/stores/file/group-text.ts';
import {
  defaultPath,
  optionsAmong,
  optionsForFile,
  serviceFolder,
} from '../../../adapters/stores/file/options-for-file.ts';
import { mergeStoredRequests } from '../../../adapters/stores/file/request-files.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { ParsedFile } from '../file-checks.ts';
import { missingGroupAdvice, pathError } from './missing-group.ts';

export interface GroupDocument {
  /** What --file names: the file, or the folder that it is in. */
  readonly path: string;
  readonly file: string;
  readonly folder: string;
  readonly group: FailoverGroup;
  /** Applies the stored requests to a version of the group. */
  readonly withRequests: (group: FailoverGroup) => Promise<FailoverGroup>;
}

/** Gives the arguments that select the group of a file, in a command that is pasted into this shell. */
export type OptionsOfFile = (file: string, name: string | undefined) => readonly string[];

export async function optionsHere(): Promise<OptionsOfFile> {
  const usualPath = defaultPath();
  const files = new Set(await groupFilesIn(usualPath).catch((): string[] => []));
  return (file, name) =>
    optionsForFile(
      file,
      usualPath,
      name !== undefined && files.has(file) ? optionsAmong(files.size, name) : undefined,
    );
}

/** Finds and reads the chosen group. Throws UnderstudyError (GroupInvalid) with every problem and its line. */
export async function readGroup(choice: GroupChoice): Promise<GroupDocument> {
  const path = resolve(choice.file);
  const { isFolder, documents } = await readDocuments(path);
  const wanted = choice.group;
  const matching = validAmong(documents).filter(
    ({ group }) => wanted === undefined || group.metadata.name === wanted,
  );
  const [found, second] = matching;
  if (found === undefined) throw await notFoundError(path, documents, wanted);
  if (second !== undefined) throw notUnique(path, matching);
  // An invalid file may hold the group that the operator means.
  for (const { file, parsed } of wanted === undefined ? documents : [])
    if (!parsed.ok && (await mayBeGroup(file, choice))) throw ambiguous(path, documents, found.group);
  return documentOf(choice, isFolder, found);
}

interface ValidFile {
  readonly file: string;
  readonly group: FailoverGroup;
}

export const validAmong = (documents: readonly ParsedFile[]): ValidFile[] =>
  documents.flatMap(({ file, parsed }) => (parsed.ok ? { file, group: parsed.group } : []));

/** Adds its stored requests to the group of a file. */
export async function documentOf(
  choice: GroupChoice,
  isFolder: boolean,
  { file, group }: ValidFile,
): Promise<GroupDocument> {
  const path = resolve(choice.file);
  const folder = isFolder ? path : dirname(path);
  const stateDir = (await findStateDir(file, choice.stateDir)) ?? dirname(file);
  const withRequests: GroupDocument['withRequests'] = (version) =>
    mergeStoredRequests(file, version, stateDir);
  return { path, file, folder, withRequests, group: await withRequests(group) };
}

/** False for a stray file, such as another program's data, that no controller has used. */
async function mayBeGroup(file: string, { stateDir }: GroupChoice): Promise<boolean> {
  if (existsSync(await recordFileOf(file, stateDir))) return true;
  return readGroupText(file).then(
    (text) => /FailoverGroup|understudy\.dev|\bnodes\b/i.test(text),
    (cause: NodeJS.ErrnoException) => cause.code === 'EACCES',
  );
}

/** Reads every YAML file that the path names. Throws UnderstudyError when there is nothing to read. */
export async function readDocuments(
  path: string,
): Promise<{ isFolder: boolean; documents: readonly ParsedFile[] }> {
  const { isFolder, files } = await filesAt(path);
  const documents = files.map(async (file) => ({ file, parsed: await readGroupFile(file) }));
  return { isFolder, documents: await Promise.all(documents) };
}

/** Lists the YAML files that the path names. Throws UnderstudyError when there is nothing to read. */
export async function filesAt(path: string): Promise<{ isFolder: boolean; files: readonly string[] }> {
  try {
    const isFolder = (await stat(path)).isDirectory();
    return { isFolder, files: isFolder ? await groupFilesIn(path) : [path] };
  } catch (cause) {
    throw await pathError(path, cause);
  }
}

function problemLines(documents: readonly ParsedFile[]): string[] {
  return documents.flatMap(({ parsed }) => (parsed.ok ? [] : parsed.problems.map(formatProblem)));
}

async function notFoundError(
  path: string,
  documents: readonly ParsedFile[],
  wanted?: string,
): Promise<UnderstudyError> {
  const problems = problemLines(documents);
  const names = documents.flatMap(({ parsed }) => (parsed.ok ? [parsed.group.metadata.name] : []));
  if (wanted !== undefined && names.length > 0) {
    const first = `${path} has no group ${wanted}, only ${names.join(', ')}.${didYouMean(wanted, names)}`;
    return new UnderstudyError('GroupInvalid', [first, ...problems].join('\n'));
  }
  return new UnderstudyError('GroupInvalid', problems.join('\n') || (await emptyFolderText(path)));
}

export async function emptyFolderText(path: string): Promise<string> {
  const isMoved = path === serviceFolder && readdirSync(path).some((name) => name.endsWith('.moved'));
  const advice = isMoved
    ? ' One was moved into a database: run this on a node, or finish the move by repeating the setup.'
    : `\n${await missingGroupAdvice()}`;
  return `${path} has no YAML file with a group.${advice}`;
}

function ambiguous(path: string, documents: readonly ParsedFile[], valid: FailoverGroup): UnderstudyError {
  const advice = `${path} has an invalid file that may be another group. Fix it, or choose the valid group with --group ${valid.metadata.name}.`;
  return new UnderstudyError('GroupInvalid', [...problemLines(documents), advice].join('\n'));
}

function notUnique(path: string, found: readonly ValidFile[]): UnderstudyError {
  const names = found.map(({ group }) => group.metadata.name);
  const message =
    new Set(names).size === 1
      ? `${found.map(({ file }) => file).join(' and ')} both define the group ${names[0]}. Remove one of them.`
      : `${path} has several groups. Choose one with --group: ${names.join(', ')}.`;
  return new UnderstudyError('GroupInvalid', message);
}
