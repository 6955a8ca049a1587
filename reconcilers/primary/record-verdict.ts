import type { NodeStatus, Status, Transition } from '../../crd/status.ts';
import { nodeOf, withMemory, withStatus } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { highestEpoch } from '../facts/group-facts.ts';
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

/** The record, updated with everything that this probe settles: the primary, fulfilled requests, and finished changes. */
export function recordVerdict(
  group: GroupFacts,
  verdict: PrimaryVerdict,
  nodes: readonly NodeStatus[],
): GroupFacts {
  const judged = withStatus(group, { ...group.status, nodes: [...nodes] });
  const status =
    verdict.settled && verdict.current !== undefined
      ? settledStatus(group, judged, { verdict, current: nodeOf(judged, verdict.current) })
      : unsettledStatus(judged, verdict);
  const recorded = withoutOldSaves(withStatus(judged, status), judged.status);
  return isSuperseded(recorded, verdict) ? withStatus(recorded, closeTransition(recorded)) : recorded;
}

/** Forgets our earlier config file writes on nodes whose roles may have changed without us. */
function withoutOldSaves(group: GroupFacts, before: Status): GroupFacts {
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
 * Whether the new primary of the open change is replaced before that ends: another node is requested, or the new
 * primary dies before the last step, or while its programs are on trial. The open change still belongs in the history.
 */
function isSuperseded(
  { status, spec }: Pick<GroupFacts, 'status' | 'spec'>,
  { settled, current, change }: PrimaryVerdict,
): boolean {
  const { transition } = status;
  if (spec.paused || change === undefined || transition === undefined) return false;
  const isDone = settled || (transition.from !== undefined && status.currentPrimary === transition.to);
  return isDone && transition.to === current && transition.to !== change.to;
}

/** Catches up with the hosts' epoch, unless the group is paused or a change is due, which gets a new epoch anyway. */
const unsettledStatus = (group: GroupFacts, { change }: PrimaryVerdict): Status =>
  group.spec.paused || change !== undefined ? group.status : withSeenEpoch(group, group.status);

/**
 * The record with the highest epoch that the hosts know. A record from a restored backup may be older than they are,
 * and they would refuse every command under its epoch. Such a record also does not show which nodes have changed roles
 * since, or whether the new roles are in their config files.
 */
function withSeenEpoch(group: GroupFacts, status: Status): Status {
  const highest = highestEpoch(group);
  if (highest <= epochOf(status)) return status;
  return { ...status, epoch: highest + 1, configNotSaved: namesOf(group) };
}

interface Settled {
  readonly verdict: PrimaryVerdict;
  readonly current: NodeFacts;
}

/** The status for a primary that answers. `before`: the facts with the record as it was before this probe. */
function settledStatus(before: GroupFacts, judged: GroupFacts, { verdict, current }: Settled): Status {
  const { spec } = before;
  const { name } = current;
  // The replication ID is recorded even while paused: after a second restart, nothing would link it to the old one.
  if (spec.paused)
    return judged.status.currentPrimary === name
      ? withReplicationId(withRestartLoss(judged, current), current)
      : judged.status;
  const { transition } = judged.status;
  let status = recountLosses(judged);
  const { change } = verdict;
  const left = transition?.to === name ? undefined : transition;
  if (left !== undefined && change === undefined) status = withoutChange({ ...judged, status }, verdict);
  // Only a failover that goes on counts its loss itself. A planned change that takes its place does not.
  const goesOn = change !== undefined && !isPlanned(change);
  status = withRestartLoss({ ...judged, status }, current, goesOn ? undefined : left);
  if (status.currentPrimary !== name) status = withPrimary(before, status, { verdict, current });
  status = withSeenEpoch(before, status);
  status = withReplicationId(status, current);
  const isReached = transition !== undefined && transition.to === name && isPlanned(transition);
  // After a move that nobody asked for, the last request stays answered: otherwise it would be carried out again.
  const fulfilled = isReached && switchoverCause(transition.cause).request === 'answers';
  if (spec.primary === name || fulfilled) return withRequested(status, name);
  // After the record was lost, the primary stays where it is found. Only an edit of spec.primary moves it.
  return verdict.adopted === undefined ? status : withRequested(status, spec.primary);
}

const withRequested = (status: Status, primary: string): Status =>
  status.lastRequestedPrimary === primary ? status : { ...status, lastRequestedPrimary: primary };

/** Adds the loss of a restart. Call it before the primary's present replication ID is recorded. */
function withRestartLoss(group: GroupFacts, current: NodeFacts, dropped?: Transition): Status {
  const { status } = group;
  const loss = lossByRestart(group, current, dropped);
  return loss === undefined ? status : { ...status, ...withRecord(status, loss) };
}

/**
 * Records the primary's replication ID. After a restart, its previous ID is its own. Any other means that it was a
 * replica between two probes: unless we promoted it, its config file may still say so.
 */
function withReplicationId(status: Status, { name, primary }: NodeFacts): Status {
  const { replicationId, previousReplicationId } = primary ?? {};
  const { primaryReplicationId: own, configNotSaved = [], transition } = status;
  if (replicationId === undefined || replicationId === own) return status;
  const changed = { ...status, primaryReplicationId: replicationId };
  const isFromOther = own !== undefined && (previousReplicationId ?? own) !== own;
  return isFromOther && transition?.to !== name && !configNotSaved.includes(name)
    ? { ...changed, configNotSaved: [...configNotSaved, name] }
    : changed;
}

/** Drops a change that is no longer wanted (cancelled, or its dead primary is alive again) or no longer possible. */
function withoutChange(group: GroupFacts, { blocked }: PrimaryVerdict): Status {
  const { transition, ...rest } = group.status;
  const isImpossible = transition !== undefined && isPlanned(transition) && blocked !== undefined;
  const left = isImpossible ? withFailedAttempt(group, blocked, 'later') : rest;
  // The process that began the change may be frozen. The new epoch makes its late commands void when it wakes up.
  return group.progress === undefined ? { ...left, epoch: highestEpoch(group) + 1 } : left;
}

/**
 * A new primary is on record: the first one, the target of the open change, or an adopted one. Where no
 * change of ours led to it, nothing shows whether the nodes' roles are in their config files.
 */
function withPrimary(group: GroupFacts, status: Status, { verdict, current }: Settled): Status {
  const { name } = current;
  if (status.transition?.to === name) return { ...status, currentPrimary: name };
  const epoch = highestEpoch(group) + 1;
  const { currentPrimary: from } = status;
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
  // Whoever changed the roles has left the clients of the previous primary there.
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
