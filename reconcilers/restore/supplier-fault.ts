/** Refuses a restore that the CLI of an earlier release, which supplies the backup, has prepared but must not carry out. */
import type { Restore, RestoreFailure, RestoreJob } from '../../crd/requests/restore-request.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { failedRestore } from './undo.ts';

export function supplierFault(
  { spec, status }: GroupFacts,
  { supplied, backup: wanted, before }: Restore,
  { backup, ahead }: RestoreJob,
): RestoreFailure | undefined {
  if (supplied !== true) return undefined;
  // That CLI applies --undo to the last restore that succeeded.
  const isEarlier =
    before === undefined ? failedRestore(status.restores) !== undefined : backup?.id !== before;
  if (wanted === undefined && isEarlier) {
    const message = `The last restore failed, and ${backup?.id} would undo an earlier one. If you want that data, restore it by its ID.`;
    return { kind: 'Refused', message };
  }
  if (spec.redis.tls !== undefined && before === undefined && ahead === undefined) {
    const message = "This command cannot serve a backup over TLS. Upgrade it to the controller's version.";
    return { kind: 'Unsupported', message };
  }
  return undefined;
}
