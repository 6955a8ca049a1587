import { delimiter, join } from 'node:path';
import { findProgram, foldersOnPath } from '../../../controller/adapters/backup/server-program.ts';

const downloads = join(import.meta.dirname, '../../../.cache/bin');

/** The redis-server to run: the one on PATH, else the one deploy/bootstrap.sh fetched. Throws if neither exists. */
export function redisBinary(): string {
  const found = findProgram([...foldersOnPath(), downloads], ['redis-server']);
  if (found === undefined)
    throw new Error('no redis-server on PATH or in .cache/bin: run deploy/bootstrap.sh redis');
  return found;
}

/** Backups are loaded again by the redis-server that is on PATH. */
export function putRedisOnPath(): void {
  process.env.PATH = [process.env.PATH, downloads].join(delimiter);
}
