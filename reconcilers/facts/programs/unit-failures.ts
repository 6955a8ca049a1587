import type { Advice } from '../../reasons.ts';
import { runOn, say } from '../advice.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import { isBehindGate, isUnitDown, type UnitView, withoutLeftovers } from '../observation.ts';
import { stampSecond } from '../time/wall-clock.ts';
import type { Wording } from '../wording.ts';
import { isHeld } from './held-units.ts';
import { programsOf } from './rolling-out.ts';
import { isBetweenRuns } from './unit-exit.ts';
import { logFile } from './unit-folders.ts';
import { hasLooped, hasQuickExit, isCrashLoop, type UnitFailure, type UnitRun } from './unit-run.ts';

type Failures = Readonly<Record<string, UnitFailure>>;
type Remembered = { readonly memory: Pick<NodeMemory, 'unitRuns' | 'unitFailures'> };

/** A program that has neither hung nor failed for this long (ms) has recovered. */
export const recoveredMs = 600_000;
/** A deployment may break a program for a moment, so it has to fail for this long (ms). */
const minFailingMs = 15_000;
/** A run that is shorter than this (ms) is not told apart from the failed ones before it. */
const minSteadyMs = 5_000;
const maxFailedStarts = 3;
/**
 * The limit for a warm program that is stopped, not failed. It is higher, as the controller itself stops such programs.
 */
const maxFailedWarmUps = 5;
/** A failed start is retried within this time (ms), so an older start has succeeded. */
export const retriedWithinMs = 120_000;

/** Records when each program was first and last unable to run here, until it recovers. `runs` includes this probe. */
export function failuresAfter(
  group: Pick<GroupFacts, 'spec' | 'held' | 'now'>,
  node: NodeFacts,
  runs: Readonly<Record<string, UnitRun>> | undefined,
): Failures | undefined {
  const { now } = group;
  const units = node.host.state === 'answers' && !node.isLeaving ? node.host.units : [];
  const failures = programsOf(group.spec).flatMap(({ name }): [string, UnitFailure][] => {
    if (isHeld(group, name)) return [];
    const known = node.memory.unitFailures?.[name];
    const before = known !== undefined && now - known.at < recoveredMs ? known : undefined;
    const unit = units.find((one) => one.name === name);
    if (unit !== undefined && cannotRun(node, { unit: withoutLeftovers(unit), run: runs?.[name] }, now))
      return [[name, { since: before?.since ?? now, at: now }]];
    return before === undefined ? [] : [[name, before]];
  });
  return failures.length === 0 ? undefined : Object.fromEntries(failures);
}

/**
 * True if the unit is missing, crash-loops, or repeatedly fails to preload or start. False before `node install` ran.
 */
function cannotRun(
  { memory: { unitStarts: starts, warmUps } }: NodeFacts,
  { unit, run }: { readonly unit: UnitView; readonly run: UnitRun | undefined },
  now: number,
): boolean {
  if (unit.notSetUp === true || unit.runsOnce === true) return false;
  if (unit.state === 'unknownUnit') return true;
  if (run?.restingSince !== undefined) return false;
  const isDown = isUnitDown(unit);
  if (
    isCrashLoop(run) &&
    (run?.lastedMs ?? 0) < recoveredMs &&
    (isBetweenRuns(unit) || run?.exitedWith !== undefined)
  )
    return true;
  if (isDown && recentCount(warmUps, now) >= (unit.state === 'failed' ? maxFailedStarts : maxFailedWarmUps))
    return true;
  const isRefused = starts?.refusal !== undefined && recentCount(starts, now) >= maxFailedStarts;
  return isRefused && (isDown || isBehindGate(unit));
}

const recentCount = (starts: NodeMemory['warmUps'], now: number): number =>
  starts === undefined || now - starts.at > retriedWithinMs ? 0 : starts.count;

/**
 * Programs new to the spec that have not yet stayed up here. Their failure moves no primary. `runs` includes
 * this probe.
 */
export function untriedAfter(
  { memory }: NodeFacts,
  runs: NodeMemory['unitRuns'],
  now: number,
): readonly string[] | undefined {
  const { unitRuns: before, untriedUnits = [] } = memory;
  const untried = Object.entries(runs ?? {})
    .filter(([name]) => untriedUnits.includes(name) || (before !== undefined && before[name] === undefined))
    .filter(([, { upSince }]) => now - upSince < retriedWithinMs)
    .map(([name]) => name);
  return untried.length === 0 ? undefined : untried;
}

export const hasFailedLately = ({ memory }: NodeFacts, unit: string): boolean =>
  memory.unitFailures?.[unit] !== undefined;

/**
 * The programs that have failed for at least `minFailingMs`, and still do: they failed just now, or are in a
 * crash loop.
 */
export function failingPrograms(node: Remembered, now: number): ({ readonly name: string } & UnitFailure)[] {
  return Object.entries(node.memory.unitFailures ?? {})
    .filter(([name, { at }]) => now - at < minFailingMs || isCrashLooping(node, name))
    .filter(([, { since, at }]) => at - since >= minFailingMs)
    .map(([name, failure]) => ({ name, ...failure }));
}

/** Whether a unit keeps crashing. A single probe cannot show that: it may find the unit starting, running or failed. */
export function isCrashLooping({ memory }: Remembered, unit: string): boolean {
  return isCrashLoop(memory.unitRuns?.[unit]);
}

/**
 * Whether a program still fails, for reports. `unproven`: it runs again, but has not stayed up long enough to count as
 * recovered. After an exit, that takes twice the failed run's time, so that a crash loop is `failing` at every probe.
 */
export function standingOf(node: Remembered, unit: string, now: number): 'failing' | 'unproven' | 'fine' {
  const run = node.memory.unitRuns?.[unit];
  if (!hasLooped(run) && !failingPrograms(node, now).some(({ name }) => name === unit)) return 'fine';
  // After a start that reset the count, a program that still loads may have been mended.
  const isLoading = run?.wasLooping === true && run.seen === undefined;
  if (run === undefined || (run.seen !== 'running' && !isLoading) || run.isGated === true) return 'failing';
  if (run.isFailureOld === true) return 'fine';
  const hasExited = run.crashes > 0 || hasQuickExit(run);
  return hasExited && now - run.upSince <= Math.max(minSteadyMs, 2 * (run.lastedMs ?? 0))
    ? 'failing'
    : 'unproven';
}

/** For reports: a crash loop, unless it dates from before the node was a standby and the program runs now. */
export const keepsCrashing = (node: Remembered, unit: string, now: number): boolean =>
  isCrashLooping(node, unit) && standingOf(node, unit, now) !== 'fine';

/** Says what is known of an `unproven` program. */
export function runsAgain(
  { now, wall }: Pick<GroupFacts, 'now' | 'wall'>,
  node: NodeFacts,
  unit: string,
): Wording {
  const since = stampSecond(wall, node.memory.unitRuns?.[unit]?.upSince ?? now);
  return {
    fact: `${unit} failed on ${node.name}, but has run since ${since}.`,
    why: 'The controller watches whether it stays up.',
  };
}

/** Advice on where to find a unit's log. It ends with a command, so it must come last in a message. */
export function unitLog({ spec }: Pick<NodeFacts, 'spec'>, unit: string): Advice {
  if (spec?.local === undefined)
    return say`Look at its log there: ${runOn(spec?.name ?? 'that node', 'journalctl', '-u', unit)}`;
  return say`Look at its log: ${runOn(spec.name, 'tail', logFile(spec.local.directory, unit))}`;
}
