/** Keeps the group's programs (systemd units) running only on the primary's node, and reports when that fails. */

import { forCount } from '../../../crd/plural.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { Effect, EffectOf } from '../../action.ts';
import { backoffLeftMs } from '../../backoff.ts';
import { firstAmong } from '../../checklist.ts';
import { say } from '../../facts/advice.ts';
import { lastingError, unitsOfFailed } from '../../facts/causes/failed-commands.ts';
import { howToUndrain, isVacated } from '../../facts/drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import {
  isBehindGate,
  isStopInDoubt,
  isUnitDown,
  type UnitView,
  unitsOn,
  withoutLeftovers,
} from '../../facts/observation.ts';
import { confirmOff } from '../../facts/operator-command.ts';
import { isHeld, unitsToRun } from '../../facts/programs/held-units.ts';
import { runsAgain, standingOf, unitLog } from '../../facts/programs/unit-failures.ts';
import { hasLooped, isResting } from '../../facts/programs/unit-run.ts';
import { stampSecond } from '../../facts/time/wall-clock.ts';
import { hostProblem } from '../../facts/why-unusable.ts';
import { asSentence, paragraph, worded } from '../../facts/wording.ts';
import { unitsEndedInMs } from '../../fencing/lease.ts';
import { proofsElsewhere } from '../../fencing/proofs.ts';
import { whyStopInDoubt, whyUncontained, withoutStopsInDoubt } from '../../fencing/uncontained-units.ts';
import { removedUnitFinding, waitingSuccessors } from '../../fencing/unit-removal.ts';
import { unitsOutOfReach } from '../../fencing/units-set-up.ts';
import { whyNotRunUnits } from '../../primary/candidate.ts';
import { type Finding, Reason } from '../../reasons.ts';
import { isOrAre, stillStopping } from './unit-stop.ts';

export function stopElsewhere({ nodes, now, wall }: GroupFacts, keep: NodeFacts): EffectOf<'stopUnits'>[] {
  return othersThan(nodes, keep).flatMap((node) => {
    const units = node.activeUnits ?? [];
    const needsNoStop = units.length === 0 || stillStopping(node, { now, wall }) !== undefined;
    return needsNoStop ? [] : [{ kind: 'stopUnits' as const, node: node.name, units }];
  });
}

/** The stops that a start on `keep` waits for. One that is in doubt would fail, and keep the other programs down. */
export const stopsBeforeStart = (group: GroupFacts, keep: NodeFacts): EffectOf<'stopUnits'>[] =>
  stopElsewhere({ ...group, nodes: group.nodes.map(withoutStopsInDoubt) }, keep);

/** Repeats the stops that are in doubt, on any node: a container on another machine ends only through its engine. */
export const repeatedStops = ({ nodes }: GroupFacts): EffectOf<'stopUnits'>[] =>
  nodes.flatMap(({ name, stopsInDoubt: units }) =>
    units.length === 0 ? [] : [{ kind: 'stopUnits' as const, node: name, units }],
  );

/**
 * Stops units that run on several nodes at once, so that each runs only once. Done even while the primary is undecided.
 */
export function stopDuplicates(nodes: readonly NodeFacts[], keep: string): Effect[] {
  const runningUnits = new Set(nodes.find(({ name }) => name === keep)?.activeUnits ?? []);
  return othersThan(nodes, { name: keep }).flatMap(({ name, activeUnits = [] }) => {
    const units = activeUnits.filter((unit) => runningUnits.has(unit));
    for (const unit of activeUnits) runningUnits.add(unit);
    return units.length === 0 ? [] : [{ kind: 'stopUnits' as const, node: name, units }];
  });
}

/**
 * Returns the units that could work on `node`, but are down or are loaded and wait for the go-ahead (behind
 * their gate).
 */
function idleUnits(group: GroupFacts, node: NodeFacts): string[] {
  const outOfReach = [...unitsOutOfReach(group, node), ...waitingSuccessors(group)];
  return unitsToRun(group)
    .filter((name) => !outOfReach.includes(name))
    .filter((name) => {
      const unitView = unitsOn(node.host).find((unit) => unit.name === name);
      if (unitView === undefined || unitView.runsOnce === true || isStopInDoubt(unitView)) return false;
      if (unitView.onlyJobRuns === true) return true;
      return isUnitDown(withoutLeftovers(unitView)) || isBehindGate(unitView);
    });
}

export interface UnitStart {
  readonly actions: readonly Effect[];
  /** Why some unit does not start, even if others do. */
  readonly blocked?: Finding;
}

/** Plans to start the idle units on `node`, the primary's. Returns `blocked` if a unit has to wait. */
export function startUnitsOn(
  group: GroupFacts,
  node: NodeFacts,
  stops: readonly EffectOf<'stopUnits'>[],
): UnitStart {
  // A node under maintenance (`isVacated`) starts only the unit of the virtual IP.
  const units = idleUnits(group, node).filter((unit) => isAddressUnit(unit) || !isVacated(group, node));
  const refusal = whyNotRunUnits(group, node) ?? whyUncontained(group, node) ?? removedUnitFinding(group);
  const blocked = refusal === undefined ? {} : { blocked: refusal };
  // systemd starts nothing on a host that is shutting down.
  if (units.length === 0 || node.isLeaving) return { actions: [], ...blocked };
  const stopping = stops.map((stop) => stop.node);
  // A unit must never run twice, so every other node must be proved stopped or fenced first (fencing/proofs.ts).
  const { proofs, unproved } = proofsElsewhere(group, node, stopping);
  const stopWait = firstAmong(unproved, (other) => stillStopping(other, group));
  if (stopWait !== undefined) return { actions: [], blocked: stopWait };
  if (unproved.length > 0) return { actions: [], blocked: missingProofFinding(group, unproved) };
  const starts = node.memory.unitStarts;
  const retryInMs = backoffLeftMs(starts, group.now);
  // Back off after a start that did not last. A resting unit is only between two normal runs, and need not wait.
  const delayed = retryInMs > 0 ? units.filter((unit) => !isResting(node.memory, unit)) : [];
  const due = units.filter((unit) => !delayed.includes(unit));
  const actions = inBatches(group, due).flatMap((batch): Effect[] => {
    // safeguard: no-needless-stop
    return [{ kind: 'startUnits', node: node.name, units: batch, proofs }];
  });
  if (delayed.length === 0) return { actions, ...blocked };
  const failing = unitsToRun(group).filter((unit) => standingOf(node, unit, group.now) === 'failing');
  const loop = starts?.refusal === undefined ? crashLoop(group, failing, node) : undefined;
  return { actions, blocked: { ...(loop ?? failedStart(node, delayed, starts?.refusal)), retryInMs } };
}

/**
 * Puts programs whose failure caused a switchover in a last batch: a host may refuse a whole batch because of one unit.
 */
function inBatches({ status: { hungUnits = [] } }: GroupFacts, units: readonly string[]): string[][] {
  const isSuspect = (unit: string): boolean => hungUnits.some(({ name, moved }) => name === unit && moved);
  return [units.filter((unit) => !isSuspect(unit)), units.filter(isSuspect)].filter(
    (batch) => batch.length > 0,
  );
}

function missingProofFinding(group: GroupFacts, unproved: readonly NodeFacts[]): Finding {
  const waits = unproved.map((node) => unitsEndedInMs(node, group.now) ?? Number.POSITIVE_INFINITY);
  const retryInMs = Math.max(...waits);
  const names = unproved.map(({ name }) => name);
  const hasAddress = group.spec.units.some(({ name }) => isAddressUnit(name));
  const who = hasAddress ? "The clients' address and the programs" : 'Programs';
  const fact = `${who} are waiting because they may still be running on ${names.join(', ')}.`;
  const [first = '', ...others] = names.map(
    (name) => say`make sure that ${name} is off, and run: ${confirmOff(group, name)}`,
  );
  const more = paragraph(...others.map((line) => say`Also ${line}`));
  if (Number.isFinite(retryInMs)) {
    const why = `The lease there stops them by ${stampSecond(group.wall, group.now + retryInMs)} at the latest.`;
    return worded({
      reason: Reason.WaitingForLease,
      fact,
      why,
      step: say`To start them sooner, ${first}`,
      more,
      retryInMs,
    });
  }
  const step = say`Bring ${forCount(names.length, 'that host', 'those hosts')} back. Or ${first}`;
  return worded({ reason: Reason.UnitsNotProvedStopped, fact, step, more });
}

function failedStart(node: NodeFacts, units: readonly string[], refusal: string | undefined): Finding {
  const [reason, retry] = [Reason.UnitsNotRunning, 'The controller tries again, less and less often.'];
  const names = units.join(', ');
  if (refusal !== undefined)
    return worded({
      reason,
      fact: `${names} could not be started on ${node.name}.`,
      why: `The reason: ${asSentence(refusal)}`,
      more: retry,
    });
  const fact = `${names} ended soon after its start on ${node.name}.`;
  return worded({ reason, fact, why: retry, step: unitLog(node, units[0] ?? '') });
}

function oneshotFinding(node: string, unit: string): Finding {
  return worded({
    reason: Reason.UnitRunsOnce,
    fact: `${unit} has Type=oneshot on ${node}.`,
    why: 'It runs once and ends, so Understudy does not start it.',
    step: 'List a timer that starts it in spec.units instead, or, if its program keeps running, set Type=simple in the unit.',
  });
}

function crashLoop(group: GroupFacts, units: readonly string[], node: NodeFacts): Finding | undefined {
  const looping = units.filter(
    (name) => hasLooped(node.memory.unitRuns?.[name]) && standingOf(node, name, group.now) !== 'fine',
  );
  const [first] = looping;
  if (first === undefined) return undefined;
  const names = looping.filter((name) => standingOf(node, name, group.now) === 'failing');
  if (names.length === 0)
    return worded({
      reason: Reason.UnitsNotRunning,
      ...runsAgain(group, node, first),
      step: unitLog(node, first),
    });
  return worded({
    reason: Reason.UnitsNotRunning,
    fact: `${names.join(', ')} on ${node.name} ${forCount(names.length, 'keeps', 'keep')} ending soon after each start.`,
    step: unitLog(node, names[0] ?? ''),
  });
}

const endedByWatchdog = (node: NodeFacts, unit: string): Finding =>
  worded({
    reason: Reason.ProgramHung,
    fact: `${unit} hung on ${node.name}: it did not answer systemd's watchdog, which ended it.`,
    why: 'It is started again.',
    step: unitLog(node, unit),
  });

export function unitFault(
  group: GroupFacts,
  node: NodeFacts,
  { name, runsOnce, result }: UnitView,
): Finding | undefined {
  const loop = crashLoop(group, [name], node);
  if (isResting(node.memory, name)) return loop;
  if (runsOnce === true) return oneshotFinding(node.name, name);
  return loop ?? (result === 'watchdog' ? endedByWatchdog(node, name) : undefined);
}

/** Reports why the units do not all run on the primary's `node` and only there. Returns undefined if they do. */
export function unitsFinding(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, host } = node;

  // The target of a switchover starts the virtual IP's unit early, but takes the IP only once it is primary.
  // A program may have moved there between the probe of Redis and that of its host.
  const isExpected = (other: string, unit: string): boolean =>
    group.status.transition?.to === other &&
    (isAddressUnit(unit) || node.activeUnits?.includes(unit) === false);
  const others = othersThan(group.nodes, node).map(withoutStopsInDoubt);
  const misplaced = others.filter(({ name: other, activeUnits = [] }) =>
    activeUnits.some((unit) => !isExpected(other, unit)),
  );
  if (misplaced.length > 0) return misplacedFinding(group, node, misplaced);
  if (host.state !== 'answers')
    return {
      reason: Reason.UnitsNotRunning,
      message: `${hostProblem(name, host)}, so it is not known whether its units run.`,
    };
  const units = host.units.filter((unit) => !isHeld(group, unit.name) && !isResting(node.memory, unit.name));
  const unstopped =
    whyUncontained(group, node) ??
    firstAmong(group.nodes, (one) => whyStopInDoubt(group, one)) ??
    removedUnitFinding(group);
  if (unstopped !== undefined) return unstopped;
  const oneshot = units.find(({ runsOnce }) => runsOnce === true);
  if (oneshot !== undefined) return oneshotFinding(name, oneshot.name);
  const unsteady = crashLoop(group, unitsToRun(group), node) ?? stillStopping(node, group);
  if (unsteady !== undefined) return unsteady;
  const stuck = units.find(({ result }) => result === 'watchdog');
  if (stuck !== undefined) return endedByWatchdog(node, stuck.name);
  const waiting = units.filter((unit) => unit.state === 'starting' || unit.state === 'stopping');
  if (waiting.length > 0)
    return {
      reason: Reason.UnitsStarting,
      message: `${waiting.map((unit) => unit.name).join(', ')} on ${name} ${isOrAre(waiting)} starting or stopping.`,
    };
  const idle = idleUnits(group, node).filter((unit) => !isResting(node.memory, unit));
  if (idle.length === 0) return undefined;
  const startError = lastingError(node, 'startUnits', group.now);
  const tried = unitsOfFailed(node, 'startUnits', idle);
  if (startError !== undefined && tried.length > 0) return failedStart(node, tried, startError);
  if (isVacated(group, node)) return vacatedFinding(group, name);
  return worded({
    reason: Reason.UnitsNotRunning,
    fact: `${idle.join(', ')} ${isOrAre(idle)} not running on ${name}.`,
    why: node.isLeaving ? 'That node is shutting down, or its Redis is about to stop.' : undefined,
  });
}

type UnitFilter = (unit: string) => boolean;

const filterNodeUnits = (node: NodeFacts, isWanted: UnitFilter): NodeFacts => {
  const { host, activeUnits } = node;
  return {
    ...node,
    activeUnits: activeUnits?.filter(isWanted),
    stopsInDoubt: node.stopsInDoubt.filter(isWanted),
    uncontainedUnits: node.uncontainedUnits.filter(isWanted),
    host:
      host.state === 'answers' ? { ...host, units: host.units.filter(({ name }) => isWanted(name)) } : host,
  };
};

const filterGroupUnits = (group: GroupFacts, isWanted: UnitFilter): GroupFacts => ({
  ...group,
  spec: { ...group.spec, units: group.spec.units.filter(({ name }) => isWanted(name)) },
  nodes: group.nodes.map((node) => filterNodeUnits(node, isWanted)),
});

/** Returns the facts as they will be once the units on node `name` have stopped. */
export const withoutActive = (group: GroupFacts, name: string): GroupFacts => ({
  ...group,
  nodes: group.nodes.map((node) => (node.name === name ? withStoppedUnits(node) : node)),
});

const withStoppedUnits = (node: NodeFacts): NodeFacts => {
  const { host } = node;
  if (host.state !== 'answers') return node;
  const units = host.units.map((unit) => ({ ...unit, state: 'stopped' as const }));
  return { ...node, activeUnits: [], stopsInDoubt: [], host: { ...host, units } };
};

/**
 * Splits the facts between the virtual IP's unit, if any, and the programs, so the IP need not wait for them to stop.
 */
export function addressAndPrograms(
  group: GroupFacts,
): readonly [address: GroupFacts | undefined, programs: GroupFacts] {
  if (!group.spec.units.some(({ name }) => isAddressUnit(name))) return [undefined, group];
  return [filterGroupUnits(group, isAddressUnit), filterGroupUnits(group, (unit) => !isAddressUnit(unit))];
}

function misplacedFinding(
  { whyIdle, now }: GroupFacts,
  primary: NodeFacts,
  nodes: readonly NodeFacts[],
): Finding {
  const stopError = nodes.map((node) => lastingError(node, 'stopUnits', now)).find(Boolean);
  const stopping =
    stopError === undefined ? 'They are being stopped.' : `Their stop keeps failing: ${stopError}`;
  return worded({
    reason: Reason.UnitsMisplaced,
    fact: `Units run on ${nodes.map(({ name }) => name).join(', ')}, though ${primary.name} is the primary.`,
    why: whyIdle === undefined ? stopping : `Nobody stops them: ${whyIdle}.`,
  });
}

const vacatedFinding = (group: GroupFacts, name: string): Finding =>
  worded({
    reason: Reason.UnitsNotRunning,
    fact: `The programs are down, because ${name} is drained.`,
    why: 'It is primary only until another node has copied its data. The programs then start there.',
    more: say`If that fails and the work on ${name} is done, only its drain keeps them down. ${howToUndrain(group, name)}`,
  });
