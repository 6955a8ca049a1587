import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import type { Internal } from '../../crd/status/internal-status.ts';
import {
  defaultReplicaPriority,
  type FailedAttempt,
  type NodeStatus,
  type Status,
} from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { redisLogFile } from '../facts/causes/redis-log.ts';
import { closingOf, isStoppedByWatchdog } from '../facts/clients/turned-away.ts';
import { nodeOf } from '../facts/derive.ts';
import { askedEpoch, type GroupFacts, type NodeFacts } from '../facts/group-facts.ts';
import type { InForce } from '../facts/in-force.ts';
import { withInternal } from '../facts/internal.ts';
import { pastOf } from '../facts/last-seen.ts';
import { memberOnRecord } from '../facts/members.ts';
import { processEvidence } from '../facts/process-evidence.ts';
import { failedChecks } from '../facts/programs/failed-checks.ts';
import { failedLoads } from '../facts/programs/gate-proofs.ts';
import { loadedCodeOnRecord } from '../facts/programs/loaded-code.ts';
import { keepsCrashing } from '../facts/programs/unit-failures.ts';
import { repairsOnRecord } from '../facts/repairs.ts';
import { groupIdOnRecord } from '../facts/replication/group-id.ts';
import { integrityOnRecord } from '../facts/replication/integrity-record.ts';
import { addressesOnRecord } from '../facts/replication/node-addresses.ts';
import { replicationAddresses } from '../facts/replication/replication-addresses.ts';
import { lagBytes } from '../facts/replication/replication-link.ts';
import { comparedSnapshots } from '../facts/replication/snapshot-comparisons.ts';
import { fencesOnRecord } from '../fencing/fence-commands.ts';
import { effectiveLease, killAfterSecondsOnRecord } from '../fencing/lease.ts';
import { currentFences, proofsElsewhere } from '../fencing/proofs.ts';
import { programsOnRecord } from '../fencing/unit-removal.ts';
import { recordedState, unmanagedUnits } from '../fencing/units-set-up.ts';
import { withFields } from '../fields.ts';
import { holdsLostData } from '../lineage/ranking.ts';
import type { Plan } from '../plan/plan.ts';
import { turnsAwayAfterRestart } from '../plan/replaced-primary.ts';
import { unsavedNodes } from '../plan/settings/config-files.ts';
import { passwordRotation } from '../plan/settings/password-rotation.ts';
import { settingsOnRecord } from '../plan/settings/removed-settings.ts';
import type { QuestionInput } from '../plan/snapshot-question.ts';
import { whyUnverified } from '../primary/stale-primary.ts';
import { Reason } from '../reasons.ts';
import { endedCommands, expiredOverrides } from '../requests/expired-overrides.ts';
import { withoutReturn } from '../transition/failed-attempt.ts';
import { withWatchdogStops } from '../transition/history.ts';
import { conditionsOf } from './conditions.ts';
import { hungUnitsStatus, unitExits, workingHeartbeats } from './hung-units.ts';
import { leaseSecondsOnRecord } from './long-lease.ts';
import { primaryObservation } from './primary-observation.ts';

/** Builds the new status from the stored one and from this pass's facts, verdict and plan. */
export function reportStatus(group: GroupFacts, { verdict, plan, asked }: QuestionInput): Status {
  const { conditions, findings, asksForData, record } = conditionsOf(group, verdict, plan);
  const { status, memory } = group;
  const lineage = memory.ledger && { lineage: [...memory.ledger] };
  const demoting = demotionsUnderWay(group, plan.actions);
  const members = neededMembers(group, demoting);
  const isAtWork = mayNeedAcceptance(group, plan);
  const newStatus = { ...status, conditions };
  const primary = verdict.settled ? nodeOf(group, verdict.current ?? '') : undefined;
  const lags = (status.nodes ?? []).map((node) => node.lagBytes ?? 0);
  const { nameOwners = status.internal?.nameOwners } = group.reports;
  const recorded = withInternal(status, {
    ...record,
    members,
    programs: programsOnRecord(group),
    nameOwners,
    isSpecPending: group.problem?.reason === Reason.Unconnected || undefined,
    replicationAddresses: replicationAddresses(group),
  });
  return withFields<Status>(
    { ...recorded, ...lineage },
    {
      ...groupIdOnRecord(group),
      ...withWatchdogStops(group),
      failedAttempt: pendingAttempt(group),
      passwordRotation: passwordRotation(group),
      settings: settingsOnRecord(group),
      ...primaryObservation({ ...group, status: recorded }, verdict.settled ? verdict.current : undefined),
      observedGeneration: group.generation,
      epoch: askedEpoch(group),
      replicaLagBytes: reportedLag(Math.max(0, ...lags), group.spec.failover.maxLagBytes),
      conditions,
      findings,
      heldUnits: group.held.map(toStatusEntry),
      drainedNodes: group.drained.map(toStatusEntry),
      ...repairsOnRecord(group, plan.repairs),
      unitExits: unitExits(group, primary),
      loadedCode: loadedCodeOnRecord(group),
      hungUnits: hungUnitsStatus(group, primary, { actions: plan.actions, change: verdict.change }),
      heartbeats: workingHeartbeats(group, primary),
      fences: currentFences(group),
      powerFences: fencesOnRecord(group),
      demoting,
      stoppedRedis: stoppedRedis(group, plan.actions),
      configNotSaved: unsavedNodes(group, plan.actions),
      preserved: comparedSnapshots(group),
      expiredOverrides: [
        ...expiredOverrides(asked, group.nodes, newStatus, { asksForData, isAtWork }),
        ...endedCommands(group),
      ],
    },
  );
}

const toStatusEntry = ({ name, untilTime: until, bySpec }: InForce) => ({
  name,
  ...(until === undefined ? {} : { until }),
  ...(bySpec ? { bySpec } : {}),
});

/** Returns 0 for a tolerated lag, or else rounds down to a power of ten. The exact lag, a metric, changes too often. */
function reportedLag(bytes: number, maxLagBytes: number): number {
  return bytes <= maxLagBytes ? 0 : 10 ** Math.floor(Math.log10(bytes));
}

/** Keeps a failed switchover until the old primary (`back`) is restored, then while the spec or a drain asks for it. */
function pendingAttempt(group: GroupFacts): FailedAttempt | undefined {
  const { failedAttempt: attempt, currentPrimary = '' } = group.status;
  if (attempt === undefined) return undefined;
  if (currentPrimary === attempt.to) return attempt.back === undefined ? undefined : attempt;
  const isRequested = attempt.to === group.spec.primary || nodeOf(group, currentPrimary).isDrained;
  return isRequested ? withoutReturn(attempt) : undefined;
}

/** How long (ms) an operator's `accept-data-of` stays valid while a node is unreachable. */
const acceptanceValidMs = 60_000;

/** True if `accept-data-of` must not expire yet: it is being applied, or waits for a pause, a snapshot or a node. */
function mayNeedAcceptance({ spec, nodes, now }: GroupFacts, { actions, notFollowing = {} }: Plan): boolean {
  if (spec.paused || actions.length > 0 || Object.keys(notFollowing).length > 0) return true;
  return nodes.some(
    ({ data, memory }) => data === undefined && now - (memory.redisDownSince ?? now) < acceptanceValidMs,
  );
}

/** Builds `status.nodes`. `inSync` is updated only while the primary, `current`, is alive and has lost no data. */
export function nodeStatuses(group: GroupFacts, current: string | undefined): NodeStatus[] {
  const primary = current === undefined ? undefined : nodeOf(group, current);
  return group.nodes.map((node) => {
    const { name, redis, data, replica, recorded } = node;
    const priority = data?.priority ?? recorded?.replicaPriority;
    const units = unitStates(node, group.now);
    return withFields<NodeStatus>(
      { name, role: data?.role ?? 'unknown', reachable: data !== undefined },
      {
        reason: data === undefined ? redis.state : undefined,
        linkStatus: replica?.link,
        lastIoSecondsAgo: replica?.lastIoSeconds,
        usedMemoryBytes: data?.usedMemoryBytes,
        units,
        unitsAreStale: (node.host.state !== 'answers' && (units ?? []).length > 0) || undefined,
        // Controllers that do not lead pass these two on to clients, also while the node is down.
        replicaPriority: priority === defaultReplicaPriority ? undefined : priority,
        unannounced: (data === undefined ? recorded?.unannounced : data.isUnannounced) || undefined,
        logFile: redisLogFile(node),
        ...addressesOnRecord(group, node),
        lease: withClosing(leaseOf(group, node), node),
        outsideReplica: node.hasOutsideReplica || undefined,
        redisOutsideUnit: node.runsOutsideUnit || undefined,
        inSync:
          primary === undefined || name === primary.name ? undefined : syncVerdict(group, node, primary),
        lagBytes: lagOf(node, primary),
        failedChecks: failedChecks(group, node),
        failedLoads: failedLoads(group.status, name),
        ...integrityOnRecord(node.integrity, recorded?.integrity),
      },
    );
  });
}

function syncVerdict(group: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean | undefined {
  const before = node.recorded?.inSync;
  if (primary.primary === undefined) return before;
  if (node.inSyncWith === primary.name) return true;
  // The primary lost data that this replica still has. It stays recorded as in sync, so that it can take over.
  if (before === true && holdsLostData(pastOf(group), node, primary.primary)) return true;
  if (whyUnverified(group, primary) !== undefined) return before;
  return before === undefined ? undefined : false;
}

/** While the primary is gone, the last known lag stays: it decides whether the replica may take over. */
function lagOf({ name, replica, recorded }: NodeFacts, primary: NodeFacts | undefined): number | undefined {
  const view = primary?.primary;
  if (view === undefined && name !== primary?.name) return recorded?.lagBytes;
  return view && replica?.replicationId === view.replicationId ? lagBytes(replica, view) : undefined;
}

/** The last report of the node's watchdog. While the host is unreachable, the lease's expiry is calculated from it. */
function leaseOf(group: GroupFacts, node: NodeFacts): NodeStatus['lease'] {
  const { host, data, recorded } = node;
  if (host.state !== 'answers') return recorded?.lease;
  const lease = effectiveLease(group, node);
  if (lease === undefined) return undefined;
  const { state } = lease;
  const killAfterSeconds = killAfterSecondsOnRecord(node, lease);
  const runId = state === 'absent' ? undefined : (data?.runId ?? recorded?.lease?.runId);
  // While Redis is down, the watchdog finds none anyway.
  const findsNoRedis = lease.findsNoRedis && (data !== undefined || recorded?.lease?.findsNoRedis);
  return withFields<NonNullable<NodeStatus['lease']>>(
    { state, seconds: leaseSecondsOnRecord(group, node, lease) },
    { refusesAll: killAfterSeconds !== undefined || undefined, killAfterSeconds, runId, findsNoRedis },
  );
}

/** Sets `lease.closing`: how the node's watchdog would fence a Redis that rejects its connection. */
function withClosing(lease: NodeStatus['lease'], node: NodeFacts): NodeStatus['lease'] {
  const closing = lease?.state === 'absent' ? undefined : closingOf(node);
  return lease === undefined || lease.closing === closing ? lease : withFields(lease, { closing });
}

function unitStates(node: NodeFacts, now: number): NodeStatus['units'] {
  if (node.host.state !== 'answers') return unmanagedUnits(node.recorded);
  return node.host.units.map((unit) => ({
    name: unit.name,
    state: keepsCrashing(node, unit.name, now) && !unit.isUncontained ? 'crashLooping' : recordedState(unit),
  }));
}

/** Lists the nodes whose Redis the controller or the watchdog stops, until it answers, so that it is started again. */
function stoppedRedis({ nodes, status, spec }: GroupFacts, planned: readonly Effect[]): string[] {
  const before = (status.stoppedRedis ?? []).filter((name) =>
    nodes.some((node) => node.name === name && node.data === undefined),
  );
  const byOperator = nodes
    .filter(({ host }) => processEvidence(host) === 'stoppedCleanly')
    .map(({ name }) => name);
  const stopsRedis = (action: Effect) =>
    action.kind === 'stopReplaced' ||
    (action.kind === 'fence' && action.method === 'stopRedis' && !byOperator.includes(action.node)) ||
    (action.kind === 'kill' && action.units.includes(redisUnitOf(spec, action.node)));
  const begun = planned.flatMap((action) => (stopsRedis(action) && 'node' in action ? [action.node] : []));
  const byWatchdog = nodes.filter(isStoppedByWatchdog).map(({ name }) => name);
  // This Redis still rejects the controller after a restart. Unlist it, so that no start follows its next stop.
  const givenUp = nodes.filter(turnsAwayAfterRestart).map(({ name }) => name);
  return [...new Set([...before, ...begun, ...byWatchdog])].filter((name) => !givenUp.includes(name)).sort();
}

/** Previous primaries whose demotion is planned or not known to be complete. They stay recorded until it is. */
function demotionsUnderWay({ nodes, status }: GroupFacts, planned: readonly Effect[]): string[] {
  const { currentPrimary: current, demoting = [] } = status;
  const before = demoting.filter((name) =>
    nodes.some((node) => node.name === name && name !== current && node.memory.demotedFor !== current),
  );
  const begun = planned.flatMap((action) =>
    action.kind === 'repoint' && action.wasPrimary ? [action.node] : [],
  );
  return [...new Set([...before, ...begun])].sort();
}

/** Returns the nodes that stay in the group even if an edit removes them from `spec.nodes` (see facts/members.ts). */
function neededMembers(group: GroupFacts, demoting: readonly string[]): Internal['members'] {
  const { currentPrimary, transition, failedAttempt, internal } = group.status;
  if (currentPrimary === undefined) return internal?.members;
  // The primary, both ends of a change of primary, and the node that a failed switchover returns to.
  const requiredNames = [currentPrimary, transition?.from, transition?.to, failedAttempt?.back];
  // A node that was needed stays until it is demoted and its programs are proved stopped, or two nodes might be active.
  const mayStillBeActive = (node: NodeFacts): boolean =>
    node.primary !== undefined ||
    (node.data !== undefined && demoting.includes(node.name)) ||
    proofsElsewhere(group, nodeOf(group, currentPrimary), []).unproved.includes(node);
  const wasNeeded = (node: NodeFacts): boolean =>
    internal?.members?.some(({ name }) => name === node.name) === true;
  return group.nodes
    .filter((node) => requiredNames.includes(node.name) || (wasNeeded(node) && mayStillBeActive(node)))
    .flatMap(({ spec }) => (spec === undefined ? [] : memberOnRecord(spec)));
}
