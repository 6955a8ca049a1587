/** Works out which data a Redis loaded at its start, from the node's journal of Redis starts, stops and promotions. */
import { branchOf, endOfHistory, type History, hasOnlyItsDisk, type Server } from './history.ts';

type Position = Pick<History, 'replicationId' | 'offset'>;

/** A start of Redis, at the position that it had after loading its files. */
interface Start extends Position {
  readonly event: 'start';
  readonly runId: string;
  readonly role: 'primary' | 'replica';
  /** True if Redis loaded exactly the files left by the previous entry, a clean stop. */
  readonly isClean: boolean;
  /** The position in the header of the RDB that it has loaded. */
  readonly header?: Position;
  /** The size of the AOF's files that it has loaded. */
  readonly aofBytes?: number;
}

/** A stop of Redis. The position was read just before, so the files may have more of that replication stream. */
interface Stop extends Position {
  readonly event: 'stop';
  readonly role: 'primary' | 'replica';
  /** Redis saved everything, and exited cleanly. */
  readonly isClean: boolean;
}

/** A promotion. The position is the new replication ID, and the last offset that this shares with the previous one. */
interface Promotion extends Position {
  readonly event: 'promotion';
  readonly previousReplicationId: string;
}

/** What a node has noted of its own Redis, oldest first (docs/design/start-hook.md#the-journal). */
export type Journal = readonly (Start | Stop | Promotion)[];

/** The files that Redis loaded have every write up to `min`, and none beyond `max`. */
interface LoadedRange {
  readonly min: Position | undefined;
  readonly max: Position;
}

/**
 * Bounds what a start has loaded: by the RDB's header, and after a clean stop also by the ID that Redis stopped with.
 */
export function loadedRangeAt(journal: Journal, start: Start): LoadedRange | undefined {
  const { header, isClean } = start;
  const stop = journal[journal.indexOf(start) - 1];
  if (!isClean || stop?.event !== 'stop') return header && { min: header, max: header };
  const { replicationId, role } = stop;
  const wholeStream = { replicationId, offset: endOfHistory };
  // A primary had every write of its ID. A replica may have been flushed while it kept the ID, so only the
  // header counts.
  return { min: role === 'primary' ? wholeStream : header, max: header ?? wholeStream };
}

export const startOf = (journal: Journal, { runId }: Pick<Server, 'runId'>): Start | undefined =>
  journal.find((entry): entry is Start => entry.event === 'start' && entry.runId === runId);

/** Returns the highest position that Redis can have loaded at start. undefined: unknown, or it may have newer data. */
export function loadedBy(
  server: Server,
  isClosedSinceStart: boolean,
  journal: Journal,
): Position | undefined {
  const { role, previousReplicationId, replicationId } = server;
  if (role === 'primary' ? !isClosedSinceStart : !hasOnlyItsDisk(server)) return undefined;
  // A primary that has loaded an RDB shows that file's position in INFO, as its previous replication ID and offset.
  if (role === 'primary' && previousReplicationId !== undefined && server.aofBytes === undefined)
    return { ...branchOf(server), replicationId: previousReplicationId };
  const start = startOf(journal, server);
  if (start?.role !== role || start.replicationId !== replicationId) return undefined;
  const maxPosition = loadedRangeAt(journal, start)?.max;
  // A replica that continues the replication ID of its RDB shows its position itself.
  return maxPosition?.replicationId === replicationId ? undefined : maxPosition;
}

/** Returns the replication ID that the node had before its last promotion without a controller. */
export const promotedFrom = (journal: Journal): string | undefined =>
  journal.findLast((entry) => entry.event === 'promotion')?.previousReplicationId;
