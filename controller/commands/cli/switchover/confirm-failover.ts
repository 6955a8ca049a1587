import { confirmed } from '../confirmed.ts';
import { type CommandOutcome, refused } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

export interface YesFlag {
  readonly yes?: boolean;
}

/**
 * Prints the `costs` of a move that is a failover, and returns an outcome if the operator declines it. A script is not
 * asked, because it may be the only thing that ends the outage.
 */
export async function declinedFailover(
  terminal: Terminal,
  to: string,
  costs: readonly string[] | undefined,
  { yes }: YesFlag,
): Promise<CommandOutcome | undefined> {
  if (costs === undefined) return undefined;
  const text = costs.join('\n');
  if (yes === true || !terminal.isInteractive) terminal.err(`${text}\n`);
  else if (!(await confirmed(terminal, text, `fail over to ${to}`)))
    return refused('Nothing was changed.', { to });
  return undefined;
}
