/** The SQLSTATE of a server's error. Its severity and message are translated, so no decision may depend on them. */
export function sqlStateOf(cause: unknown): string | undefined {
  const { code, severity } = cause as { code?: string; severity?: string };
  return severity === undefined ? undefined : code;
}

/** Errors that may end the session or the server after a commit: connection, resources, shutdown, I/O and internal ones. */
export const mayHaveCommitted = (state: string): boolean => /^(08|53|57P|58|XX|25P0[34]|40003)/.test(state);

/** A statement gave up waiting for a lock (lock_timeout). */
export const lockNotAvailable = '55P03';
