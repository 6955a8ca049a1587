import { readFileSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';

/** The `stat` fields that reveal whether a file was written or replaced. */
export interface Stamp {
  readonly inode: bigint;
  readonly modified: bigint;
  readonly size: bigint;
}

/** Returns the file's stamp, `missing` if it does not exist, or a `fault` if `stat` fails for another reason. */
export async function stampOf(file: string): Promise<Stamp | 'missing' | { readonly fault: string }> {
  try {
    const { ino, mtimeNs, size } = await stat(file, { bigint: true });
    return { inode: ino, modified: mtimeNs, size };
  } catch (error) {
    return isMissing(error) ? 'missing' : { fault: (error as Error).message };
  }
}

/**
 * Synchronous `stampOf`: a round trip to the thread pool costs far more than the call. Use it only for the
 * folders of the controller's locks, which are checked synchronously anyway.
 */
export function stampOfSync(file: string): Stamp | 'missing' | { readonly fault: string } {
  try {
    const stats = statSync(file, { bigint: true, throwIfNoEntry: false });
    return stats === undefined ? 'missing' : { inode: stats.ino, modified: stats.mtimeNs, size: stats.size };
  } catch (error) {
    return isMissing(error) ? 'missing' : { fault: (error as Error).message };
  }
}

export const isMissing = (error: unknown): boolean =>
  ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');

/**
 * A file's text, or undefined if it is missing. Synchronous: a failover would wait for four trips to the thread pool.
 */
export function readOrAbsent(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
