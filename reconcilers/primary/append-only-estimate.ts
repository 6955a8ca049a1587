import type { LastSeen } from '../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { pingBytes } from '../lineage/history.ts';

/** Size of a command that a clean stop sends to the replicas. Like the PING every second, it is in the stream but not in the file. */
const getAckBytes = 37;

type Group = Pick<GroupFacts, 'status' | 'now'>;
type Returned = Pick<NodeFacts, 'name' | 'memory' | 'data'>;

/**
 * Bytes in the primary's file beyond the writes that the replica received: negative if its tail is lost, undefined if the two
 * cannot be compared. Between two probes the file grows by as much as the replicas receive. This proves nothing, since a file
 * of the expected size may lack data.
 */
export function appendOnlySurplus(
  { status, now }: Group,
  { name, memory, data }: Returned,
  replica: ServerView,
): number | undefined {
  const { seenBefore, returnedAofBytes, wholeReturns = [] } = memory;
  const recorded = status.currentPrimary === name ? status.primaryLastSeen : undefined;
  const returned = returnedAofBytes ?? data?.aofBytes;
  // A controller that has just started never saw the primary before. Then the position in status counts.
  const before = seenBefore ?? recorded;
  if (before === undefined || returned === undefined) return undefined;
  if (heldOf(replica, before.replicationId) !== undefined) return surplus(before, returned, replica, now);
  // The primary restarted several times while the store accepted no writes, and its file never shrank.
  const first = wholeReturns.find(({ replicationId }) => heldOf(replica, replicationId) !== undefined);
  const size = first?.aofBytes ?? (wholeReturns.length === 1 ? sizeAtStart(before) : undefined);
  return recorded === undefined || size === undefined ? undefined : surplus(recorded, size, replica, now);
}

/**
 * How large the file was when that life of the server began: its offset began with 0 then. Example: b restarts, the controller
 * restarts, and b restarts again before status takes a record. What only the first controller saw is linked by these sizes.
 */
function sizeAtStart({ aofBytes, offset, previousReplicationId }: LastSeen): number | undefined {
  return aofBytes === undefined || previousReplicationId !== undefined ? undefined : aofBytes - offset;
}

/** The offset up to which the server has that history. Writes that it accepted after a promotion by hand do not count. */
function heldOf(
  { replicationId, offset, previousReplicationId, previousEndOffset = 1 }: ServerView,
  history: string,
): number | undefined {
  if (replicationId === history) return offset;
  return previousReplicationId === history ? previousEndOffset - 1 : undefined;
}

/** By how much more the file has grown since `before` than the writes that the replica received. */
function surplus(before: LastSeen, returned: number, replica: ServerView, now: number): number | undefined {
  const held = heldOf(replica, before.replicationId);
  if (before.aofBytes === undefined || held === undefined) return undefined;
  const grown = returned - before.aofBytes;
  if (grown < 0) return grown;
  const written = writtenSince(before, replica);
  if (written !== undefined) return grown - written;
  const notInFile = held - before.offset - grown;
  // safeguard: aof-tail
  return isOnlyProtocol(notInFile, linkedSeconds(before, replica, now)) ? 0 : -notInFile;
}

/** The exact size of the writes since `before`, from the replica's own file. That holds no PINGs either. */
function writtenSince(before: LastSeen, replica: ServerView): number | undefined {
  const { runId, role, aofBytes, aofBaseBytes } = replica;
  const file = before.replicaFiles?.find((one) => one.runId === runId && one.aofBaseBytes === aofBaseBytes);
  if (file === undefined || role !== 'replica' || aofBytes === undefined || aofBytes < file.aofBytes)
    return undefined;
  // No write is as short as a PING, so both files held the same writes then.
  return Math.abs(before.offset - file.offset) <= pingBytes ? aofBytes - file.aofBytes : undefined;
}

/** For how long after `before` the replica can have received PINGs. A dead primary sends none. */
function linkedSeconds({ time }: LastSeen, replica: ServerView, now: number): number {
  const down = replica.role === 'replica' ? (replica.linkDownSeconds ?? 0) : 0;
  return Math.max(0, (now - Date.parse(time)) / 1000 - down);
}

/** Whether whole PINGs, and the GETACK of a clean stop, add up to exactly this many bytes. */
function isOnlyProtocol(bytes: number, seconds: number): boolean {
  return [bytes, bytes - getAckBytes].some(
    (rest) => rest >= 0 && rest % pingBytes === 0 && rest / pingBytes <= Math.ceil(seconds + 1),
  );
}
