/** How long a node has been in sync with the expected primary, or behind it. */

/** A node that is neither has no state: it is the primary, or no primary answers. */
export interface SyncState {
  /** `behind`: it is out of sync with a primary that answers. */
  readonly state: 'inSync' | 'behind';
  /** The first probe (ms) that found it in this state. */
  readonly since: number;
}

/** The same state as before continues. Another one begins at `now` (ms). */
export function syncAfter(
  before: SyncState | undefined,
  { isSynced, hasPrimary }: { readonly isSynced: boolean; readonly hasPrimary: boolean },
  now: number,
): SyncState | undefined {
  if (!isSynced && !hasPrimary) return undefined;
  const state = isSynced ? 'inSync' : 'behind';
  return before?.state === state ? before : { state, since: now };
}

export const inSyncSince = (sync: SyncState | undefined): number | undefined =>
  sync?.state === 'inSync' ? sync.since : undefined;

export const behindSince = (sync: SyncState | undefined): number | undefined =>
  sync?.state === 'behind' ? sync.since : undefined;
