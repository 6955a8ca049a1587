import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isInSync, isStalled, lagBytes } from '../facts/replication/replication-link.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Writes that are at most this old (ms) count as in flight. */
const inFlightMs = 2_500;

/** True if the replica is receiving this primary's replication stream, so it will catch up once writes are paused. */
export function isStreaming({ replica, hearsPrimary }: NodeFacts, { primary }: NodeFacts): boolean {
  if (replica?.link !== 'up' || replica.replicationId !== primary?.replicationId) return false;
  return hearsPrimary && !isStalled(replica, primary);
}

/** Returns a finding that delays a switchover while the replica lags, to keep the write pause short. */
export function catchingUp({ spec, now }: GroupFacts, from: NodeFacts, to: NodeFacts): Finding | undefined {
  const [{ primary, memory }, { replica }] = [from, to];
  if (primary === undefined || replica === undefined || !isStreaming(to, from)) return undefined;
  if (isInSync(replica, primary, spec.failover)) return undefined;
  const earlier = memory.pace?.earlier;
  const isRecent = earlier !== undefined && now - earlier.at <= inFlightMs;
  // Go ahead if the replica has reached the primary's previous sampled offset: it lacks only writes in flight.
  if (isRecent && lagBytes(replica, { ...primary, offset: earlier.offset }) === 0) return undefined;
  const fact = `${to.name} is catching up with ${from.name}.`;
  const why = 'The switchover begins when it lacks only the latest writes.';
  return worded({ reason: Reason.WaitingForCatchUp, fact, why, retryInMs: 500 });
}
