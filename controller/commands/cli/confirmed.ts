import { createInterface } from 'node:readline/promises';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { whileOpen } from '../../ports/while-open.ts';
import type { Terminal } from './terminal.ts';

/** Prints `what`, asks "Type yes to `action`", and returns true if the user types yes. */
export async function confirmed(terminal: Terminal, what: string, action: string): Promise<boolean> {
  terminal.err(`${what}\n`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await whileOpen(lines, () => lines.question(`Type yes to ${action}: `));
  return answer.trim().toLowerCase() === 'yes';
}

/** Asks as `confirmed` does, but throws UnderstudyError if there is no terminal to ask on. */
export async function agreed(terminal: Terminal, plan: string, action: string): Promise<boolean> {
  if (terminal.isInteractive) return confirmed(terminal, plan, action);
  throw new UnderstudyError(
    'BadUsage',
    `${plan}\nNothing was changed. To ${action} without a question, add --yes.`,
  );
}
