/** Raises a node's replication backlog while somebody must be able to continue its stream, and takes that back. */
import type { Status } from '../../../crd/status.ts';
import type { Effect, EffectOf } from '../../action.ts';
import { nodeOf } from '../../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { fastestPace } from '../../facts/last-seen.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { isPlanned } from '../../transition/change.ts';

export const backlogSize = 'repl-backlog-size';

type Raised = NonNullable<Status['raisedBacklogs']>[number];

/** By default Redis buffers this much for a replica that is connected: its soft limit, and its hard one. */
const [leastBytes, mostBytes] = [67_108_864, 268_435_456];
/** The backlog counts towards maxmemory, so it gets only this share of what is free. */
const shareOfRoom = 0.25;
/** A replica's handshake at the longest round trip, with TLS and one retry. */
const reconnectSeconds = 3;
/** After a switchover, the backlog waits this long (ms) for a replica that does not connect. */
const graceMs = 10_000;

const sizeOn = ({ data }: NodeFacts): number => Number(data?.config[backlogSize]);
const writtenIn = ({ memory, now }: GroupFacts, seconds: number): number =>
  (fastestPace(memory, now) ?? 0) * seconds;

export const raisedOn = ({ raisedBacklogs }: Status, name: string): Raised | undefined =>
  raisedBacklogs?.find(({ node }) => node === name);

/** Status names the earlier size before any action changes it. */
function withRaise(group: GroupFacts, node: NodeFacts, wantedBytes: number): Status {
  const { status } = group;
  if (node.data === undefined || raisedOn(status, node.name) !== undefined) return status;
  const { maxMemoryBytes = Number.POSITIVE_INFINITY, usedMemoryBytes } = node.data;
  const room = Math.floor((maxMemoryBytes - usedMemoryBytes) * shareOfRoom);
  const one = {
    node: node.name,
    previous: sizeOn(node),
    raised: Math.min(Math.max(wantedBytes, leastBytes), mostBytes, room),
  };
  return one.raised > one.previous
    ? { ...status, raisedBacklogs: [...(status.raisedBacklogs ?? []), one] }
    : status;
}

/** For the record that opens a switchover to this node. */
export const withBacklogFor = (group: GroupFacts, to: NodeFacts): Status =>
  withRaise(group, to, writtenIn(group, 2 * reconnectSeconds));

/** How the handover makes sure that the old primary can continue the new one's stream. */
export function streamTerms(
  group: GroupFacts,
  to: NodeFacts,
): Pick<EffectOf<'handOver'>, 'backlogBytes' | 'holdsWrites'> {
  const raised = raisedOn(group.status, to.name)?.raised;
  return {
    ...(raised !== undefined && { backlogBytes: raised }),
    ...((raised ?? sizeOn(to)) < writtenIn(group, reconnectSeconds) && { holdsWrites: true }),
  };
}

function isForSwitchover({ status, nodes, now }: GroupFacts, node: NodeFacts): boolean {
  const { transition: open, lastTransition: last } = status;
  const isOpen = open?.to === node.name && isPlanned(open);
  if (node.primary === undefined) return isOpen;
  const { replicationId } = node.primary;
  const isAwaited = othersThan(nodes, node).some(({ data }) => data?.replicationId !== replicationId);
  return isAwaited && (isOpen || Math.abs(now - Date.parse(last?.completionTime ?? '')) < graceMs);
}

/** The primary whose writes a restore has yet to add to its backup of the current data. */
function savedAhead({ status }: GroupFacts): string | undefined {
  const open = status.restores?.open;
  return open !== undefined && open.before === undefined && isLarge(open.bytes)
    ? open.original.node
    : undefined;
}

const isNeeded = (group: GroupFacts, node: NodeFacts): boolean =>
  savedAhead(group) === node.name || isForSwitchover(group, node);

/** A record stays until Redis no longer has the raised size. */
export function withRaisedBacklogs(group: GroupFacts): Status {
  const saved = savedAhead(group);
  const dataBytes = group.status.restores?.open?.bytes ?? 0;
  const status =
    saved === undefined ? group.status : withRaise(group, nodeOf(group, saved), Math.floor(dataBytes / 4));
  if (status.raisedBacklogs === undefined) return status;
  const { raisedBacklogs: known, ...rest } = status;
  const kept = known.filter(({ node: name, raised }) => {
    const node = nodeOf(group, name);
    if (node.spec === undefined) return false;
    return node.data === undefined || sizeOn(node) === raised || isNeeded(group, node);
  });
  if (kept.length === known.length) return status;
  return kept.length === 0 ? rest : { ...rest, raisedBacklogs: kept };
}

/** A size that somebody else has set meanwhile is left alone. */
export function backlogChanges(group: GroupFacts): Effect[] {
  return (group.status.raisedBacklogs ?? []).flatMap(({ node: name, previous, raised }): Effect[] => {
    const node = nodeOf(group, name);
    const [from, to] = savedAhead(group) === name ? [previous, raised] : [raised, previous];
    if (sizeOn(node) !== from || isForSwitchover(group, node)) return [];
    return [
      { kind: 'applyConfig', node: name, settings: { [backlogSize]: String(to) }, replicationLogin: false },
    ];
  });
}
