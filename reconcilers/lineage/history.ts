import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
/**
 * A replication position from INFO: `master_replid` and its offset, and the ID that it continues (`master_replid2`) up
 * to `second_repl_offset` (exclusive). Offsets compare only within one ID and its ancestors. Source:
 * redis.io/docs/latest/operate/oss_and_stack/management/replication ("Replication ID explained").
 */
export interface History {
  readonly replicationId: string;
  readonly offset: number;
  readonly previousReplicationId?: string | undefined;
  readonly previousEndOffset?: number | undefined;
  /** The position of the files that Redis loaded, if it has had no write since. Expiring keys still move `offset`. */
  readonly loaded?: Pick<History, 'replicationId' | 'offset'> | undefined;
}

/** Stands for an unknown offset, which may be as high as the last write under its replication ID. */
export const endOfHistory = Number.MAX_SAFE_INTEGER;

/** The facts about a running Redis, mostly from INFO, that are needed to tell which writes it has. */
export interface Server extends History {
  readonly runId: string;
  readonly role: 'primary' | 'replica';
  readonly keys: number;
  /** Keys without a TTL. */
  readonly persistentKeys?: number;
  /** Hashes with a TTL on a field, unless there is none. */
  readonly expiringHashes?: number;
  /** Keys and hash fields that have expired since its start, unless that is 0. */
  readonly expiredKeys?: number;
  readonly expiredFields?: number;
  /** Those of `expiredKeys` that it dropped while it loaded an RDB. */
  readonly expiredAtLoad?: number;
  /** The replication ID that the node had before it was promoted without the controller. */
  readonly tookOver?: string | undefined;
  readonly link?: 'up' | 'down' | 'syncing';
  readonly resyncFailed?: boolean;
  readonly linkDownSeconds?: number;
  readonly hasNoBacklog?: boolean;
  /** Size of the append-only file, when one is kept. */
  readonly aofBytes?: number;
  /** Size of that file after its last rewrite. */
  readonly aofBaseBytes?: number;
  /** How many rewrites of its AOF this process has begun. Absent without an AOF, and before Redis 7. */
  readonly aofRewrites?: number;
  /** Size of that file before the start, if its host has measured that, and Redis refuses writes. */
  readonly loadedAofBytes?: number | undefined;
  /** Changes to its data since its last snapshot. */
  readonly unsavedChanges?: number | undefined;
  /** A value that changes with each save; undefined before the first. */
  readonly lastSave?: number | undefined;
  /** The server and its version, such as 'Redis 7.0.15'. */
  readonly version?: string;
}

export const isRedis6 = ({ version }: Pick<Server, 'version'>): boolean =>
  version?.startsWith('Redis 6.') === true;

export const historyOf = ({
  replicationId,
  offset,
  previousReplicationId,
  previousEndOffset,
}: History): History => ({
  replicationId,
  offset,
  ...(previousReplicationId === undefined ? {} : { previousReplicationId }),
  ...(previousEndOffset === undefined ? {} : { previousEndOffset }),
});

/** The last position that a replication ID shares with its previous one. */
export const branchOf = ({ previousReplicationId, previousEndOffset = 0 }: History) => ({
  replicationId: previousReplicationId,
  offset: previousEndOffset - 1,
});

/** The position of a probe without the PINGs since its last write. */
export const lastWriteOf = ({ replicationId, offset, idleFrom = offset }: LastSeen): History => ({
  replicationId,
  offset: idleFrom,
});

/** Whether a full resync may have flushed the replica's data. It keeps its replication ID meanwhile. */
export const mayBeFlushed = ({ link, resyncFailed }: Server): boolean =>
  link === 'syncing' || resyncFailed === true;

/** A PING as a primary writes it into its stream: `*1 $4 PING`, each with its end of line. */
export const pingBytes = 14;

/** True if PINGs alone explain that an offset grew from `from` to `to`. A primary sends at most one a second. */
export function isMovedByPings(from: number, to: number, withinMs: number): boolean {
  const growth = to - from;
  return growth <= 0 || (growth % pingBytes === 0 && growth / pingBytes <= Math.ceil(withinMs / 1000) + 1);
}

/** The size of `REPLCONF GETACK *`, which a primary sends to its replicas at a clean stop. */
const getAckBytes = 37;

/** Whether the PINGs of so many seconds, and the GETACK of a clean stop, add up to exactly this many bytes. */
export function isOnlyProtocol(bytes: number, seconds: number): boolean {
  return [bytes, bytes - getAckBytes].some(
    (rest) => rest >= 0 && rest % pingBytes === 0 && rest / pingBytes <= Math.ceil(seconds + 1),
  );
}

/** Whether the bytes that the stream has beyond the AOF may be only GETACKs (from WAIT), a few PINGs and a SELECT. */
export const mayBeOverhead = (bytes: number): boolean =>
  // `SELECT 0` (23 bytes) is as long as a GETACK less a PING, so -1 PING stands for a SELECT.
  [-1, 0, 1, 2, 3].some((pings) => (bytes - pings * pingBytes) % getAckBytes === 0);

/** A replica without replication state shows this offset, which is no byte of data. Once promoted, it shows 0. */
export const noOffset = 1;

export const hasNoPosition = ({ role, offset }: Pick<Server, 'role' | 'offset'>): boolean =>
  role === 'replica' && offset === noOffset;

/** True for a replica that has had no link since its start, so that all its data is from its own files. */
export const hasOnlyItsDisk = ({ role, link, linkDownSeconds }: Server): boolean =>
  role === 'replica' && link === 'down' && linkDownSeconds === undefined;

/**
 * Records where each replication ID began and ended, newest first. Entries stay true, so an old or lost ledger is safe.
 */
export type Ledger = readonly LineageEntry[];

export const entryOf = (ledger: Ledger, id: string): LineageEntry | undefined =>
  ledger.find(({ replicationId }) => replicationId === id);

/** True if the server continues the recorded replication ID under a new one, as after a promotion. */
export const hasBranchedOff = (server: Server, recordedId: string | undefined): boolean =>
  recordedId !== undefined && [server.previousReplicationId, server.tookOver].includes(recordedId);

/** The probe's `idleFrom`, if the stream up to `offset` reaches it. */
export const idleFromWithin = ({ idleFrom }: LastSeen, offset: number): number | undefined =>
  idleFrom !== undefined && idleFrom <= offset ? idleFrom : undefined;

/** By how many bytes a server's AOF has grown since `before`. undefined: there is none, or it has been rewritten. */
export function appendedSince(
  before: Pick<LastSeen, 'aofBytes'>,
  aofBytes: number | undefined,
): number | undefined {
  if (before.aofBytes === undefined || aofBytes === undefined) return undefined;
  return aofBytes >= before.aofBytes ? aofBytes - before.aofBytes : undefined;
}
