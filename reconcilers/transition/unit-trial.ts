import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { UnitView } from '../facts/observation.ts';
import { isBehindGate } from '../facts/programs/gate.ts';
import { unitsToRun } from '../facts/programs/held-units.ts';
import { unitLog } from '../facts/programs/unit-log.ts';
import { provedAt } from '../facts/programs/unit-run.ts';
import { mayRun } from '../fencing/units-set-up.ts';
import { Reason } from '../reasons.ts';
import type { Cause } from './failed-attempt.ts';

/** A unit that we had to start more often than this in a short time counts as failed, even if it ends without an error. */
const toleratedStarts = 2;

type Wanted = Pick<GroupFacts, 'spec' | 'status' | 'held'>;

/** The programs that the open change moves because they could not run. Going back for them would only stop the others again. */
function alreadyFailing({ status: { transition, hungUnits = [] } }: Wanted): string[] {
  if (transition?.cause !== Reason.ProgramFailed) return [];
  return hungUnits
    .filter(
      ({ moved, lastStep = '' }) =>
        moved === true && Date.parse(lastStep) >= Date.parse(transition.startTime),
    )
    .map(({ name }) => name);
}

/** The group's units that a host can keep running, without those that an operator keeps stopped or that were failing already. */
function runnable(group: Wanted, units: readonly UnitView[]): UnitView[] {
  const wanted = new Set(unitsToRun(group));
  for (const name of alreadyFailing(group)) wanted.delete(name);
  return units.filter(
    ({ name, state, runsOnce }) => wanted.has(name) && state !== 'unknownUnit' && runsOnce !== true,
  );
}

/**
 * Whether a planned change still has to wait until it is clear that the programs stay up on the new primary's node. Nothing
 * is known about them while the host does not answer.
 */
export function isOnTrial({ host, memory }: NodeFacts, group: Wanted & Pick<GroupFacts, 'now'>): boolean {
  if (group.spec.units.every(({ name }) => isAddressUnit(name)) || host.state === 'none') return false;
  if (host.state !== 'answers') return true;
  const { trialSeconds } = group.spec.switchover;
  return runnable(group, host.units).some((unit) => {
    // The clients' address is there at once, and one that ends shows in `failedTrial`.
    if (isAddressUnit(unit.name)) return false;
    const run = memory.unitRuns?.[unit.name];
    return unit.state !== 'running' || run === undefined || group.now < provedAt(run, unit, trialSeconds);
  });
}

/** Whether a refused start concerns only programs that were failing already, because all the others run. */
export function isRefusalExpected({ host }: NodeFacts, group: Wanted): boolean {
  if (host.state !== 'answers' || alreadyFailing(group).length === 0) return false;
  return runnable(group, host.units).every((unit) => mayRun(unit) && !isBehindGate(unit));
}

/** A unit that ended by itself after a planned change had started it on `node`, and what to do about it. */
export function failedTrial(node: NodeFacts, group: Wanted): Cause | undefined {
  const { host, memory } = node;
  if (host.state !== 'answers') return undefined;
  const { unitRuns, unitStarts } = memory;
  const isRestarted = (unitStarts?.count ?? 0) > toleratedStarts;
  const ended = runnable(group, host.units)
    .filter((unit) => !isBehindGate(unit))
    .find(({ name, state }) => (unitRuns?.[name]?.crashes ?? 0) > 0 || (state === 'stopped' && isRestarted));
  // safeguard: unit-trial
  if (ended === undefined) return undefined;
  const advice = say`${ended.name} did not stay up on ${node.name}. ${unitLog(node, ended.name)}`;
  // The supervisor forgets the result when it restarts the program.
  const isKnown = ended.result !== 'success' || ended.state === 'stopped';
  return { reason: Reason.UnitsNotRunning, ...advice, ...(isKnown && { unitResult: ended.result }) };
}
