/** When, and how far, a node's replication backlog is raised: while somebody must be able to continue its stream. */

import type { Status } from '../../../crd/status.ts';
import type { EffectOf } from '../../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { fastestPace } from '../../facts/last-seen.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { pastInstantOf } from '../../facts/time/wall-clock.ts';
import { isPlanned } from '../../transition/change.ts';
import { backlogSize, temporaryOn, temporaryValues, withTemporaryValues } from './override-record.ts';

/** By default Redis buffers this much for a replica that is connected: its soft limit, and its hard one. */
const [minBytes, maxBytes] = [67_108_864, 268_435_456];
/** The backlog counts towards maxmemory, so it gets only this share of what is free. */
const shareOfRoom = 0.25;
/** A replica's handshake at the longest round trip, with TLS and one retry. */
const reconnectSeconds = 3;
/** After a switchover, the backlog waits this long (ms) for a replica that does not connect. */
const graceMs = 10_000;

const sizeOn = ({ data }: NodeFacts): number => Number(data?.config[backlogSize]);
const writtenIn = ({ memory, now }: GroupFacts, seconds: number): number =>
  (fastestPace(memory, now) ?? 0) * seconds;

function raisedSize(node: NodeFacts, wantedBytes: number): string | undefined {
  if (node.data === undefined) return undefined;
  const { maxMemoryBytes = Number.POSITIVE_INFINITY, usedMemoryBytes } = node.data;
  const room = Math.floor((maxMemoryBytes - usedMemoryBytes) * shareOfRoom);
  const bytes = Math.min(Math.max(Math.ceil(wantedBytes), minBytes), maxBytes, room);
  return bytes > sizeOn(node) ? String(bytes) : undefined;
}

/** Records a raised backlog for `to`, in the status that opens a switchover. The handover itself sets the size. */
export function withBacklogFor(group: GroupFacts, to: NodeFacts): Status {
  const [{ status }, value] = [group, raisedSize(to, writtenIn(group, 2 * reconnectSeconds))];
  if (value === undefined || temporaryOn(status, to.name, backlogSize) !== undefined) return status;
  const one = { node: to.name, name: backlogSize, earlier: String(sizeOn(to)), value };
  return withTemporaryValues(status, [...temporaryValues(status), one]);
}

/** How the handover makes sure that the old primary can continue the new one's stream. */
export function streamOptions(
  group: GroupFacts,
  to: NodeFacts,
): Pick<EffectOf<'handOver'>, 'backlogBytes' | 'holdsWrites'> {
  const raised = temporaryOn(group.status, to.name, backlogSize)?.value;
  return {
    ...(raised !== undefined && { backlogBytes: Number(raised) }),
    ...(Number(raised ?? sizeOn(to)) < writtenIn(group, reconnectSeconds) && { holdsWrites: true }),
  };
}

function isForSwitchover({ status, nodes, now, wall }: GroupFacts, node: NodeFacts): boolean {
  const { transition: open, lastTransition: last } = status;
  const isOpen = open?.to === node.name && isPlanned(open);
  if (node.primary === undefined) return isOpen;
  const { replicationId } = node.primary;
  const isAwaited = othersThan(nodes, node).some(({ data }) => data?.replicationId !== replicationId);
  return isAwaited && (isOpen || now - pastInstantOf({ now, wall }, last?.completionTime ?? '') < graceMs);
}

/** The primary whose writes a restore has yet to add to its backup of the current data. */
function backupSource({ status }: GroupFacts): string | undefined {
  const open = status.restores?.open;
  return open !== undefined && open.before === undefined && isLarge(open.bytes)
    ? open.original.node
    : undefined;
}

export const isBacklogNeeded = (group: GroupFacts, node: NodeFacts): boolean =>
  backupSource(group) === node.name || isForSwitchover(group, node);

export const restoreBacklog = (group: GroupFacts, node: NodeFacts): string | undefined =>
  backupSource(group) === node.name
    ? raisedSize(node, (group.status.restores?.open?.bytes ?? 0) / 4)
    : undefined;
