import { type Ailment, fixedBy } from '../../../reconcilers/doctor/patient.ts';
import { runOn, theController } from '../../../reconcilers/facts/advice.ts';
import { withGroup } from '../../access/open-group.ts';
import type { GroupAccess, GroupChoice } from '../../ports/group-access.ts';
import { doctorText } from '../../render/doctor-text.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

/** Prints what is wrong with a group and how to fix it. Changes nothing. */
export function doctorCommand(terminal: Terminal, options: GroupChoice & OutputOptions): Promise<Code> {
  return withGroup(options, async (access) => {
    const { result: found, runBy } = await runTask(terminal, access, { kind: 'doctor' });
    const ailments = await Promise.all(found.ailments.map((ailment) => withElection(access, ailment)));
    const result = { ...found, ailments };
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

/** Controllers that elect a leader may be running, and lack only their database. */
async function withElection(access: GroupAccess, ailment: Ailment): Promise<Ailment> {
  if (access.hasPeers !== true || ailment.subject !== 'no-controller') return ailment;
  const { problem = 'A leader needs a database that accepts writes.' } = await access.record();
  const log = runOn(theController, 'journalctl', '-n', '20', '-u', 'understudy');
  return { ...ailment, message: `${ailment.message} ${problem}`, ...fixedBy(log) };
}
