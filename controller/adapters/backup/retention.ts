import { type Backup, isGood, isRestorable } from './manifest.ts';

/** Below this size, the file's header outweighs its data. */
const smallBytes = 4_096;

/** True if `older` has more than twice the keys or bytes of `newer`, as after a FLUSHALL. */
export const hasShrunk = (older: Backup, newer: Backup): boolean =>
  (older.keys ?? 0) > 2 * (newer.keys ?? Number.POSITIVE_INFINITY) ||
  older.rdbBytes > 2 * newer.rdbBytes + smallBytes;

/** Classifies a backup for retention. One with `before` was taken just before a restore, for `restore --undo`. */
function kindOf(backup: Backup): string {
  // `canUndo` says that the restore has finished. A first part is the RDB of such a backup, without the later writes.
  if (backup.canUndo === true) return 'undo';
  if (!isRestorable(backup)) return 'damaged';
  if (backup.isFirstPart === true) return 'first part';
  if (backup.before !== undefined) return 'unused undo';
  return isGood(backup) ? 'verified' : 'unverified';
}

/**
 * Returns the backups to delete, from a list with the newest first. Up to `keep` of each kind stay, so the
 * store is bounded and a bad backup never displaces a good one. The last backup before the data shrank stays
 * until the data has grown back.
 */
export function expiredBackups(backups: readonly Backup[], keep: number): Backup[] {
  const retained: Backup[] = [];
  const isFull = (kind: string): boolean => retained.filter((one) => kindOf(one) === kind).length >= keep;
  const isRegular = (one: Backup): boolean => one.before === undefined && isRestorable(one);
  for (const backup of backups) {
    // Once `keep` verified backups are retained, there is no room for an older backup of any kind.
    const hasRoom = !isFull('verified') && !isFull(kindOf(backup));
    const precedesShrink =
      isRegular(backup) && retained.filter(isRegular).every((newer) => hasShrunk(backup, newer));
    if (hasRoom || precedesShrink) retained.push(backup);
  }
  return backups.filter((backup) => !retained.includes(backup));
}
