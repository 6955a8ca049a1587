import { ApiFault } from './api-fault.ts';

/** Repeats a read and its conditional write while somebody else writes in between, as client-go's RetryOnConflict does. */
export async function retryOnConflict<T>(attempts: number, readAndWrite: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await readAndWrite();
    } catch (error) {
      if (!isConflict(error) || attempt >= attempts) throw error;
    }
  }
}

/** Commands wrap the fault in an error of their own. */
const isConflict = (error: unknown): boolean =>
  error instanceof ApiFault ? error.code === 'Conflict' : error instanceof Error && isConflict(error.cause);
