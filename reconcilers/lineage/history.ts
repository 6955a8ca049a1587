import type { LineageEntry } from '../../crd/status/lineage-status.ts';
import type { LastSeen } from '../../crd/status.ts';
/**
 * A position in a replication history: one ID and an offset, and the ID that it continued from up to `previousEndOffset`
 * (exclusive). Offsets compare only within one ID and its ancestors.
 * Source: redis.io/docs/latest/operate/oss_and_stack/management/replication ("Replication ID explained").
 */
export interface History {
  readonly replicationId: string;
  readonly offset: number;
  readonly previousReplicationId?: string | undefined;
  readonly previousEndOffset?: number | undefined;
  /** It has no write beyond this position of its files. Keys that expire still move its own offset. */
  readonly loaded?: Pick<History, 'replicationId' | 'offset'> | undefined;
}

/** The offset of data that may reach to the end of its replication stream. */
export const endOfHistory = Number.MAX_SAFE_INTEGER;

/** What lineage needs to know of a running server. */
export interface Server extends History {
  readonly runId: string;
  readonly role: 'primary' | 'replica';
  readonly keys: number;
  readonly persistentKeys?: number;
  readonly expiringHashes?: number;
  readonly expiredKeys?: number;
  readonly expiredFields?: number;
  /** The replication ID that its node left by a promotion without the controller. */
  readonly tookOver?: string | undefined;
  readonly link?: 'up' | 'down' | 'syncing';
  readonly resyncFailed?: boolean;
  readonly linkDownSeconds?: number;
  readonly hasNoBacklog?: boolean;
  readonly aofBytes?: number;
  readonly aofBaseBytes?: number;
  readonly unsavedChanges?: number | undefined;
  readonly lastSave?: number | undefined;
  readonly version?: string;
}

export const isRedis6 = ({ version }: Pick<Server, 'version'>): boolean =>
  version?.startsWith('Redis 6.') === true;

/** The replication position of a server, without the rest of its view. */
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

/**
 * Whether PINGs alone explain that the offset of a primary that refuses writes has grown from `from` to `to`. It sends at
 * most one PING a second to its replicas, and PINGs are not data.
 */
export function isMovedByPings(from: number, to: number, withinMs: number): boolean {
  const grown = to - from;
  return grown <= 0 || (grown % pingBytes === 0 && grown / pingBytes <= Math.ceil(withinMs / 1000) + 1);
}

/** A clean stop sends this to the replicas: `REPLCONF GETACK *`. */
const getAckBytes = 37;

/** Whether the PINGs of so many seconds, and the GETACK of a clean stop, add up to exactly this many bytes. */
export function isOnlyProtocol(bytes: number, seconds: number): boolean {
  return [bytes, bytes - getAckBytes].some(
    (rest) => rest >= 0 && rest % pingBytes === 0 && rest / pingBytes <= Math.ceil(seconds + 1),
  );
}

/** Whether these bytes of the stream may be no writes: a GETACK for each WAIT, a few PINGs, and a SELECT more or less. */
export const mayBeOverhead = (bytes: number): boolean =>
  [-1, 0, 1, 2, 3].some((pings) => (bytes - pings * pingBytes) % getAckBytes === 0);

/** A replica without replication state shows this offset, which is no byte of data. Once promoted, it shows 0. */
export const noOffset = 1;

export const hasNoPosition = ({ role, offset }: Pick<Server, 'role' | 'offset'>): boolean =>
  role === 'replica' && offset === noOffset;

/** A replica that has had no link since its start has copied nothing: its data is from its own files. */
export const hasOnlyItsDisk = ({ role, link, linkDownSeconds }: Server): boolean =>
  role === 'replica' && link === 'down' && linkDownSeconds === undefined;

/** The origins and ends of replication IDs, newest first. Its proofs stay true, so an old or lost ledger only knows less. */
export type Ledger = readonly LineageEntry[];

export const entryOf = (ledger: Ledger, id: string): LineageEntry | undefined =>
  ledger.find(({ replicationId }) => replicationId === id);
