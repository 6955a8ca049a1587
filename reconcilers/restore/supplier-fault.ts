import type { Restore, RestoreFailure, RestoreJob } from '../../crd/requests/restore-request.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { failedRestore } from './undo.ts';

/** Refuses what an older CLI would get wrong. It applies only if the CLI serves the backups itself (`supplied`). */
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
  // A current CLI has backed up the current data by now (`ahead` or `before`). An older one has not, and cannot use TLS.
  if (spec.redis.tls !== undefined && before === undefined && ahead === undefined) {
    const message = "This command cannot serve a backup over TLS. Upgrade it to the controller's version.";
    return { kind: 'Unsupported', message };
  }
  return undefined;
}
