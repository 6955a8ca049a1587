import { setTimeout as delay } from 'node:timers/promises';
import type { UnitState, UnitView } from '../../../../reconcilers/facts/observation.ts';
import { bootId, livingProcess, type ProcessId } from './process-stat.ts';
import type { UnitPaths } from './unit-folder.ts';
import { readRecord, type UnitRecord } from './unit-record.ts';

/** The state of a local unit, from /proc and from the record (state file) that its supervisor script writes. */
export interface UnitProbe {
  readonly state: Exclude<UnitState, 'unknownUnit'>;
  /** systemd's Result; `unrecorded` when the supervisor and the main process are gone and no reason was recorded. */
  readonly result: string;
  readonly restarts: number;
  /** When the main process exited, in seconds of /proc/uptime. */
  readonly ended?: number;
  /** Processor time that its main process has used (s). */
  readonly cpuSeconds?: number;
  readonly record?: UnitRecord;
}

const neverStarted: UnitProbe = { state: 'stopped', result: 'success', restarts: 0 };
/** How long (ms) a supervisor may take to update its record. */
const recordingMs = 50;
/** The process's name until it runs the unit's own command: setsid, of util-linux and of busybox. */
const launcher = 'setsid';

/** Returns a unit's state. If its main process has just exited, waits briefly for the supervisor to record how. */
export async function probeUnit(place: UnitPaths): Promise<UnitProbe> {
  const deadline = performance.now() + recordingMs;
  for (;;) {
    const probe = probeOnce(place);
    if (probe !== undefined) return probe;
    if (performance.now() >= deadline) return unrecordedExit(recordOf(place));
    await delay(1);
  }
}

/** Reads the unit's record. Ignores one from before the last reboot, whose processes are all gone. */
export function recordOf(place: UnitPaths): UnitRecord | undefined {
  const record = readRecord(place.record);
  return record?.boot === bootId() ? record : undefined;
}

/** True once `setsid` has exec'd the unit's own command. */
export function isLaunched(main: ProcessId): boolean {
  const stat = livingProcess(main);
  return stat !== undefined && stat.session === stat.pid && stat.command !== launcher;
}

/** Returns undefined if the record is stale: it names a process that has exited or is exiting. */
function probeOnce(place: UnitPaths): UnitProbe | undefined {
  const record = recordOf(place);
  if (record === undefined) return neverStarted;
  const { phase, restarts } = record;
  if (phase === 'running') return probeMain(record);
  const result = resultOf(record);
  const ended = record.ended === undefined ? {} : { ended: record.ended };
  if (phase === 'ended')
    return { state: result === 'success' ? 'stopped' : 'failed', result, restarts, ...ended, record };
  if (livingProcess(record.supervisor) === undefined) return undefined;
  return { state: phase === 'restarting' ? 'starting' : 'stopping', result, restarts, ...ended, record };
}

function probeMain(record: UnitRecord): UnitProbe | undefined {
  const stat = livingProcess(record.main);
  // An exiting process may have closed its sockets. A caller that saw them close must not hear that the unit runs.
  if (stat === undefined || stat.exiting) return undefined;
  const state = isLaunched(stat) ? 'running' : 'starting';
  return { state, result: 'success', restarts: record.restarts, cpuSeconds: stat.cpuSeconds, record };
}

function unrecordedExit(record: UnitRecord | undefined): UnitProbe {
  if (record === undefined) return neverStarted;
  const state = livingProcess(record.main) === undefined ? 'failed' : 'stopping';
  return { state, result: 'unrecorded', restarts: record.restarts, record };
}

const isSignal = (code: number): boolean => code > 128 && code <= 128 + 64;

export function lastExitOf(record: UnitRecord | undefined): Pick<UnitView, 'lastExit'> {
  if (record?.last === undefined) return {};
  const { code, ranSeconds, isAsked } = record.last;
  return {
    lastExit: { result: resultOf({ ...record, code }), ranSeconds, isOwn: !isAsked && !isSignal(code) },
  };
}

/** systemd's Result=, with systemd's rules for a clean end (systemd.service(5), SuccessExitStatus=). */
function resultOf({ code, timedOut, cleanCodes }: UnitRecord): string {
  if (timedOut) return 'timeout';
  if (code === undefined) return 'unrecorded';
  if (cleanCodes.includes(code)) return 'success';
  return isSignal(code) ? 'signal' : 'exit-code';
}
