/** Keeps the set-up of a node from raising warnings, for as long as it takes its ordinary course. */
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { secondsSince } from '../facts/time/wall-clock.ts';
import { criticalGraceMs, type Found, isSameFinding, type Pass } from '../findings/reported.ts';
import { type ConditionType, Reason } from '../reasons.ts';

/** Every new standby passes through these. */
const stagesOfJoining: readonly Reason[] = [
  Reason.CandidateNotReplica,
  Reason.CandidateLinkDown,
  Reason.CandidateSyncing,
  Reason.CandidateNeverInSync,
];

/**
 * Lowers to `info` what the controller is just repairing, with no data or write at stake. An empty server
 * that becomes a standby in this pass is no split brain at all.
 */
export function withRoutineSteps(pass: Pass, found: readonly Found[]): Found[] {
  const { group, verdict } = pass;
  if (!verdict.settled || group.whyIdle !== undefined) return [...found];
  return found.flatMap((one): Found[] => {
    const node = nodeOf(group, one.subject ?? '');
    if (one.reason === Reason.SplitBrain) return node.data?.keys === 0 && isJoining(pass, node) ? [] : [one];
    const isRoutine =
      one.reason === Reason.LoginWrong
        ? getsLogin(pass, node) && isFresh(group, one)
        : stagesOfJoining.includes(one.reason) && isJoining(pass, node);
    return [isRoutine ? { ...one, severity: 'info' } : one];
  });
}

/** Whether the node has never been in sync, and has just been pointed at the primary or is in this pass. */
function isJoining({ group, verdict, plan }: Pass, { name, follows, recorded }: NodeFacts): boolean {
  if (recorded?.inSync !== undefined || group.status.lastTransition?.from === name) return false;
  const isRepointed = plan.actions.some((action) => action.kind === 'repoint' && action.node === name);
  return (isRepointed || follows === verdict.current) && !hasLongFailed(group, 'ReplicaInSync');
}

const getsLogin = ({ plan }: Pass, { name }: NodeFacts): boolean =>
  plan.actions.some(
    (action) =>
      ((action.kind === 'applyConfig' && action.replicationLogin) ||
        (action.kind === 'repoint' && action.setLogin === true)) &&
      action.node === name,
  );

/** Whether the finding is new, or its repair has had only a few passes. */
function isFresh(group: GroupFacts, found: Found): boolean {
  const earlier = group.status.findings?.find((one) => isSameFinding(one, found));
  return earlier === undefined || (earlier.severity === 'info' && !hasLongFailed(group, 'FailoverReady'));
}

function hasLongFailed(group: GroupFacts, type: ConditionType): boolean {
  const condition = group.status.conditions?.find((one) => one.type === type && one.status !== 'True');
  return (
    condition !== undefined && secondsSince(group, condition.lastTransitionTime) * 1000 >= criticalGraceMs
  );
}
