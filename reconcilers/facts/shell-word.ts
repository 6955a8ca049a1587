/** One word for a POSIX shell: in single quotes nothing has a meaning but the single quote itself. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** A command for a remote shell, with every word quoted. */
export const shellCommand = (words: readonly string[]): string => words.map(shellQuote).join(' ');

/** One word for a person to read: quoted only where it must be. */
export function shellWord(word: string): string {
  return /^[\w./@%+=:,-]+$/.test(word) ? word : shellQuote(word);
}

/** The options that have a value, as arguments: `{ port: 22 }` gives `--port 22`. */
export const optionsOf = (values: Readonly<Record<string, string | number | undefined>>): string[] =>
  Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );

/** An argument list as a shell command. Every printed command is built by this. */
export const commandLine = (args: readonly string[]): string => args.map(shellWord).join(' ');
