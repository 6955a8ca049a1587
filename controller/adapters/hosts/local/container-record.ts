/** Keeps the record of a local unit's containers, with deploy/node/units/container-record.sh. */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import { unitFolders } from '../../../../reconcilers/facts/programs/unit-folders.ts';
import { isLocal } from '../../../../reconcilers/facts/replication/replication-addresses.ts';
import { shellCommand, shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import { attempt } from '../../../ports/error-code.ts';
import { readOrAbsent } from '../../files/stamp.ts';
import { containerFaultsIn, containerScript, withContainerDoubt } from '../ssh/container-report.ts';
import { HostFault } from './host-fault.ts';
import { livingProcess, type ProcessStat, processStat } from './process-stat.ts';
import type { RedisAddress } from './redis/start-record.ts';
import type { UnitPaths } from './unit-folder.ts';
import { recordOf } from './unit-probe.ts';
import { someProcessOf } from './unit-processes.ts';
import { prepareUnit, type StartableUnit } from './unit-start.ts';
import { type StopOptions, stopProcesses } from './unit-stop.ts';

const engines = ['docker', 'podman', 'nerdctl'];
const clientName = /^((docker|podman)(-compose|-remote)?|nerdctl|conmon)$/;
/** The longest pause (ms) between two questions to the engine. */
const maxBackoffMs = 30_000;
/** The time (ms) between two checks of a unit's stopped containers, by whether the unit is known to use an engine. */
const policyCheckMs = { withEngine: 30_000, withoutEngine: 300_000 };

interface Tracking {
  /** The unit's state and processes. When they change, the engine is asked at once. */
  readonly seen: string;
  readonly changedAt: number;
  readonly dueAt: number;
}

/** How a host recognises the group's Redis, which it must not stop with a program. */
export interface GroupRedis {
  readonly unit: UnitPaths;
  readonly address: RedisAddress | undefined;
  /** The ports of the group's other nodes on this machine. */
  readonly peerPorts: readonly number[];
}

/** Follows the containers of a host's programs, as deploy/node/units/container-tracking.sh does under systemd. */
export class ContainerRecords {
  readonly #tracked = new Map<string, Tracking>();
  readonly #underway = new Map<string, Promise<unknown>>();
  readonly #policiesCheckedAt = new Map<string, number>();
  readonly #redis: () => GroupRedis;

  constructor(redis: () => GroupRedis) {
    this.#redis = redis;
  }

  /** Adds what the record shows to the unit's view, and updates the record in the background if that is due. */
  withContainers(place: UnitPaths, view: UnitView): UnitView {
    const isOpen = hasOpenRecord(place);
    const pids = isOpen ? livingContainers(place) : [];
    const seen = [view.state, view.mainPid, ...pids].join(' ');
    const last = this.#tracked.get(place.name);
    const now = performance.now();
    const isDue = last?.seen !== seen || (isOpen && now >= last.dueAt);
    if (isDue && !this.#underway.has(place.name)) {
      const changedAt = last?.seen === seen ? last.changedAt : now;
      const dueAt = now + Math.min(now - changedAt + 500, maxBackoffMs);
      this.#tracked.set(place.name, { seen, changedAt, dueAt });
      // The next probe tries again, and a stop asks the engine itself.
      const tracking = track(place, view, this.#redis()).catch(() => this.#tracked.delete(place.name));
      this.#underway.set(
        place.name,
        tracking.finally(() => this.#underway.delete(place.name)),
      );
    }
    this.#checkPoliciesIfDue(place, now);
    if (!isOpen) return view;
    return {
      ...withContainerDoubt(view, readOrAbsent(join(folderOf(place), 'doubt')), pids.length > 0),
      ...(existsSync(join(folderOf(place), 'gateless')) ? { lacksGateVariable: true } : {}),
    };
  }

  #checkPoliciesIfDue(place: UnitPaths, now: number): void {
    const elapsedMs = now - (this.#policiesCheckedAt.get(place.name) ?? Number.NEGATIVE_INFINITY);
    if (elapsedMs < policyCheckMs.withEngine) return;
    if (elapsedMs < policyCheckMs.withoutEngine && !existsSync(join(folderOf(place), 'client'))) return;
    this.#policiesCheckedAt.set(place.name, now);
    // The next check tries again, and `doctor` reports a policy that stays.
    takeStoppedPolicies(place, this.#redis()).catch(() => {});
  }

  /** Stops a program's processes, and then its containers. Throws UnitDoesNotStop if one of them may still run. */
  async stop(place: UnitPaths, options: StopOptions): Promise<void> {
    await stopProcesses(place, options, async (processes) => {
      const clients = clientsAmong(processes);
      if (clients.length > 0) await runScript(place, shellCommand(['note_clients', ...clients]));
    });
    // It may be about to find that the unit's script starts a container.
    if (!hasOpenRecord(place)) await this.#underway.get(place.name);
    const why = await endContainers(place, this.#redis());
    if (why !== '') throw new HostFault('UnitDoesNotStop', `${place.name} has stopped, but ${why}.`);
  }

  /** Before a start, stops the containers that an earlier run has left. Throws if one of them may still run. */
  async clear(place: UnitPaths): Promise<void> {
    if (!hasOpenRecord(place) || recordOf(place)?.phase === 'running') return;
    const why = await endContainers(place, this.#redis());
    if (why !== '') throw new HostFault('UnitDoesNotStart', `${place.name} was not started: ${why}.`);
  }

  /** Returns why a stop of the unit might not end its containers, or keep them stopped. It changes no container. */
  async faultsOf(place: UnitPaths): Promise<ContainerFault[]> {
    const unit = attempt(() => prepareUnit(place));
    if (unit === undefined) return [];
    const steps = [
      expectRedis(this.#redis()),
      await defineNoteUnit(unit),
      `fault=$(${shellCommand(['container_fault', place.name, 'note_unit'])})`,
      `[ -z "$fault" ] || printf 'container %s %s\\n' ${shellWord(place.name)} "$fault"`,
      'each_stopped_container tell_stopped_container note_unit || :',
    ];
    return containerFaultsIn((await runScript(place, steps.join('\n'))).split('\n'));
  }
}

/** Whether the host has taken a container's restart policy from its engine. */
export const hasTakenPolicies = (directory: string): boolean =>
  (attempt(() => readdirSync(policiesIn(directory))) ?? []).length > 0;

/** For a teardown: gives the policies back if the programs work on this host. Returns a line for each container. */
export async function releaseContainers(places: readonly UnitPaths[], isPrimary: boolean): Promise<string[]> {
  const [first] = places;
  if (first === undefined) return [];
  const outputs: string[] = [];
  for (const place of isPrimary ? places : []) outputs.push(await runScript(place, 'return_policies'));
  outputs.push(await runScript(first, shellCommand(['tell_taken_policies', ...places.map(folderOf)])));
  return outputs.flatMap((output) => output.match(/.+/g) ?? []);
}

const policiesIn = (directory: string): string => join(unitFolders(directory).own, 'restart-policies');
const folderOf = ({ file, name }: UnitPaths): string =>
  join(unitFolders(dirname(file)).own, 'containers', name);
const hasOpenRecord = (place: UnitPaths): boolean => existsSync(join(folderOf(place), 'open'));

const livingContainers = (place: UnitPaths): number[] =>
  (readOrAbsent(join(folderOf(place), 'containers')) ?? '')
    .split('\n')
    .map((line) => Number(line.split(' ')[1]))
    .filter((pid) => pid > 0 && processStat(pid)?.zombie === false);

const clientsAmong = (processes: readonly ProcessStat[]): string[] =>
  processes.filter(({ command }) => clientName.test(command)).map(({ pid }) => String(pid));

async function clientsOf(place: UnitPaths): Promise<string[]> {
  const processes = new Map<number, ProcessStat>();
  await someProcessOf(place, recordOf(place), (pid) => {
    const stat = processStat(pid);
    if (stat !== undefined) processes.set(pid, stat);
    return false;
  });
  return clientsAmong([...processes.values()]);
}

async function track(
  place: UnitPaths,
  { state, gate, mainPid = 0 }: UnitView,
  redis: GroupRedis,
): Promise<void> {
  const unit = attempt(() => prepareUnit(place));
  if (!hasEngine(unit) || (unit === undefined && !hasOpenRecord(place))) return;
  const isDown = state === 'stopped' || state === 'failed' || state === 'unknownUnit';
  const working = state === 'running' ? 'working' : 'busy';
  const update = `with_record track_containers ${isDown ? 'down' : working} ${mainPid}`;
  const checkGate = state === 'running' && gate === 'closed' ? 'with_record note_missing_gate' : ':';
  const steps = [
    expectRedis(redis),
    shellCommand(['note_clients', ...(isDown ? [] : await clientsOf(place))]),
    unit === undefined ? '' : noteDeclared(unit),
    `[ ! -e "$record/open" ] || { ${update} && ${checkGate}; } || :`,
  ];
  await runScript(place, steps.join('\n'));
}

async function takeStoppedPolicies(place: UnitPaths, redis: GroupRedis): Promise<void> {
  const unit = attempt(() => prepareUnit(place));
  if (unit === undefined || !hasEngine(unit)) return;
  const steps = [expectRedis(redis), await defineNoteUnit(unit), 'check_policies note_unit'];
  await runScript(place, steps.join('\n'));
}

/** Returns the shell function `note_unit`, which notes the unit's clients and commands in the current record. */
async function defineNoteUnit(unit: StartableUnit): Promise<string> {
  const noteClients = shellCommand(['note_clients', ...(await clientsOf(unit.place))]);
  return ['note_unit() {', noteClients, noteDeclared(unit), '}'].join('\n');
}

/** Returns why the program may still run, or nothing. */
async function endContainers(place: UnitPaths, redis: GroupRedis): Promise<string> {
  if (!hasOpenRecord(place)) return '';
  return runScript(place, `${expectRedis(redis)}\nwith_record end_containers || echo "$why"`);
}

/** Returns the command that sets $group_redis. */
function expectRedis({ unit, address, peerPorts }: GroupRedis): string {
  const ports = address === undefined ? '-' : [address.port, ...peerPorts].join(',');
  const isOnLoopback = address !== undefined && (address.host === 'localhost' || isLocal(address.host));
  const pid = livingProcess(recordOf(unit)?.main)?.pid ?? '';
  return `group_redis='${ports} ${isOnLoopback ? 'loopback' : 'network'} ${pid}'`;
}

function noteDeclared({ place, definition, command, environment }: StartableUnit): string {
  const record = recordOf(place);
  const began = (record?.main ?? record?.supervisor)?.startTicks ?? 0;
  const folder = shellWord(definition.workingDirectory);
  const text = `"$(unit_text ${folder} ${shellWord(`${command.join(' ')} `)})"`;
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  return `note_declared ${began} ${folder} ${text} ${shellWord(variables.join('\n'))}`;
}

const hasEngine = (unit: StartableUnit | undefined): boolean =>
  enginePath(unit).some((folder) => engines.some((name) => existsSync(join(folder, name))));

/** The folders in which the engine's client is looked for: first that of the unit's own. */
function enginePath(unit: StartableUnit | undefined): string[] {
  const [program = ''] = unit?.command ?? [];
  const paths = [
    clientName.test(basename(program)) && dirname(program),
    process.env.PATH,
    unit?.environment.PATH,
  ];
  return paths.flatMap((path) => (path ? path.split(delimiter) : []));
}

async function runScript(place: UnitPaths, commands: string): Promise<string> {
  const variables = {
    record: folderOf(place),
    policies: policiesIn(dirname(place.file)),
    engine_path: enginePath(attempt(() => prepareUnit(place))).join(delimiter),
  };
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${shellWord(value)}`);
  // The unit's command may hold a secret, so it stays out of the argument list.
  const script = await containerScript(`{\numask 077\n${settings.join('\n')}\n${commands}\n} </dev/null`);
  const running = promisify(execFile)('/bin/sh', { timeout: 30_000 });
  running.child.stdin?.on('error', () => {}).end(script);
  return (await running).stdout.trimEnd();
}
