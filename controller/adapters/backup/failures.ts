import { UnderstudyError } from '../../ports/understudy-error.ts';

/** The data itself is bad, as opposed to a store or server that is unavailable. */
export class Damaged extends UnderstudyError {
  constructor(message: string) {
    super('BackupFailed', message);
  }
}

/** Wraps an error in an UnderstudyError whose message begins with `place`, unless it is one already. */
export function failureAt(place: string, cause: unknown): UnderstudyError {
  if (cause instanceof UnderstudyError) return cause;
  const why = cause instanceof Error ? cause.message.replace(/\.$/, '') : 'unknown error';
  return new UnderstudyError('BackupFailed', `${place}: ${why}.`, { cause });
}
