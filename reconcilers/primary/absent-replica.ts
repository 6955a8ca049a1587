/** Delays a failover for an unreachable replica, which may be the only one that confirmed a write to WAIT 1. */

import { replicaWaitSecondsOf } from '../../crd/spec/policy-spec.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { lastSeenOf, lastSeenOnRecord } from '../facts/last-seen.ts';
import type { Confirmed } from '../facts/memory.ts';
import { acknowledging, type PrimaryView } from '../facts/observation.ts';
import { behindSince } from '../facts/replication/sync-state.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { hasExited } from '../fencing/unreplicated-writes.ts';
import { type History, isOnlyProtocol } from '../lineage/history.ts';
import { verdictOn } from '../lineage/verdict.ts';
import type { Finding } from '../reasons.ts';
import { cleanStopOf } from './clean-stop.ts';
import { closedPortCountsForMs } from './evidence.ts';
import { waitingForReplica } from './verdict-wording.ts';

/** A replica acknowledges every second, and INFO rounds to whole seconds. */
const ackSeconds = 2;
/** A replica that lost its link less than this long ago (ms) may reconnect before the next probe. */
const reconnectMs = 5_000;

export function confirmedNow(group: GroupFacts, node: NodeFacts): Confirmed | undefined {
  const { status, nodes } = group;
  const source = othersThan(nodes, node).find(({ name }) => name === status.currentPrimary);
  // A primary under another replication ID has restarted, and says nothing about the writes that it may have lost.
  if (source?.primary === undefined || source.primary.replicationId !== status.primaryReplicationId)
    return confirmedBy(group, node);
  const { replicationId, offset } = source.primary;
  if (mayAcknowledge(group, node, source, source.primary)) return 'any';
  const before = node.memory.confirmed;
  return before !== 'any' && before?.replicationId === replicationId ? before : { replicationId, offset };
}

function mayAcknowledge(group: GroupFacts, node: NodeFacts, source: NodeFacts, view: PrimaryView): boolean {
  const { nodes, now } = group;
  if (node.data !== undefined)
    return node.hearsPrimary || now - (behindSince(node.memory.sync) ?? now) < reconnectMs;
  if (hasExited(node)) return false;
  const { host, port } = node.spec?.redis ?? {};
  const listed = view.replicas.find((one) => one.host === host && one.port === port);
  if (listed !== undefined) return listed.lagSeconds <= ackSeconds;
  // The primary may know the node by another address, so count the replicas that no reachable node accounts for.
  const reachable = nodes.filter(({ follows, hearsPrimary }) => follows === source.name && hearsPrimary);
  return !source.hasOutsideReplica && acknowledging(view, ackSeconds) > reachable.length;
}

/** What probes have shown. A new controller goes by status: a replica that was out of sync is behind one in sync. */
function confirmedBy({ status, nodes }: GroupFacts, { memory, recorded }: NodeFacts): Confirmed | undefined {
  const { primaryReplicationId: replicationId } = status;
  if (memory.confirmed !== undefined || replicationId === undefined) return memory.confirmed;
  const isBehind = recorded?.inSync === false && nodes.some((other) => other.recorded?.inSync === true);
  return isBehind ? { replicationId, offset: 0 } : 'any';
}

interface Loss {
  readonly from: NodeFacts;
  readonly to: NodeFacts | undefined;
  /** When (ms) the primary was lost. */
  readonly lostAt: number;
}

/**
 * Whether the node is unreachable, could be promoted once it is back, and may have confirmed writes that `to` lacks.
 */
function mayBeAhead(group: GroupFacts, node: NodeFacts, { from, to }: Loss): boolean {
  const { status } = group;
  const { data, off, recorded } = node;
  if (data !== undefined || off !== undefined) return false;
  if (recorded?.inSync === undefined || recorded.replicaPriority === 0) return false;
  const confirmed = confirmedBy(group, node);
  const successor = to?.data;
  if (confirmed === undefined || successor === undefined) return true;
  if (confirmed !== 'any') return !hasWritesOf(group, successor, confirmed);
  if (hasFinalOffset(group, successor)) return false;
  // A Redis that has exited is worth a wait only if `to` lacks writes that a probe saw.
  const seen = from.data === undefined ? lastSeenOf(status, from) : lastSeenOnRecord(status, from.name);
  return !hasExited(node) || (seen !== undefined && !hasWritesOf(group, successor, seen));
}

function hasWritesOf(group: GroupFacts, data: History, position: History): boolean {
  const { by, bytes } = verdictOn(ledgerOf(group), data, position);
  return by === 'history' && isOnlyProtocol(bytes, ackSeconds);
}

/** True if the primary has stopped cleanly, and no write lies beyond this position. */
function hasFinalOffset(group: GroupFacts, data: History): boolean {
  const stop = cleanStopOf(group);
  if (stop?.isComplete !== true) return false;
  const { replicationId, offset = 0 } = stop;
  return verdictOn(ledgerOf(group), data, { replicationId, offset }).kind === 'whole';
}

/** Returns the wait for a replica that may be ahead of `to`. It counts from the loss of the primary. */
export function awaitedReplica(group: GroupFacts, loss: Loss): Finding | undefined {
  const { from, lostAt } = loss;
  const { failover } = group.spec;
  const seconds = replicaWaitSecondsOf(failover);
  // Only a wait that the spec asks for may outlast the proof of the primary's exit.
  const limitMs =
    failover.waitForReplicaSeconds === undefined ? closedPortCountsForMs(group, from) : Infinity;
  const retryInMs = Math.min(seconds * 1000 - observedMs(group, lostAt), limitMs);
  if (retryInMs <= 0) return undefined;
  const absent = othersThan(group.nodes, from).find((node) => mayBeAhead(group, node, loss));
  return absent && { ...waitingForReplica(absent, seconds), retryInMs };
}
