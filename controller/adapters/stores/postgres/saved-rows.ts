import { createHash } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { writeDurably } from '../../files/durable-write.ts';
import { createDefaultStateDir, knownStateDirs } from '../file/state-dir.ts';
import type { Row } from './table.ts';

/** A copy of the rows on the local disk. It undoes a restore of the database, and serves commands in an outage. */
const fileSchema = z.object({
  rows: z.array(z.object({ group: z.string(), kind: z.string(), revision: z.int(), value: z.unknown() })),
});

const nameFor = (databaseFile: string): string =>
  `database-${createHash('sha256').update(databaseFile).digest('hex').slice(0, 16)}.json`;

/** Returns the file for a controller's local copy of the spec and status rows. undefined: it has no state directory. */
export async function ownCopyFile(databaseFile: string, stateDir?: string): Promise<string | undefined> {
  const dir = stateDir === undefined ? await createDefaultStateDir(databaseFile) : resolve(stateDir);
  return dir && join(dir, nameFor(databaseFile));
}

/** The paths at which the controllers of this machine may keep such a copy. */
export async function knownCopyFiles(databaseFile: string, stateDir?: string): Promise<string[]> {
  const dirs = stateDir === undefined ? await knownStateDirs(databaseFile) : [resolve(stateDir)];
  return dirs.map((dir) => join(dir, nameFor(databaseFile)));
}

/** Reads the local copy. Returns no rows if the file is missing or damaged, since it is only a copy. */
export async function readRows(file: string): Promise<readonly Row[]> {
  try {
    return fileSchema.parse(JSON.parse(await readFile(file, 'utf8'))).rows;
  } catch {
    return [];
  }
}

export async function saveRows(file: string, rows: readonly Row[]): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeDurably(file, `${JSON.stringify({ rows })}\n`, 0o640);
}
