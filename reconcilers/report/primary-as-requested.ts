import { forCount } from '../../crd/plural.ts';
import type { Transition, TransitionKind } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import { areOthersDrained, howToUndrain } from '../facts/drained-nodes.ts';
import { type GroupFacts, othersThan } from '../facts/group-facts.ts';
import { leftFaultsOn } from '../facts/internal.ts';
import { isRemoved } from '../facts/members.ts';
import { understudy } from '../facts/operator-command.ts';
import { isLeftByRollout } from '../facts/programs/rolling-out.ts';
import { stampSecond } from '../facts/time/wall-clock.ts';
import { windowOpensAt } from '../facts/time/window-opening.ts';
import { paragraph, type Wording, worded } from '../facts/wording.ts';
import { isFailureRecorded } from '../findings/group-state.ts';
import type { Found, Pass } from '../findings/reported.ts';
import { whyNotTakeOver } from '../primary/candidate.ts';
import { failbackWait, isFailbackManual } from '../primary/request.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { alreadyFailing, canRevert, trialEnd } from '../transition/roll-back.ts';

export const inProgress: Readonly<Record<TransitionKind, Reason>> = {
  Switchover: Reason.SwitchoverInProgress,
  Failover: Reason.FailoverInProgress,
  Failback: Reason.FailbackInProgress,
  Adoption: Reason.AdoptionInProgress,
};

export const isChangeInProgress = ({ reason }: { readonly reason: string }): boolean =>
  Object.values(inProgress).some((one) => one === reason);

/** Sets the subject of a blocking finding to the node under which other checks report it, so that it is listed once. */
export function withSubject({ verdict, plan }: Pass, blocked: Finding | undefined): Finding | undefined {
  if (blocked === undefined || blocked.subject !== undefined) return blocked;
  const { analysis, current } = verdict;
  const replica = Object.entries(plan.notFollowing ?? {}).find(([, why]) => why === blocked)?.[0];
  const isOfPrimary = analysis === undefined || analysis.reason === blocked.reason;
  const subject = replica ?? (isOfPrimary ? current : undefined);
  return subject === undefined ? blocked : { ...blocked, subject };
}

/** Reports a change of primary that is due, but blocked by `spec.paused`. */
export function pausedChange({ group, verdict: { change, settled, blocked } }: Pass): Finding | undefined {
  // An open change that waits for an unusable primary would not continue on resume either.
  const isWaiting = !settled && blocked !== undefined;
  const to = (change ?? (isWaiting ? undefined : group.status.transition))?.to;
  if (to === undefined || !group.spec.paused) return undefined;
  const fact =
    change === undefined
      ? 'A change of primary is due'
      : `${to} would take over from ${change.from} now (${change.cause})`;
  const step = say`To resume it, run: ${understudy(group, 'resume')}`;
  return worded({ reason: Reason.Paused, subject: to, fact: `${fact}, but the group is paused.`, step });
}

export function changeInProgress({ group, verdict: { current, change } }: Pass): Finding | undefined {
  const open = group.status.transition;
  if (change === undefined && open === undefined) return undefined;
  const isWatched = change === undefined && open !== undefined && open.to === current;
  const wording = (isWatched && !isFailureRecorded(group.status) ? trialText(group, open) : undefined) ?? {
    fact: 'A change of primary is under way.',
  };
  return worded({ reason: Reason.SwitchoverInProgress, ...wording });
}

/** Describes the trial of a switchover. It is reported only while nothing is wrong with the programs. */
function trialText(group: GroupFacts, open: Transition): Wording | undefined {
  const { from, to, cause } = open;
  const node = nodeOf(group, to);
  const end = trialEnd(node, group);
  if (from === undefined || !isPlanned(open) || cause === Reason.PutBack || end === 0) return undefined;
  // A command's own probe sees the programs for the first time, so it cannot tell when the trial began.
  const isEndKnown = !Object.values(node.memory.unitRuns ?? {}).some((run) => run.isFirstSight);
  const watches = isEndKnown ? `watches them until ${stampSecond(group.wall, end)}` : 'still watches them';
  const fact = `The programs run on ${to}, and the controller ${watches}.`;
  if (!canRevert(group, open) || alreadyFailing(group).length > 0) return { fact };
  return { fact, why: `If one of them fails meanwhile, ${from} becomes primary again.` };
}

/** Returns the finding for PrimaryAsRequested: why `spec.primary` is not primary, or a drained node still is. */
export function whyNotAsRequested(pass: Pass, earlier: readonly Found[]): Finding | undefined {
  const { group, verdict, plan } = pass;
  const { spec, status } = group;
  const { current, change } = verdict;
  const wanted = spec.primary;
  if (change !== undefined) {
    const reason = inProgress[change.kind];
    const message = `${change.to} is taking over from ${change.from}.`;
    return pausedChange(pass) ?? withSubject(pass, plan.blocked) ?? { reason, message };
  }
  const blocked = withSubject(pass, verdict.blocked);
  const drainObstacle = current === undefined ? undefined : whyNotDrained(group, current, blocked);
  if (drainObstacle !== undefined || current === wanted) return drainObstacle;
  if (blocked !== undefined) return blocked;
  if (status.rollouts?.open !== undefined)
    return {
      reason: Reason.RolloutInProgress,
      message: `${current ?? 'No node'} is primary during a rollout.`,
    };
  if (status.drills?.open?.from === wanted)
    return {
      reason: Reason.FailedOver,
      message: `${current ?? 'No node'} is primary during a drill, which moves the primary back by itself.`,
    };
  const attempt = status.failedAttempt;
  if (attempt?.to === wanted && waitsForPerson(attempt)) {
    const command = understudy(group, 'switchover', wanted);
    const fact = `The switchover to ${wanted} failed and was rolled back.`;
    const more = say`The controller does not try again by itself. Fix this, then run: ${command}`;
    return worded({ reason: Reason.SwitchoverFailed, fact, step: attempt, more });
  }
  if (isLeftByRollout(status))
    return worded({
      reason: Reason.FailedOver,
      fact: `${current ?? 'No node'} is primary after a rollout.`,
      step: howToFinishRollout(group, wanted),
    });
  const command = say`run: ${understudy(group, 'failback')}`;
  const obstacle = current === undefined ? undefined : failbackObstacle(group, current, wanted);
  const manualAdvice =
    obstacle === undefined
      ? say`To make ${wanted} primary again, ${command}`
      : worded({
          why: `${wanted} cannot be primary again yet.`,
          more: paragraph(obstacle, say`Once it can, ${command}`),
        });
  const isAutomatic = spec.failback.policy === 'Automatic' && !isFailbackManual(group, wanted);
  const failbackAdvice = isAutomatic
    ? automaticFailbackText(group)
    : (programAdvice(earlier, wanted) ?? manualAdvice);
  const how =
    leftFaultAdvice(group, wanted) ??
    (spec.paused ? say`It does not move back while the group is paused.` : failbackAdvice);
  // A change stays open while its new primary is on trial, and `lastTransition` is then the one before it.
  const arrival = status.transition?.to === current ? status.transition : status.lastTransition;
  if (arrival?.cause === Reason.Restored)
    return worded(
      { reason: Reason.Restored, fact: `${current ?? 'No node'} is primary after a restore.` },
      how,
    );
  const since = arrival?.kind === 'Failover' ? 'after a failover' : `instead of ${wanted}`;
  return worded({ reason: Reason.FailedOver, fact: `${current ?? 'No node'} is primary ${since}.` }, how);
}

/**
 * The step that brings the new code to `node`, which a rollout has left. It ends with `spec.primary` as the primary.
 */
export function howToFinishRollout(group: GroupFacts, node: string): Advice {
  const { spec, status } = group;
  const rollout =
    status.currentPrimary === spec.primary
      ? understudy(group, 'rollout')
      : understudy(group, 'rollout', '--stay');
  return say`Once ${node} has the same code, run: ${rollout}`;
}

/** Names the faults for which the primary has left `node`, since a notification may quote this finding alone. */
function leftFaultAdvice(group: GroupFacts, node: string): Advice | undefined {
  const faults = leftFaultsOn(group, node).map(({ unit }) =>
    unit === undefined ? `${node} refused writes` : `${unit} did not work on ${node}`,
  );
  return faults.length === 0 ? undefined : say`First fix why ${faults.join(', and why ')}.`;
}

const programFaults: readonly Reason[] = [Reason.UnitsNotRunning, Reason.CheckFailed];

/** A failback to a standby on which a program fails would only stop the others, and be rolled back. */
function programAdvice(findings: readonly Found[], node: string): Advice | undefined {
  const isFault = ({ reason, subject = '' }: Found): boolean =>
    programFaults.includes(reason) && (subject === node || subject.startsWith(`${node}/`));
  return findings.some(isFault) ? say`First fix why the programs cannot run on ${node}.` : undefined;
}

function automaticFailbackText(group: GroupFacts): Advice {
  const { primary } = group.spec;
  const wait = failbackWait(group);
  if (wait === undefined)
    return say`${primary} becomes primary again when it has been in sync for failback.stableSeconds.`;
  const event = wait.cause === 'cooldown' ? 'the cooldown ends' : `${wait.cause} opens`;
  const why = `The failback to ${primary} waits until ${stampSecond(group.wall, wait.until)}, when ${event}.`;
  const isOpen = windowOpensAt(group.spec.switchover.window, group) === undefined;
  const failback = isOpen ? understudy(group, 'failback') : understudy(group, 'failback', '--force');
  return worded({ why, step: say`To fail back now, run: ${failback}` });
}

/** Returns why the primary has not moved off its drained node, or undefined if that node is not drained. */
function whyNotDrained(
  group: GroupFacts,
  current: string,
  blocked: Finding | undefined,
): Finding | undefined {
  if (!nodeOf(group, current).isDrained) return undefined;
  const attempt = group.status.failedAttempt;
  const hasLeft = isRemoved(nodeOf(group, current).spec);
  const fact = `${current} ${hasLeft ? 'has left spec.nodes' : 'is drained'}`;
  if (attempt !== undefined && waitsForPerson(attempt)) {
    const command = hasLeft
      ? understudy(group, 'switchover', attempt.to)
      : {
          ...understudy(group, 'undrain', current),
          andThen: understudy(group, 'drain', current, '--wait').args,
        };
    return worded({
      reason: Reason.SwitchoverFailed,
      fact: `${fact}, but the switchover to ${attempt.to} failed and was rolled back.`,
      step: attempt,
      more: say`Fix this, then run: ${command}`,
    });
  }
  if (!areOthersDrained(group.spec.nodes, group.drained, current)) return blocked;
  const others = othersThan(group.nodes, { name: current });
  const [other] = others;
  const names = others.map(({ name }) => name).join(' and ');
  const verb = forCount(others.length, 'is', 'are');
  const rest = hasLeft ? `${names} ${verb} drained` : `so ${verb} ${names}`;
  const step = other && howToUndrain(group, other.name);
  return worded({
    reason: Reason.NodeDrained,
    fact: `${fact}, and ${rest}: no node is left for the primary.`,
    step,
  });
}

/** Obstacles to a failback that an operator has to fix. The others clear by themselves. */
const reasonsForOperator: readonly Reason[] = [
  Reason.CandidateDiskFailing,
  Reason.CandidateTooSmall,
  Reason.CandidatePriorityZero,
  Reason.CandidateStartsAsReplica,
  Reason.CandidateUnitMissing,
  Reason.CandidateUnreachable,
  Reason.NodeDrained,
];

function failbackObstacle(group: GroupFacts, current: string, wanted: string): Finding | undefined {
  const [from, node] = [nodeOf(group, current), nodeOf(group, wanted)];
  const finding = whyNotTakeOver({ group, node, from, planned: true });
  return finding !== undefined && reasonsForOperator.includes(finding.reason) ? finding : undefined;
}
