import { writeRemedy } from '../../reconcilers/facts/causes/file-errors.ts';
import { UnderstudyError } from './understudy-error.ts';

export { attempt } from '../../crd/attempt.ts';

/** The code of a failed system call, such as ENOENT, for messages. */
export const codeOf = (cause: unknown): string => (cause as NodeJS.ErrnoException).code ?? 'unknown error';

export const errorText = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));

/** Unwraps an AggregateError, which has no message. Connecting to a name with several addresses fails with one. */
export function firstError(cause: unknown): unknown {
  return cause instanceof AggregateError && cause.errors.length > 0 ? firstError(cause.errors[0]) : cause;
}

export const writeFailure = (file: string, cause: unknown): UnderstudyError =>
  new UnderstudyError(
    'EditFailed',
    `${file} cannot be written (${codeOf(cause)}). ${writeRemedy(codeOf(cause), 'Run this command as root, or fix the permissions.')}`,
    { cause },
  );

export const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );
