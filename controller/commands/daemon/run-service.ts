import { databaseFileOf } from '../access/database/choose-database.ts';
import type { RunOptions } from './run-with-files.ts';

/** Runs the controller outside Kubernetes, and loads only the store that it needs. Throws UnderstudyError. */
export async function runService(
  options: RunOptions & { readonly databaseFrom?: string | undefined; readonly identity?: string },
): Promise<void> {
  const databaseFrom = databaseFileOf(options);
  if (databaseFrom === undefined) return (await import('./run-with-files.ts')).runWithFiles(options);
  return (await import('./database/run-with-database.ts')).runWithDatabase({ ...options, databaseFrom });
}
