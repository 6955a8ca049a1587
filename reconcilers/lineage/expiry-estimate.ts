/**
 * Estimates how far key expiry explains fewer keys, a greater offset or a larger AOF (docs/design/lineage.md#expiry).
 */
import { countsNoWrite } from './change-count.ts';
import type { ContentResult } from './content.ts';
import { branchOf, hasNoPosition, hasOnlyItsDisk, isOnlyProtocol, noOffset, type Server } from './history.ts';
import type { Run } from './run.ts';

/** Key counts of a server or a recorded probe: all keys, those without a TTL, and hashes with a TTL on a field. */
export interface Counts {
  readonly keys?: number | undefined;
  readonly persistentKeys?: number | undefined;
  readonly expiringHashes?: number | undefined;
}

/** Key counts, with the process's role and expiry counters. */
export type Counted = Counts & Partial<Pick<Server, 'role' | 'expiredKeys' | 'expiredFields'>>;

type LoadedCounts = Counted & { readonly offset: number; readonly aofBytes?: number | undefined };

const keysWithoutTtl = ({ keys = 0, persistentKeys = keys }: Counts): number => persistentKeys;
const keysWithTtl = (counts: Counts): number => (counts.keys ?? 0) - keysWithoutTtl(counts);

/**
 * Counts the hashes that field expiry may have deleted: a hash goes with its last field, although its key has no TTL.
 */
const vanishedHashes = (before: Counts, after: Counts): number =>
  Math.max(0, (before.expiringHashes ?? 0) - (after.expiringHashes ?? 0));

/** True if Redis started empty. Had it loaded fields that then expired, its AOF, offset or counter would show that. */
const hasLoadedNothing = ({ keys, offset, aofBytes = 0, expiredFields = 0 }: LoadedCounts): boolean =>
  keys === 0 && aofBytes === 0 && expiredFields === 0 && offset <= noOffset;

/** Counts the keys without a TTL after a restart (`left`), and how many there would be without a loss (`expected`). */
export function nonTtlKeys(before: Counts, after: LoadedCounts): { expected: number; left: number } {
  const maxKeys = keysWithoutTtl(before);
  // Without `persistentKeys` on record, compare all keys.
  const left = before.persistentKeys === undefined ? (after.keys ?? maxKeys) : keysWithoutTtl(after);
  if (before.keys === undefined || after.keys === undefined) return { expected: left, left };
  // The new process's expiry counters are no limit here: the old one may have deleted keys after its last probe.
  const minKeys = maxKeys - (hasLoadedNothing(after) ? 0 : vanishedHashes(before, after));
  return { expected: Math.min(maxKeys, Math.max(minKeys, left)), left };
}

/** How many hashes of `other` the server may lack by expiry, going by its counter in INFO. A replica deletes none. */
export const expiredHashes = (other: Counts, server: Counted): number =>
  server.role === 'primary' ? Math.min(server.expiredFields ?? 0, vanishedHashes(other, server)) : 0;

/** The key count of `other`, less those that the server may have deleted by expiry, going by its counters in INFO. */
export function unexpiredKeys(other: Counts, server: Counted): number {
  const fewerTtls = Math.max(0, keysWithTtl(other) - keysWithTtl(server));
  const expired = server.role === 'primary' ? Math.min(server.expiredKeys ?? 0, fewerTtls) : 0;
  return (other.keys ?? 0) - expired - expiredHashes(other, server);
}

/**
 * Whether `other` has non-TTL keys that the server lacks. A replica keeps expired keys until its primary deletes them.
 */
export function lacksNonTtlKeys(server: Counted, other: Counts, content: ContentResult): boolean {
  // INFO counts expired fields, not hashes, so it may excuse too many. Excuse none if a key was found missing.
  const isRefuted = content.state === 'different' && content.lacksKey === true;
  return keysWithoutTtl(other) - (isRefuted ? 0 : expiredHashes(other, server)) > keysWithoutTtl(server);
}

/** Whether expiry may have made the AOF grow since the probe `before`. If so, growth does not measure lost writes. */
export const mayHaveAppendedExpiry = (before: Counts, server: Counted): boolean =>
  keysWithTtl(before) > 0 || (server.expiredFields ?? 0) > 0;

/** True if no write shows since the start. Only `loaded` is proof: FLUSHALL and DEBUG RELOAD reset `unsavedChanges`. */
const seemsUnwritten = (server: Server): boolean =>
  server.loaded !== undefined || (countsNoWrite(server) && server.lastSave === undefined);

/** If only expiry seems to have moved a present or demoted primary's offset, resets it to where its ID began. */
export function withoutExpiry(server: Server): Server {
  const hasOwnStream = server.role === 'primary' || hasOnlyItsDisk(server);
  const isAtBranch = hasOwnStream && server.previousEndOffset !== undefined && seemsUnwritten(server);
  return isAtBranch ? { ...server, offset: branchOf(server).offset } : server;
}

/**
 * True if anything may have expired since the start. Valkey does not count fields that it drops while loading an RDB.
 */
const mayHaveExpired = ({ expiredKeys = 0, expiredFields = 0, version = '', aofBytes }: Server): boolean =>
  expiredKeys + expiredFields > 0 || (version.startsWith('Valkey') && aofBytes === undefined);

/** The bytes that clients are known to have written to a server under its present replication ID. */
export function writtenSinceStart(server: Server, run: Run | undefined): number {
  if (seemsUnwritten(server) || hasNoPosition(server)) return 0;
  const bytes = offsetGrowth(server, run);
  // A save resets `unsavedChanges`, so 0 rules out writes only if expiry or PINGs can explain the offset's growth.
  const isExplained = mayHaveExpired(server) || isOnlyProtocol(bytes, Number.POSITIVE_INFINITY);
  return countsNoWrite(server) && isExplained ? 0 : bytes;
}

function offsetGrowth({ role, offset, previousEndOffset }: Server, run: Run | undefined): number {
  if (previousEndOffset !== undefined) return Math.max(0, offset + 1 - previousEndOffset);
  // Loading an AOF raises `unsavedChanges` too, so only a change between our probes (`hasChanged`) shows a write.
  if (role === 'replica' || (run?.startOffset !== undefined && run.hasChanged === false)) return 0;
  return Math.max(0, (run?.written?.offset ?? offset) - (run?.startOffset ?? 0));
}
