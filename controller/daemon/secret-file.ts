import { readFile } from 'node:fs/promises';
import { codeOf } from '../ports/error-code.ts';
import { UnderstudyError } from '../ports/understudy-error.ts';
import { readablePath } from '../secrets/secret-path.ts';
import { decodeSecret, withoutBom } from '../secrets/secret-text.ts';

/** The text of a file that an option of the command line names. Throws UnderstudyError. */
export async function textIn(file: string, option: string): Promise<string> {
  try {
    return withoutBom(decodeSecret(await readFile(readablePath(file))));
  } catch (cause) {
    const code = codeOf(cause);
    throw new UnderstudyError('BadUsage', `${option}: ${file} cannot be read (${code}).`, { cause });
  }
}
