import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import type { Status, Transition } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import { isVacated } from '../facts/drained-nodes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isBehindGate, type UnitView, unitsOn } from '../facts/observation.ts';
import { unitsToRun } from '../facts/programs/held-units.ts';
import { resultOfExit } from '../facts/programs/unit-exit.ts';
import { retriedWithinMs, unitLog } from '../facts/programs/unit-failures.ts';
import { isCrashLoop, isResting, provedAt, type UnitRun } from '../facts/programs/unit-run.ts';
import { isRepairOn } from '../facts/repairs.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { mayRun } from '../fencing/units-set-up.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from './change.ts';
import { type Cause, isPermanent, withFailedAttempt } from './failed-attempt.ts';
import { switchoverCause } from './switchover-causes.ts';

const maxUnknownOutcomes = 3;

/**
 * Replaces a switchover or failback that cannot finish with `status.failedAttempt`. Before the roles are swapped it is
 * rolled back, that is, abandoned. Afterwards it is reverted: `back` requests a switchover (PutBack) to the old
 * primary. An `'asked'` attempt is retried only when an operator asks again, and a `'later'` one after a backoff.
 */
export function withoutFailedChange(group: GroupFacts): Status {
  const { status } = group;
  const open = status.transition;
  if (open === undefined) return status;
  const failure = whyRollBack(group, open);
  if (failure !== undefined)
    return withFailedAttempt(group, failure, isPermanent(failure.reason) ? 'asked' : 'later');
  const revertCause = whyRevert(group, open);
  if (revertCause === undefined || open.from === undefined) return status;
  const reverted = withFailedAttempt(group, revertCause, 'asked');
  if (reverted.failedAttempt === undefined) return status;
  return {
    ...reverted,
    currentPrimary: open.to,
    failedAttempt: { ...reverted.failedAttempt, back: open.from },
  };
}

/** Returns why to roll back while the old primary is still primary: an action was refused, or outcomes stay unknown. */
function whyRollBack(group: GroupFacts, open: Transition): Cause | undefined {
  const { progress } = group;
  if (open.from === undefined || !isPlanned(open)) return undefined;
  if (nodeOf(group, open.from).primary === undefined || nodeOf(group, open.to).primary !== undefined)
    return undefined;
  if (progress?.refusal !== undefined) return progress.refusal;
  if ((progress?.unknowns ?? 0) < maxUnknownOutcomes) return undefined;
  return {
    reason: Reason.OutcomeUnknown,
    message: `A step was tried ${maxUnknownOutcomes} times, and its outcome stayed unknown: ${progress?.doubt}`,
  };
}

/**
 * Whether the old primary has refused writes or cannot save. A switchover away from it has no trial: its
 * revert could begin only when that fault is fixed, which may be days later.
 */
export const hasNoWayBack = (group: GroupFacts, { from, cause }: Transition): boolean =>
  cause === Reason.PrimaryRefusesWrites ||
  (from !== undefined && nodeOf(group, from).data?.diskFailing === true);

/** Whether a failed trial would move the primary back now. */
export function canRevert(group: GroupFacts, open: Transition): boolean {
  const { from, to, cause } = open;
  if (from === undefined || !isPlanned(open) || cause === Reason.PutBack) return false;
  const primary = nodeOf(group, to);
  const old = nodeOf(group, from);
  if (primary.primary === undefined || primary.isLeaving || old.inSyncWith !== to) return false;
  // The programs would not even start on an old primary that is shutting down or drained.
  return !old.isLeaving && !isVacated(group, old) && !hasNoWayBack(group, open);
}

/** Returns why to switch back: writes or programs fail on the new primary, and the old one can take over. */
function whyRevert(group: GroupFacts, open: Transition): Cause | undefined {
  if (open.from === undefined || !canRevert(group, open)) return undefined;
  const primary = nodeOf(group, open.to);
  const old = nodeOf(group, open.from);
  const refusal = isRefusalExpected(primary, group) ? undefined : group.progress?.unitsRefusal;
  return refusedWrites(group, primary, old) ?? refusal ?? failedTrial(primary, group);
}

/** A refusal of writes fails the trial once it has lasted this long (ms), and so counts as downtime. */
const maxRefusalMs = 2_000;

/** For how long (ms) a primary has refused writes because of its disk or maxmemory. undefined: it does not. */
const refusingMs = ({ writeBlock: block }: NodeFacts['memory'], now: number): number | undefined =>
  block?.cause === 'disk' || block?.cause === 'memory' ? now - block.since : undefined;

/** Returns the cause for a revert if the new primary refuses writes that the old one would accept. */
function refusedWrites({ spec, now }: GroupFacts, primary: NodeFacts, old: NodeFacts): Cause | undefined {
  if ((refusingMs(primary.memory, now) ?? 0) < maxRefusalMs || !isRepairOn(spec, 'refusedWrites'))
    return undefined;
  if (old.data === undefined || old.isNeverPromoted) return undefined;
  const reason = Reason.PrimaryRefusesWrites;
  if (primary.memory.writeBlock?.cause === 'disk')
    return { reason, message: `${primary.name} refused all writes, because it could not save its data.` };
  const limitOf = ({ data }: NodeFacts): number => data?.maxMemoryBytes ?? Number.POSITIVE_INFINITY;
  if (limitOf(old) <= Math.max(limitOf(primary), old.data.usedMemoryBytes)) return undefined;
  return { reason, message: `${primary.name} refused writes, because it had reached its maxmemory.` };
}

type TrialFacts = Pick<GroupFacts, 'spec' | 'status' | 'held' | 'nodes' | 'now' | 'wall'>;

/** Lists the programs that were failing on the old primary too. A revert for them would only stop the others again. */
export function alreadyFailing({
  status: { transition, hungUnits = [] },
  nodes,
  spec,
  wall,
}: TrialFacts): string[] {
  if (transition === undefined || switchoverCause(transition.cause).triesAllPrograms) return [];
  const startedAt = instantOf(wall, transition.startTime);
  const failures = nodes.find(({ name }) => name === transition.from)?.memory.unitFailures;
  // A program whose failure caused this switchover has an entry in `status.hungUnits`, dated at or after its start.
  const isReasonToMove = (unit: string): boolean =>
    transition.cause === Reason.ProgramFailed &&
    hungUnits.some(
      ({ name, moved, lastStep = '' }) =>
        name === unit && moved === true && instantOf(wall, lastStep) >= startedAt,
    );
  return spec.units
    .map(({ name }) => name)
    .filter((name) => isReasonToMove(name) || (failures?.[name]?.at ?? 0) > startedAt - retriedWithinMs);
}

/**
 * Returns the units that must stay up: not those that are missing, run once, are under `hold` or were failing already.
 */
function unitsOnTrial(group: TrialFacts, units: readonly UnitView[]): UnitView[] {
  const wanted = new Set(unitsToRun(group));
  for (const name of alreadyFailing(group)) wanted.delete(name);
  return units.filter(
    ({ name, state, runsOnce }) => wanted.has(name) && state !== 'unknownUnit' && runsOnce !== true,
  );
}

/** True while a switchover waits to see whether the programs stay up on the new primary (`switchover.trialSeconds`). */
export function isOnTrial({ host, memory, isLeaving }: NodeFacts, group: TrialFacts): boolean {
  // A shutdown stops the programs and refuses their start, which says nothing about them.
  if (isLeaving) return false;
  if (group.spec.units.every(({ name }) => isAddressUnit(name)) || host.state === 'none') return false;
  // A lasting refusal that caused no revert ends the trial, so that another standby may take over.
  const refusedMs = refusingMs(memory, group.now);
  if (refusedMs !== undefined) return refusedMs < maxRefusalMs;
  // Nothing is known about the programs while the host is unreachable.
  if (host.state !== 'answers') return true;
  const { trialSeconds } = group.spec.switchover;
  return unitsOnTrial(group, host.units).some((unit) => {
    // The virtual IP is up at once, and `failedTrial` detects an exit of its unit.
    if (isAddressUnit(unit.name)) return false;
    const run = memory.unitRuns?.[unit.name];
    const isUp = unit.state === 'running' || isResting(memory, unit.name);
    return !isUp || run === undefined || group.now < provedAt(run, unit, trialSeconds);
  });
}

/** When (ms) the trial ends, if the programs on the new primary stay up. 0 if none has to. */
export const trialEnd = ({ host, memory }: NodeFacts, group: TrialFacts): number =>
  unitsOnTrial(group, unitsOn(host)).reduce((end, unit) => {
    const run = isAddressUnit(unit.name) ? undefined : memory.unitRuns?.[unit.name];
    return run === undefined ? end : Math.max(end, provedAt(run, unit, group.spec.switchover.trialSeconds));
  }, 0);

/** Whether a refused start concerns only programs that were failing already, because all the others run. */
function isRefusalExpected({ host }: NodeFacts, group: TrialFacts): boolean {
  if (host.state !== 'answers' || alreadyFailing(group).length === 0) return false;
  return unitsOnTrial(group, host.units).every((unit) => mayRun(unit) && !isBehindGate(unit));
}

/**
 * Returns the cause for a revert if a unit crashed, or kept exiting at once, after the switchover started it on `node`.
 */
function failedTrial(node: NodeFacts, group: TrialFacts): Cause | undefined {
  const { host, memory } = node;
  const startedAt = instantOf(group.wall, group.status.transition?.startTime ?? '');
  // Until its start, a unit still shows the crash of an earlier attempt.
  const hasFailed = (run: UnitRun | undefined): boolean =>
    run !== undefined && (run.crashes > 0 || isCrashLoop(run)) && (run.failedAt ?? startedAt) >= startedAt;
  const crashed = unitsOnTrial(group, unitsOn(host))
    .filter((unit) => !isBehindGate(unit))
    .find(({ name }) => hasFailed(memory.unitRuns?.[name]));
  // safeguard: unit-trial
  if (crashed === undefined) return undefined;
  const advice = say`${crashed.name} did not stay up on ${node.name}. ${unitLog(node, crashed.name)}`;
  const unitResult = resultOfExit(crashed);
  const isResultKnown = unitResult !== 'success' || crashed.state === 'stopped';
  return { reason: Reason.UnitsNotRunning, ...advice, ...(isResultKnown && { unitResult }) };
}
