import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { UnitView } from '../facts/observation.ts';
import { isBehindGate } from '../facts/programs/gate.ts';
import { unitsToRun } from '../facts/programs/held-units.ts';
import { unitLog } from '../facts/programs/unit-log.ts';
import { provedAt } from '../facts/programs/unit-run.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** A unit that we had to start more often than this in a short time counts as failed, even if it ends without an error. */
const toleratedStarts = 2;

type Wanted = Pick<GroupFacts, 'spec' | 'held'>;

/** The group's units that a host can keep running, without those that an operator keeps stopped. */
function runnable(group: Wanted, units: readonly UnitView[]): UnitView[] {
  const wanted = new Set(unitsToRun(group));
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

/** A unit that ended by itself after a planned change had started it on `node`, and what to do about it. */
export function failedTrial(node: NodeFacts, group: Wanted): Finding | undefined {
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
  return { reason: Reason.UnitsNotRunning, ...advice };
}
