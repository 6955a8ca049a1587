/** A row of .ci/proof.stages or .ci/soak.stages. */
export interface Stage {
  readonly name: string;
  readonly kind: string;
  readonly minutes: number;
  readonly command: string;
  /** The words on the indented lines below the row. */
  readonly inputs: readonly string[];
}

export function parseStages(table: string): Stage[] {
  const rows = table.replaceAll(/^\s*#.*/gm, '').split(/\n(?=\S)/);
  return rows
    .filter((row) => row.trim() !== '')
    .map((row) => {
      const [first = '', ...below] = row.split('\n');
      const [, name, kind, minutes, command] = /^(\S+) +(\S+) +(\d+) +(.+)$/.exec(first) ?? [];
      if (name === undefined || kind === undefined || command === undefined)
        throw new Error(`This row is not NAME KIND MINUTES COMMAND: ${first}`);
      return { name, kind, minutes: Number(minutes), command, inputs: below.join(' ').match(/\S+/g) ?? [] };
    });
}

/** From the name of each row of .ci/suites to its command. */
export const parseSuites = (text: string): Map<string, string> =>
  new Map([...text.matchAll(/^([\w-]+) +(.+)$/gm)].map(([, name = '', command = '']) => [name, command]));
