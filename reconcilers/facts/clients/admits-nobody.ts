/**
 * Decides whether a primary at maxclients refuses writes while nobody has a connection to ask it
 * (docs/design/fencing.md#a-primary-that-admits-nobody). Only a connection can change its write fence, so the fence is
 * as the last one left it. That was the watchdog's (the "waker"), or else a controller's, which status then records.
 */
import type { Internal } from '../../../crd/status/internal-status.ts';
import { fenceDelayMs, hasWriteFence, refusesAlone } from '../closed-to-writes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import type { LeaseView } from '../observation.ts';
import { observedMs } from '../time/observed-time.ts';

const leaseOn = ({ host }: NodeFacts): LeaseView | undefined =>
  host.state === 'answers' ? host.lease : undefined;

/** True if Redis rejects new connections, and the host shows that its waker has lost its own. */
export const hasLostWaker = (node: NodeFacts): boolean =>
  node.memory.turnsAway === true && leaseOn(node)?.lastFence !== undefined;

/** Computes `status.internal.lastFence`. `isOpening`: this pass may turn the fence off. */
export function lastFenceOnRecord(
  { status }: GroupFacts,
  node: NodeFacts,
  isOpening: boolean,
): Internal['lastFence'] {
  const { name, data, primary, host, memory, recorded } = node;
  const lease = leaseOn(node);
  const before = status.internal?.lastFence?.node === name ? status.internal.lastFence : undefined;
  if (lease?.wakesFence === true || recorded?.lease === undefined) return undefined;
  if (data === undefined) return before;
  if (memory.turnsAway !== true) return undefined;
  if (primary === undefined || isOpening || !hasWriteFence(primary)) return { node: name };
  if (host.state !== 'answers') return before;
  const awakeAfter = refusesAlone(primary) ? lease?.lastFence?.at : undefined;
  return awakeAfter === undefined ? { node: name } : { node: name, awakeAfter };
}

function isFenceKnownAwake({ status }: GroupFacts, node: NodeFacts): boolean {
  const byWaker = leaseOn(node)?.lastFence;
  const byController = status.internal?.lastFence;
  if (byWaker === undefined) return false;
  return byController?.node === node.name ? byController.awakeAfter === byWaker.at : byWaker.isAwake;
}

/** A replica keeps its link at maxclients. The host checks those that the controller cannot reach. */
function mayHaveReplica({ nodes, now }: GroupFacts, primary: NodeFacts): boolean {
  const mayReplicate = ({ redis, follows, hearsPrimary, memory: { heard } }: NodeFacts): boolean => {
    if (redis.state === 'answers') return follows === primary.name && hearsPrimary;
    const wasJustHeard = heard !== undefined && now - heard.at < fenceDelayMs;
    return wasJustHeard || !['refused', 'silent', 'loading'].includes(redis.state);
  };
  return primary.hasOutsideReplica || othersThan(nodes, primary).some(mayReplicate);
}

/** How long (ms) Redis must have rejected the controller. A burst of connections may pass, and then costs no restart. */
const rejectedMs = 10_000;

/** True if the primary refuses writes, and admits nobody who could change that. */
export function isFencedForGood(group: GroupFacts, node: NodeFacts): boolean {
  const { redis, memory } = node;
  if (redis.state !== 'unusable' || redis.sameServerAs !== undefined) return false;
  if (observedMs(group, memory.redisDownSince ?? group.now) < rejectedMs) return false;
  return isFenceKnownAwake(group, node) && !mayHaveReplica(group, node);
}

/** Whether its host has told Redis to save and exit, because it admitted nobody. */
export const isStoppedForRoom = ({ host, data }: NodeFacts): boolean =>
  data === undefined && host.state === 'answers' && host.redisStoppedForRoom === true;
