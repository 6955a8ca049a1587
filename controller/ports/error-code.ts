/** Why a call of the system failed, such as ENOENT, for messages to people. */
export const codeOf = (cause: unknown): string => (cause as NodeJS.ErrnoException).code ?? 'unknown error';

/** A connection to a name with several addresses fails with an AggregateError, which has no message. Its first error has one. */
export function firstError(cause: unknown): unknown {
  return cause instanceof AggregateError && cause.errors.length > 0 ? firstError(cause.errors[0]) : cause;
}
