/** Decides when and how far to raise `repl-backlog-size`, so that a switchover or a restore needs no full resync. */

import type { Status } from '../../../crd/status.ts';
import type { EffectOf } from '../../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { peakWriteRate } from '../../facts/last-seen.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { pastInstantOf } from '../../facts/time/wall-clock.ts';
import { isPlanned } from '../../transition/change.ts';
import { backlogSize, temporaryOn, temporaryValues, withTemporaryValues } from './earlier-settings.ts';

/** Bounds of the raised backlog: Redis's default soft and hard `client-output-buffer-limit` for replicas. */
const [minBytes, maxBytes] = [67_108_864, 268_435_456];
/** The backlog counts towards maxmemory, so it gets only this share of what is free. */
const freeMemoryShare = 0.25;
/** How long a replica's handshake may take at the longest round trip, with TLS and one retry. */
const reconnectSeconds = 3;
/** How long (ms) after a switchover the backlog stays raised for a replica that has not connected. */
const graceMs = 10_000;

const backlogOf = ({ data }: NodeFacts): number => Number(data?.config[backlogSize]);
const bytesWrittenIn = ({ memory, now }: GroupFacts, seconds: number): number =>
  (peakWriteRate(memory, now) ?? 0) * seconds;

function raisedSize(node: NodeFacts, wantedBytes: number): string | undefined {
  if (node.data === undefined) return undefined;
  const { maxMemoryBytes = Number.POSITIVE_INFINITY, usedMemoryBytes } = node.data;
  const room = Math.floor((maxMemoryBytes - usedMemoryBytes) * freeMemoryShare);
  const bytes = Math.min(Math.max(Math.ceil(wantedBytes), minBytes), maxBytes, room);
  return bytes > backlogOf(node) ? String(bytes) : undefined;
}

/** Records a raised backlog for `to`, in the status that opens a switchover. The handover itself sets the size. */
export function withBacklogFor(group: GroupFacts, to: NodeFacts): Status {
  const [{ status }, value] = [group, raisedSize(to, bytesWrittenIn(group, 2 * reconnectSeconds))];
  if (value === undefined || temporaryOn(status, to.name, backlogSize) !== undefined) return status;
  const record = { node: to.name, name: backlogSize, earlier: String(backlogOf(to)), value };
  return withTemporaryValues(status, [...temporaryValues(status), record]);
}

/**
 * Returns the handover's backlog size. If it could wrap before the old primary connects, writes stay paused meanwhile.
 */
export function streamOptions(
  group: GroupFacts,
  to: NodeFacts,
): Pick<EffectOf<'handOver'>, 'backlogBytes' | 'holdsWrites'> {
  const raised = temporaryOn(group.status, to.name, backlogSize)?.value;
  return {
    ...(raised !== undefined && { backlogBytes: Number(raised) }),
    ...(Number(raised ?? backlogOf(to)) < bytesWrittenIn(group, reconnectSeconds) && { holdsWrites: true }),
  };
}

/** True for the target of a switchover, until every other node has its replication ID or `graceMs` has passed. */
function isForSwitchover({ status, nodes, now, wall }: GroupFacts, node: NodeFacts): boolean {
  const { transition: open, lastTransition: last } = status;
  const isTarget = open?.to === node.name && isPlanned(open);
  if (node.primary === undefined) return isTarget;
  const { replicationId } = node.primary;
  const awaitsReplica = othersThan(nodes, node).some(({ data }) => data?.replicationId !== replicationId);
  return (
    awaitsReplica && (isTarget || now - pastInstantOf({ now, wall }, last?.completionTime ?? '') < graceMs)
  );
}

/** Returns the primary that a large restore has yet to back up. That backup reads later writes from the backlog. */
function backupSource({ status }: GroupFacts): string | undefined {
  const open = status.restores?.open;
  return open !== undefined && open.before === undefined && isLarge(open.bytes)
    ? open.original.node
    : undefined;
}

export const isBacklogNeeded = (group: GroupFacts, node: NodeFacts): boolean =>
  backupSource(group) === node.name || isForSwitchover(group, node);

/** Returns the backlog size for a full restore only. The size for a switchover is recorded by `withBacklogFor`. */
export const restoreBacklog = (group: GroupFacts, node: NodeFacts): string | undefined =>
  backupSource(group) === node.name
    ? raisedSize(node, (group.status.restores?.open?.bytes ?? 0) / 4)
    : undefined;
