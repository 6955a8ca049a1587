import type { Restore, RestoreFailure, RestoreJob } from '../../crd/requests/restore-request.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { failedRestore } from './undo.ts';

/** Returns why a restore must be refused when an older CLI, rather than the controller, serves the backup (`supplied`). */
export function supplierFault(
  { spec, status }: GroupFacts,
  { supplied, backup: wanted, before }: Restore,
  { backup, ahead }: RestoreJob,
): RestoreFailure | undefined {
  if (supplied !== true) return undefined;
  // An older CLI applies `--undo` (no `wanted` backup) to the last successful restore, even if a later one failed.
  const undoesEarlierRestore =
    before === undefined ? failedRestore(status.restores) !== undefined : backup?.id !== before;
  if (wanted === undefined && undoesEarlierRestore) {
    const message = `The last restore failed, and ${backup?.id} would undo an earlier one. If you want that data, restore it by its ID.`;
    return { kind: 'Refused', message };
  }
  // Only an older CLI has no backup of the current data (`ahead` or `before`) by now, and it lacks TLS support.
  if (spec.redis.tls !== undefined && before === undefined && ahead === undefined) {
    const message = "This command cannot serve a backup over TLS. Upgrade it to the controller's version.";
    return { kind: 'Unsupported', message };
  }
  return undefined;
}
