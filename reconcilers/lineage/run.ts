import { type Counters, seemsOnlyExpired } from './change-count.ts';
import { type Changes, changesOf, hasOnlyExpired } from './expiry.ts';
import {
  type History,
  isMovedByPings,
  isOnlyProtocol,
  mayBeFlushed,
  pingBytes,
  type Server,
} from './history.ts';

/** What the controller remembers of one Redis process (one `run_id`), to tell whether and when clients wrote to it. */
export interface Run extends Counters {
  readonly runId: string;
  /** When (ms) it first answered. */
  readonly since: number;
  readonly replicationId?: string;
  readonly loaded?: History['loaded'];
  readonly persistentKeys?: number | undefined;
  readonly expiringHashes?: number | undefined;
  readonly aofBytes?: number | undefined;
  readonly hasNoBacklog?: boolean | undefined;
  /** Its offset or key count has changed since it first answered, in a way that expiry does not seem to explain. */
  readonly hasChanged?: boolean;
  /** Its first offset, if it had no backlog then. Loading an AOF may have advanced it, so it shows no client writes. */
  readonly startOffset?: number | undefined;
  /** Its replication position. Absent while a full resync may have flushed its data. */
  readonly position?: Pick<History, 'replicationId' | 'offset'> | undefined;
  /** The last probe that showed a write, or the first one: its offset and time (ms). */
  readonly written?: { readonly offset: number; readonly at: number };
}

/** Updates what is known of a node's Redis process with one probe. */
export function processAfter(
  before: Run | undefined,
  server: Server | undefined,
  now: number,
): Run | undefined {
  if (server === undefined) return before;
  const { runId, replicationId, offset, keys, aofBytes, hasNoBacklog } = server;
  const sameRun = before?.runId === runId ? before : undefined;
  const differs = sameRun !== undefined && (sameRun.keys !== keys || sameRun.position?.offset !== offset);
  const hasChanged = sameRun?.hasChanged === true || (differs && !seemsOnlyExpired(server, sameRun));
  const position = mayBeFlushed(server) ? undefined : { replicationId, offset };
  const written = lastWriteIfIdle(sameRun, server, now) ?? { offset, at: now };
  const startOffset = sameRun === undefined && hasNoBacklog === true ? offset : sameRun?.startOffset;
  return {
    runId,
    startOffset,
    since: sameRun?.since ?? now,
    replicationId,
    loaded: server.loaded,
    keys,
    persistentKeys: server.persistentKeys,
    expiringHashes: server.expiringHashes,
    expiredKeys: server.expiredKeys ?? 0,
    expiredFields: server.expiredFields ?? 0,
    aofBytes,
    ...changesOf(server),
    hasNoBacklog,
    hasChanged,
    position,
    written,
  };
}

/** Returns the remembered last write if only PINGs or a GETACK have moved the offset since; otherwise undefined. */
function lastWriteIfIdle(run: Run | undefined, server: Server, now: number): Run['written'] {
  const { written, position } = run ?? {};
  if (written === undefined || position === undefined || run?.keys !== server.keys) return undefined;
  // Without a backlog, Redis sends no PINGs and may not count writes in its offset, so the offset proves nothing.
  if (server.hasNoBacklog === true || server.offset < position.offset) return undefined;
  const growth = server.offset - position.offset;
  // Redis counts every write. That tells any number of PINGs from a write of the same size.
  if (hasOnlyExpired(server, run) && isOnlyProtocol(growth, (now - written.at) / 1000)) return written;
  if (growth > pingBytes && mayHaveCountedWrite(server, run)) return undefined;
  // A primary sends its replicas at most one PING a second. Allow for only 5 s, or a write could pass for many PINGs.
  const withinMs = Math.min(now - written.at, 5_000);
  if (isMovedByPings(position.offset, server.offset, withinMs)) return written;
  // The REPLCONF GETACK of a clean stop is as long as a short write, but only a write would move this counter.
  const counter = server.aofBytes === undefined ? 'unsavedChanges' : 'aofBytes';
  const isUnchanged = server[counter] !== undefined && server[counter] === run[counter];
  return isUnchanged && isOnlyProtocol(growth, withinMs / 1000) ? written : undefined;
}

/** A save resets the count of changes, so it may hide a write. */
const mayHaveCountedWrite = (server: Changes, before: Changes): boolean =>
  server.unsavedChanges !== before.unsavedChanges || server.lastSave !== before.lastSave;

/** The shortest time (ms) without a write that counts as idle. Probes may follow each other within a millisecond. */
const minIdleMs = 200;

/** If the server is idle, the offset at which its writes ended. A replica that has reached it lacks no write. */
export const idleFrom = (run: Run | undefined, now: number): number | undefined =>
  run?.written !== undefined && now - run.written.at >= minIdleMs ? run.written.offset : undefined;
