import { createInterface } from 'node:readline/promises';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { whileOpen } from '../../ports/while-open.ts';
import type { Terminal } from './terminal.ts';

/** Prints `what`, asks "Type yes to `action`", and returns true if the user types yes. */
export async function confirmed(terminal: Terminal, what: string, action: string): Promise<boolean> {
  return (await answerTo(terminal, what, `Type yes to ${action}: `)) === 'yes';
}

/** Prints `what` and the prompt, and returns the line that the user types, in lower case. */
export async function answerTo(terminal: Terminal, what: string, prompt: string): Promise<string> {
  if (what !== '') terminal.err(`${what}\n`);
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  return (await whileOpen(lines, () => lines.question(prompt))).trim().toLowerCase();
}

/** Asks as `confirmed` does, but throws UnderstudyError if there is no terminal to ask on. */
export async function agreed(terminal: Terminal, plan: string, action: string): Promise<boolean> {
  if (terminal.isInteractive) return confirmed(terminal, plan, action);
  throw new UnderstudyError(
    'BadUsage',
    `${plan}\nNothing was changed. To ${action} without a question, add --yes.`,
  );
}
