import Table from 'cli-table3';
import type { PreservedSnapshot } from '../../../../crd/status.ts';
import { storeCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { isDamagedFiles, keptId } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import { formatAge, formatBytes } from '../../../../reconcilers/report/quantities.ts';
import { knownBackups, mayBeLatest, originOf } from '../../../adapters/backup/find-copy.ts';
import { type Backup, isGood, isRestorable } from '../../../adapters/backup/manifest.ts';
import { isOwn } from '../../../adapters/backup/ownership.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { comparisonNote } from '../../../serve/render/sections.ts';
import { wrap } from '../../../serve/render/wrap.ts';
import { type CommandOutcome, done } from '../outcome.ts';

const stateColumns = 52;

interface ListedBackup extends Backup {
  readonly own: boolean;
}

/** Lists the backups, and the preserved snapshots with the results of their comparisons. */
export async function backupsCommand(access: GroupAccess, to: string | undefined): Promise<CommandOutcome> {
  const { group, secrets } = access;
  const { status } = await access.record();
  const { preserved = [] } = status;
  const { place, backups: stored } = await knownBackups({ group, secrets, to });
  const backups = stored.map((backup) => ({ ...backup, own: isOwn({ group, status }, backup) }));
  const kept = preserved.map((copy) => ({ id: keptId(copy), ...copy }));
  const text =
    backups.length + kept.length === 0
      ? `There is no backup yet. To make one, run: ${storeCommand(access, to, 'backup')}`
      : tableOf(backups, kept) + othersNote(access, to, backups);
  return done(text, { place, backups, kept });
}

function othersNote(access: GroupAccess, to: string | undefined, backups: readonly ListedBackup[]): string {
  const others = backups.filter(({ own }) => !own);
  if (others.length === 0) return '';
  const note = `\n* Not known to be this group's: from before a rebuild, or from another installation named ${access.group.metadata.name}. Retention leaves these alone.`;
  const newest = others.find(mayBeLatest);
  return newest === undefined
    ? note
    : `${note}\nThe newest was ${originOf(newest)}. To restore all its data, run: ${storeCommand(access, to, 'restore', newest.id)}`;
}

function stateOf(backup: Backup): string {
  if (isGood(backup)) return backup.notLoaded === undefined ? 'loaded again' : 'verified';
  return `${isRestorable(backup) ? 'not verified' : 'damaged'}: ${backup.problem ?? 'no reason recorded'}`;
}

function tableOf(
  backups: readonly ListedBackup[],
  kept: readonly (PreservedSnapshot & { readonly id: string })[],
): string {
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
      backup.own ? backup.id : `${backup.id} *`,
      formatAge(backup.time, now, 'future date'),
      formatBytes(backup.bytes),
      backup.keys ?? '?',
      state,
    ]);
  }
  for (const snapshot of kept) {
    const state = isDamagedFiles(snapshot)
      ? 'damaged files, set aside'
      : `snapshot preserved in epoch ${snapshot.epoch}${comparisonNote(snapshot)}`;
    table.push([snapshot.id, '', formatBytes(snapshot.bytes), '', wrap(state, stateColumns).join('\n')]);
  }
  return table.toString();
}
