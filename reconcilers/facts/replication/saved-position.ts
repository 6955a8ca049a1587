/** Tracks which of a primary's writes its RDB file has, since INFO gives only the time of the last save. */
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { SavedPosition } from '../memory.ts';

/** It is kept only while it can matter: for a primary without an AOF, and with a standby that is out of sync. */
export function savedPositionNow(
  { nodes }: GroupFacts,
  { name, primary, memory }: NodeFacts,
): SavedPosition | undefined {
  if (primary === undefined) return memory.savedPosition;
  const areInSync = nodes.every((node) => node.name === name || node.inSyncWith === name);
  if (areInSync || primary.aofBytes !== undefined) return undefined;
  const { replicationId, offset, lastSave, unsavedChanges, isSaving } = primary;
  const before = memory.savedPosition?.replicationId === replicationId ? memory.savedPosition : undefined;
  const pending = isSaving === true ? before?.pending : offset;
  if (lastSave !== undefined && unsavedChanges === 0) return { replicationId, saved: offset, pending };
  const hasSaved = isSaving !== true && !primary.diskFailing && lastSave !== memory.run?.lastSave;
  return { replicationId, saved: hasSaved ? before?.pending : before?.saved, pending };
}
