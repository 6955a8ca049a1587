/** Decides what to do about a program that hangs or keeps failing: restart it, switch over, or only report it. */

import type { HeartbeatSpec } from '../../crd/failover-group.ts';
import type { HungUnit } from '../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { type HeartbeatMemory, isUnreadable, sharedSource, sourceHash } from '../facts/programs/heartbeat.ts';
import { isHeld } from '../facts/programs/held-units.ts';
import { hasAbortedRollout, programsOf } from '../facts/programs/rolling-out.ts';
import { processSince } from '../facts/programs/unit-exit.ts';
import { failingPrograms, hasFailedLately } from '../facts/programs/unit-failures.ts';
import { hasQuickExit, type UnitFailure } from '../facts/programs/unit-run.ts';
import { isRepairOn } from '../facts/repairs.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, pastInstantOf } from '../facts/time/wall-clock.ts';
import { proofsElsewhere } from '../fencing/proofs.ts';
import { Reason } from '../reasons.ts';
import { mayStart } from '../requests/exclusions.ts';
import { successorsOf } from './choose-successor.ts';
import { whyNotSwitchOver } from './guards.ts';
import { type ProgramProblem, wouldMoveHelp } from './program-problem.ts';
import { begunRequest, type Request } from './request.ts';

/** A program on the primary's node that has written no heartbeat for too long. */
export interface HungProgram {
  readonly name: string;
  /** The time of its last heartbeat (ms). */
  readonly since: number;
  readonly record: HungUnit | undefined;
  /**
   * `move`: switch over. `stay`: no other node would do better. `wait`: a restart is not due or not possible yet.
   * `report`: restarts are used up, and a switchover is not allowed or was tried. `doubt`: no heartbeat was ever seen.
   */
  readonly next: 'restart' | 'move' | 'wait' | 'report' | 'stay' | 'doubt';
}

const maxRestartsBeforeMove = 2;

interface MonitoredProgram {
  readonly name: string;
  readonly spec: HeartbeatSpec;
  readonly known: HeartbeatMemory;
}

/** The programs on the node that have started up or had the time to, and whose heartbeat sources answer. */
function monitoredPrograms(group: GroupFacts, primary: NodeFacts): MonitoredProgram[] {
  const { spec, memory, now } = group;
  const { host, memory: node } = primary;
  return spec.units.flatMap(({ name, heartbeat }) => {
    const known = memory.heartbeats?.[name];
    const isRunning = unitsOn(host).some((unit) => unit.name === name && unit.state === 'running');
    if (heartbeat === undefined || known === undefined || !isRunning || isHeld(group, name)) return [];
    if (isUnreadable(known, heartbeat, now)) return [];
    const startedAt = processSince(node.unitRuns?.[name] ?? { upSince: now });
    const isStarting =
      observedMs(group, startedAt) < heartbeat.startupSeconds * 1000 &&
      startedUpProcess(group, primary, name) === undefined;
    return isStarting ? [] : [{ name, spec: heartbeat, known }];
  });
}

/**
 * True if the heartbeat had been unchanged (since `movedAt`) for too long at the last successful read (`goodAt`). The
 * limit is `staleAfterSeconds`, or 1.5 times the program's usual interval if that is longer, multiplied by `times`.
 */
const isOverdue = ({ known, spec }: MonitoredProgram, times = 1): boolean =>
  known.goodAt - (known.lagMs ?? 0) - known.movedAt >
  times * Math.max(spec.staleAfterSeconds * 1000, 1.5 * (known.paceMs ?? 0));

/** Finds the hung programs on the primary's node, each with its next step: first restarts, then a switchover. */
export function hungPrograms(group: GroupFacts, primary: NodeFacts): HungProgram[] {
  const all = monitoredPrograms(group, primary);
  return all
    .filter((program) => isOverdue(program))
    .map((program) => {
      const { name, known } = program;
      // Ignore restarts on another node, unless the primary has moved because of this program.
      const recorded = group.status.hungUnits?.find((unit) => unit.name === name);
      const appliesHere = recorded?.moved === true || recorded?.node === primary.name;
      const record = appliesHere ? recorded : undefined;
      // A heartbeat since the recorded hang makes this a new hang.
      const isSameHang = record !== undefined && (known.beatenAt ?? 0) <= instantOf(group.wall, record.since);
      const since = isSameHang ? instantOf(group.wall, record.since) : known.movedAt;
      const hung = { name, since, record, next: nextStep({ group, primary, all }, program, record) };
      const stays =
        hung.next === 'move' && helpfulTargets(group, primary, asHang(group, primary, hung)).length === 0;
      return stays ? { ...hung, next: 'stay' } : hung;
    });
}

interface HangContext {
  readonly group: GroupFacts;
  readonly primary: NodeFacts;
  readonly all: readonly MonitoredProgram[];
}

function nextStep(
  { group, primary, all }: HangContext,
  program: MonitoredProgram,
  record: HungUnit | undefined,
): HungProgram['next'] {
  const { name, spec } = program;
  const { startupSeconds, staleAfterSeconds } = spec;
  const hasEverBeaten = group.status.heartbeats?.some(
    (one) => one.name === name && one.source === sourceHash(spec),
  );
  if (hasEverBeaten !== true) return 'doubt';
  if (record?.moved === true && record.restarts >= maxRestartsBeforeMove) return 'report';
  // If all heartbeats of a source go stale at once, the source may be at fault, such as a database that refuses writes.
  const shared = all.filter((one) => sharedSource(one.name, one.spec) === sharedSource(name, spec));
  const isSourceSuspect = shared.length > 1 && shared.every((one) => isOverdue(one));
  if (isSourceSuspect && !isOverdue(program, 2)) return 'wait';
  const { restarts = 0, lastStep } = record ?? {};
  // After a restart or a move, wait for `startupSeconds`, plus `staleAfterSeconds` for each restart so far.
  const pauseMs = (startupSeconds + restarts * staleAfterSeconds) * 1000;
  if (lastStep !== undefined && observedMs(group, pastInstantOf(group, lastStep)) < pauseMs) return 'wait';
  if (restarts < maxRestartsBeforeMove)
    // Wait until the programs are proved stopped on every other node. Without that proof, this one could not
    // start again.
    return proofsElsewhere(group, primary, []).unproved.length === 0 ? 'restart' : 'wait';
  return group.spec.failover.mode === 'Automatic' && !isSourceSuspect ? 'move' : 'report';
}

/** A program that is missing on the primary's host, does not start there or keeps exiting. */
export interface FailedProgram extends UnitFailure {
  readonly name: string;
  /** `move`: switch over. Any other value says why not, such as `stay` (no better node) or `moved` (tried already). */
  readonly next: 'move' | 'stay' | 'moved' | 'untried' | 'manual' | 'turnedOff';
}

export function failedPrograms(group: GroupFacts, primary: NodeFacts): FailedProgram[] {
  const { spec, status, now } = group;
  const nextFor = (program: Failing): FailedProgram['next'] => {
    const { name } = program;
    if (status.hungUnits?.some((unit) => unit.name === name && unit.moved === true)) return 'moved';
    // A new program that has never stayed up is no more likely to run on another node.
    if (primary.memory.untriedUnits?.includes(name)) return 'untried';
    if (spec.failover.mode !== 'Automatic') return 'manual';
    if (!isRepairOn(spec, 'failedPrograms')) return 'turnedOff';
    return helpfulTargets(group, primary, asFailure(group, primary, program)).length === 0 ? 'stay' : 'move';
  };
  return failingPrograms(primary, now).map((program) => ({ ...program, next: nextFor(program) }));
}

type Failing = Pick<ProgramProblem, 'name' | 'since'>;

/** A crash within this time (ms) means that the program cannot start. A later one may be caused by its workload. */
const minRunMs = 3_000;

const areOtherProgramsDown = (group: GroupFacts, node: NodeFacts, unit: string): boolean =>
  programsOf(group.spec).every(
    ({ name }) =>
      name === unit ||
      isHeld(group, name) ||
      failingPrograms(node, group.now).some((one) => one.name === name),
  );

function asFailure(group: GroupFacts, node: NodeFacts, { name, since }: Failing): ProgramProblem {
  const run = node.memory.unitRuns?.[name];
  const isRefused = node.memory.unitStarts?.refusal !== undefined;
  // A quick exit is no proof that it cannot start: a worker with an empty queue exits at once on any node.
  const cannotStart = (isRefused || (run?.lastedMs ?? 0) < minRunMs) && !hasQuickExit(run);
  return {
    name,
    since,
    isFailure: true,
    isNothingWorking: cannotStart && areOtherProgramsDown(group, node, name),
  };
}

function asHang(group: GroupFacts, node: NodeFacts, { name, since, record }: HungProgram): ProgramProblem {
  // The hang began before the last restart or move, so the program has written no heartbeat since that start.
  const cannotStart = since < instantOf(group.wall, record?.lastStep ?? '');
  return { name, since, isNothingWorking: cannotStart && areOtherProgramsDown(group, node, name) };
}

const helpfulTargets = (group: GroupFacts, from: NodeFacts, problem: ProgramProblem): NodeFacts[] =>
  successorsOf(group, from).filter((to) => wouldMoveHelp({ group, from, to, problem }));

/**
 * When (ms) the problem of a program in state `stay` began. rehearsals.ts then runs its check, to compare the nodes.
 */
export function problemSince(group: GroupFacts, primary: NodeFacts, unit: string): number | undefined {
  const stuck = [...failedPrograms(group, primary), ...hungPrograms(group, primary)];
  return stuck.find(({ name, next }) => name === unit && next === 'stay')?.since;
}

/** Requests a switchover for a hung or failing program that restarts did not help, at most once per program. */
export function requestForPrograms(group: GroupFacts, from: NodeFacts): Request | undefined {
  const begun = begunRequest(group.status, from, 'programs');
  if (begun !== undefined) return begun;
  if (group.spec.paused) return undefined;
  const moveTo = (nodes: readonly NodeFacts[], cause: Request['cause']): Request | undefined => {
    const to = nodes.find((node) => whyNotSwitchOver({ group, from, to: node }) === undefined);
    return to === undefined ? undefined : { kind: 'Switchover', to: to.name, cause };
  };
  const hung = hungPrograms(group, from).filter(({ next }) => next === 'move');
  if (hung.length > 0)
    return moveTo(
      hung.flatMap((program) => helpfulTargets(group, from, asHang(group, from, program))),
      Reason.ProgramHung,
    );
  // A rollout may be bringing the fix.
  if (!mayStart(group, 'moveForProgram')) return undefined;
  const standbys = failedPrograms(group, from)
    // Move only if this very probe found the program failing, since its latest start may work.
    .filter(({ next, at }) => next === 'move' && at === group.now)
    .flatMap((program) => helpfulTargets(group, from, asFailure(group, from, program)));
  return moveTo(
    standbys.filter((node) => !isKnownToFail(group, node)),
    Reason.ProgramFailed,
  );
}

/**
 * True if programs failed on the node lately, so a move would be useless. guards.ts covers checks and missing units.
 */
function isKnownToFail(group: GroupFacts, node: NodeFacts): boolean {
  const { spec, status } = group;
  const { failedAttempt: attempt, rollouts } = status;
  return (
    spec.units.some(({ name }) => hasFailedLately(node, name)) ||
    (attempt?.to === node.name && attempt.reason === Reason.UnitsNotRunning) ||
    (rollouts?.last?.outcome === 'Failed' && hasAbortedRollout(group, node.name))
  );
}

/** Returns an ID of the unit's process once that has written a heartbeat, which ends its `startupSeconds` early. */
export function startedUpProcess(
  { memory, status }: GroupFacts,
  { host, memory: { unitRuns } }: NodeFacts,
  unit: string,
): string | undefined {
  const run = unitRuns?.[unit];
  if (host.state !== 'answers' || run?.mainPid === undefined || run.isGated === true) return undefined;
  const id = `${host.bootId}/${run.mainPid}`;
  const isRecorded = status.heartbeats?.some(({ name, writer }) => name === unit && writer === id) === true;
  return isRecorded || (memory.heartbeats?.[unit]?.writtenAfter ?? 0) > processSince(run) ? id : undefined;
}
