/**
 * Finds the backup that `restore --undo` loads. A restore first backs up the data it replaces; status records the ID.
 */
import type { Status } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { storeCommand, type Target } from '../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { failedRestore } from '../../../reconcilers/restore/undo.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** True if a restore keeps the primary unavailable. If it has ended, that lasts until an operator chooses the data. */
export const isClosedByRestore = (status: Status): boolean =>
  conditionOf(status, 'PrimaryAvailable')?.reason === Reason.RestoreInProgress;

interface UndoBackup {
  readonly backup: string;
  readonly directory?: string | undefined;
}

/**
 * Returns the backup for `--undo`, if status names one. Throws UnderstudyError if the last restore replaced nothing.
 */
export function undoBackupOf(target: Target, status: Status): UndoBackup | undefined {
  const { restores, internal: { onlyCopy } = {} } = status;
  // A running restore (`open`) may have overwritten the data once it has backed it up (`before`). So may a
  // failed one that left the primary unavailable. `onlyCopy` is set while a restore has left the data on one
  // node, and names that backup.
  const mayBeLost =
    restores?.open === undefined ? isClosedByRestore(status) : restores.open.before !== undefined;
  if (mayBeLost && onlyCopy !== undefined) return { backup: onlyCopy.before, directory: onlyCopy.directory };
  const failed = failedRestore(restores);
  if (failed === undefined) return restores?.undo;
  // `ahead` is the backup of the current data that the restore took while it was still preparing.
  const { backup, before, ahead = before, directory } = failed;
  const lines = [
    `There is nothing to undo: the last restore, of ${backup}, ended without replacing the data.`,
    ...(ahead === undefined ? [] : [`The data from before it is also in ${ahead}.`]),
    ...(restores?.undo === undefined
      ? []
      : [`The data from before an earlier restore is in ${restores.undo.backup}.`]),
    `To list the backups, run: ${storeCommand(target, directory, 'backups')}`,
  ];
  throw new UnderstudyError('BadUsage', lines.join(' '));
}
