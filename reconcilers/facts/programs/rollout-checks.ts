import type { Rollout } from '../../../crd/requests/rollout-request.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { CheckView } from '../observation.ts';
import { clockErrorMs } from './rehearsal.ts';

/** An answer that arrives this soon after the checks were started may have been requested before, in ms. */
const inFlightMs = 3_000;

/** due: the checks have to be started. pending: no result of that run is known yet. */
type RolloutChecks = 'due' | 'pending' | 'passed' | 'failed';

/**
 * The state of the checks in a rollout's Check step. An earlier result is about the previous code, so only a run that this
 * process started during the step counts. A new controller runs them again.
 */
export function rolloutChecks(
  { rehearsals, now }: Pick<GroupFacts, 'rehearsals' | 'now'>,
  { name, memory: { rehearsedAt } }: NodeFacts,
  { stepTime }: Pick<Rollout, 'stepTime'>,
): RolloutChecks {
  if (rehearsedAt === undefined || rehearsedAt < Date.parse(stepTime)) return 'due';
  const view = rehearsals[name];
  if (view === undefined || now - rehearsedAt < inFlightMs) return 'pending';
  if ('problem' in view || view.checks.some(({ state }) => state === 'missing')) return 'failed';
  if (view.checks.some(({ state }) => state === 'running')) return 'pending';
  const isFresh = ({ endedSeconds }: CheckView): boolean =>
    endedSeconds !== undefined && now - endedSeconds * 1000 > rehearsedAt - clockErrorMs;
  if (!view.checks.every(isFresh)) return 'due';
  return view.checks.every(({ state }) => state === 'passed') ? 'passed' : 'failed';
}
