import { createReadStream, readFileSync, statfsSync, statSync } from 'node:fs';
import type { Failure, HostCommand, Outcome } from '../../../../reconcilers/action.ts';
import type { Leftover } from '../../../../reconcilers/doctor/examined-group.ts';
import type { HostView, UnitView } from '../../../../reconcilers/facts/observation.ts';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import { attempt, errorText } from '../../../ports/error-code.ts';
import type {
  CopiedFile,
  CopyCommand,
  HostPort,
  RehearsalQuestion,
  Rehearsed,
  RoleAtStart,
  StartRecord,
} from '../../../ports/host.ts';
import type { HostSource, Liveness } from '../../../ports/liveness.ts';
import type { Endpoint, Reply } from '../../../ports/redis-node.ts';
import { acceptsConnection } from '../../redis/transport/port-checks.ts';
import { ContainerRecords } from './container-record.ts';
import { type FolderLock, underFolderLock } from './folder-lock.ts';
import { failureOf, HostFault } from './host-fault.ts';
import { KeptCopies } from './kept-copies.ts';
import { type GateView, LocalGate } from './local-gate.ts';
import { fileLiveness, httpLiveness } from './local-liveness.ts';
import { checkResult, digestOf } from './local-rehearsal.ts';
import { bootId, uptimeSeconds } from './process-stat.ts';
import { RecordWatch } from './record-watch.ts';
import { configLeftovers, roleAtStart } from './redis/redis-config.ts';
import {
  assignmentOf,
  type HookedUnit,
  LocalStartRecord,
  type RedisAddress,
  takesRedisOptions,
} from './redis/start-record.ts';
import { type ParsedUnit, parseUnitFile, type UnitDefinition } from './unit-file.ts';
import { acceptEpoch, readEpoch, UnitFolder, type UnitPaths } from './unit-folder.ts';
import { lastExitOf, probeUnit, recordOf } from './unit-probe.ts';
import { processesOf, someProcessOf } from './unit-processes.ts';
import type { UnitRecord } from './unit-record.ts';
import { prepareUnit, startPrepared } from './unit-start.ts';
import { answersOutsideUnit, killMain, stopOptionsOf, stopProcesses } from './unit-stop.ts';

export interface LocalHostOptions {
  /** The folder with the unit files, `<name>.service`: spec.nodes[].local.directory. */
  readonly directory: string;
  readonly units: readonly string[];
  /** The unit that runs Redis. If the folder has no file for it, something else runs Redis. */
  readonly redisUnit: string;
  /**
   * How the start hook reaches Redis to allow writes. If absent, only a replaced primary starts with writes refused.
   */
  readonly redis?: RedisAddress;
  /** The Redis ports of the group's other nodes on this machine. */
  readonly peerPorts?: readonly number[];
}

/**
 * A fenced Redis gets at most this long (s) to stop, whatever its unit says: it often hangs, and writers are waiting.
 */
const maxFenceSeconds = 3;

interface CachedUnit {
  /** The inode, size and timestamps of the file when it was parsed. */
  readonly stamp: string;
  readonly parsed: ParsedUnit;
}

/** The methods that need systemd or the script that runs on SSH hosts. */
type Unsupported = 'examine' | 'clients' | 'logOf' | 'startHook';

/**
 * Runs a node's Redis and programs on the controller's own machine, from a folder of unit files, without systemd. A
 * program's gate is a FIFO on which it blocks before it begins work, so that a standby can start it early (`warmUp`).
 */
export class LocalHost implements Required<Omit<HostPort, Unsupported>> {
  readonly #options: LocalHostOptions;
  readonly #watch = new RecordWatch();
  readonly #containers = new ContainerRecords(() => {
    const { redisUnit, redis, peerPorts = [] } = this.#options;
    return { unit: this.#openFolder().place(redisUnit), address: redis, peerPorts };
  });
  readonly #copies = new KeptCopies();
  readonly #startRecord: LocalStartRecord;
  readonly #cache = new Map<string, CachedUnit>();
  readonly #stopping = new Set<string>();
  /** The units that may work although their gates are shut. */
  readonly #gateIgnorers = new Set<string>();
  #folder: UnitFolder | undefined;
  #isClosed = false;

  constructor(options: LocalHostOptions) {
    this.#options = options;
    this.#startRecord = new LocalStartRecord(options.redis);
  }

  async observe(): Promise<HostView> {
    try {
      const folder = this.#openFolder();
      const { units, redisUnit } = this.#options;
      const [redis, ...views] = await Promise.all(
        [redisUnit, ...units].map((name) => this.#unitView(folder, name)),
      );
      const hooked = this.#hookedUnit();
      const { bavail, blocks, bsize } = statfsSync(folder.directory);
      return {
        state: 'answers',
        bootId: bootId(),
        ...(redis === undefined || redis.state === 'unknownUnit' ? {} : { redisUnit: redis }),
        ...(hooked && { assignment: assignmentOf(hooked) }),
        units: views.map((view) => this.#containers.withContainers(folder.place(view.name), view)),
        epoch: readEpoch(folder.epochFile),
        freeDiskBytes: bavail * bsize,
        ...(bavail < blocks / 20 && { isDiskNearlyFull: true }),
        ...this.#copies.view(folder.preserved),
      };
    } catch (cause) {
      return { state: 'unusable', detail: errorText(cause) };
    }
  }

  async startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#start('programs', units, epoch);
  }

  #start(lock: FolderLock, units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked(lock, epoch, async (folder) => {
      // Validate all units before starting any.
      const prepared = units.map((name) => prepareUnit(folder.place(name)));
      const hooked = lock === 'redis' ? this.#hookedUnit() : undefined;
      for (const { place } of prepared) await this.#containers.clear(place);
      if (hooked !== undefined) attempt(() => this.#startRecord.announceController(hooked));
      for (const unit of prepared) {
        new LocalGate(unit.place).open(epoch);
        await startPrepared(unit);
      }
    });
  }

  async warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked('programs', epoch, async (folder) => {
      const prepared = units.map((name) => prepareUnit(folder.place(name)));
      for (const unit of prepared) {
        const gate = new LocalGate(unit.place);
        if (!gate.isShut || this.#gateIgnorers.has(unit.place.name)) {
          await this.#containers.stop(unit.place, unit.definition);
          gate.shut();
          this.#gateIgnorers.delete(unit.place.name);
        }
        await startPrepared(unit);
      }
    });
  }

  async watchGate(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked('programs', epoch, async (folder) => {
      for (const place of units.map((name) => folder.place(name))) {
        const gate = new LocalGate(place);
        if (!gate.isShut || processesOf(place, recordOf(place)).length === 0) await gate.watch();
      }
    });
  }

  async shutOut(units: readonly string[], epoch: number): Promise<Outcome> {
    for (const name of units) this.#gateIgnorers.add(name);
    return this.beginStop(units, epoch);
  }

  async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked('programs', epoch, async (folder) => {
      const places = [...new Set(units)]
        .map((name) => folder.place(name))
        .filter((place) => this.#gateIgnorers.has(place.name) || !new LocalGate(place).isShut);
      const stops = places.map((place) =>
        this.#trackStop([place.name], this.#containers.stop(place, stopOptionsOf(place))),
      );
      const results = await Promise.allSettled(stops);
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    });
  }

  /** Stops the units in the background. If this controller exits meanwhile, the next one repeats the command. */
  async beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    const accepted = await this.#locked('programs', epoch, async () => undefined);
    if (accepted.kind !== 'done') return accepted;
    // Unlike `stopUnits`, this includes the units that wait behind a shut gate.
    const stopping = this.#locked('programs', epoch, async (folder) => {
      for (const name of units)
        await this.#containers.stop(folder.place(name), stopOptionsOf(folder.place(name)));
    });
    void this.#trackStop(units, stopping);
    return accepted;
  }

  #trackStop<T>(units: readonly string[], stop: Promise<T>): Promise<T> {
    for (const name of units) this.#stopping.add(name);
    return stop.finally(() => {
      for (const name of units) this.#stopping.delete(name);
    });
  }

  async kill(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked('programs', epoch, async (folder) => {
      for (const name of units) killMain(folder.place(name));
    });
  }

  async runCommand(command: HostCommand, epoch: number): Promise<Outcome> {
    switch (command) {
      case 'stopRedis':
      case 'stopReplaced':
        return this.#stopRedis(epoch);
      case 'startRedis':
        return this.#start('redis', [this.#options.redisUnit], epoch);
      case 'assignStandby':
        return this.#assignStandby(epoch);
      // A local node has no stop hook, no watchdog and no virtual IP, so there is nothing to do.
      case 'allowStop':
      case 'makeRoom':
      case 'stopFull':
      case 'expectAddress':
        return { kind: 'done' };
    }
  }

  #assignStandby(epoch: number): Promise<Outcome> {
    return this.#locked('redis', epoch, async () => {
      const hooked = this.#hookedUnit();
      if (hooked === undefined)
        throw new HostFault(
          'UnknownUnit',
          `No unit ${this.#options.redisUnit} runs redis-server or valkey-server here.`,
        );
      await this.#startRecord.assignStandby(hooked, epoch);
    });
  }

  async #stopRedis(epoch: number): Promise<Outcome> {
    const { redisUnit } = this.#options;
    return this.#locked('redis', epoch, async (folder) => {
      const place = folder.place(redisUnit);
      const hasUnitFile = statSync(place.file, { throwIfNoEntry: false }) !== undefined;
      // This host never started the unit, so it can neither stop it nor prove it stopped.
      if (!hasUnitFile && (await probeUnit(place)).record === undefined)
        throw new HostFault(
          'UnknownUnit',
          `There is no unit file ${place.file}: Redis is run by somebody else.`,
        );
      const { killSignal, stopSeconds } = stopOptionsOf(place);
      await stopProcesses(place, { killSignal, stopSeconds: Math.min(stopSeconds, maxFenceSeconds) });
      const parsed = this.#readUnit(place);
      if (parsed?.ok === true && (await answersOutsideUnit(parsed.definition)))
        throw new HostFault(
          'RedisAnswers',
          `Redis answers on its own machine, though ${redisUnit} is stopped.`,
        );
    });
  }

  readCopy(path: string): AsyncIterable<Buffer> {
    return createReadStream(path);
  }

  removeCopy(path: string): Promise<Outcome> {
    return this.#inFolder((folder) => this.#copies.remove(folder.preserved, path));
  }

  async copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    // The lock is released before the copy begins, so that units can start and stop meanwhile.
    const accepted = await this.#locked('redis', command.epoch, async () => undefined);
    if (accepted.kind !== 'done') return accepted;
    return this.#inFolder(async (folder) => ({
      kind: 'done',
      value: await this.#copies.begin(folder.preserved, command),
    }));
  }

  async runChecks(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#locked('programs', epoch, async (folder) => {
      const prepared = units.map((name) => prepareUnit(folder.place(name), 'once'));
      for (const unit of prepared) await startPrepared(unit);
    });
  }

  async rehearsal({ checks, files }: RehearsalQuestion): Promise<Reply<Rehearsed>> {
    return this.#inFolder(async (folder) => {
      const views = await Promise.all(checks.map((name) => checkResult(folder.place(name))));
      const hashes = await Promise.all(files.map(async (path) => [path, await digestOf(path)] as const));
      return { kind: 'done', value: { checks: views, files: Object.fromEntries(hashes) } };
    });
  }

  async liveness(source: HostSource): Promise<Reply<Liveness>> {
    return source.kind === 'file' ? fileLiveness(source.path) : httpLiveness(source.url);
  }

  configLeftovers(configFile?: string): Promise<readonly Leftover[] | undefined> {
    return configLeftovers(configFile, this.#definitionOf(this.#options.redisUnit));
  }

  async containerUnits(units: readonly string[]): Promise<readonly ContainerFault[]> {
    const faultsOf = async (unit: string) => this.#containers.faultsOf(this.#openFolder().place(unit));
    return (await Promise.all(units.map((unit) => faultsOf(unit).catch(() => [])))).flat();
  }

  reaches(peer: Endpoint): Promise<boolean> {
    return acceptsConnection(peer);
  }

  async roleAtStart(configFile: string): Promise<RoleAtStart | undefined> {
    return roleAtStart(configFile, this.#definitionOf(this.#options.redisUnit));
  }

  recordStart(record: StartRecord, epoch: number): Promise<void> {
    return this.#startRecord.store(record, epoch, () => {
      const folder = this.#openFolder();
      const hooked = epoch >= readEpoch(folder.epochFile) ? this.#hookedUnit() : undefined;
      return hooked && { ...hooked, command: prepareUnit(folder.place(this.#options.redisUnit)).command };
    });
  }

  announceController(): void {
    if (this.#startRecord.hasAnnounced) return;
    attempt(() => {
      const hooked = this.#hookedUnit();
      if (hooked !== undefined) this.#startRecord.announceController(hooked);
    });
  }

  /** Returns Redis's unit if it runs the server directly. Only then can the start hook choose the role it starts in. */
  #hookedUnit(): HookedUnit | undefined {
    const unit = this.#definitionOf(this.#options.redisUnit);
    if (unit === undefined || !takesRedisOptions(unit.command)) return undefined;
    return { ...unit, recordFile: this.#openFolder().place(this.#options.redisUnit).startRecord };
  }

  /** undefined: the unit has no valid file. */
  #definitionOf(name: string): UnitDefinition | undefined {
    const unit = attempt(() => this.#readUnit(this.#openFolder().place(name)));
    return unit?.ok === true ? unit.definition : undefined;
  }

  onChange(listener: () => void): void {
    this.#watch.add(listener);
    // Ignore a failure here: `observe` reports what is wrong with the folder.
    attempt(() => this.#openFolder());
  }

  close(): void {
    this.#isClosed = true;
    this.#startRecord.close();
    this.#watch.close();
  }

  #openFolder(): UnitFolder {
    if (
      this.#folder === undefined ||
      statSync(this.#folder.records, { throwIfNoEntry: false }) === undefined
    ) {
      this.#watch.close();
      this.#folder = new UnitFolder(this.#options.directory);
    }
    if (!this.#isClosed) this.#watch.follow(this.#folder.records);
    return this.#folder;
  }

  /** Opens the folder for the work, and turns a fault of either into a failure. */
  async #inFolder<Result>(work: (folder: UnitFolder) => Promise<Result>): Promise<Result | Failure> {
    try {
      return await work(this.#openFolder());
    } catch (cause) {
      return failureOf(cause);
    }
  }

  /** Runs the work under one of the folder's locks, and refuses an epoch (fencing token) that is too old. */
  #locked(lock: FolderLock, epoch: number, work: (folder: UnitFolder) => Promise<void>): Promise<Outcome> {
    return this.#inFolder(async (folder) => {
      const accept = (): Promise<void> => acceptEpoch(folder.epochFile, epoch);
      const accepted = (): Promise<void> => underFolderLock(folder.directory, accept, 'epoch');
      await underFolderLock(folder.directory, () => accepted().then(() => work(folder)), lock);
      return { kind: 'done' };
    });
  }

  async #unitView(folder: UnitFolder, name: string): Promise<UnitView> {
    const place = folder.place(name);
    const parsed = this.#readUnit(place);
    const probe = await probeUnit(place);
    const isDown = probe.state === 'stopped' || probe.state === 'failed';
    const definition = parsed?.ok === true ? parsed.definition : undefined;
    const isStopRequested = !isDown && this.#stopping.has(name);
    const isStopping = isStopRequested || (probe.state === 'stopping' && probe.result !== 'unrecorded');
    const common = {
      name,
      restarts: probe.restarts,
      ...lastExitOf(probe.record),
      enabledAtBoot: false,
      restartsItself: definition !== undefined && definition.restart !== 'no',
      ...(definition?.runsOnce === true ? { runsOnce: true } : {}),
      ...(this.#options.units.includes(name) ? await this.#gateView(place, probe.record) : {}),
      ...(isStopping ? { stopSeconds: stopOptionsOf(place).stopSeconds } : {}),
      ...(probe.cpuSeconds === undefined ? {} : { cpuSeconds: probe.cpuSeconds }),
      ...(probe.state === 'running' && probe.record?.main !== undefined
        ? { mainPid: probe.record.main.pid }
        : {}),
      ...(probe.ended === undefined ? {} : { endedSeconds: Math.max(uptimeSeconds() - probe.ended, 0) }),
    };
    // A running unit is reported as running, whatever its file says. A stopped one without a valid file is unknown.
    if (isDown && definition === undefined)
      return { ...common, state: 'unknownUnit', result: parsed === undefined ? 'success' : 'bad-setting' };
    return { ...common, state: isStopRequested ? 'stopping' : probe.state, result: probe.result };
  }

  async #gateView(place: UnitPaths, record?: UnitRecord): Promise<GateView> {
    const view = await new LocalGate(place).probe((passes) => someProcessOf(place, record, passes));
    return this.#gateIgnorers.has(place.name) ? { ...view, gate: 'open' } : view;
  }

  /** Parses the unit file, with a cache. Returns undefined if there is no file. */
  #readUnit({ name, file }: UnitPaths): ParsedUnit | undefined {
    const stat = statSync(file, { throwIfNoEntry: false });
    if (stat === undefined) {
      this.#cache.delete(name);
      return undefined;
    }
    const stamp = `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`;
    const cached = this.#cache.get(name);
    if (cached?.stamp === stamp) return cached.parsed;
    const parsed = parseUnitFile(readFileSync(file, 'utf8'), file);
    this.#cache.set(name, { stamp, parsed });
    return parsed;
  }
}
