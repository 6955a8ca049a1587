/**
 * Expiry or a write? An expiring key or hash field moves a primary's offset too (docs/design/lineage.md#expiry). This file
 * has the proof, which may let data be overwritten. `expiry-estimate.ts` may only choose a node or report a loss.
 */
import type { Server } from './history.ts';

/** Redis counts every write as a change, and no expiry. A save resets the count. */
export type Changes = Pick<Server, 'unsavedChanges' | 'lastSave'>;

export const changesOf = ({ unsavedChanges, lastSave }: Changes): Changes => ({ unsavedChanges, lastSave });

interface Witness extends Changes, Pick<Server, 'role'> {
  /** It has refused all writes since its start. */
  readonly isClosed?: boolean;
}

/** Whether nothing but expiry can have changed a primary's data since an earlier probe of the same process. */
export function hasOnlyExpired(server: Witness, since: Changes | undefined): boolean {
  const { role, isClosed, unsavedChanges, lastSave } = server;
  if (role !== 'primary') return false;
  if (isClosed === true) return true;
  return (
    unsavedChanges !== undefined && unsavedChanges === since?.unsavedChanges && lastSave === since.lastSave
  );
}
