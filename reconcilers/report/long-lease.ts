/**
 * Decides when a primary has a long lease, and which length status records. A short lease only speeds up a
 * failover. Without a standby there is none, and no replica extends the lease of an overloaded machine
 * (docs/design/fencing.md#without-a-standby).
 */
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { LeaseView } from '../facts/observation.ts';
import { hasAckingReplica } from '../fencing/isolated-writes.ts';
import { leaseTimes } from '../fencing/watchdog-times.ts';
import { whyNotTakeOver } from '../primary/candidate.ts';

const longLeaseSeconds = leaseTimes.longLeaseMs / 1000;

/** Returns `memory.wantsLongLease`. Probes that time out do not end it, since it is meant for that case. */
export function wantsLongLeaseNow(group: GroupFacts, from: NodeFacts): true | undefined {
  const { spec, status, nodes } = group;
  const { name, host, data, primary, memory, recorded } = from;
  if ((status.transition?.to ?? status.currentPrimary) !== name) return undefined;
  if (leaseSecondsOf(spec) === 0 || leaseSecondsOf(spec) >= longLeaseSeconds) return undefined;
  const isWanted = memory.wantsLongLease === true;
  const isAccepted = host.state === 'answers' ? host.lease?.isLong !== undefined : isWanted;
  const isAlone = data === undefined ? isWanted : primary !== undefined && !hasAckingReplica(primary);
  if (!isAccepted || !isAlone) return undefined;
  // A write that timed out may have shortened the record of a revoked long lease, so a new one needs a new write.
  const isRevoked = !isWanted && host.state === 'answers' && host.lease?.isLong === false;
  if (isRevoked && (recorded?.lease?.seconds ?? 0) >= longLeaseSeconds) return undefined;
  const couldTakeOver = (node: NodeFacts): boolean =>
    whyNotTakeOver({ group, node, from, planned: false }) === undefined;
  return othersThan(nodes, from).some(couldTakeOver) ? undefined : true;
}

/** Returns `lease.seconds` for a host that answers: the longest lease that it has or may be sent. */
export function leaseSecondsOnRecord(
  { spec }: GroupFacts,
  { memory, recorded }: NodeFacts,
  lease: LeaseView,
): number {
  const leaseSeconds = leaseSecondsOf(spec);
  const last = lease.state === 'absent' ? 0 : (recorded?.lease?.seconds ?? 0);
  if (leaseSeconds === 0) return last;
  const isLong = memory.wantsLongLease === true || lease.isLong === true;
  const current = isLong ? Math.max(leaseSeconds, longLeaseSeconds) : leaseSeconds;
  // If the lease has become shorter, keep the longer one on record until the watchdog runs with the new one.
  const isInForce = memory.leaseSent === leaseSeconds && lease.killAfterSeconds !== undefined;
  return isInForce ? current : Math.max(current, last);
}
