import Table from 'cli-table3';
import type { Status } from '../../../crd/status.ts';
import { storeCommand } from '../../../reconcilers/facts/operator-command.ts';
import { keptId } from '../../../reconcilers/facts/replication/kept-copies.ts';
import { formatAge, formatBytes } from '../../../reconcilers/report/quantities.ts';
import { withGroup } from '../../access/open-group.ts';
import { knownBackups } from '../../backup/find-copy.ts';
import type { Backup } from '../../backup/manifest.ts';
import { isGood, isRestorable } from '../../backup/manifest.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { comparisonNote } from '../../render/sections.ts';
import { wrap } from '../../render/wrap.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import { ExitCode } from '../exit-code.ts';
import { printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import type { BackupOptions } from './backup-command.ts';

type Kept = NonNullable<Status['preserved']>[number];

const stateColumns = 52;

/** Lists the backups, and the preserved snapshots with the results of their comparisons. */
export async function backupsCommand(terminal: Terminal, options: BackupOptions): Promise<Code> {
  return withGroup(options, async (access) => {
    const { preserved = [] } = (await access.record()).status;
    const { place, backups } = await knownBackups({
      group: access.group,
      secrets: access.secrets,
      to: options.to,
    });
    const kept = preserved.map((copy) => ({ id: keptId(copy), ...copy }));
    return printOutcome(terminal, options, {
      code: ExitCode.done,
      text:
        backups.length + kept.length === 0
          ? `There is no backup yet. To make one, run: ${storeCommand(access, options.to, 'backup')}`
          : tableOf(backups, kept),
      document: { outcome: 'done', place, backups, kept },
    });
  });
}

function stateOf(backup: Backup): string {
  if (isGood(backup)) return backup.notLoaded === undefined ? 'loaded again' : 'verified';
  return `${isRestorable(backup) ? 'not verified' : 'damaged'}: ${backup.problem ?? 'no reason recorded'}`;
}

function tableOf(backups: readonly Backup[], kept: readonly (Kept & { readonly id: string })[]): string {
  const table = new Table({ head: ['id', 'age', 'size', 'keys', ''], style: { head: [], border: [] } });
  const now = Date.now();
  for (const backup of backups) {
    const undoes =
      backup.before === undefined
        ? ''
        : backup.canUndo === true
          ? ` (can undo the restore of ${backup.before})`
          : ` (made before a restore of ${backup.before}, which did not end)`;
    const state = terminalText(stateOf(backup) + undoes);
    table.push([
      backup.id,
      formatAge(backup.time, now),
      formatBytes(backup.bytes),
      backup.keys ?? '?',
      state,
    ]);
  }
  for (const snapshot of kept) {
    const state = `snapshot preserved in epoch ${snapshot.epoch}${comparisonNote(snapshot)}`;
    table.push([snapshot.id, '', formatBytes(snapshot.bytes), '', wrap(state, stateColumns).join('\n')]);
  }
  return table.toString();
}
