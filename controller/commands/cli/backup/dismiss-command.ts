import { didYouMean } from '../../../../crd/nearest-name.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { keptId } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import { agreed } from '../confirmed.ts';
import { type CommandOutcome, done, failed } from '../outcome.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

interface DismissOptions {
  readonly ids: readonly string[];
  readonly all?: boolean | undefined;
  readonly yes?: boolean | undefined;
}

/** How long (s) to wait until status drops a deleted snapshot, which it does at the next probe. */
const probeSeconds = 5;

/** Deletes preserved snapshots that the operator no longer needs. */
export async function dismissCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: DismissOptions,
): Promise<CommandOutcome> {
  const snapshots = await selectedIds(access, options);
  if (snapshots.length === 0)
    return done('There is no preserved snapshot.', { runBy: 'command', dismissed: [], failed: [] });
  const plan = `This deletes ${terminalText(snapshots.join(', '))}. Writes that exist nowhere else are then lost for good.`;
  if (options.yes !== true && !(await agreed(terminal, plan, 'delete this data')))
    throw new UnderstudyError('BadUsage', 'Nothing was deleted.');
  const { result, runBy } = await runTask(terminal, access, { kind: 'dismiss', snapshots });
  const { dismissed, failed: failures } = result;
  if (runBy === 'controller')
    await untilTrue(access, probeSeconds, ({ preserved = [] }) =>
      preserved.every((snapshot) => !dismissed.includes(keptId(snapshot))),
    );
  const lines = [
    ...dismissed.map((id) => `Deleted ${id}.`),
    ...failures.map(({ id, message }) => `Could not delete ${id}. ${message}`),
  ];
  const text = lines.map(terminalText).join('\n');
  return (failures.length === 0 ? done : failed)(text, { runBy, dismissed, failed: failures });
}

/** Resolves the arguments to explicit IDs, so that a snapshot that is preserved meanwhile is never deleted unseen. */
async function selectedIds(access: GroupAccess, { ids, all = false }: DismissOptions): Promise<string[]> {
  const listHint = `To list them, run: ${operatorCommand(access, 'backups')}`;
  if (all === ids.length > 0)
    throw new UnderstudyError('BadUsage', `Give either the IDs of preserved snapshots or --all. ${listHint}`);
  const knownIds = ((await access.record()).status.preserved ?? []).map(keptId);
  const unknown = ids.find((id) => !knownIds.includes(id));
  if (unknown !== undefined)
    throw new UnderstudyError(
      'BadUsage',
      `No preserved snapshot has the ID "${unknown}".${didYouMean(unknown, knownIds)} Nothing was deleted. ${listHint}`,
    );
  return all ? knownIds : [...new Set(ids)];
}
