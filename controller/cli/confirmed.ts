import { createInterface } from 'node:readline/promises';
import type { Terminal } from './terminal.ts';

/** Whether the person at the terminal types yes. */
export async function confirmed(terminal: Terminal, what: string): Promise<boolean> {
  terminal.err(`${what}\n`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await lines.question('Type yes to begin: ')).trim().toLowerCase() === 'yes';
  } finally {
    lines.close();
  }
}
