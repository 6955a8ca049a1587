/** Lays out the changes of a setup or teardown, by machine. */

interface Entry {
  readonly on: string;
  readonly summary: string;
  readonly details?: readonly string[];
  readonly brief?: readonly string[];
}

const allLines = ({ summary, details = [] }: Entry): readonly string[] => [summary, ...details];

const item = (lines: readonly string[]): string[] =>
  lines.map((line, index) => (index === 0 ? `  - ${line}` : `      ${line}`));

export const fullList = (changes: readonly Entry[]): string[] =>
  [...Map.groupBy(changes, ({ on }) => on)].flatMap(([machine, own]) => [
    `On ${machine}:`,
    ...own.map(allLines).flatMap(item),
    '',
  ]);

/** Lists each change once, in its brief form, under all the machines that get it. */
export function summaryList(changes: readonly Entry[]): string[] {
  const shown = changes
    .map((change) => ({ on: change.on, lines: item(change.brief ?? allLines(change)) }))
    .filter(({ lines }) => lines.length > 0);
  const items = [...Map.groupBy(shown, ({ lines }) => lines.join('\n'))].map(([text, same]) => ({
    text,
    machines: [...new Set(same.map(({ on }) => on))].join(', '),
  }));
  return [...Map.groupBy(items, ({ machines }) => machines)].flatMap(([machines, own]) => [
    `On ${machines}:`,
    ...own.map(({ text }) => text),
  ]);
}
