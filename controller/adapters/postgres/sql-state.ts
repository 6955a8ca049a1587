/** Returns the SQLSTATE if the error came from PostgreSQL. Decide by this only: severity and message are localized. */
export function sqlStateOf(cause: unknown): string | undefined {
  const { code, severity } = cause as { code?: string; severity?: string };
  return severity === undefined ? undefined : code;
}

/**
 * True for errors that can strike after a commit took effect: connection, resource, shutdown, I/O and internal ones.
 */
export const mayHaveCommitted = (state: string): boolean => /^(08|53|57P|58|XX|25P0[34]|40003)/.test(state);

/** A statement gave up waiting for a lock (lock_timeout). */
export const lockNotAvailable = '55P03';
