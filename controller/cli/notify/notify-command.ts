import { withGroup } from '../../access/open-group.ts';
import type { SinkTest } from '../../notify/test-sinks.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, type OutputOptions, printOutcome } from '../outcome.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

interface NotifyOptions extends GroupChoice, OutputOptions {
  /** Only this sink. */
  readonly sink?: string | undefined;
}

/** Has a test message sent to every sink of the group, and prints the responses. */
export function notifyTestCommand(terminal: Terminal, options: NotifyOptions): Promise<ExitCode> {
  return withGroup(options, async (access) => {
    const { result, runBy } = await runTask(terminal, access, { kind: 'notifyTest', sink: options.sink });
    for (const { name, warning } of result)
      if (warning !== undefined) terminal.err(`Warning: ${name}: ${warning}\n`);
    return printOutcome(terminal, options, outcomeOf(result, runBy));
  });
}

function outcomeOf(tried: readonly SinkTest[], runBy: string): CommandOutcome {
  const ok = tried.every(({ delivery }) => delivery.kind === 'delivered');
  const lines = tried.map(({ name, delivery }) => {
    const said =
      delivery.detail === undefined || delivery.detail === '' ? '' : ` It says: ${delivery.detail}`;
    return delivery.kind === 'delivered'
      ? `${name}: works (${delivery.detail})`
      : `${name}: failed: ${delivery.problem}${said}`;
  });
  return {
    code: ok ? ExitCode.done : ExitCode.failed,
    text: lines.map(terminalText).join('\n'),
    document: {
      outcome: ok ? 'done' : 'failed',
      runBy,
      sinks: tried.map(({ name, delivery, warning }) => ({
        name,
        warning,
        ...delivery,
        kind: undefined,
        ok: delivery.kind === 'delivered',
      })),
    },
  };
}
