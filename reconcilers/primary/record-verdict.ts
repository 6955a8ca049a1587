import type { NodeStatus, Status, Transition } from '../../crd/status.ts';
import { nodeOf, withMemory, withStatus } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, type NodeFacts } from '../facts/group-facts.ts';
import { withInternal } from '../facts/internal.ts';
import { withNodeMemory } from '../facts/memory.ts';
import { epochOf } from '../facts/situation.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { closeTransition } from '../transition/close-transition.ts';
import { withFailedAttempt } from '../transition/failed-attempt.ts';
import { withRecord } from '../transition/history.ts';
import { recountLosses } from '../transition/lost-writes.ts';
import { lossByRestart, lossFound, restartRecord } from '../transition/restart-loss.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import type { PrimaryVerdict } from './decide-primary.ts';
import { restartFirstNow } from './restart-first.ts';

/** Updates status with what this pass has established: the primary, fulfilled requests, and changes that have ended. */
export function recordVerdict(
  group: GroupFacts,
  verdict: PrimaryVerdict,
  nodes: readonly NodeStatus[],
): GroupFacts {
  const probed = withStatus(group, { ...group.status, nodes: [...nodes] });
  const status =
    verdict.settled && verdict.current !== undefined
      ? settledStatus(group, probed, { verdict, current: nodeOf(probed, verdict.current) })
      : unsettledStatus(probed, verdict);
  const noted = withInternal(status, {
    restartFirst: verdict.restartFirst ?? restartFirstNow({ ...probed, status }),
    primaryMaxMemoryBytes: primaryLimit(probed, verdict),
  });
  const recorded = withUnsavedRoles(withStatus(probed, noted), probed.status);
  // A superseded change still belongs in `status.history`.
  return isSuperseded(recorded, verdict) ? withStatus(recorded, closeTransition(recorded)) : recorded;
}

/** The `maxmemory` of the live primary, or else of the last one. Its successor may need it (plan/raised-limit.ts). */
function primaryLimit(
  { status, nodes }: GroupFacts,
  { settled, current }: PrimaryVerdict,
): number | undefined {
  const view = settled ? nodes.find(({ name }) => name === current)?.primary : undefined;
  return view === undefined ? status.internal?.primaryMaxMemoryBytes : view.maxMemoryBytes;
}

/** Forgets that the nodes in `configNotSaved` had saved their roles, since those may have been changed by hand. */
function withUnsavedRoles(group: GroupFacts, before: Status): GroupFacts {
  if (group.status.configNotSaved === before.configNotSaved) return group;
  const { memory, status } = group;
  return withMemory(
    group,
    (status.configNotSaved ?? []).reduce(
      (known, name) => withNodeMemory(known, name, { saved: false, isRoleWritten: false }),
      memory,
    ),
  );
}

/**
 * True if the target of the change in progress became primary, but is being replaced: it died, or another is requested.
 */
function isSuperseded({ status, spec }: GroupFacts, { settled, current, change }: PrimaryVerdict): boolean {
  const { transition } = status;
  if (spec.paused || change === undefined || transition === undefined) return false;
  const isDone = settled || (transition.from !== undefined && status.currentPrimary === transition.to);
  return isDone && transition.to === current && transition.to !== change.to;
}

/**
 * Without a live primary, catches up with the hosts' epoch, unless paused or a change is due, which raises it anyway.
 */
const unsettledStatus = (group: GroupFacts, { change }: PrimaryVerdict): Status =>
  group.spec.paused || change !== undefined ? group.status : withSeenEpoch(group, group.status);

/**
 * Raises the epoch above the hosts' if status is behind, as after its restore from a backup. They refuse older epochs.
 */
function withSeenEpoch(group: GroupFacts, status: Status): Status {
  const highest = highestEpoch(group);
  if (highest <= epochOf(status)) return status;
  // Such a status also does not show which roles have changed since, so save every config file again.
  return { ...status, epoch: highest + 1, configNotSaved: namesOf(group) };
}

interface LivePrimary {
  readonly verdict: PrimaryVerdict;
  readonly current: NodeFacts;
}

/**
 * Computes status for a live primary. `before` has the status from before this probe, `probed` has the new
 * node entries.
 */
function settledStatus(before: GroupFacts, probed: GroupFacts, { verdict, current }: LivePrimary): Status {
  const { spec } = before;
  const { name } = current;
  if (spec.paused) return pausedStatus(before, probed, { verdict, current });
  const { transition } = probed.status;
  let status = recountLosses(probed);
  const { change } = verdict;
  const abandoned = transition?.to === name ? undefined : transition;
  if (abandoned !== undefined && change === undefined) status = withoutChange({ ...probed, status }, verdict);
  // A failover that continues counts its own lost writes. Those of an `abandoned` one must be counted here.
  const isFailingOver = change !== undefined && !isPlanned(change);
  status = withRestartLoss({ ...probed, status }, current, isFailingOver ? undefined : abandoned);
  if (status.currentPrimary !== name) status = withPrimary(before, status, { verdict, current });
  status = withSeenEpoch(before, status);
  status = withReplicationId(status, current);
  const isReached = transition !== undefined && transition.to === name && isPlanned(transition);
  // `spec.primary` is a request while it differs from `lastRequestedPrimary`. A move that nobody requested
  // leaves that field alone, or the old request would be carried out again.
  const answersRequest = isReached && switchoverCause(transition.cause).request === 'answers';
  if (spec.primary === name || answersRequest) return withRequested(status, name);
  // An adopted primary stays where it was found, as after a loss of status. Only an edit of `spec.primary` moves it.
  return verdict.adopted === undefined ? status : withRequested(status, spec.primary);
}

/**
 * Records what a paused group's primary has become. Without its name and replication ID in status, a restart with
 * less data would go unnoticed. A change that the controller had begun stays open until the group is resumed.
 */
function pausedStatus(before: GroupFacts, probed: GroupFacts, { verdict, current }: LivePrimary): Status {
  const { status } = probed;
  if (status.currentPrimary === current.name)
    return withReplicationId(withRestartLoss(probed, current), current);
  if (verdict.adopted !== 'byHand' || status.transition !== undefined) return status;
  const adopted = withReplicationId(withPrimary(before, status, { verdict, current }), current);
  return withRequested(adopted, before.spec.primary);
}

const withRequested = (status: Status, primary: string): Status =>
  status.lastRequestedPrimary === primary ? status : { ...status, lastRequestedPrimary: primary };

/** Records the writes that the primary lost in a restart. Call it before the new replication ID is recorded. */
function withRestartLoss(group: GroupFacts, current: NodeFacts, dropped?: Transition): Status {
  const { status } = group;
  const loss = lossByRestart(group, current, dropped);
  return loss === undefined ? status : { ...status, ...withRecord(status, loss) };
}

/**
 * Records the primary's `master_replid`. If it was a replica meanwhile, its config file is marked to be saved again.
 */
function withReplicationId(status: Status, { name, primary }: NodeFacts): Status {
  const { replicationId, previousReplicationId } = primary ?? {};
  const { primaryReplicationId: own, configNotSaved = [], transition } = status;
  if (replicationId === undefined || replicationId === own) return status;
  const changed = { ...status, primaryReplicationId: replicationId };
  // After a restart, `master_replid2` is the recorded ID. Any other means that it was a replica between two probes.
  const wasReplica = own !== undefined && (previousReplicationId ?? own) !== own;
  return wasReplica && transition?.to !== name && !configNotSaved.includes(name)
    ? { ...changed, configNotSaved: [...configNotSaved, name] }
    : changed;
}

/** Drops a change that is no longer wanted (cancelled, or its dead primary is alive again) or no longer possible. */
function withoutChange(group: GroupFacts, { blocked }: PrimaryVerdict): Status {
  const { transition, ...rest } = group.status;
  const isImpossible = transition !== undefined && isPlanned(transition) && blocked !== undefined;
  const updated = isImpossible ? withFailedAttempt(group, blocked, 'later') : rest;
  // The process that began the change may be frozen. The new epoch makes its late commands void when it wakes up.
  return group.progress === undefined ? { ...updated, epoch: highestEpoch(group) + 1 } : updated;
}

/** Records a new primary: the first one, the target of the change in progress, or one found in that role (adopted). */
function withPrimary(group: GroupFacts, status: Status, { verdict, current }: LivePrimary): Status {
  const { name } = current;
  if (status.transition?.to === name) return { ...status, currentPrimary: name };
  const epoch = highestEpoch(group) + 1;
  const { currentPrimary: from } = status;
  // No change of ours led here, so the nodes' roles may not be in their config files.
  const adopted = { ...status, currentPrimary: name, epoch, configNotSaved: namesOf(group) };
  if (from === undefined) {
    const loss = restartRecord(group, current);
    return loss === undefined ? adopted : { ...adopted, ...withRecord(status, { ...loss, epoch }) };
  }
  const time = stamp(group.wall, group.now);
  const record = {
    kind: 'Adoption' as const,
    from,
    to: name,
    epoch,
    cause: adoptionCause(group, verdict, name),
    startTime: time,
    completionTime: time,
    ...lossFound(group, current) /* safeguard: report-found-loss */,
  };
  // A manual role change leaves clients connected to the previous primary, so its demotion must still be completed.
  const demoting = verdict.adopted === 'byHand' && {
    demoting: [...new Set([...(status.demoting ?? []), from])],
  };
  return { ...adopted, ...demoting, ...withRecord(status, record) };
}

function adoptionCause({ overrides }: GroupFacts, { adopted }: PrimaryVerdict, name: string): Reason {
  if (adopted === 'byHand') return Reason.PromotedByHand;
  return overrides.acceptDataOf?.node === name ? Reason.DataAccepted : Reason.StatusOutdated;
}

const namesOf = ({ nodes }: GroupFacts): string[] => nodes.map(({ name }) => name);
