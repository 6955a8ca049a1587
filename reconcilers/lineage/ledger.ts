import type { LineageEntry } from '../../crd/lineage-status.ts';

/** Where replication IDs came from and how they ended, newest first. Its proofs stay true for good, so an old or lost ledger only knows less. */
export type Ledger = readonly LineageEntry[];

/** For a comparison by the two IDs that each server names itself. */
export const noLedger: Ledger = [];

export const entryOf = (ledger: Ledger, id: string): LineageEntry | undefined =>
  ledger.find(({ replicationId }) => replicationId === id);
