import { withGroup } from '../../access/open-group.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { doctorText } from '../../render/doctor-text.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

/** Prints what is wrong with a group and how to fix it. Changes nothing. */
export function doctorCommand(terminal: Terminal, options: GroupChoice & OutputOptions): Promise<Code> {
  return withGroup(options, async (access) => {
    const { result, runBy } = await runTask(terminal, access, { kind: 'doctor' });
    const { name } = access.group.metadata;
    const ok = result.ailments.length === 0;
    terminal.out(
      options.json === true
        ? `${JSON.stringify({ ok, group: name, runBy, ...result })}\n`
        : doctorText(name, result, terminal),
    );
    return ok ? ExitCode.done : ExitCode.refused;
  });
}
