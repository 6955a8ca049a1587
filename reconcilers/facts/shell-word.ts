/** Quotes one argument for a POSIX shell. Inside single quotes, only the single quote itself is special. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

export const shellCommand = (args: readonly string[]): string => args.map(shellQuote).join(' ');

/** One argument for display, quoted only if necessary. */
export function shellWord(word: string): string {
  return /^[\w./@%+=:,-]+$/.test(word) ? word : shellQuote(word);
}

/** `passwordFrom` gives `--password-from`. */
export const flagOf = (key: string): string => `--${key.replace(/[A-Z]/g, (one) => `-${one.toLowerCase()}`)}`;

/**
 * As arguments, `{ port: 22, json: true, git: false }` gives `--port 22 --json --no-git`. A list repeats its option.
 */
export const optionsOf = (values: Readonly<Record<string, unknown>>): string[] =>
  Object.entries(values).flatMap(([key, value]) => argsOf(key, value));

function argsOf(key: string, value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap((one) => argsOf(key, one));
  if (typeof value === 'boolean') return [flagOf(value ? key : `no-${key}`)];
  return typeof value === 'string' || typeof value === 'number' ? [flagOf(key), String(value)] : [];
}

/** An argument list as a shell command. Every printed command is built by this. */
export const commandLine = (args: readonly string[]): string => args.map(shellWord).join(' ');
