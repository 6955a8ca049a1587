import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { byApply, type GroupAccess, type SpecEdit } from '../../ports/group-access.ts';
import { ExitCode } from './exit-code.ts';
import type { CommandOutcome } from './outcome.ts';
import type { Terminal } from './terminal.ts';

/** Runs `apply`, which edits the spec. Warns first if the next GitOps sync or `understudy apply` will undo the edit. */
export async function warnOfSyncAndEdit(
  terminal: Terminal,
  access: GroupAccess,
  edit: SpecEdit,
  apply: () => Promise<CommandOutcome>,
): Promise<CommandOutcome> {
  const revertedBy = await access.revertedBy(edit);
  if (revertedBy === undefined) return apply();
  const fields = Object.entries(edit).map(([field, value]) => `spec.${field} to ${value}`);
  const [undoing, source] =
    revertedBy === byApply
      ? [`${access.location} was applied from a file, so the next ${byApply}`, 'that file']
      : [`${revertedBy} manages ${access.location}, so the next sync`, 'Git'];
  const warning = `Warning: ${undoing} undoes this change. To keep it, set ${fields.join(' and ')} in ${source}.`;
  terminal.err(`${terminal.errPaint.yellow(warning)}\n`);
  const outcome = await apply();
  return { ...outcome, document: { ...outcome.document, revertedBy } };
}

type SpecRequest =
  | { readonly kind: 'switchover'; readonly node: string }
  | { readonly kind: 'failback' }
  | { readonly kind: 'paused'; readonly paused: boolean };

export const requestedOutcome = (access: GroupAccess, request: SpecRequest): CommandOutcome => ({
  code: ExitCode.done,
  text: `Requested. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`,
  document: { outcome: 'requested', group: access.group.metadata.name, ...request },
});
