/**
 * Decides whose lease is renewed, and computes when the lease of an unreachable node has certainly expired.
 *
 * A lease is a node's permission to accept writes and run programs. Each probe renews it, and a replica that
 * receives data extends it. Once both have run out, the node's watchdog stops the programs and closes Redis,
 * that is, makes it refuse writes.
 *
 * The controller cannot see that happen. Every time computed here is therefore the latest at which it can
 * happen: an answer that is too late costs downtime, but one that is too early runs a program twice.
 */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import type { NodeStatus, Status } from '../../crd/status.ts';
import { closingOf } from '../facts/clients/turned-away.ts';
import { areOthersDrained } from '../facts/drained-nodes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import {
  type LastRenewal,
  type Memory,
  maxProbeGapMs,
  type NodeMemory,
  nodeMemory,
  roleName,
} from '../facts/memory.ts';
import type { LeaseView } from '../facts/observation.ts';
import { processEvidence } from '../facts/process-evidence.ts';
import { epochOf } from '../facts/situation.ts';
import { lastReception, lastReplicaContact } from './replica-contact.ts';
import {
  closingMs,
  endingMs,
  killAfterSecondsOf,
  leaseExtensionMs,
  leaseTimes,
  provenLease,
  type Watchdog,
} from './watchdog-times.ts';

/** The options of a node's lease: how long it may accept writes and run programs without the controller. */
export interface LeaseOptions {
  /**
   * The length, from when the renewal was sent, even if it arrives late. 0: no lease; the host removes its watchdog.
   */
  readonly seconds: number;
  readonly epoch: number;
  /** Tells the watchdog not to turn on a dormant write fence for `leaseTimes.fenceHoldMs`, even without a replica. */
  readonly holdsFence?: true;
  /** Also grants a lease of `leaseTimes.longLeaseMs`. Any renewal without this revokes it. */
  readonly isLong?: true;
}

/** Returns the lease options for each node whose lease the next probe renews. */
export function renewals(
  spec: FailoverGroupSpec,
  status: Status,
  memory: Memory,
): ReadonlyMap<string, LeaseOptions> {
  const leaseSeconds = leaseSecondsOf(spec);
  const optionsByNode = new Map<string, LeaseOptions>();
  const usesLeases = leaseSeconds > 0;
  const canArm = mayArmWatchdog(spec, memory);
  for (const { name } of spec.nodes) {
    const isWanted = usesLeases && !areOthersDrained(spec.nodes, status.drainedNodes ?? [], name);
    const recordedLease = status.nodes?.find((node) => node.name === name)?.lease;
    const isArmed = recordedLease !== undefined && recordedLease.state !== 'absent';
    const needsRenewal = isArmed || (isWanted && canArm);
    const remembered = nodeMemory(memory, name);
    // A replaced primary's lease must run out, so that its watchdog closes that Redis even if the controller cannot.
    if (isWanted && mayBeReplacedPrimary({ spec, status }, name, remembered)) continue;
    // Renewals stop after the first probe that finds the host unreachable, so the expiry can be counted from
    // that probe. A working primary is the exception: its host may only be waiting for systemd.
    const isHeard = remembered.hostAnswers === true;
    if (!needsRenewal || !(isHeard || (isWanted && isWorkingPrimary(status, name, remembered)))) continue;
    // Keep the write fence dormant while Redis answers the probes, so that losing the standby does not stop writes. Do
    // so too if Redis rejects connections: no promotion relies on its fence then, and nobody could lift it.
    const holdsFence = remembered.previousView !== undefined || remembered.turnsAway === true;
    // Every later controller waits for the length on record, so the record comes first.
    const isOnRecord = isArmed && recordedLease.seconds * 1000 >= leaseTimes.longLeaseMs;
    const isLong = isWanted && isOnRecord && remembered.wantsLongLease === true;
    optionsByNode.set(name, {
      seconds: isWanted ? leaseSeconds : 0,
      epoch: epochOf(status),
      ...(holdsFence && isHeard && { holdsFence }),
      ...(isLong && { isLong }),
    });
  }
  return optionsByNode;
}

/** Whether the node is to stay the primary, and its Redis answered as one at the last probe. */
const isWorkingPrimary = (status: Status, name: string, { previousView }: NodeMemory): boolean =>
  (status.transition?.to ?? status.currentPrimary) === name && previousView?.role === 'primary';

/** Whether a watchdog may be started: not in a paused group, nor beside Sentinel. A running one is still renewed. */
const mayArmWatchdog = ({ paused }: FailoverGroupSpec, { nodes }: Memory): boolean =>
  !paused && !Object.values(nodes).some(({ previousView }) => previousView?.otherAgent === true);

const isOrBecomesPrimary = ({ currentPrimary, transition }: Status, name: string): boolean =>
  (currentPrimary ?? name) === name || transition?.to === name;

/** Returns the lease to record in status: the host's report, except for an idle standby that is shutting down. */
export function effectiveLease({ spec, status, memory }: GroupFacts, node: NodeFacts): LeaseView | undefined {
  const { name, host } = node;
  if (host.state !== 'answers') return undefined;
  if (host.lease?.state !== 'absent' || leaseSecondsOf(spec) === 0 || !mayArmWatchdog(spec, memory))
    return host.lease;
  const isIdle =
    !isOrBecomesPrimary(status, name) && node.primary === undefined && node.activeUnits?.length === 0;
  const redis = processEvidence(host);
  const isStopping =
    node.isLeaving || (hasWatchdog(node) && (redis === 'stopping' || redis === 'stoppedCleanly'));
  if (!isIdle || !isStopping) return host.lease;
  // No watchdog is started during a shutdown. A standby that goes down without programs counts as expired:
  // only a controller that has probed it again starts a program there.
  return { state: 'expired', killAfterSeconds: killAfterSecondsOf(spec.failover) };
}

/** Whether a previous primary was since seen as a replica. If we know no role yet, any `inSync` in status shows it. */
export const hasRejoined = ({ knownRole }: NodeMemory, recorded: NodeStatus | undefined): boolean =>
  knownRole === undefined ? recorded?.inSync !== undefined : knownRole !== roleName();

/** True for a previous primary that has not been seen as a replica since. False while paused: roles are manual then. */
function mayBeReplacedPrimary(
  { spec, status }: Pick<GroupFacts, 'spec' | 'status'>,
  name: string,
  memory: NodeMemory,
): boolean {
  const { knownRole, redisProcess, restartsAs } = memory;
  const { transition, history = [], nodes } = status;
  if (spec.paused || isOrBecomesPrimary(status, name)) return false;
  const hasEnded = redisProcess?.says === 'crashed' || redisProcess?.says === 'stoppedCleanly';
  const recorded = nodes?.find((node) => node.name === name);
  if (hasEnded || restartsAs === 'closed' || hasRejoined(memory, recorded)) return false;
  return knownRole !== undefined || [transition, ...history].some((change) => change?.from === name);
}

/**
 * The length (s) of the lease that runs from the last probe that the host answered. undefined: that probe renewed none.
 */
export function leaseSentNow(group: GroupFacts, { name, host, memory }: NodeFacts): number | undefined {
  if (memory.hostAnswers !== true || host.state !== 'answers') return memory.leaseSent;
  return mayBeReplacedPrimary(group, name, memory) ? undefined : leaseSecondsOf(group.spec);
}

/** Whether a watchdog ran on the node when its host last answered. */
export function hasWatchdog({ recorded }: NodeFacts): boolean {
  return recorded?.lease !== undefined && recorded.lease.state !== 'absent';
}

/** Whether that watchdog's lease can be a proof. Only for such a one does status say when it kills the programs. */
export const hasProvenLease = (node: NodeFacts): boolean => provenLease(node.recorded) !== undefined;

/**
 * Returns `lease.killAfterSeconds` for status. undefined: the watchdog may be that of an unsupported script.
 */
export function killAfterSecondsOnRecord(node: NodeFacts, lease: LeaseView): number | undefined {
  if (lease.state === 'absent' || lease.script === 'unsupported') return undefined;
  if (lease.script === 'unknown' && !hasProvenLease(node)) return undefined;
  return lease.killAfterSeconds ?? leaseTimes.stopDeadlineMs / 1000;
}

/** True if Redis has restarted while its host was unreachable. A host that answers reports its watchdog itself. */
export function mayLackWatchdogNow({ host, data, recorded, memory }: NodeFacts): boolean | undefined {
  if (host.state === 'answers' || host.state === 'none') return undefined;
  // `lease.runId` is the `run_id` that Redis had when the watchdog was last seen.
  const hasRestarted = data !== undefined && data.runId !== recorded?.lease?.runId;
  // The machine may have rebooted. That kills the watchdog and the units, and only a renewal starts the watchdog again.
  return hasRestarted || memory.mayLackWatchdog;
}

/**
 * Returns the last renewal that an unreachable host may have received: that of the first probe it missed or,
 * for a working primary, that of this probe.
 */
export function lastRenewalNow(group: GroupFacts, { name, memory }: NodeFacts): LastRenewal {
  const { spec, status, askedAt, now } = group;
  const seconds = spec.failover.leaseSeconds;
  const killAfterSeconds = killAfterSecondsOf(spec.failover);
  const last = memory.lastRenewal ?? {
    // If the host has not answered this process, another controller may have renewed up to the end of that probe.
    at: memory.hostUnreachableSince ?? (memory.hostAnswers === true ? askedAt : now),
    seconds,
    killAfterSeconds,
  };
  if (!isWorkingPrimary(status, name, memory)) return last;
  return {
    at: Math.max(last.at, askedAt),
    seconds: Math.max(last.seconds, seconds),
    killAfterSeconds: Math.max(last.killAfterSeconds, killAfterSeconds),
  };
}

/** The options to assume for an unreachable watchdog: those in status or of the last renewal, whichever are longer. */
function watchdogOf(node: NodeFacts): Watchdog {
  const { lastRenewal } = node.memory;
  const { seconds = 0, killAfterSeconds = 0 } = provenLease(node.recorded) ?? {};
  return {
    seconds: Math.max(seconds, lastRenewal?.seconds ?? 0),
    killAfterSeconds: Math.max(killAfterSeconds, lastRenewal?.killAfterSeconds ?? 0),
    closing: closingOf(node),
  };
}

/** Until when (ms) the watchdog may extend the lease because of a replica that it last heard at `heardAt`. */
function extendedUntil(node: NodeFacts, heardAt: number): number {
  const watchdog = watchdogOf(node);
  const { hostHeardAt, leaseSent } = node.memory;
  // Extensions may be longer after the renewal has run out, so assume its earliest end: 0 if we know of no renewal.
  const endsAt = hostHeardAt === undefined || leaseSent === undefined ? 0 : hostHeardAt + leaseSent * 1000;
  return heardAt + leaseExtensionMs({ ...watchdog, endsAt }, heardAt) + leaseTimes.slackMs;
}

/** The last time (ms) that a replica may have heard the node: it acknowledged writes, or its own offset advanced. */
const lastHeard = (node: NodeFacts, now: number): number =>
  Math.max(lastReplicaContact(node, now), lastReception(node, now));

/**
 * When (ms) the last renewal has certainly expired. undefined: it is no proof, or the host reports its lease itself.
 */
function renewalExpiresAt(node: NodeFacts): number | undefined {
  const { hostUnreachableSince, lastRenewal } = node.memory;
  if (hostUnreachableSince === undefined || !hasProvenLease(node) || node.host.state === 'answers')
    return undefined;
  return (lastRenewal?.at ?? hostUnreachableSince) + watchdogOf(node).seconds * 1000 + leaseTimes.slackMs;
}

/**
 * True if the watchdog may fail to connect to Redis, and cannot stop it. The lease then proves nothing about writes.
 */
export function cannotBeClosed(node: NodeFacts): boolean {
  // safeguard: closable
  return closingOf(node) === 'impossible';
}

/** Whether a watchdog that can be relied on runs on the unreachable node. */
export const isFencedInIsolation = (node: NodeFacts): boolean =>
  renewalExpiresAt(node) !== undefined && node.memory.mayLackWatchdog !== true;

/**
 * When (ms) the watchdog has certainly closed Redis, after any extension by replicas. undefined: waiting does not help.
 */
export function refusesWritesAt(node: NodeFacts, now: number): number | undefined {
  const at = renewalExpiresAt(node);
  if (at === undefined || !isFencedInIsolation(node) || cannotBeClosed(node)) return undefined;
  // While the controller reaches the node's Redis, the watchdog allows writes as if a replica were attached.
  const { redisDownSince = now } = node.memory;
  const probedUntil = redisDownSince + maxProbeGapMs + leaseTimes.heardMs;
  // safeguard: writes-end
  return Math.max(at, probedUntil, extendedUntil(node, lastHeard(node, now))) + closingMs(watchdogOf(node));
}

export function refusesWritesInMs(node: NodeFacts, now: number): number | undefined {
  const at = refusesWritesAt(node, now);
  return at === undefined ? undefined : Math.max(0, at - now);
}

/** Time (ms) until the lease has expired and the watchdog has stopped the units. undefined: waiting does not help. */
export function unitsEndedInMs(node: NodeFacts, now: number): number | undefined {
  const at = renewalExpiresAt(node);
  // `aloneSince` is unset while any node may still be its replica, which could reconnect and extend the lease.
  const { aloneSince } = node.memory;
  // safeguard: alone-first
  if (at === undefined || aloneSince === undefined) return undefined;
  // safeguard: lease-extension
  const heardAt = lastHeard(node, now);
  // safeguard: units-end
  return Math.max(0, Math.max(at, extendedUntil(node, heardAt)) + endingMs(watchdogOf(node)) - now);
}
