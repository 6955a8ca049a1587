import { isBehindGate, type UnitView } from '../observation.ts';

/** How one unit has fared on one node, as its host's supervisor shows it. */
export interface UnitRun {
  /** How often it has ended by itself since somebody started it. */
  readonly ends: number;
  /** How many of these ends count as one crash loop: it did not stay up in between. */
  readonly crashes: number;
  /** When its present life began, or when it was last seen down (ms). */
  readonly upSince: number;
  /** How long it lived before its last crash (ms). The next life must be longer to count as a success. */
  readonly lastedMs?: number;
  /** Since when it has been stopping (ms). */
  readonly stoppingSince?: number;
  /** The main process of its present life, where the host tells. */
  readonly life?: number;
  /** It is behind its gate. Opening that starts no process, so the supervisor keeps its count of restarts. */
  readonly isGated?: boolean;
  /** The supervisor's result, only in the probe that found a crash. */
  readonly exitedWith?: string;
  /** We have asked it to end: however it does, that is no crash. */
  readonly isAsked?: boolean;
  /** It has waited at its gate in this life; `leftAt`: since when it no longer does, though nobody opened that (ms). */
  readonly gate?: { readonly leftAt?: number };
}

/** The first and the latest probe (ms) that found a program unable to run on a node. */
export interface UnitFailure {
  readonly since: number;
  readonly at: number;
}

/** This many crashes in a row are a crash loop. */
const loopCount = 3;
/** A program that has stayed up for less than this (ms) has not recovered from a crash. */
export const recoveryMs = 20_000;
/** A crash after a longer run than this (ms) does not count towards a crash loop. */
const longestLoopMs = 3_600_000;
/** A trial is extended to this at most, however late the last crash came. */
const longestTrialMs = 120_000;

/** Takes one look at a unit into account. `now` in ms. */
export function runAfter(before: UnitRun | undefined, unit: UnitView, now: number): UnitRun {
  const isEnding = before?.isAsked === true && !isUp(unit);
  const after = judged(isEnding ? { ...before, ends: endsOf(unit), crashes: 0 } : before, unit, now);
  return {
    ...after,
    ...(isBehindGate(unit) ? { isGated: true } : {}),
    ...(before !== undefined && after.ends > before.ends && after.crashes > 0
      ? { exitedWith: unit.result }
      : {}),
    ...(unit.life === undefined ? {} : { life: unit.life }),
    ...gateOf(before !== undefined && isSameLife(before, after, unit) ? before : undefined, unit, now),
    // Once it is down, its end has been taken for what it was.
    ...(isEnding && unit.state === 'stopping' ? { isAsked: true } : {}),
  };
}

const isSameLife = (before: UnitRun, after: UnitRun, { life }: UnitView): boolean =>
  after.ends === before.ends && life === before.life;

function gateOf(before: UnitRun | undefined, { gate }: UnitView, now: number): Pick<UnitRun, 'gate'> {
  if (gate === 'waiting') return { gate: {} };
  if (gate !== 'closed' || before?.gate === undefined) return {};
  return { gate: { leftAt: before.gate.leftAt ?? now } };
}

function judged(before: UnitRun | undefined, unit: UnitView, now: number): UnitRun {
  const ends = endsOf(unit);
  const stopping = unit.state === 'stopping' ? { stoppingSince: before?.stoppingSince ?? now } : {};
  const lasted = before?.lastedMs === undefined ? {} : { lastedMs: before.lastedMs };
  // Somebody started it again: the supervisor counts from 0, or it has another main process.
  const isAnother = unit.life !== undefined && before?.life !== undefined && unit.life !== before.life;
  if (before === undefined || ends < before.ends || (isAnother && ends === before.ends))
    return { ends, crashes: 0, upSince: now, ...lasted, ...stopping };
  if (ends > before.ends) {
    const lastedMs = now - before.upSince;
    const earlier = lastedMs > longestLoopMs ? 0 : before.crashes;
    return { ends, crashes: earlier + ends - before.ends, upSince: now, lastedMs, ...stopping };
  }
  const upSince = isUp(unit) ? before.upSince : now;
  const hasRecovered = now - upSince > Math.max(recoveryMs, 1.5 * (before.lastedMs ?? 0));
  const isOver = hasRecovered || unit.state === 'stopped';
  return { ends, crashes: isOver ? 0 : before.crashes, upSince, ...lasted, ...stopping };
}

/** The record of a unit after we have started it. The length of its last run before a crash is kept. */
export function runBegun(before: UnitRun | undefined, now: number): UnitRun {
  const lasted = before?.lastedMs === undefined ? {} : { lastedMs: before.lastedMs };
  if (before?.isGated === true) return { ends: before.ends, crashes: 0, upSince: now };
  return { ends: 0, crashes: 0, upSince: now, ...lasted };
}

/** The same after we have asked it to end. */
export const runAsked = (before: UnitRun | undefined, now: number): UnitRun => ({
  ends: 0,
  crashes: 0,
  upSince: now,
  ...before,
  isAsked: true,
});

/** The same while an operator keeps the unit stopped: however it ends then, that is no crash. */
export function runWhileHeld(before: UnitRun | undefined, unit: UnitView, now: number): UnitRun {
  const { exitedWith: _expected, ...run } = runAfter(before, unit, now);
  return { ...run, crashes: 0, upSince: now };
}

/** A unit that waits for its restart (RestartSec=) has ended once more than its supervisor has restarted it. */
function endsOf({ restarts, state, result }: UnitView): number {
  const hasJustEnded = state === 'failed' || (state === 'starting' && result !== 'success');
  return restarts + (hasJustEnded ? 1 : 0);
}

const isUp = ({ state, result }: UnitView): boolean =>
  state === 'running' || (state === 'starting' && result === 'success');

/** Whether the unit is in a crash loop, however long it runs between two crashes. */
export function isLoop(run: UnitRun | undefined): boolean {
  return run !== undefined && run.crashes >= loopCount;
}

/**
 * When (ms) a running unit will have run for long enough to count as started. 0: the unit has reported that it is ready.
 * Example: a program loads for 15 s and then crashes because a package is missing. Its next trial lasts longer than 15 s.
 */
export function provedAt(run: UnitRun, unit: UnitView, trialSeconds: number): number {
  if (unit.tellsReady === true) return 0;
  const learned = Math.min(1.25 * (run.lastedMs ?? 0), longestTrialMs);
  return run.upSince + Math.max(trialSeconds * 1000, learned);
}
