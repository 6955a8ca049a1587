import { readFileSync } from 'node:fs';
import { constants, userInfo } from 'node:os';
import { basename } from 'node:path';
import { attempt } from '../../../ports/error-code.ts';
import { splitAt } from '../../../ports/files/split-at.ts';
import { parseTimeSpan } from '../../time/time-span.ts';
import { BadValue, splitWords } from './split-words.ts';

const restartPolicies = ['no', 'on-failure', 'always'] as const;
type RestartPolicy = (typeof restartPolicies)[number];

/**
 * A unit as the local host runs it: the supported part of systemd.service(5). Only the stop timeout has
 * another default.
 */
export interface UnitDefinition {
  /** The program and arguments of ExecStart=, with `$NAME` not yet replaced. Never empty. */
  readonly command: readonly string[];
  /** Environment=, in order: later ones win. */
  readonly environment: readonly (readonly [name: string, value: string])[];
  /** EnvironmentFile=, read at every start; they win over Environment=. */
  readonly environmentFiles: readonly { readonly path: string; readonly optional: boolean }[];
  readonly workingDirectory: string;
  /** TimeoutStopSec=. Defaults to 10, since systemd's 90 s is too long for a change of primary to wait. */
  readonly stopSeconds: number;
  readonly killSignal: NodeJS.Signals;
  readonly restart: RestartPolicy;
  readonly restartSeconds: number;
  /** SuccessExitStatus=, as shell exit codes: 128 + N for signal N. */
  readonly successCodes: readonly number[];
  /** Type=oneshot: the host starts such a unit only as a check. */
  readonly runsOnce: boolean;
}

export type ParsedUnit =
  | { readonly ok: true; readonly definition: UnitDefinition }
  /** `FILE:LINE: what is wrong and what would be right` */
  | { readonly ok: false; readonly problem: string };

/** Parses one assignment, and returns the fields that it changes in `unit`. Throws BadValue. */
type Setting = (value: string, unit: UnitDefinition) => Partial<UnitDefinition>;

const unsupported = (why: string): Setting => {
  return (value) => {
    if (value !== '') throw new BadValue(`is not supported on the local host: ${why}`);
    return {};
  };
};

const requireOwn = (id: 'uid' | 'gid'): Setting => {
  return (value) => {
    const own = userInfo();
    if (['', own.username, String(own[id])].includes(value)) return {};
    throw new BadValue(
      `${value}: a unit of the local host runs as the user of the controller (${own.username})`,
    );
  };
};

/** The [Service] keys that are parsed, or refused because skipping them would change what runs. Others are ignored. */
const serviceKeys: Readonly<Record<string, Setting>> = {
  ExecStart: (value, unit) => ({ command: value === '' ? [] : commandOf(value, unit) }),
  Environment: (value, unit) => ({ environment: added(value, unit.environment, variablesOf) }),
  EnvironmentFile: (value, unit) => ({ environmentFiles: added(value, unit.environmentFiles, fileOf) }),
  WorkingDirectory: (value) => ({ workingDirectory: absolutePath(value || '/') }),
  TimeoutStopSec: stopTimeout,
  TimeoutSec: stopTimeout,
  RestartSec: (value) => ({ restartSeconds: secondsOf(value) }),
  KillSignal: (value) => ({ killSignal: signalOf(value) }),
  Restart: (value) => ({ restart: restartPolicyOf(value) }),
  SuccessExitStatus: (value, unit) => ({ successCodes: added(value, unit.successCodes, exitCodesOf) }),
  Type: (value) => {
    if (['', 'simple', 'exec', 'notify', 'oneshot'].includes(value)) return { runsOnce: value === 'oneshot' };
    throw new BadValue(
      `${value} is not supported on the local host: the command must stay in the foreground (simple)`,
    );
  },
  User: requireOwn('uid'),
  Group: requireOwn('gid'),
  ExecCondition: unsupported('put it into the command'),
  ExecStartPre: unsupported('put it into the command'),
  ExecStartPost: unsupported('put it into the command'),
  ExecStop: unsupported('the unit gets KillSignal='),
  ExecStopPost: unsupported('put it into the command'),
  RootDirectory: unsupported('the unit runs in the ordinary file system'),
  DynamicUser: unsupported('the unit runs as the user of the controller'),
};

/** The unit in this file, or undefined if that is unreadable or invalid. */
export function definitionIn(file: string): UnitDefinition | undefined {
  const parsed = attempt(() => parseUnitFile(readFileSync(file, 'utf8'), file));
  return parsed?.ok === true ? parsed.definition : undefined;
}

/** Parses a systemd unit file, for a host that runs it without systemd. `file` is its path. Never throws. */
export function parseUnitFile(text: string, file: string): ParsedUnit {
  const draft: UnitDefinition = {
    command: [],
    environment: [],
    environmentFiles: [],
    workingDirectory: '/',
    stopSeconds: 10,
    killSignal: 'SIGTERM',
    restart: 'no',
    restartSeconds: 0.1,
    successCodes: [],
    runsOnce: false,
  };
  let section = '';
  for (const { line, content } of logicalLines(text)) {
    const fault = (what: string): ParsedUnit => ({ ok: false, problem: `${file}:${line}: ${what}` });
    const header = /^\[([^\]]+)\]$/.exec(content);
    if (header !== null) {
      section = header[1] ?? '';
      continue;
    }
    const assignment = /^([A-Za-z][A-Za-z0-9-]*)\s*=\s*(.*)$/s.exec(content);
    if (assignment === null) return fault('is neither a [Section] nor Name=value');
    if (section === '') return fault('stands before the first [Section]');
    const [, key = '', value = ''] = assignment;
    if (section !== 'Service' || !Object.hasOwn(serviceKeys, key)) continue;
    try {
      Object.assign(draft, serviceKeys[key]?.(expandSpecifiers(value, basename(file)), draft));
    } catch (cause) {
      if (cause instanceof BadValue) return fault(`${key}= ${cause.message}`);
      throw cause;
    }
  }
  if (draft.command.length === 0)
    return { ok: false, problem: `${file}: [Service] has no ExecStart=: name the program to run` };
  return { ok: true, definition: draft };
}

/** Drops comments and blank lines, and joins lines that end with a backslash (systemd.syntax(7)). */
function logicalLines(text: string): { line: number; content: string }[] {
  const lines: { line: number; content: string }[] = [];
  let pending: { line: number; content: string } | undefined;
  for (const [index, raw] of text.split(/\r?\n/).entries()) {
    const content = raw.trim();
    if (/^[#;]/.test(content) || (content === '' && pending === undefined)) continue;
    const isContinued = content.replaceAll('\\\\', '').endsWith('\\');
    const part = isContinued ? content.slice(0, -1) : content;
    pending =
      pending === undefined
        ? { line: index + 1, content: part }
        : { ...pending, content: `${pending.content} ${part}` };
    if (isContinued) continue;
    lines.push(pending);
    pending = undefined;
  }
  return pending === undefined ? lines : [...lines, pending];
}

/** Replaces the supported specifiers of systemd.unit(5). Throws BadValue for any other. */
function expandSpecifiers(value: string, unit: string): string {
  const name = unit.replace(/\.service$/, '');
  const at = name.indexOf('@');
  const specifiers: Readonly<Record<string, string>> = {
    '%': '%',
    n: unit,
    N: name,
    p: at < 0 ? name : name.slice(0, at),
    i: at < 0 ? '' : name.slice(at + 1),
  };
  return value.replace(/%(.?)/gs, (_all, letter: string) => {
    const expanded = specifiers[letter];
    if (expanded === undefined) throw new BadValue('holds an unknown specifier; write %% for a %');
    return expanded;
  });
}

/** Adds to a list, which an empty value clears. */
function added<Item>(value: string, list: readonly Item[], parse: (value: string) => Item[]): Item[] {
  return value === '' ? [] : [...list, ...parse(value)];
}

function absolutePath(path: string): string {
  if (!path.startsWith('/')) throw new BadValue(`${path}: must be an absolute path`);
  return path;
}

function commandOf(value: string, unit: UnitDefinition): string[] {
  if (unit.command.length > 0) throw new BadValue('stands twice: one program a unit');
  const [program = '', ...args] = splitWords(value);
  if (/^[-@:+!|]/.test(program))
    throw new BadValue(`${program}: the prefix is not supported on the local host`);
  return [absolutePath(program), ...args];
}

function variablesOf(value: string): [string, string][] {
  return splitWords(value).map((word, index) => {
    if (/^[A-Za-z_]\w*=/.test(word)) return splitAt(word, '=');
    // The value may be a secret, so the message gives only its position.
    throw new BadValue(`has no NAME=value in word ${index + 1}; quote values that hold spaces`);
  });
}

function fileOf(value: string): { path: string; optional: boolean }[] {
  const optional = value.startsWith('-');
  return [{ path: absolutePath(optional ? value.slice(1) : value), optional }];
}

/** Parses TimeoutStopSec=. As in systemd, 0 means no timeout. */
function stopTimeout(value: string): Partial<UnitDefinition> {
  return { stopSeconds: secondsOf(parseTimeSpan(value) === 0 ? 'infinity' : value) };
}

function secondsOf(value: string): number {
  const seconds = parseTimeSpan(value);
  if (seconds === undefined) throw new BadValue(`${value}: must be a time, such as 10, 500ms or 1min 30s`);
  return seconds;
}

function signalOf(value: string): NodeJS.Signals {
  const name = value.startsWith('SIG') ? value : `SIG${value}`;
  const known = Object.entries(constants.signals).find(
    ([signal, number]) => signal === name || String(number) === value,
  );
  if (known === undefined) throw new BadValue(`${value}: must be the name of a signal, such as SIGINT`);
  return known[0] as NodeJS.Signals;
}

/** The names of sysexits.h, which begin at 64. */
const exitNames =
  'USAGE DATAERR NOINPUT NOUSER NOHOST UNAVAILABLE SOFTWARE OSERR OSFILE CANTCREAT IOERR TEMPFAIL PROTOCOL NOPERM CONFIG';

/** Parses SuccessExitStatus=. Like systemd, it skips unknown words. */
function exitCodesOf(value: string): number[] {
  return value.split(/\s+/).flatMap((word) => {
    if (/^\d+$/.test(word)) return Number(word);
    if (word === 'FAILURE') return 1;
    const nameIndex = exitNames.split(' ').indexOf(word);
    const signal = Object.entries(constants.signals).find(([name]) => name === word || name === `SIG${word}`);
    if (nameIndex >= 0) return 64 + nameIndex;
    return signal === undefined ? [] : 128 + signal[1];
  });
}

function restartPolicyOf(value: string): RestartPolicy {
  const policy = restartPolicies.find((known) => known === value);
  if (policy === undefined) throw new BadValue(`${value}: must be one of ${restartPolicies.join(', ')}`);
  return policy;
}
