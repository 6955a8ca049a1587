import { openGroup } from '../../access/open-group.ts';
import { reliableLook } from '../../operations/look.ts';
import type { GroupAccess, GroupChoice } from '../../ports/group-access.ts';
import type { ExitCode } from '../exit-code.ts';
import { type OutputOptions, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { lookReport, recordReport } from './status-report.ts';

/**
 * Prints the state of a group. Exit code 0 when it is ready, else 1. When the nodes cannot be checked (a mistake in the
 * file, a secret that cannot be read), the recorded status is shown above the problem.
 */
export async function statusCommand(
  terminal: Terminal,
  options: GroupChoice & OutputOptions,
): Promise<ExitCode> {
  let access: GroupAccess | undefined;
  try {
    access = await openGroup(options);
    const { code, text, document } = lookReport(await reliableLook(access), terminal);
    terminal.out(options.json === true ? `${JSON.stringify(document)}\n` : text);
    return code;
  } catch (error) {
    const report = await recordReport(options, access, error, terminal);
    if (report.text === '') throw error;
    if (options.json !== true) terminal.out(report.text);
    return printOutcome(terminal, options, { ...report, text: report.error?.message ?? '' });
  } finally {
    access?.close();
  }
}
