import { ExitCode } from './exit-code.ts';
import type { Terminal } from './terminal.ts';

/** How a command ended: as text, and as the JSON document of --json. */
export interface CommandOutcome {
  readonly code: ExitCode;
  /** The last lines that the command prints, without colours. */
  readonly text: string;
  /** What --json prints, beside `ok` and `exitCode`. */
  readonly document: Readonly<Record<string, unknown>>;
  /** The output is the user's own data, such as a stored spec. It must round-trip, so no secret in it is masked. */
  readonly isData?: boolean;
}

const endingWith =
  (code: ExitCode, outcome: string) =>
  (text: string, fields: object = {}): CommandOutcome => ({ code, text, document: { outcome, ...fields } });

export const done = endingWith(ExitCode.done, 'done');
export const failed = endingWith(ExitCode.failed, 'failed');
export const refused = endingWith(ExitCode.refused, 'refused');
export const timedOut = endingWith(ExitCode.timeout, 'timeout');

export interface OutputOptions {
  readonly json?: boolean | undefined;
}

/** Prints how a command ended: with --json one document as the last line of stdout. */
export function printOutcome(terminal: Terminal, { json }: OutputOptions, outcome: CommandOutcome): ExitCode {
  const { code, text, document, isData } = outcome;
  if (json === true)
    terminal.out(`${JSON.stringify({ ok: code === 0, exitCode: code, ...document })}\n`, isData);
  else if (code === 0) terminal.out(`${text}\n`, isData);
  else terminal.err(`${text}\n`);
  return code;
}
