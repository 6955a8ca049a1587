import { chmod, mkdir, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeDurably } from '../../../adapters/files/durable-write.ts';
import { codeOf, writeFailure } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

export const secretsFolder = '/etc/understudy';

/** Reads a text file. A missing one counts as empty. */
export async function textOf(file: string): Promise<string> {
  try {
    return await readFile(file, 'utf8');
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return '';
    throw new UnderstudyError('BadUsage', `${file} cannot be read (${codeOf(cause)}).`, { cause });
  }
}

/** Writes a file atomically, with exactly `mode` whatever the umask. Creates its folder if needed. */
export async function putFile(file: string, text: string, mode: number): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true, mode: dirname(file) === secretsFolder ? 0o700 : 0o755 });
    await writeDurably(file, text, mode);
    await chmod(file, mode);
  } catch (cause) {
    throw writeFailure(file, cause);
  }
}
