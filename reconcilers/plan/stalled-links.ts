import type { EffectOf } from '../action.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { peakWriteRate } from '../facts/last-seen.ts';
import { couldReconnect } from '../facts/replication/could-reconnect.ts';
import { hasSpecFailed, otherWorkingAddress } from '../facts/replication/replication-addresses.ts';
import { isStalled, lagBytes } from '../facts/replication/replication-link.ts';
import { mayRunCommands } from '../facts/replication/server-abilities.ts';
import type { Plan } from './plan.ts';

type Reconnect = EffectOf<'reconnectReplica'>;

/** The backlog must have room for this many seconds of further writes, and for at least this share of its size. */
const spareSeconds = 3;
const spareShare = 0.1;
const healedCheckMs = 250;

/**
 * Plans CLIENT KILL for replication links that stay stalled after a network partition has healed. TCP's retransmission
 * backoff would keep them idle for up to as long again, whereas a new connection resumes at once.
 */
export function reconnectStalled(group: GroupFacts, primary: NodeFacts): Plan {
  const resumable = group.nodes.flatMap((node) => reconnection(group, node, primary) ?? []);
  const actions = resumable.filter(({ node }) => nodeOf(group, node).reachesPrimary);
  return resumable.length === 0 ? { actions } : { actions, retryInMs: healedCheckMs };
}

/**
 * Returns the action only if the backlog allows a partial resync, since the kill discards what the old link buffers.
 */
function reconnection(group: GroupFacts, node: NodeFacts, source: NodeFacts): Reconnect | undefined {
  const { name, replica, follows, host } = node;
  const { primary } = source;
  if (replica === undefined || primary?.backlog === undefined || follows !== source.name) return undefined;
  // Only the replica's host can test the path to the primary (`reachesPrimary`). A `silent` host may soon answer again.
  if (!isStalled(replica, primary) || host.state === 'none' || host.state === 'unusable') return undefined;
  if (!mayRunCommands(replica, 'client|kill') || !mayRunCommands(primary, 'client|kill')) return undefined;
  if (!couldReconnect(group, node, source)) return undefined;
  // A try of the spec's address replaces the link anyway.
  if (otherWorkingAddress(group, node, source) && !hasSpecFailed(group, node, source)) return undefined;
  // Wait until the controller has lifted `min-replicas-to-write`, or clients would see NOREPLICAS during the reconnect.
  if (refusesAlone(primary)) return undefined;
  // Rely only on the configured backlog size. Redis 7 keeps more, but only while the old connection is open.
  const { start, bytes } = primary.backlog;
  const writeRate = peakWriteRate(group.memory, group.now) ?? 0;
  const maxLagBytes = Math.floor(bytes - Math.max(writeRate * spareSeconds, bytes * spareShare));
  if (replica.offset + 1 < start || lagBytes(replica, primary) > maxLagBytes) return undefined;
  return { kind: 'reconnectReplica', node: name, to: source.name, maxLagBytes };
}
