/**
 * Decides which of two nodes has the better data (docs/design/lineage.md#the-ranking): by replication IDs and offsets
 * if possible, otherwise by an estimate. So a ranking may choose a primary, but never allows a resync.
 */
import type { LastSeen, NodeStatus } from '../../crd/status.ts';
import { type AofMark, type AofView, aofBytesWithoutExpiry, mayBeNoLead, offsetByAof } from './aof-size.ts';
import { compare, extraBytesOf } from './compare.ts';
import type { ContentResult } from './content.ts';
import { type AofContext, appendOnlySurplus, missingBytes } from './estimate.ts';
import {
  type Counted,
  type Counts,
  lacksNonTtlKeys,
  unexpiredKeys,
  withoutExpiry,
  writtenSinceStart,
} from './expiry-estimate.ts';
import {
  branchOf,
  entryOf,
  type History,
  hasBranchedOff,
  hasOnlyItsDisk,
  mayBeFlushed,
  type Server,
} from './history.ts';
import { hasLostMostKeys } from './restart.ts';
import { holdsDeletions, mayLoseData } from './resync-risk.ts';
import type { Run } from './run.ts';
import { verdictOn } from './verdict.ts';

/** What is known of the group's earlier data. "Recorded" means stored in status. */
export interface Past extends AofContext {
  readonly recordedId: string | undefined;
  readonly recordedPrimary?: string | undefined;
  /** The name of the node on which this process runs. */
  readonly nodeWith?: (runId: string | undefined) => string | undefined;
  readonly maxLagBytes: number;
}

export interface Standby {
  readonly data: Server | undefined;
  /** The comparison of its keys with those of the primary. */
  readonly content: ContentResult | undefined;
  readonly recorded: Pick<NodeStatus, 'inSync'> | undefined;
}

/** True if the server has the recorded replication ID, or one that directly continues it. */
const hasRecordedId = (
  { recordedId, ledger }: Past,
  { replicationId, previousReplicationId }: Server,
): boolean =>
  recordedId !== undefined &&
  [replicationId, previousReplicationId, entryOf(ledger, replicationId)?.parent?.replicationId].includes(
    recordedId,
  );

/** Whether `one` has more than `factor` times the keys of `other`, without those that have expired on `other`. */
export const hasMoreKeys = (one: Counts, other: Counted = {}, factor = 1): boolean =>
  unexpiredKeys(one, other) > factor * (other.keys ?? 0);

/** How many keys the server lacks of those that were seen, if that is most of them. */
export const lostKeysOf = (seen: Counts, server: Server): number | undefined =>
  hasMoreKeys(seen, server, 2) ? unexpiredKeys(seen, server) - server.keys : undefined;

/** Whether `one` has less than half the keys of `other`, and no known deletions explain that. */
export const lacksMostOf = ({ ledger }: Past, one: Server, other: Server): boolean =>
  hasMoreKeys(other, one, 2) && !holdsDeletions(ledger, one, other);

/** The server without the offset that expiry added: a standby that restarted as a primary deletes expired keys. */
const atLastWrite = ({ recordedId }: Past, server: Server): Server =>
  hasBranchedOff(server, recordedId) ? withoutExpiry(server) : server;

/** True if `one` is the better candidate for promotion. Offsets decide if they compare; otherwise it is a guess. */
export function holdsMore(past: Past, one: Server, other: Server): boolean {
  const { kind } = compare(past.ledger, one, other);
  // Offsets continue through promotions, so the greater one has more writes since they parted.
  if (kind === 'diverged') return atLastWrite(past, one).offset > atLastWrite(past, other).offset;
  if (kind !== 'unknown') return kind === 'contains';
  const leadBytes = hasOnlyItsDisk(one) && hasOnlyItsDisk(other) ? leadInBytes(past, one, other) : 0;
  if (leadBytes !== 0) return leadBytes > 0;
  if (one.keys === 0) return holdsDeletions(past.ledger, one, other);
  if (other.keys === 0) return !holdsDeletions(past.ledger, other, one);
  return hasRecordedId(past, one) && !hasRecordedId(past, other);
}

/** Detects a stale primary: true if it has restarted under a new ID, and the standby has data that the restart lost. */
export function holdsLostData(past: Past, standby: Standby, primary: Server): boolean {
  const data = standby.data && atLastWrite(past, standby.data);
  if (past.recordedId === undefined || data === undefined) return false;
  if ([past.recordedId, data.replicationId].includes(primary.replicationId)) return false;
  // safeguard: continued-history
  const ledger = past.ledger;
  const { kind } = compare(ledger, data, primary);
  if (kind === 'unknown') return seemsNewer(past, { ...standby, data }, primary);
  if (!hasRecordedId(past, data)) return false;
  // An empty standby that is ahead has deletions that the primary lost, unless a resync may have flushed it.
  if (data.keys === 0) return kind === 'contains' && primary.keys > 0 && !mayBeFlushed(data);
  return mayLoseData(ledger, data, primary) && !hasBranchedEarlier(past, data, primary);
}

/** For a primary already known to be stale: true if promoting this standby may save any data that the primary lacks. */
export const canRescue = (past: Past, standby: Standby, primary: Server): boolean =>
  standby.data !== undefined &&
  (mayLoseData(past.ledger, standby.data, primary) || holdsLostData(past, standby, primary));

/** Whether the recorded primary, which has restarted as a replica, has better data than its replication source. */
export function outranksSource(past: Past, replica: Server, source: Server): boolean {
  const leadBytes = leadInBytes(past, replica, source);
  return leadBytes > 0 || (leadBytes === 0 && mayLoseData(past.ledger, replica, source));
}

/**
 * True if `server` left the recorded ID before the primary did. The primary never had its later writes, so lost none.
 */
function hasBranchedEarlier({ recordedId, maxLagBytes }: Past, server: Server, primary: Server): boolean {
  const [left, kept] = [branchOf(server), branchOf(primary)];
  if (left.replicationId !== recordedId || kept.replicationId !== recordedId) return false;
  // A node that was promoted by hand may lack up to maxLagBytes and still stay primary. A replica may lack nothing.
  return kept.offset - left.offset > (server.role === 'primary' ? maxLagBytes : 0);
}

/**
 * Estimates whether the standby has data that the restarted primary lost, when replication IDs cannot relate the two.
 */
function seemsNewer(past: Past, standby: Standby & { readonly data: Server }, primary: Server): boolean {
  const { data, content, recorded } = standby;
  const wasInSync = recorded?.inSync === true;
  // The standby was in sync and the primary has accepted no write, so any difference in their keys is from the restart.
  const differsSinceStart =
    wasInSync && content?.state === 'different' && content.isPrimaryUnchanged && data.role === 'replica';
  const hasExtraKeys =
    wasInSync &&
    (hasMoreKeys(data, primary, 2) || (differsSinceStart && lacksNonTtlKeys(primary, data, content)));
  const isUnrelated = !hasRecordedId(past, data);
  // If the standby has restarted too, either may have lost writes. The one that seems to have lost less wins.
  const nameBytes = content?.state === 'different' ? content.nameBytes : undefined;
  const leadBytes = isUnrelated || hasOnlyItsDisk(data) ? leadInBytes(past, data, primary, nameBytes) : 0;
  if (leadBytes !== 0) return leadBytes > 0;
  if (isUnrelated) return hasExtraKeys;
  // The standby has the recorded ID, so from here on it wins unless something suggests that the primary lost nothing.
  // One sign is an RDB that reaches the standby's offset: several restarts hide the old ID, but offsets continue.
  // safeguard: further-offset
  if (branchOf(primary).offset >= data.offset) return false;
  // An empty standby wins only if the primary seems to have lost deletions, and no resync may have flushed the standby.
  if (data.keys === 0 && (!differsSinceStart || mayBeFlushed(data))) return false;
  if (hasExtraKeys) return true;
  const isSameFile = (primary.aofRewrites ?? 0) === 0;
  const loadedBytes = isSameFile ? aofBytesWithoutExpiry(primary, nameBytes) : primary.loadedAofBytes;
  const surplus = appendOnlySurplus(past, primary, data, loadedBytes) ?? -1;
  // The primary wins if its AOF has more than the standby received, or exactly as much while the keys do not differ.
  // safeguard: whole-aof
  if (surplus > 0 || (surplus === 0 && !differsSinceStart)) return false;
  return true;
}

type DataSet = History & Counted & AofView & Partial<Pick<Server, 'runId'>>;

const lastProbe = ({ ledger, recordedId = '', recorded }: Past): LastSeen | undefined =>
  entryOf(ledger, recordedId)?.last ?? recorded;

/** Estimates how many bytes the data lacks of the recorded primary's last probe. undefined: nothing relates the two. */
function bytesBehind(past: Past, data: DataSet): number | undefined {
  const seen = lastProbe(past);
  return seen && missingBytes(past.ledger, seen, data);
}

/**
 * True if the data set has few keys because of a loss. If it is not behind the last probe, deletions may explain them.
 */
function isDepleted(past: Past, data: DataSet): boolean {
  const seen = lastProbe(past);
  if (data.keys === 0 && data.aofBytes === 0) return true;
  return seen !== undefined && bytesBehind(past, data) !== 0 && hasLostMostKeys(seen, data);
}

/** The size of a restarted node's AOF at the recorded primary's last probe. */
function markOf(past: Past, { replicationId, runId }: DataSet): AofMark | undefined {
  const [seen, name] = [lastProbe(past), past.nodeWith?.(runId)];
  if (name === undefined || entryOf(past.ledger, replicationId)?.restart === undefined) return undefined;
  return name === past.recordedPrimary ? seen : seen?.replicaFiles?.find(({ node }) => node === name);
}

/** For two nodes that have restarted from their AOFs: by how much more that of `one` has grown since the last probe. */
function leadByAof(past: Past, one: DataSet, other: DataSet, nameBytes: number | undefined): number {
  const [oneMark, otherMark] = [markOf(past, one), markOf(past, other)];
  if (oneMark === undefined || otherMark === undefined) return 0;
  const [oneEnd, otherEnd] = [offsetByAof(oneMark, one, nameBytes), offsetByAof(otherMark, other, nameBytes)];
  if (oneEnd === undefined || otherEnd === undefined) return 0;
  return mayBeNoLead(oneEnd - otherEnd, oneMark, otherMark) ? 0 : oneEnd - otherEnd;
}

/** By how many bytes `one` lacks less of the recorded primary's last probe than `other` does. */
function leadByLoss(past: Past, one: DataSet, other: DataSet): number {
  const [oneLacks, otherLacks] = [bytesBehind(past, one), bytesBehind(past, other)];
  return oneLacks === undefined || otherLacks === undefined ? 0 : otherLacks - oneLacks;
}

/**
 * Estimates by how many bytes `one` is ahead of `other`: negative if it is behind, 0 if unknown. `nameBytes`: the mean
 * length of the names of expired keys.
 */
export function leadInBytes(past: Past, one: DataSet, other: DataSet, nameBytes?: number): number {
  const lead = leadByAof(past, one, other, nameBytes) || leadByLoss(past, one, other);
  if (lead === 0) return 0;
  const [ahead, behind] = lead > 0 ? [one, other] : [other, one];
  // Trust the key counts if they clearly disagree: one estimate may count bytes of a stream, the other those of a file.
  // If both have lost most keys, the estimates say nothing, so any lead in keys counts.
  const factor = isDepleted(past, behind) ? 1 : 2;
  const doKeysDisagree = isDepleted(past, ahead) && hasMoreKeys(behind, ahead, factor);
  return doKeysDisagree ? -lead : lead;
}

/**
 * Whether every node has restarted as a replica, as with old config files, and this one seems to have lost the least.
 */
export function hasLostLeast(past: Past, own: Server, all: readonly Standby[]): boolean {
  const isRanked = (data: Server | undefined): data is Server =>
    data !== undefined && hasOnlyItsDisk(data) && bytesBehind(past, data) !== undefined;
  return isRanked(own) && all.every(({ data }) => isRanked(data) && leadInBytes(past, own, data) >= 0);
}

/** The primary that status names, when it finds that a standby was promoted while it was down or fenced. */
export interface Incumbent {
  readonly data: Server;
  readonly run: Run | undefined;
  /** True if `min-replicas-to-write` makes it refuse writes without a replica. */
  readonly isFenced: boolean;
}

/** `branch`: only the promoted standby wrote. `both`: so did the recorded primary. `pending`: keys will tell. */
export type Writers = 'branch' | 'both' | 'pending';

/**
 * Returns who has accepted writes since the standby was promoted without the controller. undefined: the
 * standby has not.
 */
export function writersSince(
  past: Past,
  { data, content }: Standby,
  incumbent: Incumbent,
): Writers | undefined {
  if (data?.role !== 'primary' || !hasBranchedOff(data, past.recordedId)) return undefined;
  const isFirstProcess = data.previousReplicationId === past.recordedId;
  if (isFirstProcess && withoutExpiry(data).offset <= branchOf(data).offset) return undefined;
  if (!mayLoseData(past.ledger, data, incumbent.data)) return undefined;
  if (content?.state === 'running') return 'pending';
  // Up to maxLagBytes are replication lag, which any failover gives up.
  const ahead = Math.max(
    extraBytesOf(compare(past.ledger, incumbent.data, data)),
    appendOnlySurplus(past, incumbent.data, data) ?? 0,
  );
  const hasRestarted = incumbent.data.replicationId !== past.recordedId;
  return ahead > past.maxLagBytes || (hasRestarted && mayHaveWritten(incumbent, content)) ? 'both' : 'branch';
}

function mayHaveWritten({ data, run, isFenced }: Incumbent, content: ContentResult | undefined): boolean {
  if (data.previousReplicationId !== undefined) return writtenSinceStart(data, run) > 0;
  // After loading an AOF, Redis does not count writes in its offset. So go by the key comparison, or else the
  // write fence.
  return content?.state === 'different' ? !content.isPrimaryUnchanged : !isFenced;
}

/** Whether `one` has all the data of `other`, and may have more. */
export const isAheadOf = ({ ledger }: Past, one: Server, other: Server): boolean =>
  verdictOn(ledger, one, other).kind === 'whole' && mayLoseData(ledger, one, other);

/** Like `holdsLostData`, but from the two servers alone: the replica is provably ahead, or has over twice the keys. */
export const hasOutlasted = (past: Past, replica: Server, primary: Server): boolean =>
  isAheadOf(past, replica, primary) ||
  (lacksMostOf(past, primary, replica) && mayLoseData(past.ledger, replica, primary));

interface Candidate extends Pick<Standby, 'recorded'> {
  readonly name: string;
  readonly replica: Server | undefined;
}

/**
 * True if `node` has restarted as a replica, as a pod does, and its AOF has writes that the running standby lacks. An
 * AOF has no replication ID, so the standby would win otherwise.
 */
export function hasLongerAof(
  past: Past,
  node: Candidate,
  { replica: standby, recorded }: Candidate,
): boolean {
  const { replica: restarted } = node;
  if (restarted?.aofBytes === undefined || standby === undefined) return false;
  if (!hasOnlyItsDisk(restarted) || hasOnlyItsDisk(standby)) return false;
  if (compare(past.ledger, restarted, standby).kind !== 'unknown') return false;
  if (node.name !== past.recordedPrimary) return leadInBytes(past, restarted, standby) > 0;
  // The surplus also counts the writes since the last probe, but is inexact beside a standby that received some.
  const surplus = appendOnlySurplus(past, restarted, standby) ?? 0;
  return surplus > 0 && (recorded?.inSync === false || leadInBytes(past, restarted, standby) > 0);
}
