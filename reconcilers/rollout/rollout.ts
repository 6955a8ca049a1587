import type { Rollout, Rollouts } from '../../crd/requests/rollout-request.ts';
import type { Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import { withOutcome } from '../facts/schedule-in-force.ts';
import { formatSeconds } from '../report/quantities.ts';
import { withAnswer } from '../requests/accept.ts';
import { type Ending, interruption } from './interruption.ts';
import { plannedSteps, whyNoRollout } from './open-rollout.ts';
import { judgeStep } from './rollout-steps.ts';

/**
 * The status with the progress of the open rollout, and the answer to a new request.
 *
 * A rollout restarts warm programs where they wait, and moves the primary to them. Its steps are recorded when it begins
 * (open-rollout.ts), and each pass judges the current one (rollout-steps.ts). It has no action of its own: the step makes
 * plan/programs stop waiting programs or run checks, or requests a switchover (primary/request.ts). Only that
 * switchover opens a gate, after the usual proofs. When a rollout ends early, the primary stays where it is.
 */
export function withRollout(group: GroupFacts): Status {
  const { status } = group;
  const known = status.rollouts;
  const current = known?.open === undefined ? known : advanced(group, { ...known, open: known.open });
  const asked = group.overrides.rollout;
  const begin = (request: string) => whyNoRollout(group) ?? opened(group, request);
  const answered = withAnswer(group, { kind: 'rollout', asked, known: current, begin });
  return withOutcome(status, 'rollouts', answered);
}

function opened(group: GroupFacts, request: string): Rollout | undefined {
  const [first, ...next] = plannedSteps(group);
  const startTime = isoTime(group.now);
  return first && { request, startTime, steps: [], ...first, stepTime: startTime, next };
}

type WithOpen = Rollouts & { readonly open: Rollout };

function advanced(group: GroupFacts, rollouts: WithOpen): Rollouts {
  const { open } = rollouts;
  const { now } = group;
  const result = interruption(group, open) ?? judgeStep(group, open);
  if (result === 'waiting') return rollouts;
  if (result !== 'done') return ended(rollouts, result, now);
  const steps = [
    ...open.steps,
    { step: open.step, node: open.node, seconds: secondsSince(open.stepTime, now) },
  ];
  const [following, ...next] = open.next;
  if (following !== undefined)
    return { ...rollouts, open: { ...open, steps, ...following, stepTime: isoTime(now), next } };
  const message = `The programs were restarted in ${formatSeconds(secondsSince(open.startTime, now))}, and ${open.node} is primary again.`;
  return ended({ ...rollouts, open: { ...open, steps } }, { outcome: 'Completed', message }, now);
}

const secondsSince = (time: string, now: number): number =>
  Math.round(Math.max(0, now - Date.parse(time))) / 1000;

function ended({ open, ...rollouts }: WithOpen, ending: Ending, now: number): Rollouts {
  const { request, startTime, steps, step, node } = open;
  return {
    ...rollouts,
    last: { request, startTime, steps, step, node, completionTime: isoTime(now), ...ending },
  };
}
