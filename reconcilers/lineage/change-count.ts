/** Estimates from a server's count of changes whether clients have written to it (docs/design/lineage.md#expiry). */
import { type Changes, changesCountedBy } from './expiry.ts';
import type { Server } from './history.ts';

/** The counters that tell a client's write from expiry. */
export type Counters = Changes & Pick<Server, 'keys' | 'expiredKeys' | 'expiredFields'>;

/**
 * Whether a primary seems to have had no client write since an earlier probe of the same process. If its count of
 * changes has moved, or a save has reset it, expiry must explain both that count and the number of keys.
 */
export function seemsOnlyExpired(server: Server, before: Counters): boolean {
  const { role, unsavedChanges } = server;
  if (role !== 'primary' || unsavedChanges === undefined || before.unsavedChanges === undefined) return false;
  const hasSaved = server.lastSave !== before.lastSave;
  const changes = hasSaved ? unsavedChanges : unsavedChanges - before.unsavedChanges;
  if (changes === 0 && !hasSaved) return true;
  const keys = (server.expiredKeys ?? 0) - (before.expiredKeys ?? 0);
  const fields = (server.expiredFields ?? 0) - (before.expiredFields ?? 0);
  const goneKeys = before.keys - server.keys;
  const doKeysFit = keys + fields > 0 && goneKeys >= keys && goneKeys <= keys + fields;
  return doKeysFit && changes <= changesByExpiry(server, keys + fields);
}

/** The most changes that the server may have counted for so many expired keys and fields. */
const changesByExpiry = (server: Server, expired: number): number =>
  changesCountedBy(server) === 'writes' ? 0 : expired;

/** The keys and fields that have expired since the server loaded its files. */
const expiredSinceLoad = ({ expiredKeys = 0, expiredAtLoad = 0, expiredFields = 0 }: Server): number =>
  expiredKeys - expiredAtLoad + expiredFields;

/** True if the server counts no change since its last save, other than what expiry may explain. */
export const countsNoWrite = (server: Server): boolean =>
  server.unsavedChanges !== undefined &&
  server.unsavedChanges <= changesByExpiry(server, expiredSinceLoad(server));
