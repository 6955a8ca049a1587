import { readFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { attempt } from '../../../ports/error-code.ts';
import { allPids, livingProcess, type ProcessStat, processStat } from './process-stat.ts';
import type { UnitPaths } from './unit-folder.ts';
import type { UnitRecord } from './unit-record.ts';

const pidsPerTurn = 16;

interface Candidate extends ProcessStat {
  readonly isMarked: boolean;
}

/**
 * Lists a local unit's live processes, including its supervisor, by scanning all of /proc. A process belongs
 * to the unit if it has the unit's marker variable in its environment (which survives `setsid`), is in the
 * main process's session (Redis overwrites its environment with its title), or descends from such a process.
 */
export function processesOf(place: UnitPaths, record: UnitRecord | undefined): ProcessStat[] {
  return membersOf(readCandidates(allPids(), place), record);
}

/**
 * True if any process of the unit matches `predicate`. Tries the main process first, and yields to the event
 * loop: on a busy machine, a blocking scan of /proc would make concurrent Redis probes time out.
 */
export async function someProcessOf(
  place: UnitPaths,
  record: UnitRecord | undefined,
  predicate: (pid: number) => boolean,
): Promise<boolean> {
  const main = livingProcess(record?.main);
  if (main !== undefined && predicate(main.pid)) return true;
  const pids = allPids();
  const all: Candidate[] = [];
  while (pids.length > 0) {
    await nextTurn();
    all.push(...readCandidates(pids.splice(0, pidsPerTurn), place));
  }
  return membersOf(all, record).some(({ pid }) => predicate(pid));
}

function readCandidates(pids: readonly number[], { marker }: UnitPaths): Candidate[] {
  return pids
    .map((pid) => processStat(pid))
    .filter((stat) => stat !== undefined)
    .filter((stat) => !stat.zombie && !stat.kernel && stat.pid !== process.pid)
    .map((stat) => ({ ...stat, isMarked: hasMarker(stat.pid, marker) }));
}

function membersOf(all: readonly Candidate[], record: UnitRecord | undefined): ProcessStat[] {
  const session = sessionOf(all, record);
  const members = new Set(
    all.filter((stat) => (session !== undefined && stat.session === session) || stat.isMarked),
  );
  for (let previousSize = -1; previousSize < members.size;) {
    previousSize = members.size;
    const pids = new Set([...members].map(({ pid }) => pid));
    for (const stat of all) if (pids.has(stat.parent)) members.add(stat);
  }
  return [...members];
}

/** Returns the session ID of the recorded main process, or undefined if the unit has ended or the pid was reused. */
function sessionOf(all: readonly ProcessStat[], record: UnitRecord | undefined): number | undefined {
  const main = record?.main;
  if (main === undefined || record?.phase === 'ended') return undefined;
  const pidOwner = all.find(({ pid }) => pid === main.pid);
  return pidOwner === undefined || pidOwner.startTicks === main.startTicks ? main.pid : undefined;
}

function hasMarker(pid: number, marker: string): boolean {
  // The read fails if the process has exited or belongs to another user. Either way it is not the unit's.
  const environment = attempt(() => readFileSync(`/proc/${pid}/environ`, 'utf8')) ?? '';
  return `\0${environment}`.includes(`\0${marker}\0`);
}
