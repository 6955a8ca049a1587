import { renameSync, writeFileSync } from 'node:fs';
import { splitAt } from '../../../ports/files/split-at.ts';
import { readOrAbsent } from '../../files/stamp.ts';
import type { ProcessId } from './process-stat.ts';

/**
 * sweeping: the main process has ended, others of its group have not. restarting: the supervisor waits to run it again.
 */
const phases = ['running', 'sweeping', 'restarting', 'ended'] as const;

/** 0, SIGHUP, SIGINT, SIGPIPE and SIGTERM, as in systemd. SuccessExitStatus= adds to them. */
export const usualCleanCodes: readonly number[] = [0, 128 + 1, 128 + 2, 128 + 13, 128 + 15];

/** The state file of a local unit. Its supervisor, deploy/local-unit.sh, writes it as `name=value` lines. */
export interface UnitRecord {
  /** The boot in which the record was written. After another boot, none of the unit's processes can be left. */
  readonly boot: string;
  readonly supervisor: ProcessId;
  readonly phase: (typeof phases)[number];
  readonly main: ProcessId | undefined;
  readonly restarts: number;
  /** The main process's exit code, or 128 + N for signal N. undefined while it runs. */
  readonly code: number | undefined;
  /** When the main process ended, in seconds of /proc/uptime, since the wall clock may jump. */
  readonly ended: number | undefined;
  /** The exit codes that count as success. */
  readonly cleanCodes: readonly number[];
  /** The last finished run, kept across restarts. `isAsked`: its stop was requested. Earlier releases record none. */
  readonly last?: { readonly code: number; readonly ranSeconds: number; readonly isAsked: boolean };
  /** The unit had to be killed. Set by the controller that stopped it. */
  readonly timedOut: boolean;
}

/** Parses a record. Returns undefined if the unit never ran, or if a power loss has damaged the file. */
export function readRecord(path: string): UnitRecord | undefined {
  const text = readOrAbsent(path);
  if (text === undefined) return undefined;
  const fields = new Map(text.split('\n').map((line) => splitAt(line, '=')));
  const phase = phases.find((known) => known === fields.get('phase'));
  const supervisor = processOf(fields.get('supervisor'));
  if (phase === undefined || supervisor === undefined) return undefined;
  return {
    boot: fields.get('boot') ?? '',
    supervisor,
    phase,
    main: processOf(fields.get('main')),
    restarts: numberOf(fields.get('restarts')) ?? 0,
    code: numberOf(fields.get('code')),
    ended: numberOf(fields.get('ended')),
    cleanCodes: fields.get('clean')?.split(' ').map(Number) ?? usualCleanCodes,
    ...lastOf(fields.get('last')),
    timedOut: fields.get('timedOut') === 'yes',
  };
}

/** Writes the record in the supervisor's place: if it could not record the exit, or to add `timedOut`. */
export function writeRecord(path: string, record: UnitRecord): void {
  const identity = (id: ProcessId | undefined) => (id === undefined ? '' : `${id.pid} ${id.startTicks}`);
  const lines = [
    `boot=${record.boot}`,
    `supervisor=${identity(record.supervisor)}`,
    `phase=${record.phase}`,
    `main=${identity(record.main)}`,
    `restarts=${record.restarts}`,
    `code=${record.code ?? ''}`,
    `ended=${record.ended ?? ''}`,
    `clean=${record.cleanCodes.join(' ')}`,
    ...(record.timedOut ? ['timedOut=yes'] : []),
  ];
  writeFileSync(`${path}.new`, `${lines.join('\n')}\n`);
  renameSync(`${path}.new`, path);
}

function lastOf(text: string | undefined): Pick<UnitRecord, 'last'> {
  const [, code, began, ended, asked] = /^(\d+) ([\d.]+) ([\d.]+)( asked)?$/.exec(text ?? '') ?? [];
  if (code === undefined) return {};
  return {
    last: { code: Number(code), ranSeconds: Number(ended) - Number(began), isAsked: asked !== undefined },
  };
}

function numberOf(text: string | undefined): number | undefined {
  return text === undefined || text === '' || Number.isNaN(Number(text)) ? undefined : Number(text);
}

function processOf(text: string | undefined): ProcessId | undefined {
  const ids = /^(\d+) (\d+)$/.exec(text ?? '');
  return ids === null ? undefined : { pid: Number(ids[1]), startTicks: Number(ids[2]) };
}
