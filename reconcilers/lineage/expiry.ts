/**
 * Proves that only expiry, and no client write, has moved a primary's offset (docs/design/lineage.md#expiry).
 * This proof may let data be overwritten, whereas `expiry-estimate.ts` may only choose a node or report a loss.
 */
import type { Server } from './history.ts';

/** `rdb_changes_since_last_save` and the last save, which resets it. Redis counts every write there, and no expiry. */
export type Changes = Pick<Server, 'unsavedChanges' | 'lastSave'>;

export const changesOf = ({ unsavedChanges, lastSave }: Changes): Changes => ({ unsavedChanges, lastSave });

interface ProbedServer extends Changes, Pick<Server, 'role'> {
  /** True if the server has refused all writes since its start. */
  readonly isClosed?: boolean;
}

/** Whether nothing but expiry can have changed a primary's data since an earlier probe of the same process. */
export function hasOnlyExpired(server: ProbedServer, since: Changes | undefined): boolean {
  const { role, isClosed, unsavedChanges, lastSave } = server;
  if (role !== 'primary') return false;
  if (isClosed === true) return true;
  return (
    unsavedChanges !== undefined && unsavedChanges === since?.unsavedChanges && lastSave === since.lastSave
  );
}
