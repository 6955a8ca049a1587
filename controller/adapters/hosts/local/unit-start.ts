import { spawn } from 'node:child_process';
import { accessSync, closeSync, constants, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf, errorText } from '../../../ports/error-code.ts';
import { splitAt } from '../../../ports/files/split-at.ts';
import { shippedFile } from '../../../ports/shipped-files.ts';
import { parseEnvironmentFile } from './environment-file.ts';
import { underFolderLock } from './folder-lock.ts';
import { HostFault } from './host-fault.ts';
import { processStat } from './process-stat.ts';
import { takesRedisOptions } from './redis/start-record.ts';
import { parseUnitFile, type UnitDefinition } from './unit-file.ts';
import { UnitFolder, type UnitPaths } from './unit-folder.ts';
import { isLaunched, probeUnit, recordOf } from './unit-probe.ts';
import { processesOf } from './unit-processes.ts';
import { usualCleanCodes } from './unit-record.ts';
import { stopProcesses } from './unit-stop.ts';

const supervisorScript = shippedFile('deploy/local-unit.sh');
/** How long the supervisor may take to exec the unit's command. */
const launchTimeoutMs = 5_000;
/** A log larger than this (bytes) is rotated at the next start. One older log is kept. */
const maxLogBytes = 10 * 1024 * 1024;
/** Exit codes of setsid: the command was not found, or cannot be run. */
const notRunCodes: readonly (number | undefined)[] = [126, 127];
/** Exit code of the supervisor's subshell when it could not write the record. */
const notRecordedCode = 125;

/** A unit that can be started: its file is valid and its program exists. */
export interface StartableUnit {
  readonly place: UnitPaths;
  readonly definition: UnitDefinition;
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Validates a unit as a service (`on`) or oneshot check (`once`), and starts nothing. Throws UnknownUnit or
 * UnitInvalid.
 */
export function prepareUnit(place: UnitPaths, runs: 'on' | 'once' = 'on'): StartableUnit {
  let text: string;
  try {
    text = readFileSync(place.file, 'utf8');
  } catch (cause) {
    const isMissing = codeOf(cause) === 'ENOENT';
    const message = isMissing ? `There is no unit file ${place.file}.` : `${place.file}: ${errorText(cause)}`;
    throw new HostFault(isMissing ? 'UnknownUnit' : 'UnitInvalid', message, { cause });
  }
  const parsed = parseUnitFile(text, place.file);
  if (!parsed.ok) throw new HostFault('UnitInvalid', parsed.problem);
  const { definition } = parsed;
  if (definition.runsOnce && runs === 'on')
    throw new HostFault('UnitInvalid', `${place.file}: Type=oneshot runs once and cannot be kept running.`);
  if (!definition.runsOnce && runs === 'once')
    throw new HostFault('UnitInvalid', `${place.file}: a check needs Type=oneshot, and must end by itself.`);
  const environment = environmentOf(definition, place);
  const command = expandArgs(definition.command, environment);
  try {
    accessSync(command[0] ?? '', constants.X_OK);
    if (!statSync(command[0] ?? '').isFile()) throw new Error(`${command[0]} is no file`);
    accessSync(definition.workingDirectory, constants.X_OK);
  } catch (cause) {
    throw new HostFault('UnitInvalid', `${place.file}: ${errorText(cause)}`, { cause });
  }
  return { place, definition, command, environment };
}

/**
 * Starts a local unit under a supervisor script, unless it is running. Resolves after the exec; the next
 * probe shows whether it stays up. Needs the folder's lock. Throws UnitDoesNotStart, or UnitDoesNotStop if an
 * earlier run cannot be stopped.
 */
export async function startPrepared(unit: StartableUnit): Promise<void> {
  const { place } = unit;
  const probe = await probeUnit(place);
  if (probe.state === 'running') return;
  // First stop what is left of an earlier run, such as a supervisor that waits to restart the unit.
  if (processesOf(place, recordOf(place)).length > 0) await stopProcesses(place, unit.definition);
  await untilLaunched(place, launch(unit));
}

/** Spawns the supervisor and returns its pid. The supervisor starts nothing until it reads a line from this process. */
function launch({ place, definition, command, environment }: StartableUnit): number {
  rotate(place.log);
  const log = openSync(place.log, 'a', 0o600);
  try {
    const { restart, restartSeconds, stopSeconds, workingDirectory } = definition;
    const cleanCodes = [...usualCleanCodes, ...definition.successCodes].join(' ');
    const options = [restart, String(restartSeconds), String(Math.ceil(stopSeconds)), cleanCodes];
    const supervisor = spawn('/bin/sh', [supervisorScript, place.record, ...options, ...command], {
      cwd: workingDirectory,
      env: {
        ...environment,
        ...(takesRedisOptions(command) && { UNDERSTUDY_START_RECORD: place.startRecord }),
      },
      detached: true,
      stdio: ['pipe', log, log],
    });
    // spawn() returns after the exec (libuv), so from here on a search for the unit's processes finds the supervisor.
    supervisor.on('error', () => undefined);
    supervisor.stdin?.on('error', () => undefined);
    if (supervisor.pid === undefined)
      throw new HostFault('UnitDoesNotStart', `${place.name}: /bin/sh cannot be run.`);
    supervisor.stdin?.end('go\n');
    supervisor.unref();
    return supervisor.pid;
  } finally {
    closeSync(log);
  }
}

async function untilLaunched(place: UnitPaths, supervisor: number): Promise<void> {
  const deadline = performance.now() + launchTimeoutMs;
  for (;;) {
    // The order matters: the record is read last, so that it includes what an ended supervisor wrote.
    const hasSupervisorExited = processStat(supervisor)?.zombie ?? true;
    const record = recordOf(place);
    if (record?.supervisor.pid === supervisor) {
      if (record.main !== undefined && isLaunched(record.main)) return;
      if (notRunCodes.includes(record.code))
        throw new HostFault(
          'UnitDoesNotStart',
          `${place.name}: its program could not be run; see ${place.log}.`,
        );
      // The program ran and has already exited. A later probe reports how.
      if (record.code !== undefined && record.code !== notRecordedCode) return;
    }
    if (hasSupervisorExited)
      throw new HostFault('UnitDoesNotStart', `${place.name}: nothing could be started; see ${place.log}.`);
    if (performance.now() >= deadline)
      throw new HostFault('OutcomeUnknown', `${place.name}: not seen running after ${launchTimeoutMs} ms.`);
    await delay(1);
  }
}

function rotate(log: string): void {
  const size = statSync(log, { throwIfNoEntry: false })?.size ?? 0;
  if (size > maxLogBytes) renameSync(log, `${log}.1`);
}

/**
 * The environment of a unit: the variables that systemd always sets, Environment= and EnvironmentFile=. The
 * controller's own environment is left out, since it may hold passwords. Throws UnitInvalid when a file cannot be read.
 */
function environmentOf(unit: UnitDefinition, place: UnitPaths): Readonly<Record<string, string>> {
  const { username, homedir, shell } = userInfo();
  const files = unit.environmentFiles.flatMap(({ path, optional }) => readEnvironmentFile(path, optional));
  return Object.fromEntries([
    ['PATH', '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
    ['LANG', 'C.UTF-8'],
    ['HOME', homedir],
    ['USER', username],
    ['LOGNAME', username],
    ['SHELL', shell ?? '/bin/sh'],
    ...unit.environment,
    ...files,
    // The unit must not override this. The program waits on that file, and with another path would work on a standby.
    ['UNDERSTUDY_GATE', place.gate],
    splitAt(place.marker, '='),
  ]);
}

/**
 * Expands variables as systemd.service(5) does: a lone `$NAME` is split at spaces, `${NAME}` is not, `$$` is a dollar.
 */
export function expandArgs(
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
): readonly string[] {
  const variable = (name: string): string => environment[name] ?? '';
  return args.flatMap((word) => {
    const [, lone] = /^\$([A-Za-z_]\w*)$/.exec(word) ?? [];
    if (lone !== undefined) return variable(lone).match(/\S+/g) ?? [];
    return word.replace(/\$(?:\$|\{([A-Za-z_]\w*)\})/g, (all, name) => (all === '$$' ? '$' : variable(name)));
  });
}

function readEnvironmentFile(path: string, optional: boolean): [string, string][] {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (cause) {
    if (optional && codeOf(cause) === 'ENOENT') return [];
    throw new HostFault('UnitInvalid', `EnvironmentFile=${path}: ${errorText(cause)}`, { cause });
  }
  return parseEnvironmentFile(text, path);
}

/** Like `systemctl start`: for a person, without an epoch. Resolves when the unit runs; rejects with a HostFault. */
export async function startUnit(directory: string, name: string): Promise<void> {
  const folder = new UnitFolder(directory);
  const unit = prepareUnit(folder.place(name));
  const lock = takesRedisOptions(unit.command) ? 'redis' : 'programs';
  await underFolderLock(folder.directory, () => startPrepared(unit), lock);
}
