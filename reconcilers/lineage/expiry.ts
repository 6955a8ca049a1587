/**
 * Proves that only expiry, and no client write, has moved a primary's offset (docs/design/lineage.md#expiry).
 * This proof may let data be overwritten, whereas `expiry-estimate.ts` may only choose a node or report a loss.
 */
import type { Server } from './history.ts';

/** `rdb_changes_since_last_save` and the last save, which resets it. */
export type Changes = Pick<Server, 'unsavedChanges' | 'lastSave'>;

export const changesOf = ({ unsavedChanges, lastSave }: Changes): Changes => ({ unsavedChanges, lastSave });

/** What each product counts as a change, up to and including a minor version. The first row that fits applies. */
const countedChanges = [
  { product: 'Redis', major: 8, minor: 12, counts: 'writes' },
  { product: 'Valkey', major: 9, minor: 1, counts: 'writes' },
  // Active expiry counts, and lazy expiry does not (https://github.com/valkey-io/valkey/pull/3118).
  { product: 'Valkey', major: 9, minor: 2, counts: 'writesAndExpiry' },
] as const;

/** Says what a server counts in `unsavedChanges`. `unknown`: it is newer than any whose counting was checked. */
export function changesCountedBy({
  version,
}: Pick<Server, 'version'>): (typeof countedChanges)[number]['counts'] | 'unknown' {
  if (version === undefined) return 'writes';
  const [product, major, minor] = version.split(/[ .]/);
  const isCovered = (row: (typeof countedChanges)[number]): boolean =>
    row.product === product && (row.major - Number(major) || row.minor - Number(minor)) >= 0;
  return countedChanges.find(isCovered)?.counts ?? 'unknown';
}

interface ProbedServer extends Changes, Pick<Server, 'role' | 'version'> {
  /** True if the server has refused all writes since its start. */
  readonly isClosed?: boolean;
}

/** Whether nothing but expiry can have changed a primary's data since an earlier probe of the same process. */
export function hasOnlyExpired(server: ProbedServer, since: Changes | undefined): boolean {
  const { role, isClosed, unsavedChanges, lastSave } = server;
  if (role !== 'primary') return false;
  if (isClosed === true) return true;
  if (unsavedChanges === undefined || changesCountedBy(server) === 'unknown') return false;
  return unsavedChanges === since?.unsavedChanges && lastSave === since.lastSave;
}
