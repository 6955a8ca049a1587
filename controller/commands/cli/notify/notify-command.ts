import type { GroupAccess } from '../../../ports/group-access.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { type CommandOutcome, done, failed } from '../outcome.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

/** Sends a test message to one sink or to all, through the controller if possible, and reports the responses. */
export async function notifyTestCommand(
  terminal: Terminal,
  access: GroupAccess,
  sink: string | undefined,
): Promise<CommandOutcome> {
  const { result: results, runBy } = await runTask(terminal, access, { kind: 'notifyTest', sink });
  for (const { name, warning } of results)
    if (warning !== undefined) terminal.err(`Warning: ${name}: ${warning}\n`);
  const lines = results.map(({ name, delivery }) => {
    const response =
      delivery.detail === undefined || delivery.detail === '' ? '' : ` It says: ${delivery.detail}`;
    return delivery.kind === 'delivered'
      ? `${name}: works (${delivery.detail})`
      : `${name}: failed: ${delivery.problem}${response}`;
  });
  const isDone = results.every(({ delivery }) => delivery.kind === 'delivered');
  return (isDone ? done : failed)(lines.map(terminalText).join('\n'), {
    runBy,
    sinks: results.map(({ name, delivery, warning }) => ({
      name,
      warning,
      ...delivery,
      kind: undefined,
      ok: delivery.kind === 'delivered',
    })),
  });
}
