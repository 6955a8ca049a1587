import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { allPids } from '../../adapters/hosts/local/process-stat.ts';
import { attempt } from '../../ports/error-code.ts';

/** Lists the other processes that have a path inside the folder among their arguments. Reads /proc. */
export function processesOf(folder: string): number[] {
  return allPids().filter(
    (pid) => pid !== process.pid && argumentsOf(pid).some((argument) => argument.includes(`${folder}/`)),
  );
}

/** Returns a process's command line, or nothing if it has exited. */
const argumentsOf = (pid: number): string[] =>
  attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')) ?? [];

/** Sends SIGKILL to the folder's processes. Synchronous, so that an exit handler can call it. */
export function killProcessesOf(folder: string): void {
  // Repeat, since a process may have started another after the list was made.
  for (let round = 0; round < 5; round += 1) {
    const pids = processesOf(folder);
    if (pids.length === 0) return;
    for (const pid of pids) signal(pid, 'SIGKILL');
  }
}

export async function endProcessesOf(folder: string, graceMs: number): Promise<void> {
  for (const pid of processesOf(folder)) signal(pid, 'SIGTERM');
  const deadline = performance.now() + graceMs;
  while (processesOf(folder).length > 0 && performance.now() < deadline) await delay(20);
  killProcessesOf(folder);
  while (processesOf(folder).length > 0) await delay(20);
}

function signal(pid: number, name: NodeJS.Signals): void {
  attempt(() => process.kill(pid, name)); // It may be gone meanwhile.
}
