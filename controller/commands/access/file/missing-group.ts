import { resolve } from 'node:path';
import { commandLine } from '../../../../reconcilers/facts/shell-word.ts';
import {
  declaresGroup,
  groupFilesIn,
  readGroupText,
  unreadablePath,
} from '../../../adapters/stores/file/group-text.ts';
import { localFile } from '../../../adapters/stores/file/options-for-file.ts';
import { codeOf } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { firstSteps } from '../../../serve/render/first-steps.ts';

const maxListed = 10;

/** The error for a path that cannot be read. If the default file is missing, the user may have no group yet. */
export async function pathError(path: string, cause: unknown): Promise<UnderstudyError> {
  const error = unreadablePath(path, cause);
  if (codeOf(cause) !== 'ENOENT' || resolve(path) !== resolve(localFile)) return error;
  return new UnderstudyError(error.code, `${error.message}\n${await missingGroupAdvice()}`, { cause });
}

/** Names the group files of the current folder, valid or not, and the commands that need none. */
export async function missingGroupAdvice(): Promise<string> {
  const lines: string[] = [];
  for (const file of await groupFilesIn('.').catch(() => [])) {
    const text = await readGroupText(file).catch(() => '');
    if (declaresGroup(text))
      lines.push(`The current folder has a group file. To use it, add: ${commandLine(['--file', file])}`);
  }
  const more = lines.length > maxListed ? [`It has ${lines.length - maxListed} more.`] : [];
  return [...lines.slice(0, maxListed), ...more, firstSteps].join('\n');
}
