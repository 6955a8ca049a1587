import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isInSync, isStalled, lagBytes } from '../facts/replication/replication-link.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Writes that are at most this old (ms) count as in flight. */
const inFlightMs = 2_500;

/** The replica receives this primary's stream, so it catches up once writes are paused. */
export function isStreaming({ replica, hearsPrimary }: NodeFacts, { primary }: NodeFacts): boolean {
  if (replica?.link !== 'up' || replica.replicationId !== primary?.replicationId) return false;
  return hearsPrimary && !isStalled(replica, primary);
}

/** Delays a switchover, and so its downtime, until the replica lacks little, or only the data in flight. */
export function catchingUp({ spec, now }: GroupFacts, from: NodeFacts, to: NodeFacts): Finding | undefined {
  const [{ primary, memory }, { replica }] = [from, to];
  if (primary === undefined || replica === undefined || !isStreaming(to, from)) return undefined;
  if (isInSync(replica, primary, spec.failover)) return undefined;
  const earlier = memory.pace?.earlier;
  const isRecent = earlier !== undefined && now - earlier.at <= inFlightMs;
  if (isRecent && lagBytes(replica, { ...primary, offset: earlier.offset }) === 0) return undefined;
  return {
    reason: Reason.WaitingForCatchUp,
    message: `${to.name} is catching up with ${from.name}. The switchover begins when it lacks only the latest writes.`,
    retryInMs: 500,
  };
}
