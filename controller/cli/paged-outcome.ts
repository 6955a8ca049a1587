import { terminalText } from '../ports/terminal-text.ts';
import { ExitCode } from './exit-code.ts';
import type { Terminal } from './terminal.ts';

/** A JSON list that is too long to hold in memory. */
export interface PagedList {
  readonly pagedItems: Iterable<readonly string[]>;
}

interface PagedOutcome {
  readonly code: ExitCode;
  readonly document: Readonly<Record<string, string | number | PagedList>>;
}

/** Prints the same JSON as printOutcome, page by page. */
export async function printPaged(terminal: Terminal, { code, document }: PagedOutcome): Promise<ExitCode> {
  terminal.out(`{"ok":${code === ExitCode.done},"exitCode":${code}`);
  for (const [field, value] of Object.entries(document)) {
    terminal.out(`,"${field}":`);
    if (typeof value === 'object') await printList(terminal, value);
    else terminal.out(json(value));
  }
  terminal.out('}\n');
  return code;
}

const json = (value: unknown): string => terminalText(JSON.stringify(value));

async function printList(terminal: Terminal, { pagedItems }: PagedList): Promise<void> {
  let separator = '';
  terminal.out('[');
  for (const page of pagedItems) {
    terminal.out(separator + json(page).slice(1, -1), true);
    separator = ',';
    await terminal.drain();
  }
  terminal.out(']');
}
