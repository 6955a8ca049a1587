/** One word for a POSIX shell: in single quotes nothing has a meaning but the single quote itself. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** The same for a person to read: quoted only where it must be. */
export function shellWord(word: string): string {
  return /^[\w./@%+=:,-]+$/.test(word) ? word : shellQuote(word);
}

/** An argument list as a shell command. */
export const commandLine = (args: readonly string[]): string => args.map(shellWord).join(' ');

/** The inverse of `commandLine`. */
export const argumentsOf = (line: string): string[] =>
  (line.match(/(?:'[^']*'|\\'|[^ '])+/g) ?? []).map((word) =>
    word.replaceAll(/'([^']*)'|\\'/g, (_all, quoted?: string) => quoted ?? "'"),
  );
