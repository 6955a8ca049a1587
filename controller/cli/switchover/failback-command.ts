import { failbackAnnotation } from '../../../crd/annotations.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { ExitCode } from '../exit-code.ts';
import { type CommandOutcome, printOutcome } from '../outcome.ts';
import { shouldWait, type WaitFlags } from '../program-frame.ts';
import { requested } from '../spec-edit.ts';
import type { Terminal } from '../terminal.ts';
import { checkMove } from './move-check.ts';
import { movePrimary } from './move-primary.ts';

/** After a failover, moves the primary back to the node that spec.primary names. */
export async function failbackCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: WaitFlags,
): Promise<ExitCode> {
  const outcome = shouldWait(options) ? failBack(terminal, access, options.timeout) : submit(access);
  return printOutcome(terminal, options, await outcome);
}

async function submit(access: GroupAccess): Promise<CommandOutcome> {
  const { epoch = 0 } = (await access.record()).status;
  await access.request(failbackAnnotation, () => String(epoch));
  return requested(access, { kind: 'failback' });
}

async function failBack(terminal: Terminal, access: GroupAccess, seconds: number): Promise<CommandOutcome> {
  const to = access.group.spec.primary;
  const move = await checkMove(access, to);
  if (move.isThere) {
    const text = `Nothing to do: ${to} is already primary, as spec.primary says.`;
    return { code: ExitCode.done, text, document: { outcome: 'alreadyThere', to } };
  }
  if (move.request.failbackEpoch === undefined && move.from !== to)
    terminal.err(
      `This is a switchover, not a failback: ${to} has not been primary since spec.primary was set to it.\n`,
    );
  return movePrimary(terminal, access, move, seconds);
}
