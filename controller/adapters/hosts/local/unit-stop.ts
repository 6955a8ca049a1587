import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt } from '../../../ports/error-code.ts';
import { answersWithoutTls } from '../../redis/transport/port-checks.ts';
import { HostFault } from './host-fault.ts';
import { livingProcess, type ProcessId, type ProcessStat, uptimeSeconds } from './process-stat.ts';
import { definitionIn, type UnitDefinition } from './unit-file.ts';
import type { UnitPaths } from './unit-folder.ts';
import { recordOf } from './unit-probe.ts';
import { processesOf } from './unit-processes.ts';
import { type UnitRecord, writeRecord } from './unit-record.ts';

/** The signal that stops a unit, and the seconds until SIGKILL. */
export type StopOptions = Pick<UnitDefinition, 'killSignal' | 'stopSeconds'>;

const defaultStopOptions: StopOptions = { killSignal: 'SIGTERM', stopSeconds: 10 };

/** The stop options in the unit file, or defaults: a unit whose file is missing or invalid can still be stopped. */
export const stopOptionsOf = ({ file }: UnitPaths): StopOptions => definitionIn(file) ?? defaultStopOptions;

/** How long to wait for a process to exit after SIGKILL. One that is blocked on disk I/O may never exit. */
const killWaitMs = 5_000;
/** How long the supervisor script gets to record the unit's exit before it is killed. */
const supervisorGraceMs = 1_000;

/**
 * Stops a local unit as `systemctl stop` would: sends KillSignal=, and SIGKILL after the timeout. Resolves once all its
 * processes and its supervisor have exited. Needs the folder's lock. Throws UnitDoesNotStop if one survives SIGKILL.
 * `beforeSignal` gets the processes while they still run.
 */
export async function stopProcesses(
  place: UnitPaths,
  options: StopOptions,
  beforeSignal?: (processes: readonly ProcessStat[]) => Promise<void>,
): Promise<void> {
  const record = recordOf(place);
  const processes = processesOf(place, record);
  if (processes.length === 0) {
    recordExit(place, {});
    return;
  }
  await beforeSignal?.(processes);
  // Signal the supervisor first, so that it does not restart the unit.
  sendSignal(supervisorOf(place, record), 'SIGTERM');
  const begunAt = performance.now();
  const killAt = begunAt + options.stopSeconds * 1_000;
  const giveUpAt = killAt + killWaitMs;
  let timedOut = false;
  let signalled: readonly ProcessId[] = [];
  for (;;) {
    const survivors = supervisedProcesses(place, record);
    if (survivors.length === 0) break;
    const now = performance.now();
    if (now >= giveUpAt) throw doesNotStop(place, survivors);
    if (now >= killAt) timedOut = true;
    // As under systemd, a program that is shutting down gets no second signal, and nor do the commands that it runs.
    if (timedOut || signalled.every((process) => livingProcess(process) === undefined)) {
      signalled = survivors;
      for (const process of survivors) {
        sendSignal(process, timedOut ? 'SIGKILL' : options.killSignal);
        // Resume a suspended process, which could not exit otherwise.
        sendSignal(process, 'SIGCONT');
      }
    }
    await untilOneIsGone(survivors, timedOut ? giveUpAt : killAt);
  }
  await endSupervisor(place, supervisorOf(place, record));
  recordExit(place, { code: 0, timedOut });
}

/** Kills the main process to simulate a crash. The supervisor then applies the unit's Restart= policy. */
export function killMain(place: UnitPaths): void {
  sendSignal(recordOf(place)?.main, 'SIGKILL');
}

/** Lists the unit's processes except the supervisor, which still has to record how they exited. */
function supervisedProcesses(place: UnitPaths, record: UnitRecord | undefined): readonly ProcessId[] {
  const supervisor = supervisorOf(place, record);
  return processesOf(place, recordOf(place) ?? record).filter(({ pid }) => pid !== supervisor?.pid);
}

/**
 * The recorded supervisor, if it is alive. One without a record has started nothing yet, and is killed like the rest.
 */
function supervisorOf(place: UnitPaths, record: UnitRecord | undefined): ProcessId | undefined {
  return livingProcess((recordOf(place) ?? record)?.supervisor);
}

/** Waits for the supervisor to record the unit's exit and quit. Then kills whatever is left. */
async function endSupervisor(place: UnitPaths, supervisor: ProcessId | undefined): Promise<void> {
  const exitDueAt = performance.now() + supervisorGraceMs;
  if (supervisor !== undefined) await untilOneIsGone([supervisor], exitDueAt);
  for (;;) {
    const survivors = processesOf(place, recordOf(place));
    if (survivors.length === 0) return;
    if (performance.now() >= exitDueAt + killWaitMs) throw doesNotStop(place, survivors);
    for (const process of survivors) sendSignal(process, 'SIGKILL');
    await untilOneIsGone(survivors, exitDueAt + killWaitMs);
  }
}

/** Records that the unit has ended, if its supervisor did not. `known` fills in what the supervisor did not record. */
function recordExit(place: UnitPaths, known: { code?: number; timedOut?: boolean }): void {
  const record = recordOf(place);
  if (record === undefined || (record.phase === 'ended' && known.timedOut !== true)) return;
  const ended = record.ended ?? uptimeSeconds();
  const code = record.code ?? known.code;
  writeRecord(place.record, { ...record, phase: 'ended', code, ended, timedOut: known.timedOut === true });
}

async function untilOneIsGone(processes: readonly ProcessId[], deadline: number): Promise<void> {
  let pause = 1;
  while (processes.every((process) => livingProcess(process) !== undefined)) {
    const remainingMs = deadline - performance.now();
    if (remainingMs <= 0) return;
    await delay(Math.min(pause, Math.ceil(remainingMs)));
    // Most processes end within milliseconds; after that, polling more slowly is enough.
    pause = Math.min(pause * 1.5, 50);
  }
}

function sendSignal(process: ProcessId | undefined, name: NodeJS.Signals): void {
  if (process === undefined || livingProcess(process) === undefined) return;
  attempt(() => globalThis.process.kill(process.pid, name)); // It may be gone meanwhile.
}

function doesNotStop(place: UnitPaths, survivors: readonly ProcessId[]): HostFault {
  const pids = survivors.map(({ pid }) => pid).join(', ');
  return new HostFault('UnitDoesNotStop', `${place.name}: still there after SIGKILL: process ${pids}.`);
}

const timeoutMs = 300;

/** True if a Redis answers on the port of this stopped unit, which means that somebody started it by hand. */
export async function answersOutsideUnit({ command, workingDirectory }: UnitDefinition): Promise<boolean> {
  const [, file = ''] = command;
  const config = await readFile(resolve(workingDirectory, file), 'utf8').catch(() => '');
  const text = `${config}\n${command.join(' ').replaceAll(' --', '\n')}`;
  const setting = (name: string): string | undefined =>
    [...text.matchAll(new RegExp(`^\\s*${name}\\s+-?([\\w.:]+)`, 'gm'))].at(-1)?.[1];
  const endpoint = { host: setting('bind') ?? '127.0.0.1', port: Number(setting('port')) };
  return endpoint.port > 0 && answersWithoutTls(endpoint, AbortSignal.timeout(timeoutMs));
}
