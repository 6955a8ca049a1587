import { setbacksNow } from './facts/causes/setbacks.ts';
import { differingUsersNow, lastUsersNow } from './facts/clients/differing-users.ts';
import { nextPortMemory } from './facts/clients/open-port.ts';
import { watchdogAccessNow } from './facts/clients/turned-away.ts';
import { hasTooFewReplicas } from './facts/closed-to-writes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from './facts/group-facts.ts';
import { lastSeenNow } from './facts/last-seen.ts';
import {
  type ConfigMemory,
  type Memory,
  maxProbeGapMs,
  type NodeMemory,
  type ProgramMemory,
  roleName,
  withRole,
} from './facts/memory.ts';
import { addressOf, redisUnitOn, type UnitView, unitsOn } from './facts/observation.ts';
import { podAbsenceNow } from './facts/pods.ts';
import { cpuNow, hasUnitEnded, processEvidence, processNow } from './facts/process-evidence.ts';
import { newGateFaultsAfter } from './facts/programs/gate-faults.ts';
import { type HeartbeatMemory, heartbeatAfter } from './facts/programs/heartbeat.ts';
import { isHeld } from './facts/programs/held-units.ts';
import { loadedCodeAfter } from './facts/programs/loaded-code.ts';
import { rehearsalAfter } from './facts/programs/rehearsal.ts';
import { rolloutAt } from './facts/programs/rolling-out.ts';
import { failuresAfter, untriedAfter } from './facts/programs/unit-failures.ts';
import { hasLooped, runAfter, runWhileKeptDown, type UnitRun } from './facts/programs/unit-run.ts';
import { lastCopyNow } from './facts/replication/kept-copies.ts';
import { failingPinNow } from './facts/replication/node-addresses.ts';
import { closedNow, preservingAfterProbe } from './facts/replication/preserving.ts';
import { primaryMarksNow } from './facts/replication/primary-marks.ts';
import { withProbedLedger } from './facts/replication/probed-ledger.ts';
import { savedPositionNow } from './facts/replication/saved-position.ts';
import { isPersistent } from './facts/replication/server-abilities.ts';
import { syncAfter } from './facts/replication/sync-state.ts';
import { blackoutNow } from './facts/time/blackout.ts';
import { absentMs } from './facts/time/observed-time.ts';
import { fenceNow } from './fencing/fence-answers.ts';
import { lastUnackedAt } from './fencing/isolated-writes.ts';
import { lastRenewalNow, leaseSentNow, mayLackWatchdogNow } from './fencing/lease.ts';
import { receptionNow, replicaContactNow } from './fencing/replica-contact.ts';
import { hasExited } from './fencing/unreplicated-writes.ts';
import { fillMissing } from './fields.ts';
import { keysNow } from './findings/key-collapse.ts';
import { manualChanges } from './findings/manual-changes.ts';
import { isRecent, lastGrowth, lastOutOfMemory } from './findings/redis-limits.ts';
import { processAfter } from './lineage/run.ts';
import { restartsAsNow } from './plan/replaced-primary.ts';
import { hasUnsavedSetting } from './plan/settings/costly-settings.ts';
import { confirmedNow } from './primary/absent-replica.ts';
import { writeBlockNow } from './primary/blocked-writes.ts';
import { closedAtNow, lostSince } from './primary/evidence.ts';
import { expectedPrimary } from './primary/expected-primary.ts';
import { wantsLongLeaseNow } from './report/long-lease.ts';

/**
 * Updates the planner's memory after a probe. Each helper named `…Now` returns the new value of a part of that memory.
 */
export function noteProbe(probed: GroupFacts): Memory {
  const group = withProbedLedger(probed);
  const { memory, nodes } = group;
  const expected = expectedPrimary(group);
  const primary = expected.kind === 'none' ? undefined : expected.node;
  return {
    ...memory,
    ...heartbeatsNow(group, primary),
    ...differingUsersNow(group),
    blackout: blackoutNow(group),
    nodes: Object.fromEntries(nodes.map((node) => [node.name, noteNode(group, node, primary)])),
  };
}

function heartbeatsNow(
  { spec, reports, memory, absences, nodes: all }: GroupFacts,
  primary: string | undefined,
): Pick<Memory, 'heartbeats'> {
  const nodes = spec.nodes.map(({ name }) => name);
  const primaryNode = all.find(({ name }) => name === primary);
  const entries = spec.units.flatMap(({ name, heartbeat }) => {
    const before = memory.heartbeats?.[name];
    const view = reports.heartbeats?.find(({ unit }) => unit === name);
    if (heartbeat === undefined) return [];
    const hindrance =
      heartbeat.redis === undefined
        ? view?.hindrance
        : primaryNode && whyKeyIsUnwritable(primaryNode, before?.readAt ?? 0);
    const after =
      view === undefined
        ? before
        : heartbeatAfter(
            before && withoutAbsence(before, view.readAt, absences),
            { ...view, hindrance },
            { spec: heartbeat, primary, nodes },
          );
    return after === undefined ? [] : [[name, after] as const];
  });
  return entries.length === 0 ? {} : { heartbeats: Object.fromEntries(entries) };
}

/** Takes the controller's own downtime off a heartbeat's age, because the program may have been paused with it. */
function withoutAbsence(
  known: HeartbeatMemory,
  readAt: number,
  absences: GroupFacts['absences'],
): HeartbeatMemory {
  const unobservedMs = absentMs(absences, known.readAt, readAt);
  return unobservedMs === 0 ? known : { ...known, movedAt: known.movedAt + unobservedMs };
}

/** Returns a node's memory with every field updated that a probe changes. `facts/memory.ts` describes the fields. */
function noteNode(group: GroupFacts, node: NodeFacts, primary: string | undefined): NodeMemory {
  const { now, begunAt, nodes } = group;
  const { memory: before, host, data } = node;
  const others = othersThan(nodes, node);
  const isHostHeard = host.state === 'answers' || host.state === 'none';
  const isSynced = primary !== undefined && node.inSyncWith === primary;
  const hasPrimary = others.some((other) => other.name === primary && other.primary !== undefined);
  const isAlone = others.every((other) => other.data !== undefined && other.follows !== node.name);
  const evidence = processEvidence(host);
  const bootId = host.state === 'answers' ? host.bootId : before.bootId;
  const run = processAfter(before.run, data, now);
  const rejectedAt = lastGrowth(node, 'rejectedConnections', now) ?? before.rejectedAt;
  const access = watchdogAccessNow(node, nodes, isRecent(rejectedAt, now));
  // The spreads come last: V8 adds each field after a spread one by one, and this runs for every probe.
  const updated: NodeMemory = {
    run,
    redisHeardAt: data === undefined ? before.redisHeardAt : begunAt,
    redisDownSince: data === undefined ? (before.redisDownSince ?? downSince(node, begunAt)) : undefined,
    downInPauseAt: data === undefined && group.spec.paused ? now : before.downInPauseAt,
    leavingSince: node.isLeaving ? (before.leavingSince ?? now) : undefined,
    exitedSince: hasExited(node) ? (before.exitedSince ?? now) : undefined,
    previousExitAt:
      run?.runId === before.run?.runId
        ? before.previousExitAt
        : (before.exitedSince ?? before.loadingSince ?? now),
    hostMissingSince:
      data !== undefined && host.state === 'silent' ? (before.hostMissingSince ?? now) : undefined,
    closedAt: closedAtNow(group, node),
    redisUnreachableAt: unreachableAt(node, begunAt),
    loadingSince: loadingSince(node, begunAt),
    busySince: busySince(node, begunAt),
    reportedBusyAt: reportedBusyAt(node, begunAt),
    scriptStays: data === undefined ? before.scriptStays : undefined,
    restartingAt: restartingAt(node, now),
    fence: fenceNow(group, node),
    acceptedConfig:
      data === undefined ? before.acceptedConfig : withShownValues(before.acceptedConfig, data.config),
    // A node that is primary again, whoever promoted it, is no longer demoted.
    demotedFor: node.primary === undefined ? before.demotedFor : undefined,
    lastUsers: lastUsersNow(node),
    preserving: preservingAfterProbe(before.preserving, node, now),
    preserved: lastCopyNow(node, begunAt),
    unwritable: unwritableNow(node),
    closed: closedNow(before.closed, node, now),
    hostUnreachableSince: isHostHeard ? undefined : (before.hostUnreachableSince ?? now),
    lastRenewal: isHostHeard ? undefined : lastRenewalNow(group, node),
    hostAnswers: host.state === 'answers',
    leaseSent: leaseSentNow(group, node),
    wantsLongLease: wantsLongLeaseNow(group, node),
    mayLackWatchdog: mayLackWatchdogNow(node),
    hostHeardAt: evidence === undefined ? before.hostHeardAt : begunAt,
    redisProcess: processNow(before.redisProcess, evidence, begunAt),
    runBesideEndedUnit: node.runsOutsideUnit || hasUnitEnded(host) ? data?.runId : undefined,
    cpu: cpuNow(before.cpu, node, begunAt),
    unitStarts: unitStartsNow(node, bootId),
    bootId,
    // A rollout brings new code, so it resets the backoff for starting warm programs.
    warmUps: isStoppedByRollout(group, node.name) ? undefined : before.warmUps,
    heard: heardNow(node, begunAt),
    confirmed: confirmedNow(group, node),
    primaryMarks: primaryMarksNow(group, node),
    savedPosition: savedPositionNow(group, node),
    sync: syncAfter(before.sync, { isSynced, hasPrimary }, now),
    diskFailingSince: node.primary?.diskFailing === true ? (before.diskFailingSince ?? now) : undefined,
    lostSyncAt: !isSynced && before.sync?.state === 'inSync' ? now : before.lostSyncAt,
    failingPin: failingPinNow(group, node),
    aloneSince: isAlone ? (before.aloneSince ?? now) : undefined,
    replicaContact: replicaContactNow(node, others, now),
    reception: receptionNow(node, others, now),
    lostSince: lostSince(group, node),
    quietAt: lastUnackedAt(node, now),
    hadKeys: hadKeys(group, node),
    isPersistent: data === undefined ? before.isPersistent : isPersistent(data),
    integrity: node.integrity,
    previousView: data,
    manualChanges: manualChanges(group, node),
    outOfMemoryAt: lastOutOfMemory(node, now),
    slowFsyncAt: lastGrowth(node, 'delayedFsyncs', now) ?? before.slowFsyncAt,
    rejectedAt,
    turnsAway: access.turnsAway,
    stopsRedis: access.stopsRedis,
    restartsAs: restartsAsNow(node, primary),
    setbacks: setbacksNow(group, node),
    writeBlock: writeBlockNow(node, now),
    ...lastSeenNow(group, node, run, access),
    ...nextPortMemory(node, begunAt),
    ...podAbsenceNow(group, node),
    ...roleNow(node, begunAt),
    ...(hasUnsavedSetting(group, node) && { saved: false }),
    ...programsNow(group, node),
    ...keysNow(group, node),
  };
  return fillMissing(before, updated);
}

/** For a config file that could not be written, notes that its host is back. That ends the backoff before a retry. */
function unwritableNow({ host, memory: { unwritable, hostAnswers } }: NodeFacts): NodeMemory['unwritable'] {
  const isBack = host.state === 'answers' && hostAnswers === false;
  return unwritable !== undefined && isBack ? { ...unwritable, isHostBack: true } : unwritable;
}

/** When (ms) the machine last seemed to boot: port closed, host unreachable. Cleared when Redis or the host answers. */
function restartingAt({ memory, redis, host }: NodeFacts, now: number): number | undefined {
  if (host.state === 'answers' || redis.state === 'answers') return undefined;
  return redis.state === 'refused' && host.state === 'silent' ? now : memory.restartingAt;
}

/** True if the node has keys. Stays true while `accept-data-of` names the node, to detect that it comes back empty. */
function hadKeys({ overrides }: GroupFacts, { name, data, memory: { hadKeys: before } }: NodeFacts) {
  if (data === undefined) return before;
  return data.keys > 0 || (before === true && overrides.acceptDataOf?.node === name);
}

/** A config file that still holds an old role is marked for another rewrite at most this often (ms). */
const roleRecheckMs = 600_000;

/** Notes the node's role. Marks its config file for a rewrite if the role has changed, or the file holds an old one. */
function roleNow({ data, follows, memory, startsInOldRole }: NodeFacts, at: number): ConfigMemory {
  const { knownRole, isRoleWritten, saved, oldRoleFoundAt } = memory;
  if (data === undefined) return { knownRole, isRoleWritten, saved, oldRoleFoundAt };
  const role = roleName(data.role === 'primary' ? undefined : (follows ?? addressOf(data)));
  const isFileOld =
    startsInOldRole === true && (oldRoleFoundAt === undefined || at - oldRoleFoundAt >= roleRecheckMs);
  return isFileOld
    ? { knownRole: role, isRoleWritten: false, saved: false, oldRoleFoundAt: at }
    : { ...withRole(memory, role), oldRoleFoundAt: startsInOldRole === false ? undefined : oldRoleFoundAt };
}

/**
 * Since when (ms) Redis has been loading. A crash meanwhile does not reset it: clients have waited since the first try.
 */
function loadingSince({ memory, redis, host }: NodeFacts, begunAt: number): number | undefined {
  const isStarting = redisUnitOn(host)?.state === 'starting';
  // An unreachable Redis counts as loading while its systemd unit is starting, which lasts until the load is done.
  const isLoading = redis.state === 'loading' || (redis.state === 'silent' && isStarting);
  const uptimeMs = redis.state === 'loading' ? (redis.uptimeSeconds ?? 0) * 1000 : 0;
  // INFO counts whole seconds, and may show one too many.
  if (isLoading) return memory.loadingSince ?? begunAt - Math.max(0, uptimeMs - 1000);
  return isStarting || redis.state === 'refused' ? memory.loadingSince : undefined;
}

/** Redis says BUSY once a script has run for this long (ms; redis.conf: busy-reply-threshold). */
const busyAfterMs = 5_000;

/**
 * When (ms) the blocking script began: when Redis stopped answering, but at most `busyAfterMs` before its first BUSY.
 */
function busySince({ memory, redis }: NodeFacts, begunAt: number): number | undefined {
  if (redis.state !== 'busy') return undefined;
  return memory.busySince ?? Math.max(memory.redisDownSince ?? begunAt, begunAt - busyAfterMs);
}

function reportedBusyAt({ memory, redis, data }: NodeFacts, begunAt: number): number | undefined {
  if (redis.state === 'loading' || redis.state === 'busy') return begunAt;
  return data === undefined ? memory.reportedBusyAt : undefined;
}

/**
 * When (ms) Redis went down. A timeout is dated back to the last reply, but by at most the usual gap between probes.
 */
function downSince({ memory: { redisHeardAt }, redis, redisAt }: NodeFacts, begunAt: number): number {
  // Count at most 2.5 s of a probe: more is the controller's own delay, and its login may have reached Redis meanwhile.
  const askedAt = Math.max(begunAt, (redisAt ?? begunAt) - 2_500);
  if (redis.state !== 'silent' || redisHeardAt === undefined) return askedAt;
  return Math.max(redisHeardAt, askedAt - maxProbeGapMs);
}

/** When (ms) a probe of Redis last got no answer. Cleared once Redis is a primary, or a replica with a link. */
function unreachableAt({ memory, redis, data }: NodeFacts, begunAt: number): number | undefined {
  if (redis.state === 'silent') return begunAt;
  const isLinked = data !== undefined && (data.role === 'primary' || data.link !== 'down');
  return isLinked ? undefined : memory.redisUnreachableAt;
}

const isStoppedByRollout = ({ status }: GroupFacts, node: string): boolean =>
  rolloutAt(status, 'Stop', node) !== undefined;

function programsNow(group: GroupFacts, node: NodeFacts): ProgramMemory {
  const unitRuns = unitRunsNow(group, node);
  const rehearsal = rehearsalAfter(node.memory.rehearsal, group.rehearsals[node.name], group.now);
  return {
    unitRuns,
    unitFailures: failuresAfter(group, node, unitRuns),
    newGateFaults: newGateFaultsAfter(group, node, unitRuns),
    untriedUnits: untriedAfter(node, unitRuns, group.now),
    rehearsal,
    loadedCode: loadedCodeAfter(group, node, rehearsal),
  };
}

/** Resets the backoff of program starts at a shutdown, a reboot or a demotion, and for a new program. */
function unitStartsNow(
  { memory, host, isLeaving, replica }: NodeFacts,
  bootId: string | undefined,
): NodeMemory['unitStarts'] {
  // A stop with the machine is no failure. And after a demotion, an old backoff must not delay programs that
  // may be fixed.
  const shouldReset = isLeaving || replica !== undefined || bootId !== (memory.bootId ?? bootId);
  // The backoff is the node's, but a program that an edit has just added has had no start that could fail.
  const { unitRuns } = memory;
  const hasNewUnit = unitRuns !== undefined && unitsOn(host).some(({ name }) => unitRuns[name] === undefined);
  return shouldReset || hasNewUnit ? undefined : memory.unitStarts;
}

function unitRunsNow(
  group: GroupFacts,
  { name, memory: { unitRuns }, host, isLeaving, replica }: NodeFacts,
): NodeMemory['unitRuns'] {
  if (host.state !== 'answers') return unitRuns;
  const areStopped = isLeaving || isStoppedByRollout(group, name) || host.lease?.state === 'expired';
  const note = (unit: UnitView) => (areStopped || isHeld(group, unit.name) ? runWhileKeptDown : runAfter);
  const runOf = (unit: UnitView): UnitRun => {
    const run = note(unit)(unitRuns?.[unit.name], unit, group.now);
    return replica !== undefined && hasLooped(run) ? { ...run, isFailureOld: true } : run;
  };
  return Object.fromEntries(host.units.map((unit) => [unit.name, runOf(unit)]));
}

function heardNow({ memory, replica }: NodeFacts, begunAt: number): NodeMemory['heard'] {
  if (replica === undefined || replica.link === 'down' || replica.lastIoSeconds === undefined)
    return memory.heard;
  return { of: addressOf(replica), at: begunAt - replica.lastIoSeconds * 1000 };
}

/** Notes what CONFIG GET first shows for each setting that was applied, because Redis may show it in another form. */
function withShownValues(
  accepted: NodeMemory['acceptedConfig'],
  config: Readonly<Record<string, string>>,
): NodeMemory['acceptedConfig'] {
  if (accepted === undefined || Object.values(accepted).every((one) => one.shown !== undefined))
    return accepted;
  return Object.fromEntries(
    Object.entries(accepted).map(([name, { wanted, shown: before }]) => {
      const shownValue = before ?? config[name];
      return [name, shownValue === undefined ? { wanted } : { wanted, shown: shownValue }];
    }),
  );
}

/** Why a healthy program could not write its heartbeat to this Redis. An unchanged heartbeat then proves nothing. */
function whyKeyIsUnwritable({ name, data, primary, memory }: NodeFacts, since: number): string | undefined {
  if (data === undefined) return undefined;
  if (primary === undefined) return `Redis on ${name} is a replica, which takes no writes.`;
  if (primary.diskFailing) return `Redis on ${name} cannot save its data, so it may refuse writes.`;
  if (primary.writeBlock !== undefined) return `Redis on ${name} accepts no writes.`;
  if (memory.outOfMemoryAt !== undefined && memory.outOfMemoryAt >= since)
    return `Redis on ${name} refuses writes, since it has reached maxmemory.`;
  return hasTooFewReplicas(primary)
    ? `Redis on ${name} refuses writes, since it has too few replicas.`
    : undefined;
}
