import type { FailoverGroupSpec, UnitSpec } from '../../../crd/failover-group.ts';
import type { Rollout, RolloutRecord, RolloutStep } from '../../../crd/requests/rollout-request.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import { isTimer } from '../../../crd/spec/unit-spec.ts';
import type { Status } from '../../../crd/status.ts';
import { Reason } from '../../reasons.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { type CheckView, type UnitView, unitsOn } from '../observation.ts';
import { instantOf } from '../time/wall-clock.ts';
import { clockErrorMs } from './rehearsal.ts';

/** Returns the rollout (a deployment of new program code) in progress, if it is at this step on this node. */
export function rolloutAt(
  { rollouts }: Status,
  step: RolloutStep['step'],
  node: string,
): Rollout | undefined {
  const open = rollouts?.open;
  return open?.step === step && open.node === node ? open : undefined;
}

/** The group's units without the virtual IP, and without timers, whose jobs load the current code for each run. */
export const programsOf = <Unit extends Pick<UnitSpec, 'name'>>({
  units,
}: {
  readonly units: readonly Unit[];
}): Unit[] => units.filter(({ name }) => !isAddressUnit(name) && !isTimer(name));

export const warmUnitsOf = ({ units }: FailoverGroupSpec): UnitSpec[] =>
  units.filter(({ standby }) => standby === 'Warm');

/** Returns the names of the programs on the node that fail `isWanted`: all of them while its host is unreachable. */
export function programsExcept(
  { spec }: GroupFacts,
  { host }: NodeFacts,
  isWanted: (unit: UnitView) => boolean,
): string[] {
  return programsOf(spec)
    .map(({ name }) => name)
    .filter((name) => !unitsOn(host).some((unit) => unit.name === name && isWanted(unit)));
}

/** True if a warm (preloaded) program has finished loading, and waits for permission to work. */
export const isLoaded = ({ state, gate }: UnitView): boolean => state === 'running' && gate === 'waiting';

/**
 * Whether the node's programs may be broken by a rollout that did not complete. That holds for the node at
 * which it ended, and for every node if a rollout made the last change of primary. A later change of primary
 * clears the suspicion.
 */
export function hasAbortedRollout({ status, wall }: GroupFacts, node: string): boolean {
  const { rollouts, lastTransition } = status;
  const last = rollouts?.last;
  if (last === undefined || last.outcome === 'Completed') return false;
  if (last.node !== node && lastTransition?.cause !== Reason.Rollout) return false;
  return instantOf(wall, lastTransition?.startTime ?? last.startTime) <= instantOf(wall, last.completionTime);
}

/** True for a rollout that was complete after one switchover, so that the node it left may have the previous code. */
export const hasStayed = ({ outcome, steps }: Pick<RolloutRecord, 'outcome' | 'steps'>): boolean =>
  outcome === 'Completed' && steps.filter(({ step }) => step === 'Switchover').length === 1;

/** True if the primary is where such a rollout has left it. */
export const isLeftByRollout = ({ rollouts, lastTransition }: Status): boolean =>
  rollouts?.last !== undefined && hasStayed(rollouts.last) && lastTransition?.cause === Reason.Rollout;

/** A host's report that arrives this soon after the checks were started may have been requested before their start. */
const inFlightMs = 3_000;

/** due: the checks have to be started. pending: no result of that run is known yet. */
type RolloutChecks = 'due' | 'pending' | 'passed' | 'failed';

/**
 * The state of the checks in a rollout's Check step. An earlier result is about the previous code, so only a
 * run that this process started during the step counts. A new controller runs them again.
 */
export function rolloutChecks(
  { rehearsals, now, wall }: Pick<GroupFacts, 'rehearsals' | 'now' | 'wall'>,
  { name, memory: { rehearsedAt } }: NodeFacts,
  { stepTime }: Pick<Rollout, 'stepTime'>,
): RolloutChecks {
  if (rehearsedAt === undefined || rehearsedAt < instantOf(wall, stepTime)) return 'due';
  const view = rehearsals[name];
  if (view === undefined || now - rehearsedAt < inFlightMs) return 'pending';
  if ('problem' in view || view.checks.some(({ state }) => state === 'missing')) return 'failed';
  if (view.checks.some(({ state }) => state === 'running')) return 'pending';
  const isFresh = ({ endedSeconds }: CheckView): boolean =>
    endedSeconds !== undefined && now - endedSeconds * 1000 > rehearsedAt - clockErrorMs;
  if (!view.checks.every(isFresh)) return 'due';
  return view.checks.every(({ state }) => state === 'passed') ? 'passed' : 'failed';
}
