import type { CopiedFile, CopyCommand, LeaseOptions } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import type { HostCommand, Outcome } from '../../../reconcilers/action.ts';
import type { HostCopy, HostView, UnitView } from '../../../reconcilers/facts/observation.ts';
import { HostDouble } from '../../support/fakes/host-double.ts';

export interface FakeUnit {
  state: UnitView['state'];
  result: string;
  restarts: number;
  endedAt: number | undefined;
  starts: number;
  readonly restartsItself: boolean;
  readonly ignoresSigterm: boolean;
  /** The exit code that it ends with as soon as it is started. */
  readonly endsWith: number | undefined;
  readonly runsOnce: boolean;
  readonly stopsSlowly: boolean;
}

type Traits = Pick<FakeUnit, 'restartsItself' | 'ignoresSigterm' | 'endsWith' | 'runsOnce' | 'stopsSlowly'>;

const refused = (reason: string, message: string): Exclude<Outcome, { kind: 'done' }> => ({
  kind: 'refused',
  reason,
  message,
});

/** An in-memory machine with units, an epoch and files. Every adapter is notified of spontaneous changes. */
export class FakeMachine {
  readonly units = new Map<string, FakeUnit>();
  /** Path and content. */
  readonly files = new Map<string, string>();
  readonly listeners = new Set<() => void>();
  /** Those of diverged data, the newest first. */
  copies: readonly HostCopy[] = [];
  /** How many were ever made. */
  copied = 0;
  epoch = 0;
  /** Whether a watchdog was ever armed. The lease never expires here. */
  leased = false;
  reachable = true;
  now = 0;

  define(name: string, traits: Partial<Traits>): void {
    this.units.set(name, {
      state: 'stopped',
      result: 'success',
      restarts: 0,
      endedAt: undefined,
      starts: 0,
      restartsItself: traits.restartsItself ?? false,
      ignoresSigterm: traits.ignoresSigterm ?? false,
      endsWith: traits.endsWith,
      runsOnce: traits.runsOnce ?? false,
      stopsSlowly: traits.stopsSlowly ?? false,
    });
  }

  start(unit: FakeUnit): void {
    if (unit.state === 'running') return;
    Object.assign(unit, { state: 'running', result: 'success', restarts: 0, endedAt: undefined });
    unit.starts += 1;
    if (unit.endsWith !== undefined) this.#end(unit, unit.endsWith === 0 ? 'success' : 'exit-code');
  }

  stop(unit: FakeUnit): void {
    if (unit.state === 'running' && unit.stopsSlowly) unit.state = 'stopping';
    if (unit.state === 'running') this.#end(unit, unit.ignoresSigterm ? 'timeout' : 'success');
  }

  /** SIGKILL of its main process. */
  crash(unit: FakeUnit): void {
    this.#end(unit, 'signal');
    if (unit.restartsItself) {
      Object.assign(unit, { state: 'running', result: 'success', endedAt: undefined });
      unit.restarts += 1;
      unit.starts += 1;
    }
    for (const listener of this.listeners) listener();
  }

  #end(unit: FakeUnit, result: string): void {
    Object.assign(unit, { state: result === 'success' ? 'stopped' : 'failed', result, endedAt: this.now });
  }
}

/** The host port over a machine in memory; several may share one machine. */
export class FakeHost extends HostDouble {
  readonly #machine: FakeMachine;
  readonly #units: readonly string[];
  readonly #redisUnit: string;
  readonly #listeners: (() => void)[] = [];

  constructor(machine: FakeMachine, units: readonly string[], redisUnit: string) {
    super();
    this.#machine = machine;
    this.#units = units;
    this.#redisUnit = redisUnit;
  }

  override async observe(lease?: LeaseOptions): Promise<HostView> {
    if (!this.#machine.reachable) return { state: 'silent' };
    if (lease !== undefined && lease.epoch >= this.#machine.epoch) this.#machine.leased = lease.seconds > 0;
    const redis = this.#view(this.#redisUnit);
    return {
      state: 'answers',
      bootId: 'boot-1',
      ...(redis.state === 'unknownUnit' ? {} : { redisUnit: redis }),
      units: this.#units.map((name) => this.#view(name)),
      epoch: this.#machine.epoch,
      freeDiskBytes: 1e12,
      ...(this.#machine.copies.length === 0 ? {} : { copies: this.#machine.copies }),
      lease: { state: this.#machine.leased ? 'armed' : 'absent' },
    };
  }

  override async startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#under(units, epoch, () => {
      const missing = units.find((name) => !this.#machine.units.has(name));
      if (missing !== undefined) return refused('UnknownUnit', `There is no unit ${missing}.`);
      for (const unit of this.#known(units)) this.#machine.start(unit);
      return { kind: 'done' };
    });
  }

  override async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#under(units, epoch, () => {
      for (const unit of this.#known(units)) this.#machine.stop(unit);
      const isStopping = this.#known(units).some(({ state }) => state === 'stopping');
      return isStopping
        ? { kind: 'unknown', reason: 'OutcomeUnknown', message: 'still stopping' }
        : { kind: 'done' };
    });
  }

  override async runCommand(command: HostCommand, epoch: number): Promise<Outcome> {
    if (command === 'startRedis') return this.startUnits([this.#redisUnit], epoch);
    return this.#under([], epoch, () => {
      if (command !== 'stopRedis') return { kind: 'done' };
      const unit = this.#machine.units.get(this.#redisUnit);
      if (unit === undefined) return refused('UnknownUnit', `There is no unit ${this.#redisUnit}.`);
      this.#machine.stop(unit);
      return { kind: 'done' };
    });
  }

  override async copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    const { path, epoch, replicationId, offset } = command;
    const { files } = this.#machine;
    const content = files.get(path);
    const name = path.slice(path.lastIndexOf('/') + 1);
    const copy = `/preserved/${String(this.#machine.copied).padStart(6, '0')}-epoch${epoch}-${name}`;
    const outcome = this.#under([], epoch, () => {
      if (content === undefined) return refused('PreserveImpossible', `There is no ${path}.`);
      this.#machine.copied += 1;
      files.set(copy, content);
      const made = { path: copy, bytes: Buffer.byteLength(content), epoch, replicationId, offset };
      const others = this.#machine.copies.filter(
        (old) => old.replicationId !== replicationId || old.offset > offset,
      );
      const kept = [made, ...others];
      for (const old of this.#machine.copies) if (!kept.includes(old)) files.delete(old.path);
      this.#machine.copies = kept;
      return { kind: 'done' };
    });
    return outcome.kind === 'done'
      ? { kind: 'done', value: { path: copy, bytes: Buffer.byteLength(content ?? '') } }
      : outcome;
  }

  async removeCopy(path: string): Promise<Outcome> {
    if (!/^\/preserved\/\d+-epoch/.test(path))
      return refused('NoSuchCopy', `${path} is not a preserved snapshot.`);
    this.#machine.files.delete(path);
    this.#machine.copies = this.#machine.copies.filter((copy) => copy.path !== path);
    return { kind: 'done' };
  }

  override onChange(listener: () => void): void {
    this.#machine.listeners.add(listener);
    this.#listeners.push(listener);
  }

  override close(): void {
    for (const listener of this.#listeners) this.#machine.listeners.delete(listener);
  }

  #under(units: readonly string[], epoch: number, apply: () => Outcome): Outcome {
    const machine = this.#machine;
    if (!machine.reachable)
      return { kind: 'unknown', reason: 'OutcomeUnknown', message: 'the connection was lost' };
    if (epoch < machine.epoch) return refused('EpochTooOld', `Epoch ${machine.epoch} was accepted.`);
    machine.epoch = epoch;
    const bad = units.find((name) => !/^[\w@-][\w@.:-]*\.service$/.test(name));
    return bad === undefined ? apply() : refused('UnitInvalid', `${bad} is no name of a unit.`);
  }

  #known(units: readonly string[]): FakeUnit[] {
    return units.map((name) => this.#machine.units.get(name)).filter((unit) => unit !== undefined);
  }

  #view(name: string): UnitView {
    const unit = this.#machine.units.get(name);
    const absent = { state: 'unknownUnit' as const, result: 'success', restarts: 0, restartsItself: false };
    const { state, result, restarts, restartsItself } = unit ?? absent;
    const ended =
      unit?.endedAt === undefined ? {} : { endedSeconds: (this.#machine.now - unit.endedAt) / 1_000 };
    const once = unit?.runsOnce === true ? { runsOnce: true } : {};
    const stopping = state === 'stopping' ? { stopSeconds: 60 } : {};
    return {
      name,
      state,
      result,
      restarts,
      ...ended,
      ...once,
      ...stopping,
      enabledAtBoot: false,
      restartsItself,
    };
  }
}
