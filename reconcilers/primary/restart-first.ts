/**
 * Delays a failover while a restart of the primary may keep writes that the standby lacks
 * (docs/design/failover.md#restart-first).
 */
import type { RestartFirst } from '../../crd/status/failover-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { dropsConnections } from '../facts/clients/open-port.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../facts/group-facts.ts';
import { lastSeenOf } from '../facts/last-seen.ts';
import { redisUnitOn, type ServerView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { processEvidence } from '../facts/process-evidence.ts';
import { positionAcrossRestart, restartOnRecord } from '../facts/replication/restarted-position.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { instantOf, pastInstantOf, stamp } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { heardSinceLastProbe } from '../fencing/unreplicated-writes.ts';
import { withFields } from '../fields.ts';
import { appendedSince, idleFromWithin, isOnlyProtocol } from '../lineage/history.ts';
import { verdictOn } from '../lineage/verdict.ts';
import { type Finding, Reason } from '../reasons.ts';
import type { Analysis } from './analysis.ts';
import { closedPortCountsForMs, type Evidence } from './evidence.ts';
import { isOursToStart, type Remedy, redisToStart } from './remedy.ts';

/** How long (ms) after its failure the primary may take to answer again. Clients then write again within 30 s. */
const restartMs = 25_000;
/** A primary that fails again sooner than this (ms) is in a crash loop, and its time goes on counting. */
const stayedUpMs = 10_000;

const lossWording = { proved: 'have writes', possible: 'may have writes' } as const;

interface Failure {
  readonly group: GroupFacts;
  readonly from: NodeFacts;
  /** The node that a failover would promote. */
  readonly to: NodeFacts;
  readonly analysis: Analysis;
  /** No guard forbids the failover. */
  readonly mayFailOver: boolean;
}

export interface RestartWait {
  readonly blocked: Finding;
  readonly remedy: Remedy | undefined;
  readonly restartFirst: RestartFirst;
}

/** Returns the wait for a restart of the dead primary, or undefined if the failover need not wait for one. */
export function waitForRestart(failure: Failure): RestartWait | undefined {
  const { group, from, to, analysis, mayFailOver } = failure;
  const { status, now, wall } = group;
  if (group.spec.paused) return undefined;
  if (from.data !== undefined || to.replica === undefined || isDataAccepted(group, to.name)) return undefined;
  if (status.currentPrimary !== from.name || (status.transition?.to ?? from.name) !== from.name)
    return undefined;
  // Without the resync guard, a primary that comes back with damaged files would overwrite the standby.
  if (!isGuarded(to) || !mayRestart(failure)) return undefined;
  const kept = keptByRestart(group, from, to.replica);
  const loss = kept && lossByFailover(failure, to.replica, kept);
  if (kept === undefined || loss === undefined) return undefined;
  // The controller starts no Redis in a pause, so that time does not count.
  const { redisDownSince = now, downInPauseAt = Number.NEGATIVE_INFINITY } = from.memory;
  const since = Math.max(failedAt(group, from) ?? redisDownSince, downInPauseAt);
  const retryInMs = Math.min(since + restartMs - now, closedPortCountsForMs(group, from));
  if (retryInMs <= 0) return undefined;
  const remedy: Remedy | undefined = isHung(analysis)
    ? { kind: 'fence', node: from.name, method: 'stopRedis' }
    : redisToStart(group, from, []);
  const blocked = worded({
    reason: Reason.WaitingForRestart,
    fact: `${from.name} has failed, and its files ${lossWording[loss]} that ${to.name} lacks.`,
    why: `A restart would keep them${mayFailOver ? `, so the failover waits up to ${restartMs / 1000} s for one` : ''}.`,
    more: say`To give them up and fail over now, run: ${acceptDataOf(group, to.name)}`,
    retryInMs,
  });
  const restartFirst = { node: from.name, since: stamp(wall, since), standby: to.name, kept };
  return { blocked, remedy, restartFirst };
}

const isHung = ({ reason }: Analysis): boolean =>
  reason === Reason.PrimaryHung || reason === Reason.PrimaryBlocked;

/**
 * Whether Redis has exited or can be stopped. Nothing says when a lost machine returns, or a Redis that a person
 * stopped.
 */
function mayRestart({ group, from, analysis, mayFailOver }: Failure): boolean {
  // A stop destroys the unsaved writes of a hung Redis, so only a failover that would stop it anyway justifies one.
  if (isHung(analysis) && !mayFailOver) return false;
  if (from.off !== undefined || isStoppedByOperator(group, from)) return false;
  return analysis.fence !== 'everything' || dropsConnections(from.redis);
}

function isStoppedByOperator(group: GroupFacts, node: NodeFacts): boolean {
  const evidence = processEvidence(node.host);
  if (evidence !== 'stopping' && evidence !== 'stoppedCleanly') return false;
  return group.status.stoppedRedis?.includes(node.name) !== true && !isOursToStart(group, node);
}

/** The position up to which the primary's files have its writes, as far as probes have shown. */
function keptByRestart(
  group: GroupFacts,
  from: NodeFacts,
  standby: ServerView,
): RestartFirst['kept'] | undefined {
  const seen = positionAcrossRestart(group, from, standby) ?? lastSeenOf(group.status, from);
  if (seen === undefined) return undefined;
  const { replicationId, aofBytes, time } = seen;
  const offset = aofBytes === undefined ? savedOffset(from, seen) : seen.offset;
  // Status has the position for a controller that has not seen the save.
  if (offset === undefined) return restartOnRecord(group, from)?.kept;
  const idleFrom = idleFromWithin(seen, offset);
  return withFields<RestartFirst['kept']>({ replicationId, offset, time }, { idleFrom, aofBytes });
}

const savedOffset = ({ memory: { savedPosition } }: NodeFacts, seen: LastSeen): number | undefined =>
  savedPosition?.replicationId === seen.replicationId ? savedPosition.saved : undefined;

/**
 * Whether a failover would give up writes that a restart keeps. A standby whose link worked to the end lacks at most
 * the replication lag, which is no reason to wait.
 */
function lossByFailover(
  { group, from, to }: Failure,
  standby: ServerView,
  kept: RestartFirst['kept'],
): 'proved' | 'possible' | undefined {
  const { by, bytes } = verdictOn(ledgerOf(group), standby, kept);
  if (by !== 'history') return undefined;
  const wasOutOfSync = to.recorded?.inSync === false;
  const wasCutOff = !heardSinceLastProbe(to, from, group);
  if (!isOnlyProtocol(bytes, 1))
    return wasOutOfSync || wasCutOff || lostLinkEarlier(group, from, to) ? 'proved' : undefined;
  // An AOF also has the writes since the last probe. Without proof of any, wait only for a restart that is certain.
  const isRestarted = redisUnitOn(from.host) !== undefined || from.memory.loadingSince !== undefined;
  return wasOutOfSync && wasCutOff && kept.aofBytes !== undefined && isRestarted ? 'possible' : undefined;
}

/** True if the link failed before the primary did. The exit of a process closes every link that still works. */
function lostLinkEarlier({ wall }: GroupFacts, from: NodeFacts, { replica, memory }: NodeFacts): boolean {
  const { lastSeen, exitedSince } = from.memory;
  if (exitedSince !== undefined && replica?.link === 'up') return true;
  return (
    lastSeen !== undefined && Math.floor(memory.lostSyncAt ?? Infinity) <= instantOf(wall, lastSeen.time)
  );
}

/** When (ms) the primary failed, if status has a restart that has not succeeded yet. */
function failedAt(group: GroupFacts, from: NodeFacts): number | undefined {
  const recorded = restartOnRecord(group, from)?.since;
  if (recorded === undefined) return undefined;
  const since = pastInstantOf(group, recorded);
  // The previous controller may have died before it started Redis. One that comes too late anyway begins anew.
  const { redisHeardAt, redisDownSince = group.now } = from.memory;
  return redisHeardAt === undefined && redisDownSince > since + restartMs + 5_000 ? undefined : since;
}

/** Once the time for a restart is over, counts every timeout from the failure. Each new start would begin them anew. */
export function countedFromFailure(group: GroupFacts, from: NodeFacts, evidence: Evidence): Evidence {
  const downMs = group.now - (failedAt(group, from) ?? group.now);
  const isStarting = evidence.port === 'refused' || from.memory.loadingSince !== undefined;
  if (downMs < restartMs || !isStarting || isStoppedByOperator(group, from)) return evidence;
  const { port, host, links } = evidence.lastedMs;
  const lastedMs = {
    port: Math.max(port, downMs),
    host: Math.max(host, downMs),
    links: Math.max(links, downMs),
  };
  return { ...evidence, lastedMs };
}

/** Updates `status.internal.restartFirst` while no restart is awaited. It lasts while it may qualify a standby. */
export function restartFirstNow(group: GroupFacts): RestartFirst | undefined {
  const { nodes, spec, now } = group;
  const node = nodes.find((one) => restartOnRecord(group, one) !== undefined);
  const restart = node && restartOnRecord(group, node);
  if (node?.primary === undefined || restart === undefined) return restart;
  if (nodes.some(({ inSyncWith }) => inSyncWith === node.name)) return undefined;
  if (now - (node.memory.run?.since ?? now) < stayedUpMs) return restart;
  const appended = appendedSince(restart.kept, node.primary.aofBytes) ?? Number.POSITIVE_INFINITY;
  return appended <= spec.failover.maxLagBytes ? { node: restart.node, kept: restart.kept } : undefined;
}
