/**
 * Blocks a failover to a standby that lacks writes which the primary saved at a clean stop (docs/design/failover.md).
 */

import type { CleanStop } from '../../crd/status/internal-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import type { Check } from '../checklist.ts';
import { isStoppedForRoom } from '../facts/clients/admits-nobody.ts';
import { isStoppedByWatchdog } from '../facts/clients/turned-away.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { lastSeenOf } from '../facts/last-seen.ts';
import type { ServerView } from '../facts/observation.ts';
import { processEvidence } from '../facts/process-evidence.ts';
import { journalOf } from '../facts/replication/node-journal.ts';
import { isPersistent } from '../facts/replication/server-abilities.ts';
import { heardSinceLastProbe } from '../fencing/unreplicated-writes.ts';
import { hasOnlyItsDisk, isOnlyProtocol } from '../lineage/history.ts';
import { verdictOn } from '../lineage/verdict.ts';
import type { Candidacy } from './candidacy.ts';
import { lacksSavedWrites } from './data-wording.ts';
import { hasWholeAof } from './enough-data.ts';

/** Computes `status.internal.cleanStop`, the offset saved at a clean stop. A stop that fenced Redis does not count. */
export function cleanStopOf(group: GroupFacts): CleanStop | undefined {
  const { status } = group;
  const node = group.nodes.find(({ name }) => name === status.currentPrimary);
  const seen = node && lastSeenOf(status, node);
  if (node === undefined || seen === undefined || status.stoppedRedis?.includes(node.name)) return undefined;
  if (isStoppedByWatchdog(node)) return undefined;
  const { name, data, memory } = node;
  const { replicationId } = seen;
  const recorded = status.internal?.cleanStop;
  const onRecord = recorded?.node === name && recorded.replicationId === replicationId ? recorded : undefined;
  // Drop the record once the primary is back, unless it is a restarted pod, which is a replica until it is promoted.
  if (data?.role === 'replica')
    return hasOnlyItsDisk(data) && data.runId !== onRecord?.runId ? onRecord : undefined;
  const runId = memory.run?.runId;
  const stop = { node: name, replicationId, ...(runId === undefined ? {} : { runId }) };
  // While Redis still answers, record only that it is about to stop. The offset is added once it no longer does.
  if (data !== undefined) return isAboutToStop(node, onRecord) && isPersistent(data) ? stop : undefined;
  const journaled = journaledOffset(node, replicationId);
  const isClean =
    journaled !== undefined || isStoppedForRoom(node) || seemsCleanlyStopped(group, node, onRecord);
  if (!isClean) return undefined;
  // A replica that was connected until the stop has the final offset. `isComplete` says that no write lies beyond it.
  const replicaOffsets = othersThan(group.nodes, node).flatMap((other) =>
    other.replica?.link === 'down' &&
    other.replica.replicationId === replicationId &&
    heardSinceLastProbe(other, node, group)
      ? [other.replica.offset]
      : [],
  );
  return {
    ...(onRecord ?? stop),
    offset: Math.max(seen.offset, onRecord?.offset ?? 0, journaled ?? 0, ...replicaOffsets),
    ...(replicaOffsets.length > 0 && { isComplete: true }),
  };
}

/** True if a live Redis is shutting down. sshd may exit first, so with the host unreachable the record decides. */
function isAboutToStop({ isLeaving, host, data }: NodeFacts, onRecord: CleanStop | undefined): boolean {
  const evidence = processEvidence(host);
  return isLeaving || evidence === 'stopping' || (evidence === undefined && onRecord?.runId === data?.runId);
}

/** The offset of a clean stop in the host's log of Redis starts and stops, which outlasts reboots and failed starts. */
function journaledOffset({ host }: NodeFacts, replicationId: string): number | undefined {
  const last = journalOf(host)?.at(-1);
  const isClean = last?.event === 'stop' && last.isClean && last.replicationId === replicationId;
  return isClean ? last.offset : undefined;
}

function seemsCleanlyStopped(
  { nodes }: GroupFacts,
  { host, memory }: NodeFacts,
  onRecord: CleanStop | undefined,
): boolean {
  if (onRecord !== undefined) return processEvidence(host) !== 'crashed';
  // Use the remembered report, because a host that shuts down may report the stop only once.
  const { hostHeardAt = 0, redisHeardAt = 0 } = memory;
  const evidence = hostHeardAt >= redisHeardAt ? memory.redisProcess?.says : undefined;
  // After a power loss the unit is inactive too, but has not run since the boot.
  const hasRun = host.state !== 'answers' || host.redisUnit?.endedSeconds !== undefined;
  // Only a Redis with persistence saves at a stop. If we never saw the primary's settings, go by the standbys'.
  const saves = memory.isPersistent ?? nodes.every(({ data }) => data === undefined || isPersistent(data));
  return saves && (evidence === 'stopping' || (evidence === 'stoppedCleanly' && hasRun));
}

/** Rejects a candidate that lacks, or may lack, writes that the old primary saved at its clean stop. */
export const hasSavedWrites: Check<Candidacy> = ({ group, node, from, data, accepted }) => {
  const { status } = group;
  const { name } = node;
  if (accepted || name === from.name || from.primary !== undefined) return undefined;
  const isChosen = status.transition?.kind === 'Failover' && status.transition.to === name;
  // Too late to object if the failover has begun, or an operator has promoted the node and clients may have
  // written to it.
  if (isChosen || (data.role === 'primary' && !refusesAlone(data))) return undefined;
  const [stop, seen] = [cleanStopOf(group), lastSeenOf(status, from)];
  if (stop?.node !== from.name || seen === undefined) return undefined;
  if (from.data !== undefined && !isBackWithData(group, from.data, seen)) return undefined;
  const offset = Math.max(stop.offset ?? 0, seen.offset);
  const saved = offset === seen.offset ? seen : { ...seen, offset, idleFrom: undefined };
  const { bytes } = verdictOn(ledgerOf(group), data, saved);
  // A gap that consists only of replication PINGs and a GETACK holds no writes.
  const lacksWrites = !isOnlyProtocol(bytes, 1);
  const isEndKnown = stop.isComplete === true || heardSinceLastProbe(node, from, group);
  if (isEndKnown && !lacksWrites) return undefined;
  return lacksSavedWrites({ group, node, from }, lacksWrites ? bytes : undefined);
};

/**
 * True if the old primary is back with its data; only then is it waited for. After an AOF load, this is an estimate.
 */
function isBackWithData(group: GroupFacts, data: ServerView, seen: LastSeen): boolean {
  const verdict = verdictOn(ledgerOf(group), data, seen);
  return verdict.kind === 'whole' || hasWholeAof(verdict, data);
}
