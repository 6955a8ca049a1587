import { isUnitDown, type UnitView } from '../observation.ts';

/** How a program exited. clean: without an error, after doing its work. quick: without an error, but at once. */
export type Exit = 'clean' | 'quick' | 'crash';

/** What earlier probes have shown of a program's run, as needed to classify its exit. */
export interface EndingRun {
  /** The last probe found it running, or already down. */
  readonly seen?: 'running' | 'down';
  /** When (ms) the program began to work, or was last seen down. A clean exit does not reset it. */
  readonly upSince: number;
  /** When its present process began (ms), if that was later. */
  readonly startedAt?: number;
  /** Its gate keeps it from working yet. Opening the gate starts no process, so systemd keeps its count of restarts. */
  readonly isGated?: boolean;
  /** Set once this process has waited at its gate, until that opens. `leftAt`: when (ms) it went on, with the gate shut. */
  readonly gate?: { readonly leftAt?: number };
}

/** A run shorter than this (ms) counts as an immediate exit. */
const quickExitMs = 900;
const probeIntervalMs = 1_000;

export const processSince = ({ startedAt, upSince }: EndingRun): number => startedAt ?? upSince;

/** True if the unit has exited, and systemd is waiting to restart it (RestartSec=). */
export const awaitsRestart = ({ state, result, endedSeconds }: UnitView): boolean =>
  state === 'starting' && (result !== 'success' || endedSeconds !== undefined);

export const isBetweenRuns = (unit: UnitView): boolean =>
  isUnitDown(unit) || awaitsRestart(unit) || unit.isQueued === true;

/** The result of the last exit. systemd forgets it at the next start, so the host's own record is the fallback. */
export const resultOfExit = ({ result, lastExit }: UnitView): string =>
  result === 'success' ? (lastExit?.result ?? result) : result;

/**
 * Whether the run ended without an error. Only RuntimeMaxSec= times out a program that has been running. The start limit
 * counts good runs too, and does not replace the result of a failed one.
 */
export function isCleanResult(run: EndingRun, unit: UnitView): boolean {
  const result = resultOfExit(unit);
  if (result === 'start-limit-hit') return (unit.lastExit?.result ?? 'success') === 'success';
  return result === 'timeout' ? run.seen === 'running' : result === 'success' && unit.state !== 'failed';
}

/** Classifies a program's last exit. `count`: how many runs have ended since the last probe. */
export function exitOf(run: EndingRun, unit: UnitView, count: number, now: number): Exit {
  const wasLoading = run.isGated === true && run.gate === undefined;
  if (wasLoading || !isCleanResult(run, unit)) return 'crash';
  // safeguard: clean-exit
  return runDurationMs(run, unit, count, now) < quickExitMs ? 'quick' : 'clean';
}

/** The length of the last run. It is estimated from the probes unless the host reports it. */
function runDurationMs(run: EndingRun, unit: UnitView, count: number, now: number): number {
  if (unit.lastExit?.ranSeconds !== undefined) return unit.lastExit.ranSeconds * 1000;
  if (run.seen === 'down') return 0;
  const unseenMs = isBetweenRuns(unit) ? probeIntervalMs : 0;
  const agoMs = unit.endedSeconds === undefined ? unseenMs : unit.endedSeconds * 1000;
  return Math.max(0, now - agoMs - processSince(run)) / count;
}
