import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { readablePath } from '../../../adapters/secrets/secret-path.ts';
import { serviceDatabaseFile, serviceFolder } from '../../../adapters/stores/file/options-for-file.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';

export const usesDatabase = (): boolean => existsSync(readablePath(serviceDatabaseFile));

/** Returns the file with the PostgreSQL connection string, or undefined if the options select no database. */
export function databaseFileOf({
  databaseFrom,
  file,
}: Pick<GroupChoice, 'databaseFrom' | 'file'>): string | undefined {
  if (databaseFrom !== undefined) return resolve(databaseFrom);
  return resolve(file) === serviceFolder && usesDatabase() ? serviceDatabaseFile : undefined;
}

/** Like `databaseFileOf`, but --namespace selects a cluster instead. */
export const databaseOf = (choice: GroupChoice): string | undefined =>
  choice.namespace === undefined ? databaseFileOf(choice) : undefined;

/** Like `databaseFileOf`, for a command that needs a database. Throws UnderstudyError if there is none. */
export function requiredDatabase(databaseFrom: string | undefined): string {
  const file = databaseFileOf({ databaseFrom, file: serviceFolder });
  if (file !== undefined) return file;
  throw new UnderstudyError(
    'BadUsage',
    `This command needs a database, and ${serviceDatabaseFile} is missing or not readable. Run it as root on a node, or add --database-from FILE. A group in a file is edited there.`,
  );
}
