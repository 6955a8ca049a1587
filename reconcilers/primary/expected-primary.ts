import type { Transition } from '../../crd/status.ts';
import { repliesWithRejection } from '../facts/clients/turned-away.ts';
import {
  isClosedSinceStart,
  isClosedToWrites,
  isFenced,
  refusesAll,
  refusesAlone,
} from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import {
  askedEpoch,
  assignmentOf,
  type GroupFacts,
  highestEpoch,
  ledgerOf,
  type NodeFacts,
  othersThan,
} from '../facts/group-facts.ts';
import { pastOf } from '../facts/last-seen.ts';
import { type ReplicaView, redisUnitOn } from '../facts/observation.ts';
import { journaledStart } from '../facts/replication/node-journal.ts';
import { admittedBy, isGuarded } from '../facts/replication/resync-guard.ts';
import { epochOf, isDataAccepted } from '../facts/situation.ts';
import { refusesWritesInMs } from '../fencing/lease.ts';
import { hasOnlyItsDisk } from '../lineage/history.ts';
import { hasOutlasted, isAheadOf, lacksMostOf, writersSince } from '../lineage/ranking.ts';
import { verdictOn } from '../lineage/verdict.ts';
import type { Finding } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { assignedEpoch, assignedPrimary, runsPrograms } from './assigned-primary.ts';
import { byPreference } from './choose-successor.ts';
import { followsUnknownServer, promotedMeanwhile, undecidedSplit, waitForAll } from './no-primary-wording.ts';
import { followsOlderData } from './stale-primary.ts';

/**
 * `adopted` marks a node that status does not name: `byHand` if it was promoted without the controller, else `first`.
 */
export type ExpectedPrimary =
  | { readonly kind: 'node'; readonly node: string; readonly adopted?: 'first' | 'byHand' }
  | { readonly kind: 'none'; readonly finding: Finding };

/**
 * Decides which node should be primary: normally `status.currentPrimary` (the "recorded" one). If status is missing or
 * outdated, it goes by the roles that the hosts have stored (the "assigned" one), or by which node has all the data.
 */
export function expectedPrimary(group: GroupFacts): ExpectedPrimary {
  const { transition, currentPrimary } = group.status;
  if (transition !== undefined && hasTargetTakenOver(group, transition))
    return { kind: 'node', node: transition.to };
  const recorded = group.nodes.find(({ name }) => name === currentPrimary);
  if (recorded === undefined) return primaryWithoutStatus(group);
  const later = primaryOfNewerEpoch(group, recorded);
  if (later !== undefined) return { kind: 'node', node: later.name, adopted: 'first' };
  return recorded.replica === undefined
    ? (afterTakeover(group, recorded) ?? { kind: 'node', node: recorded.name })
    : afterDemotion(group, recorded, recorded.replica);
}

/**
 * Handles a standby that was promoted unseen and written to. undefined: there is none, so the recorded primary stays.
 */
function afterTakeover(group: GroupFacts, recorded: NodeFacts): ExpectedPrimary | undefined {
  const { name, primary: data, memory } = recorded;
  const { transition, primaryReplicationId } = group.status;
  if (data === undefined) return undefined;
  const wasAway = data.replicationId !== primaryReplicationId;
  // A handover may have promoted its target before the old primary restarted. That is judged like a promotion by hand.
  if (transition !== undefined && !(isPlanned(transition) && wasAway)) return undefined;
  // True if a write fence kept the recorded primary from writing meanwhile. A closing by the controller came too late.
  const wasFenced = isClosedSinceStart(data) || (refusesAlone(data) && !isClosedToWrites(data));
  // A standby counts only if the recorded primary has restarted (`wasAway`) or is closed. One that kept serving stays.
  const branches = othersThan(group.nodes, recorded)
    .filter(({ primary }) => wasAway || (refusesAll(data) && primary?.tookOver !== undefined))
    .map((node) => ({
      node: node.name,
      writers: writersSince(pastOf(group), node, { data, run: memory.run, isFenced: wasFenced }),
    }))
    .filter(({ writers }) => writers !== undefined);
  const [first, second] = branches;
  if (first === undefined) return undefined;
  const { node, writers } = first;
  // Adopt the standby only if it alone has accepted writes (`branch`). Otherwise wait for a comparison or an operator.
  if (writers === 'branch' && second === undefined)
    return (
      operatorChoice(group) ?? { kind: 'node', node, ...(node !== transition?.to && { adopted: 'byHand' }) }
    );
  const finding = writers === 'pending' ? promotedMeanwhile(node, name) : undecidedSplit(group);
  return operatorChoice(group) ?? { kind: 'none', finding };
}

/** Returns the real primary if the hosts know a newer epoch than status, as when status comes from an old backup. */
function primaryOfNewerEpoch(group: GroupFacts, recorded: NodeFacts): NodeFacts | undefined {
  if (recorded.replica !== undefined || highestEpoch(group) <= epochOf(group.status)) return undefined;
  const assigned = assignedPrimary(group);
  if (assigned !== undefined && assigned !== recorded && assignedEpoch(assigned) > epochOf(group.status)) {
    // The higher epoch may be left from before a loss of status, and so be the older one. A recorded primary
    // that accepts writes is therefore replaced only if it is not in use, while the assigned one is.
    const isWritable = recorded.primary !== undefined && !refusesAll(recorded.primary);
    if (isWritable && (isInUse(group, recorded) || !isInUse(group, assigned))) return undefined;
    const remembered = assignedOrItsReplica(group, assigned);
    if (remembered !== undefined) return remembered;
  }
  // The stored roles are inconclusive, but the hosts have seen a newer epoch, so the primary has changed since. If the
  // recorded one is unreachable, choose the only node that answers as a primary, with a replica or the group's units.
  if (recorded.data !== undefined) return undefined;
  const [only, ...others] = group.nodes.filter(({ primary }) => primary !== undefined);
  if (only?.primary === undefined || others.length > 0 || isClosedToWrites(only.primary)) return undefined;
  return runsPrograms(only) || group.nodes.some(({ follows }) => follows === only.name) ? only : undefined;
}

/** True if the target of the change in progress counts as the primary, though status may still name the old one. */
function hasTargetTakenOver(group: GroupFacts, transition: Transition): boolean {
  const { progress } = group;
  const planned = isPlanned(transition);
  const oldRemains = transition.from !== undefined && nodeOf(group, transition.from).primary !== undefined;
  const to = nodeOf(group, transition.to);
  // If the old primary of a switchover is still a primary, the target was not promoted: it has restarted in that role.
  if (to.primary !== undefined) return !(planned && oldRemains);
  // safeguard: handed-over
  if (planned) return !oldRemains && progress?.handedOver === true;
  // This process promoted the new primary, and it is unreachable just now. Clients may have written to it
  // already, so the old primary must not be primary again, even if it is back.
  return to.data === undefined && (progress?.promotedAt !== undefined || mayServeUnseen(group, transition));
}

/**
 * True if a failover may have promoted its target, which may accept writes and cannot be demoted. An old primary that
 * accepts writes already is left to its clients.
 */
function mayServeUnseen(group: GroupFacts, { kind, from, to }: Transition): boolean {
  if (kind !== 'Failover' || group.progress?.isUnpromoted === true) return false;
  const old = from === undefined ? undefined : nodeOf(group, from).primary;
  if (old !== undefined && !isFenced(old)) return false;
  const target = nodeOf(group, to);
  if (repliesWithRejection(target.redis) || redisUnitOn(target.host)?.state === 'running') return true;
  // The old primary would be opened now, so an isolated target counts until its watchdog has closed it.
  return old !== undefined && (refusesWritesInMs(target, group.now) ?? 0) > 0;
}

/** Finds the primary when the recorded one answers as a replica: its source, or else itself, to be promoted again. */
function afterDemotion(group: GroupFacts, recorded: NodeFacts, demoted: ReplicaView): ExpectedPrimary {
  // It replicates from itself, as a pod does after a restart, so no other node can be its primary.
  if (recorded.follows === recorded.name) return { kind: 'node', node: recorded.name };
  const source = upstreamOf(group.nodes, recorded, demoted);
  if (source === undefined)
    return (
      operatorChoice(group) ?? { kind: 'none', finding: followsUnknownServer(group, recorded.name, demoted) }
    );
  if (followsOlderData(group, recorded)) return { kind: 'node', node: recorded.name };
  if (source.primary !== undefined) return { kind: 'node', node: source.name, adopted: 'byHand' };
  // Its source may be the primary even while unreachable. Only a source that answers as a replica is certainly not.
  const mayBePrimary = source.data === undefined && !followsByOldConfig(source, demoted);
  if (mayBePrimary) return { kind: 'node', node: source.name };
  // The recorded primary has no live source, yet another node is a primary. So the record is from an older
  // backup, which predates that change.
  const hasPrimary = group.nodes.some(({ primary }) => primary !== undefined);
  return hasPrimary ? primaryWithoutStatus(group) : { kind: 'node', node: recorded.name };
}

/** True if an old config file made the node a replica: it has not connected since its start, and its source is down. */
const followsByOldConfig = ({ redis }: NodeFacts, replica: ReplicaView): boolean =>
  redis.state === 'refused' && hasOnlyItsDisk(replica);

/**
 * The node that a replica replicates from. Found by its address or, if that is spelled differently, by replication ID.
 */
function sourceOf(
  nodes: readonly NodeFacts[],
  node: NodeFacts,
  { replicationId }: ReplicaView,
): NodeFacts | undefined {
  const candidates = othersThan(nodes, node);
  return (
    candidates.find(({ name }) => name === node.follows) ??
    candidates.find(({ primary }) => primary?.replicationId === replicationId)
  );
}

/** Like `sourceOf`, but follows one more hop if the source is itself a replica of a primary. */
function upstreamOf(
  nodes: readonly NodeFacts[],
  node: NodeFacts,
  replica: ReplicaView,
): NodeFacts | undefined {
  const source = sourceOf(nodes, node, replica);
  const next = source?.replica === undefined ? undefined : sourceOf(nodes, source, source.replica);
  return next?.primary === undefined ? source : next;
}

/** Returns the node that the operator has chosen with `accept-data-of` in the current epoch, if it answers. */
function operatorChoice(group: GroupFacts): ExpectedPrimary | undefined {
  const answer = group.overrides.acceptDataOf;
  const asked = { ...group.status, epoch: askedEpoch(group) };
  const valid = answer !== undefined && isDataAccepted({ ...group, status: asked }, answer.node);
  return valid && nodeOf(group, answer.node).data !== undefined
    ? { kind: 'node', node: answer.node, adopted: 'first' }
    : undefined;
}

/** True if `accept-data-of` names a connected replica of a primary that has all data, so there is nothing to choose. */
function isChoiceNeedless(group: GroupFacts): boolean {
  const { follows, replica } = nodeOf(group, group.overrides.acceptDataOf?.node ?? '');
  const source = group.nodes.find(({ name, primary }) => name === follows && primary !== undefined);
  return replica?.link === 'up' && source !== undefined && containsAllOthers(group, source);
}

/** Chooses a primary without status: by `accept-data-of`, then by the hosts' stored roles, then by the data. */
function primaryWithoutStatus(group: GroupFacts): ExpectedPrimary {
  const { nodes } = group;
  const answer = operatorChoice(group);
  // Ignore a needless `accept-data-of`: it is left from an earlier decision, whose expiry was lost with the status.
  if (answer !== undefined && !isChoiceNeedless(group)) return answer;
  for (const node of nodes)
    if (
      node.replica !== undefined &&
      node.follows !== node.name &&
      sourceOf(nodes, node, node.replica) === undefined
    )
      return { kind: 'none', finding: followsUnknownServer(group, node.name, node.replica) };
  const assigned = assignedPrimary(group);
  const choice =
    (assigned && assignedOrItsReplica(group, assigned)) ?? nodeWithAllData(group) ?? restartedPod(group);
  if (choice !== undefined) return { kind: 'node', node: choice.name, adopted: 'first' };
  const unreachable = nodes.filter(({ data }) => data === undefined);
  return {
    kind: 'none',
    finding: unreachable.length > 0 ? waitForAll(group, unreachable) : undecidedSplit(group),
  };
}

function nodeWithAllData(group: GroupFacts): NodeFacts | undefined {
  const supersets = group.nodes.filter((node) => containsAllOthers(group, node));
  const primaries = supersets.filter(({ primary }) => primary !== undefined);
  const choices = primaries.length > 0 ? primaries : supersets;
  return choices.find(({ name }) => name === group.spec.primary) ?? byPreference(group, choices)[0];
}

/**
 * Finds a restarted primary pod, which replicates from itself. After an AOF load, replication IDs cannot identify it.
 */
function restartedPod(group: GroupFacts): NodeFacts | undefined {
  const [pod, second] = group.nodes.filter(({ name, follows }) => follows === name);
  const own = pod?.data;
  if (pod === undefined || own === undefined || second !== undefined) return undefined;
  // Every other node must be a replica that is not clearly ahead, and whose data the resync guard protects.
  const wasStandby = (node: NodeFacts): boolean =>
    node.replica !== undefined && isGuarded(node) && !hasOutlasted(pastOf(group), node.replica, own);
  return othersThan(group.nodes, pod).every(wasStandby) ? pod : undefined;
}

/**
 * Picks the node with all the data among the assigned primary and its replicas, unless some other node may have more.
 */
function assignedOrItsReplica(group: GroupFacts, assigned: NodeFacts): NodeFacts | undefined {
  const cohort = group.nodes.filter((node) => node === assigned || node.follows === assigned.name);
  const choice = nodeWithAllData({ ...group, nodes: cohort });
  const own = choice?.data;
  if (own === undefined) return undefined;
  const isUsed = isInUse(group, assigned);
  const mayHaveMore = (node: NodeFacts): boolean => {
    const { data } = node;
    // An unreachable node may have replaced the assigned primary, or hold data that the primary lost in a
    // restart. It is ignored only if `choice` has keys, and either the assigned primary is in use, or that
    // primary has kept its data and the unreachable node's stored role is known.
    if (data === undefined)
      return own.keys === 0 || !(isUsed || (assignmentOf(node) !== undefined && hasKeptItsData(assigned)));
    return lacksMostOf(pastOf(group), own, data) || (isAheadOf(pastOf(group), data, own) && !isUsed);
  };
  return group.nodes.some((node) => !cohort.includes(node) && mayHaveMore(node)) ? undefined : choice;
}

/** True if the node accepts writes, and has programs or a replica in sync. A replaced primary has neither. */
function isInUse({ nodes }: GroupFacts, node: NodeFacts): boolean {
  if (node.primary === undefined || refusesAll(node.primary)) return false;
  return runsPrograms(node) || nodes.some(({ inSyncWith }) => inSyncWith === node.name);
}

/** True for a primary unless there is evidence that it restarted in that role after a crash. */
function hasKeptItsData({ primary, host }: NodeFacts): boolean {
  if (primary === undefined) return false;
  const start = journaledStart(host, primary);
  return start === undefined ? !isClosedSinceStart(primary) : start.isClean || start.role === 'replica';
}

/** True if every other node is empty, replicates from this one, or has only a part of this one's replication stream. */
function containsAllOthers(group: GroupFacts, node: NodeFacts): boolean {
  const { data } = node;
  if (data === undefined) return false;
  return othersThan(group.nodes, node).every((other) => {
    const { data: theirs } = other;
    if (theirs === undefined) return false;
    if (theirs.keys === 0 || verdictOn(ledgerOf(group), data, theirs).kind === 'whole') return true;
    return replicatesFrom(other, node) && !hasWhatWasLost(group, other, node);
  });
}

/** A down link counts only if it points at a primary: old config files can make two nodes replicas of each other. */
const replicatesFrom = ({ follows, replica }: NodeFacts, { name, primary }: NodeFacts): boolean =>
  follows === name && (primary !== undefined || replica?.link !== 'down');

/** True if the resync guard keeps the replica from syncing with a primary that has restarted with less data. */
function hasWhatWasLost(group: GroupFacts, node: NodeFacts, source: NodeFacts): boolean {
  const [{ replica }, { primary }] = [node, source];
  if (replica === undefined || primary === undefined || !isGuarded(node)) return false;
  return !admittedBy(source).includes(node.name) && hasOutlasted(pastOf(group), replica, primary);
}
