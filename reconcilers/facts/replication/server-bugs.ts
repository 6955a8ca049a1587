/** Recognizes Redis and Valkey bugs that look like other faults (docs/troubleshooting.md#bugs-of-the-servers). */
import type { ServerRecord } from '../../../crd/status/integrity-status.ts';
import type { ServerView } from '../observation.ts';

export const dualChannel = 'dual-channel-replication-enabled';

/**
 * Whether a dual-channel resync fails: the replica names no version there, so the primary picks a format
 * without field TTLs (https://github.com/valkey-io/valkey/issues/4103).
 */
export const hasDualChannelBug = (
  replica: ServerView | undefined,
  primary: ServerView | undefined,
): boolean =>
  replica?.usesDualChannel === true &&
  primary?.usesDualChannel === true &&
  primary.syncsViaDisk !== true &&
  (primary.expiringHashes ?? 0) > 0 &&
  /^Valkey 9\.(0\.\d+|1\.0)$/.test(replica.version ?? '');

/**
 * True if a VADD with CAS could crash the server: its callback ignores CLIENT PAUSE. No probe shows if clients use it.
 */
export const mayCrashInPause = (server: ServerRecord | undefined): boolean =>
  server?.modules?.includes('vectorset') === true && server.version.startsWith('Redis 8.');

export const pauseCrashHint =
  'Redis 8.8 crashes if a VADD with CAS finishes while a switchover pauses writes. If its log names isPausedActions, set vset-force-single-threaded-execution to "yes" in spec.redis.config.';
