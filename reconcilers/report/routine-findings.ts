/** Keeps the set-up or return of a node from raising warnings, for as long as it takes its ordinary course. */
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import { refusesAll } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { secondsSince } from '../facts/time/wall-clock.ts';
import { withoutWording, worded } from '../facts/wording.ts';
import { hasWatchdog } from '../fencing/lease.ts';
import { criticalGraceMs, type Found, isSameFinding, type Pass } from '../findings/reported.ts';
import { Reason } from '../reasons.ts';
import { delaysPrograms } from './fencing-readiness.ts';

/** Every new standby passes through these. */
const stagesOfJoining: readonly Reason[] = [
  Reason.CandidateNotReplica,
  Reason.CandidateLinkDown,
  Reason.CandidateSyncing,
  Reason.CandidateNeverInSync,
];

/** A node that returns has these while its Redis answers before its host. */
const needHost: readonly Reason[] = [Reason.PreserveImpossible, Reason.ConfigFileNotWritten];

/** How long (ms) sshd, a program or a watchdog may take to come up before that is a fault. */
const startUpMs = 10_000;

/** Lowers to `info` what the controller is just repairing, with no data or write at stake. */
export function withRoutineSteps(pass: Pass, found: readonly Found[]): Found[] {
  const { group, verdict } = pass;
  if (!verdict.settled || group.whyIdle !== undefined) return [...found];
  return found.flatMap((one): Found[] => {
    const node = nodeOf(group, one.subject ?? '');
    if (one.reason === Reason.SplitBrain) return isBecomingStandby(pass, node) ? [] : [one];
    const own = isBesideFailover(pass, one) ? { ...one, condition: undefined } : one;
    if (!isRoutine(pass, node, own)) return [own];
    return [{ ...(own.reason === Reason.PreserveImpossible ? awaitingHost(own) : own), severity: 'info' }];
  });
}

/** A second primary is no split brain if it joins empty, or if it is the old primary and rejoins closed to writes. */
function isBecomingStandby(pass: Pass, node: NodeFacts): boolean {
  const { name, data, primary } = node;
  if (pass.group.status.lastTransition?.from !== name) return data?.keys === 0 && isJoining(pass, node);
  const isPreserving = pass.plan.notFollowing?.[name]?.reason === Reason.PreservingData;
  return primary !== undefined && refusesAll(primary) && (isPreserving || isRepointed(pass, name));
}

const isRepointed = ({ plan }: Pass, name: string): boolean =>
  plan.actions.some((action) => action.kind === 'repoint' && action.node === name);

/** These hold up a failover or the clients' address, whichever node takes over. */
const hindersAnyFailover: readonly Reason[] = [Reason.OtherFailoverAgent, Reason.AddressTaken];

/** Whether an obstacle concerns only a new node, which a failover would neither choose nor wait for. */
function isBesideFailover(pass: Pass, { reason, subject = '', condition }: Found): boolean {
  const { group, verdict } = pass;
  if (condition !== 'FailoverReady' || hindersAnyFailover.includes(reason)) return false;
  const node = nodeOf(group, subject.split('/')[0] ?? '');
  const hasOtherStandby = group.nodes.some(({ inSyncWith }) => inSyncWith === verdict.current);
  // A node is a candidate as soon as it has the primary's replication ID.
  const hasSynced = node.data !== undefined && node.data.replicationId === pass.primary?.data?.replicationId;
  return hasOtherStandby && isNewStandby(pass, node) && !hasSynced && !delaysPrograms(group, node);
}

/** The way to give data up would stay among the events, long after the host has answered. */
const awaitingHost = (found: Found): Found =>
  worded({
    ...withoutWording(found),
    fact: found.fact,
    why: 'The controller waits for its host, to keep a snapshot.',
  });

function isRoutine(pass: Pass, node: NodeFacts, found: Found): boolean {
  const { group, primary } = pass;
  const { reason, condition } = found;
  if (reason === Reason.LoginWrong)
    return getsLogin(pass, node) && isFresh(group, found, condition ?? 'ReplicaInSync', criticalGraceMs);
  if (stagesOfJoining.includes(reason)) return isJoining(pass, node);
  if (needHost.includes(reason))
    return group.now - (node.memory.hostMissingSince ?? Number.NEGATIVE_INFINITY) < startUpMs;
  if (condition === undefined || node.name !== primary?.name) return false;
  return isPassingStep(pass, node, found) && isFresh(group, found, condition, startUpMs);
}

/** Whether the finding is a step that the primary takes in a reboot, a move or an undrain. */
function isPassingStep(pass: Pass, primary: NodeFacts, { reason }: Found): boolean {
  // Redis can answer before sshd does.
  if (reason === Reason.CandidateHostSilent) return primary.host.state === 'silent';
  if (reason === Reason.UnitsNotRunning) return areAboutToStart(pass, primary) && haveNotCrashed(primary);
  return reason === Reason.FencingMissing && awaitsWatchdog(pass.group, primary);
}

const areAboutToStart = ({ plan }: Pass, { name }: NodeFacts): boolean =>
  plan.unitsBlocked === undefined &&
  plan.actions.some((action) => action.kind === 'startUnits' && action.node === name);

const haveNotCrashed = ({ memory }: NodeFacts): boolean =>
  Object.values(memory.unitRuns ?? {}).every(({ crashes, quickExits = 0 }) => crashes + quickExits === 0);

/** Whether the next probe starts the node's watchdog, by renewing its lease. */
const awaitsWatchdog = ({ spec }: GroupFacts, node: NodeFacts): boolean =>
  leaseSecondsOf(spec) > 0 &&
  !hasWatchdog(node) &&
  node.host.state === 'answers' &&
  node.host.lease?.state === 'absent' &&
  node.host.isUnsupported !== true;

/** Whether the node has never been in sync, and has just been pointed at the primary or is in this pass. */
function isNewStandby(pass: Pass, { name, follows, recorded }: NodeFacts): boolean {
  const { group, verdict } = pass;
  if (recorded?.inSync !== undefined || group.status.lastTransition?.from === name) return false;
  return isRepointed(pass, name) || follows === verdict.current;
}

const isJoining = (pass: Pass, node: NodeFacts): boolean =>
  isNewStandby(pass, node) && !hasFailedFor(pass.group, 'ReplicaInSync', criticalGraceMs);

const getsLogin = ({ plan }: Pass, { name }: NodeFacts): boolean =>
  plan.actions.some(
    (action) =>
      ((action.kind === 'applyConfig' && action.replicationLogin) ||
        (action.kind === 'repoint' && action.setLogin === true)) &&
      action.node === name,
  );

/** Whether the finding is new, or has been routine while its condition has failed for less than `ms`. */
function isFresh(group: GroupFacts, found: Found, type: string, ms: number): boolean {
  const earlier = group.status.findings?.find((one) => isSameFinding(one, found));
  return earlier === undefined || (earlier.severity === 'info' && !hasFailedFor(group, type, ms));
}

function hasFailedFor(group: GroupFacts, type: string, ms: number): boolean {
  const condition = group.status.conditions?.find((one) => one.type === type && one.status !== 'True');
  return condition !== undefined && secondsSince(group, condition.lastTransitionTime) * 1000 >= ms;
}
