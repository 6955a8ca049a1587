import { isBehindGate, isUnitDown, type UnitView, withoutLeftovers } from '../observation.ts';
import {
  awaitsRestart,
  type EndingRun,
  exitOf,
  isBetweenRuns,
  isCleanResult,
  processSince,
  resultOfExit,
} from './unit-exit.ts';

/**
 * Tracks one unit on one node, to tell a crash loop from a program that exits by design.
 * Its supervisor is normally systemd. Each kind of exit (`exitOf`) changes the tally in its own way:
 * - crash: adds to `crashes`, and resets `quickExits` and `upSince`.
 * - quick: adds to `quickExits`, and resets `upSince`.
 * - clean: resets both counts but not `upSince`, so the program counts as up across its runs.
 * The sum of the two counts shows a crash loop. Both are also reset when the program stays up, or stops on request.
 * Between an exit without an error and its next run, a program is "resting": it does not run, but that is no fault.
 */
export interface UnitRun extends EndingRun {
  /** The unit's `exitCount` at the last probe. systemd resets it when a person or the controller starts the unit. */
  readonly ends: number;
  /** How many times in a row it has crashed, without staying up long enough in between to count as recovered. */
  readonly crashes: number;
  /** How often in a row it has exited without an error, but at once. */
  readonly quickExits?: number;
  /** How long it ran before its last crash (ms). The next run must be longer to count as a success. */
  readonly lastedMs?: number;
  /** The probe (ms) that found the last of these crashes or quick exits. */
  readonly failedAt?: number;
  /** For reports: its node has been a standby since that exit, so the program may have been mended. */
  readonly isFailureOld?: boolean;
  /** For reports: a start has reset the count of a crash loop, and the program has not stayed up since. */
  readonly wasLooping?: boolean;
  /** It is known to exit by design: it has had a clean exit, and no crash since. */
  readonly recycles?: boolean;
  /** Since when (ms) it has been resting. Absent: it is not. */
  readonly restingSince?: number;
  readonly stoppingSince?: number;
  readonly mainPid?: number;
  /** The supervisor's result, only in the probe that found a crash, or another exit of a crash loop. */
  readonly exitedWith?: string;
  /** The controller has asked it to stop, so no exit counts as a crash. */
  readonly isAsked?: boolean;
  /** No earlier probe has seen the unit, so it may have been up long before `upSince`. */
  readonly isFirstSight?: boolean;
}

/** The first and the latest probe (ms) that found a program unable to run on a node. */
export interface UnitFailure {
  readonly since: number;
  readonly at: number;
}

const crashLoopThreshold = 3;
/** A program that has stayed up for less than this (ms) has not recovered from a crash. */
export const recoveryMs = 20_000;
/**
 * A program may always crash at the same age. So it must outlast `lastedMs` by these factors to recover or
 * pass a trial.
 */
const recoveryFactor = 1.5;
const trialFactor = 1.25;
/** A crash after a longer run than this (ms) does not count towards a crash loop. */
const maxLoopRunMs = 3_600_000;
/** Upper limit for extending the time that a program must stay up after a crash: see `provedAt`. */
const maxTrialMs = 120_000;
/**
 * A program that is still down this long (ms) after a clean exit stops resting: the controller should have started it.
 */
const restartedWithinMs = 5_000;

interface Runs {
  readonly unitRuns?: Readonly<Record<string, UnitRun>> | undefined;
}

/** Updates the record with one probe at `now` (ms): first the tally of exits, then the state of the current process. */
export function runAfter(before: UnitRun | undefined, probed: UnitView, now: number): UnitRun {
  const unit = withoutLeftovers(probed);
  const isStopAsked = before?.isAsked === true && !isUp(unit);
  const tally =
    before === undefined || isStopAsked
      ? newRun(before, exitCount(unit), now)
      : countExits(before, unit, now);
  const sameRun = before !== undefined && isSameProcess(before, unit) ? before : undefined;
  const seen = seenAs(unit, sameRun);
  // A rest is timed from when the unit is down, and ends if no start follows. A wait for RestartSec= is never overdue.
  const restingSince = (before?.seen === 'down' ? before.restingSince : undefined) ?? now;
  const isOverdue = (isUnitDown(unit) || unit.isQueued === true) && now - restingSince >= restartedWithinMs;
  const rests = !isStopAsked && !isOverdue && qualifiesAsResting(before, tally, unit);
  // `upSince` is kept while the unit is up, or rests after a clean exit. Otherwise every probe resets it.
  const upSince = isUp(unit) || (rests && !hasQuickExit(tally)) ? tally.upSince : now;
  const startedAt =
    sameRun === undefined || sameRun.seen === 'down' || seen === 'down' ? now : processSince(sameRun);
  return {
    ...tally,
    upSince,
    ...(before === undefined ? { isFirstSight: true } : {}),
    ...(startedAt === upSince ? {} : { startedAt }),
    ...(seen === undefined ? {} : { seen }),
    ...(rests ? { restingSince } : {}),
    ...(unit.state === 'stopping' ? { stoppingSince: before?.stoppingSince ?? now } : {}),
    ...(isBehindGate(unit) ? { isGated: true } : {}),
    ...(unit.mainPid === undefined ? {} : { mainPid: unit.mainPid }),
    ...gateOf(seen === 'down' ? undefined : sameRun, unit, now),
    // Keep the flag only while the unit stops. Once it is down, the requested exit has been accounted for.
    ...(isStopAsked && unit.state === 'stopping' ? { isAsked: true } : {}),
  };
}

function seenAs(unit: UnitView, sameRun: UnitRun | undefined): UnitRun['seen'] {
  if (isBetweenRuns(unit) || unit.state === 'unknownUnit') return 'down';
  if (unit.state === 'stopping') return sameRun?.seen;
  return unit.state === 'running' ? 'running' : undefined;
}

const isSameProcess = (before: UnitRun, unit: UnitView): boolean =>
  exitCount(unit) === before.ends && (unit.mainPid ?? before.mainPid) === (before.mainPid ?? unit.mainPid);

/**
 * Remembers that the process has waited at its shut gate. An empty `gate` means that it still waits: no `leftAt` yet.
 */
function gateOf(before: UnitRun | undefined, { gate }: UnitView, now: number): Pick<UnitRun, 'gate'> {
  if (gate === 'waiting') return { gate: {} };
  if (gate !== 'closed' || before?.gate === undefined) return {};
  return { gate: { leftAt: before.gate.leftAt ?? now } };
}

const newRun = (before: UnitRun | undefined, ends: number, now: number): UnitRun => ({
  ends,
  crashes: 0,
  upSince: now,
  ...(before?.lastedMs === undefined ? {} : { lastedMs: before.lastedMs }),
});

/** The fields that carry over as long as the unit has not exited again. */
const carryOver = (before: UnitRun, ends: number): UnitRun => ({
  ...newRun(before, ends, before.upSince),
  crashes: before.crashes,
  quickExits: before.quickExits ?? 0,
  ...(before.failedAt === undefined ? {} : { failedAt: before.failedAt }),
  ...(before.isFailureOld === true ? { isFailureOld: true } : {}),
  ...(before.wasLooping === true ? { wasLooping: true } : {}),
  ...(before.recycles === true ? { recycles: true } : {}),
});

function countExits(before: UnitRun, unit: UnitView, now: number): UnitRun {
  const ends = exitCount(unit);
  // NRestarts omits an exit after which the unit stays stopped, so count that one here.
  const hasStopped = unit.state === 'stopped' && before.seen !== 'down';
  const count = Math.max(ends - before.ends, hasStopped ? 1 : 0);
  if (count > 0) return afterExit(before, unit, count, now);
  // systemd raises NRestarts a moment before the restart, so a probe in between counts one exit too many.
  if (before.seen === 'down' && unit.restarts > 0 && ends === before.ends - 1) return carryOver(before, ends);
  // No new exit, yet NRestarts has fallen or the main PID has changed: somebody started the unit, so the
  // counts start over.
  if (!isSameProcess(before, unit)) return newRun(before, ends, now);
  const tally = carryOver(before, ends);
  const { wasLooping: _over, ...settled } = tally;
  if (!isUp(unit)) return unit.state === 'stopped' ? { ...settled, crashes: 0 } : tally;
  const hasRecovered = now - before.upSince > Math.max(recoveryMs, recoveryFactor * (before.lastedMs ?? 0));
  const { lastedMs: _outlived, ...recovered } = settled;
  return hasRecovered ? { ...recovered, crashes: 0, quickExits: 0 } : tally;
}

function afterExit(before: UnitRun, unit: UnitView, count: number, now: number): UnitRun {
  const ends = exitCount(unit);
  const exit = exitOf(before, unit, count, now);
  if (exit === 'clean') return { ends, crashes: 0, upSince: before.upSince, recycles: true };
  const exitedWith = resultOfExit(unit);
  if (exit === 'quick') {
    const quickExits = (before.quickExits ?? 0) + count;
    const { isFailureOld: _failedAgain, ...carried } = carryOver(before, ends);
    const tally = { ...carried, quickExits, upSince: now, failedAt: now };
    return isCrashLoop(tally) ? { ...tally, exitedWith } : tally;
  }
  const lastedMs = now - processSince(before);
  const earlierCrashes = lastedMs > maxLoopRunMs ? 0 : before.crashes;
  const crashed = {
    ends,
    crashes: earlierCrashes + count,
    upSince: now,
    failedAt: now,
    lastedMs,
    exitedWith,
  };
  return before.wasLooping === true ? { ...crashed, wasLooping: true } : crashed;
}

/** Whether the program is only between two runs: it exited by itself without an error, and has no unrecovered crash. */
function qualifiesAsResting(before: UnitRun | undefined, after: UnitRun, unit: UnitView): boolean {
  if (unit.state === 'running' || unit.state === 'unknownUnit' || after.crashes > 0 || isCrashLoop(after))
    return false;
  // At the first probe, only the host's record of the last exit can tell.
  if (before === undefined) {
    const hasExited = unit.state === 'stopped' && unit.lastExit?.isOwn === true;
    return (hasExited || awaitsRestart(unit)) && unit.result === 'success';
  }
  // A stopping unit already rests if RuntimeMaxSec= has run out, or if its main process has exited cleanly.
  if (unit.state === 'stopping') {
    const endsItself = unit.result === 'timeout' || unit.endedSeconds !== undefined;
    return endsItself && isCleanResult(before, { ...unit, lastExit: { result: unit.result } });
  }
  const hasEnded = after.ends > before.ends || (unit.state === 'stopped' && before.seen !== 'down');
  if (!hasEnded) return before.restingSince !== undefined;
  // An unexplained stop may be a person's, unless the program is known to exit by itself.
  if (unit.state === 'stopped')
    return unit.lastExit?.isOwn ?? (before.recycles === true && unit.job === undefined);
  return after.recycles === true || hasQuickExit(after);
}

/** True if the program is resting (see `UnitRun`). Its next start is then no retry. */
export const isResting = ({ unitRuns }: Runs, unit: string): boolean =>
  unitRuns?.[unit]?.restingSince !== undefined;

/** Updates the record after the controller starts the unit or opens its gate. Only a resting unit keeps its counts. */
export function runAfterStart(before: UnitRun | undefined, now: number): UnitRun {
  if (before?.isGated === true)
    return {
      ends: before.ends,
      crashes: 0,
      upSince: now,
      ...(before.seen === 'running' ? { seen: 'running' } : {}),
    };
  if (before?.restingSince !== undefined) return { ...carryOver(before, 0), startedAt: now };
  return {
    ...newRun(before, 0, now),
    ...(before?.recycles === true ? { recycles: true } : {}),
    ...(hasLooped(before) && before?.isFailureOld !== true ? { wasLooping: true } : {}),
  };
}

/** Like `runAfterStart`, for a retry after a start that did not last. The crash count is kept. */
export function runRetried(before: UnitRun | undefined, now: number): UnitRun {
  if (before === undefined || before.isGated === true || before.restingSince !== undefined)
    return runAfterStart(before, now);
  return { ...carryOver(before, 0), upSince: now };
}

export function runAfterStop(before: UnitRun | undefined, now: number): UnitRun {
  const { restingSince: _over, ...run } = before ?? runAfterStart(undefined, now);
  return { ...run, isAsked: true };
}

/**
 * Like `runAfter`, for a unit that is meant to be down: by a hold, a rollout, a shutdown or an expired
 * lease. No exit counts as a crash, and it never rests.
 */
export function runWhileKeptDown(before: UnitRun | undefined, unit: UnitView, now: number): UnitRun {
  const {
    exitedWith: _expected,
    restingSince: _never,
    lastedMs: _noCrash,
    wasLooping: _noLoop,
    ...run
  } = runAfter(before, unit, now);
  return { ...run, ...newRun(before, run.ends, now), quickExits: 0 };
}

/** Counts the unit's exits: NRestarts, plus one if it has failed or waits for its restart (RestartSec=). */
const exitCount = (unit: UnitView): number =>
  unit.restarts + (unit.state === 'failed' || awaitsRestart(unit) ? 1 : 0);

const isUp = (unit: UnitView): boolean =>
  unit.state === 'running' || (unit.state === 'starting' && !isBetweenRuns(unit));

export const hasQuickExit = (run: UnitRun | undefined): boolean => (run?.quickExits ?? 0) > 0;

/** Whether the unit is in a crash loop, however long it runs between two crashes. */
export function isCrashLoop(run: UnitRun | undefined): boolean {
  return run !== undefined && run.crashes + (run.quickExits ?? 0) >= crashLoopThreshold;
}

/** For reports: a crash loop, even if a start has reset its count. */
export const hasLooped = (run: UnitRun | undefined): boolean => isCrashLoop(run) || run?.wasLooping === true;

/**
 * When (ms) a unit passes its trial after a switchover. 0 if it notifies systemd of readiness, which is proof enough.
 * Example: a program crashes after 16 s of loading. Its next trial lasts at least 20 s, even if `trialSeconds` is less.
 */
export function provedAt(run: UnitRun, unit: UnitView, trialSeconds: number): number {
  if (unit.notifiesReady === true) return 0;
  const { lastedMs = 0 } = run;
  // Even the longest trial would end before a later crash, so that is no reason to wait.
  const extendedMs = lastedMs < maxTrialMs ? Math.min(trialFactor * lastedMs, maxTrialMs) : 0;
  return run.upSince + Math.max(trialSeconds * 1000, extendedMs);
}
