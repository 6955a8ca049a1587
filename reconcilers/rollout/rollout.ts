import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { Rollout, RolloutRecord, Rollouts } from '../../crd/requests/rollout-request.ts';
import type { Status } from '../../crd/status.ts';
import { firstFinding } from '../checklist.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isUnitDown, type UnitView } from '../facts/observation.ts';
import { loadSeconds } from '../facts/programs/loading.ts';
import { isLoaded, programsExcept, rolloutChecks } from '../facts/programs/rolling-out.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { withOutcome } from '../facts/schedule-in-force.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { type Clocks, instantOf, pastInstantOf, secondsSince, stamp } from '../facts/time/wall-clock.ts';
import { hostProblem } from '../facts/why-unusable.ts';
import { whyBlockedForGood, whyNotSwitchOver } from '../primary/guards.ts';
import { Reason } from '../reasons.ts';
import { whyNotRehearsed } from '../report/rehearsal-findings.ts';
import { whyNoGate } from '../report/warm-findings.ts';
import { withAnswer } from '../requests/accept.ts';
import { ongoingChecks, plannedSteps, whyNoRollout } from './open-rollout.ts';
import { completionText, wayBackText } from './rollout-wording.ts';

/**
 * Updates `status.rollouts`: advances the running rollout (`open`), and accepts or refuses a new request. A rollout
 * deploys new code: it restarts the warm programs that wait on the standbys and switches over, then back if both nodes
 * have that code. Its steps are recorded when it begins (open-rollout.ts), and this file only checks whether the
 * current one is done. plan/programs stops the programs and runs the checks, and primary/request.ts requests the
 * switchover. Only that switchover lets a waiting program work, after the usual fencing proofs. If a rollout ends
 * early, the primary stays put.
 */
export function withRollout(group: GroupFacts): Status {
  const { status } = group;
  const recorded = status.rollouts;
  const current =
    recorded?.open === undefined ? recorded : advanceRollout(group, { ...recorded, open: recorded.open });
  const asked = group.overrides.rollout;
  const begin = (request: string) => whyNoRollout(group) ?? newRollout(group, request);
  const answered = withAnswer(group, { kind: 'rollout', asked, known: current, begin });
  return withOutcome(status, 'rollouts', answered);
}

function newRollout(group: GroupFacts, request: string): Rollout | undefined {
  const [first, ...next] = plannedSteps(group);
  const startTime = stamp(group.wall, group.now);
  return first && { request, startTime, steps: [], ...first, stepTime: startTime, next };
}

type Running = Rollouts & { readonly open: Rollout };

function advanceRollout(group: GroupFacts, rollouts: Running): Rollouts {
  const { open } = rollouts;
  const { now, wall } = group;
  const result = interruption(group, open) ?? evaluateStep(group, open);
  if (result === 'waiting') return rollouts;
  if (result !== 'done') return endRollout(rollouts, result, group);
  const steps = [
    ...open.steps,
    { step: open.step, node: open.node, seconds: secondsSince(group, open.stepTime) },
  ];
  const [following, ...next] = open.next;
  if (following !== undefined)
    return { ...rollouts, open: { ...open, steps, ...following, stepTime: stamp(wall, now), next } };
  const completed = { ...open, steps };
  const message = completionText(group, completed);
  return endRollout({ ...rollouts, open: completed }, { outcome: 'Completed', message }, group);
}

function endRollout({ open, ...rollouts }: Running, ending: Ending, { now, wall }: Clocks): Rollouts {
  const { request, startTime, steps, step, node } = open;
  return {
    ...rollouts,
    last: { request, startTime, steps, step, node, completionTime: stamp(wall, now), ...ending },
  };
}

/** Time limit of a step in ms, on top of the time that the spec gives it. */
const stepTimeoutMs = 300_000;

/** A step is done, ends the whole rollout, or still waits. `waitsFor` completes "Timed out waiting for …". */
type Progress = 'done' | Ending | { readonly waitsFor: string };

interface Step {
  readonly progress: (group: GroupFacts, node: NodeFacts, open: Rollout) => Progress;
  readonly specSeconds?: (spec: FailoverGroupSpec) => number;
}

const waitForAll = (programs: readonly string[], goal: string): Progress =>
  programs.length === 0 ? 'done' : { waitsFor: `${programs.join(', ')} ${goal}.` };

/**
 * True if the program exited while loading. Probes can miss a crash, so a unit that fails after two starts counts too.
 */
function hasExited({ memory }: NodeFacts, { name, state }: UnitView): boolean {
  return (
    (memory.unitRuns?.[name]?.crashes ?? 0) > 0 || (state === 'failed' && (memory.warmUps?.count ?? 0) > 1)
  );
}

function whyNotLoading(group: GroupFacts, node: NodeFacts): Ending | undefined {
  if (node.host.state !== 'answers') return undefined;
  const gate = whyNoGate(group, node);
  if (gate !== undefined) return failed(gate.message);
  const [exited] = programsExcept(group, node, (unit) => !hasExited(node, unit));
  if (exited === undefined) return undefined;
  return failed(`${exited} failed to load on ${node.name}. ${unitLog(node, exited).message}`);
}

const loadProgress = (group: GroupFacts, node: NodeFacts): Progress =>
  whyNotLoading(group, node) ?? waitForAll(programsExcept(group, node, isLoaded), `to load on ${node.name}`);

function checkProgress(group: GroupFacts, node: NodeFacts, open: Rollout): Progress {
  // The checks may have been removed from the spec since the rollout began.
  if (group.spec.units.every(({ check }) => check === undefined)) return 'done';
  const checks = rolloutChecks(group, node, open);
  if (checks === 'failed')
    return failed(whyNotRehearsed(group, node)?.message ?? `A check failed on ${node.name}.`);
  return checks === 'passed' ? 'done' : { waitsFor: `the checks on ${node.name}.` };
}

function switchoverProgress(group: GroupFacts, to: NodeFacts): Progress {
  const { currentPrimary = '', transition } = group.status;
  if (transition !== undefined) return { waitsFor: `the switchover to ${to.name} to complete.` };
  if (currentPrimary === to.name) return 'done';
  const move = { group, from: nodeOf(group, currentPrimary), to, cause: Reason.Rollout };
  const why = whyNotSwitchOver(move);
  const blocked = whyBlockedForGood(to.name, why);
  if (blocked !== undefined) return failed(blocked);
  const waitsFor = `the switchover to ${to.name}.${why === undefined ? '' : ` ${why.message}`}`;
  return whyNotLoading(group, to) ?? { waitsFor };
}

const steps: Readonly<Record<Rollout['step'], Step>> = {
  // Once a program was seen down, its next process has the new code.
  Stop: {
    progress: (group, node) => waitForAll(programsExcept(group, node, isUnitDown), `to stop on ${node.name}`),
  },
  Load: { progress: loadProgress, specSeconds: loadSeconds },
  Check: { progress: checkProgress },
  Switchover: {
    progress: switchoverProgress,
    specSeconds: ({ switchover }) => switchover.catchUpTimeoutSeconds + switchover.trialSeconds,
  },
};

function evaluateStep(group: GroupFacts, open: Rollout): 'done' | 'waiting' | Ending {
  const { progress, specSeconds } = steps[open.step];
  const node = nodeOf(group, open.node);
  const limitMs = stepTimeoutMs + (specSeconds?.(group.spec) ?? 0) * 1000;
  const result = progress(group, node, open);
  const isWaiting = result !== 'done' && 'waitsFor' in result;
  if (!isWaiting) return result;
  if (observedMs(group, instantOf(group.wall, open.stepTime)) <= limitMs) return 'waiting';
  const host = node.host.state === 'answers' ? '' : ` ${hostProblem(node.name, node.host)}.`;
  return failed(`Timed out after ${limitMs / 1000} s waiting for ${result.waitsFor}${host}`);
}

type Ending = Pick<RolloutRecord, 'outcome' | 'message'>;

const failed = (message: string): Ending => ({ outcome: 'Failed', message });
const stopped = (message: string): Ending => ({ outcome: 'Stopped', message });

/** What ends a rollout at any step: a rollback, a change of primary that it did not ask for, or another request. */
function interruption(group: GroupFacts, open: Rollout): Ending | undefined {
  const { status, problem, wall } = group;
  const isDuring = (time: string): boolean => pastInstantOf(group, time) >= instantOf(wall, open.startTime);
  const attempt = status.failedAttempt;
  // Check for a rollback first: it changes `lastRequestedPrimary`, and would be mistaken for another request.
  if (attempt !== undefined && isDuring(attempt.time)) {
    const { to, back, message } = attempt;
    const wayBack = back === undefined ? '' : `\n${wayBackText(group, to, back)}`;
    return failed(`The switchover to ${to} was rolled back: ${message}${wayBack}`);
  }
  const other = [status.transition, status.lastTransition].find(
    (change) => change !== undefined && change.cause !== Reason.Rollout && isDuring(change.startTime),
  );
  if (other?.kind === 'Failover') return failed(`${other.from ?? 'The primary'} failed (${other.cause}).`);
  if (other !== undefined) return stopped(`Another change of primary intervened (${other.cause}).`);
  // With an outdated CRD the API server drops the rollout's record, which then would not survive a controller restart.
  const finding = problem?.reason === Reason.CrdTooOld ? problem : firstFinding(ongoingChecks, group);
  if (finding !== undefined) return stopped(finding.message);
  const neededNodes = [open, ...open.next].map(({ node }) => node);
  const removed = neededNodes.find((node) => !group.nodes.some(({ name }) => name === node));
  if (removed !== undefined) return stopped(`${removed} was removed from spec.nodes.`);
  const drained = group.drained.find(({ name }) => neededNodes.includes(name));
  return drained === undefined ? undefined : stopped(`${drained.name} was drained.`);
}
