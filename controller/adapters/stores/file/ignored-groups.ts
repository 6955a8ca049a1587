/** Finds group files that the controller does not read, to warn of them. They may be drafts or another controller's. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { terminalText } from '../../../ports/terminal-text.ts';
import { declaresGroup, isGroupFileName, readGroupText } from './group-text.ts';

export interface IgnoredGroup {
  readonly file: string;
  readonly message: string;
}

/** The file name endings that are searched, in any letter case. */
export const searchedEndings: readonly string[] = ['.yaml', '.yml', '.json', '.yaml.txt', '.yml.txt'];

/** Limits for the search, since the folder may be a whole home directory. */
const maxFolders = 500;
const maxFiles = 500;
const maxReported = 20;

const isSearched = (name: string): boolean =>
  !/^(\.|node_modules$|kustomization\.)|\.status\.json$/.test(name);

const mayHideGroup = (path: string): boolean =>
  path.split('/').every(isSearched) &&
  searchedEndings.some((ending) => path.toLowerCase().endsWith(ending)) &&
  (path.includes('/') || !isGroupFileName(path));

/** The ignored groups among `paths`, which are relative to `folder`, the folder of the groups. Never rejects. */
export async function ignoredAmong(
  folder: string,
  paths: readonly string[],
  read: (file: string) => Promise<string>,
): Promise<IgnoredGroup[]> {
  const ignored: IgnoredGroup[] = [];
  for (const path of paths.filter(mayHideGroup).slice(0, maxFiles)) {
    if (!declaresGroup(await read(join(folder, path)).catch(() => ''))) continue;
    const file = terminalText(join(folder, path));
    const why = path.includes('/')
      ? `subfolders are not read. To use it, move it to ${folder === '' ? 'the top level' : terminalText(folder)}`
      : 'only names that end in .yaml or .yml, in lower case, are read. To use it, rename it';
    ignored.push({ file, message: `${file} holds a group, but is ignored: ${why}.` });
    if (ignored.length === maxReported) break;
  }
  return ignored;
}

/** Searches `folder` for ignored groups, breadth first. Follows no link to a folder, and never rejects. */
export async function ignoredIn(folder: string): Promise<IgnoredGroup[]> {
  const folders = [''];
  const paths: string[] = [];
  for (const below of folders)
    for (const entry of await readdir(join(folder, below), { withFileTypes: true }).catch(() => [])) {
      if (!entry.isDirectory()) paths.push(join(below, entry.name));
      else if (isSearched(entry.name) && folders.length < maxFolders) folders.push(join(below, entry.name));
    }
  return ignoredAmong(folder, paths, readGroupText);
}
