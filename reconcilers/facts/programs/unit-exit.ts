import { isUnitDown, type UnitView } from '../observation.ts';

/** How a program exited. A `quick` exit has no error, but comes within `quickExitMs` and counts toward a crash loop. */
export type Exit = 'clean' | 'quick' | 'crash';

/** What earlier probes have shown of a program's run, as needed to classify its exit. */
export interface EndingRun {
  /** The last probe found it running, or already down. */
  readonly seen?: 'running' | 'down';
  /** When (ms) the program began to work, or was last seen down. A clean exit does not reset it. */
  readonly upSince: number;
  /** When (ms) the current process started, if that differs from `upSince`, as it does after a clean exit. */
  readonly startedAt?: number;
  /**
   * The program is behind its gate: loading, or waiting to work. Opening the gate starts no process, so
   * NRestarts stays.
   */
  readonly isGated?: boolean;
  /** Set once the process waits at its gate, until that opens. `leftAt`: when (ms) it went on despite the shut gate. */
  readonly gate?: { readonly leftAt?: number };
}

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
 * Whether the run ended without an error, by systemd's Result=. `timeout` is clean if the program was running, as only
 * RuntimeMaxSec= causes that. `start-limit-hit` also follows good runs, so the last exit's own result decides.
 */
export function isCleanResult(run: EndingRun, unit: UnitView): boolean {
  const result = resultOfExit(unit);
  if (result === 'start-limit-hit') return (unit.lastExit?.result ?? 'success') === 'success';
  return result === 'timeout' ? run.seen === 'running' : result === 'success' && unit.state !== 'failed';
}

/**
 * Classifies the last of `count` exits since the previous probe. Any exit before a program reaches its gate is a crash.
 */
export function exitOf(run: EndingRun, unit: UnitView, count: number, now: number): Exit {
  const wasLoading = run.isGated === true && run.gate === undefined;
  if (wasLoading || !isCleanResult(run, unit)) return 'crash';
  // safeguard: clean-exit
  return runDurationMs(run, unit, count, now) < quickExitMs ? 'quick' : 'clean';
}

/**
 * The length of the last run. Unless the host reports it, the time since the start is divided among the `count` runs.
 */
function runDurationMs(run: EndingRun, unit: UnitView, count: number, now: number): number {
  if (unit.lastExit?.ranSeconds !== undefined) return unit.lastExit.ranSeconds * 1000;
  if (run.seen === 'down') return 0;
  const unseenMs = isBetweenRuns(unit) ? probeIntervalMs : 0;
  const agoMs = unit.endedSeconds === undefined ? unseenMs : unit.endedSeconds * 1000;
  return Math.max(0, now - agoMs - processSince(run)) / count;
}
