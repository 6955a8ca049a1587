import type { CopiedFile, CopyCommand, LeaseOptions, RoleAtStart } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import { type HostCommand, type Outcome, refused } from '../../../reconcilers/action.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';
import { HostDouble } from '../fakes/host-double.ts';
import { hostView, redisUnitName } from './host-view.ts';
import type { Machine } from './machine.ts';
import { done, lost } from './outcomes.ts';
import { redisPort } from './redis-commands.ts';
import { endProcess, isShut, snapshotFile, startProcess } from './server.ts';
import type { Stage } from './stage.ts';
import { assignStandby } from './start-hook.ts';
import { beginStop, crash, isInDoubt, isPastGate, isUnknown, type SimUnit, watchGate } from './unit.ts';
import {
  hasWatchdog,
  makeRoom,
  mayStopFull,
  notePromise,
  renew,
  restartWatchdog,
  stopFull,
} from './watchdog.ts';

export interface HostCall {
  readonly verb: string;
  readonly units?: readonly string[];
  readonly epoch: number;
  readonly apply: () => Outcome;
}

/** What deploy/understudy-node does for each call of the host port. A subclass carries the commands to the node. */
export abstract class HostCalls extends HostDouble {
  protected readonly machine: Machine;
  readonly #stage: Stage;

  constructor(stage: Stage, node: string) {
    super();
    this.#stage = stage;
    this.machine = stage.machine(node);
  }

  /** Calls `carryOut` if and when the command arrives. */
  protected abstract send(command: HostCall): Promise<Outcome>;
  protected abstract isReachable(): boolean;
  /** Called before Redis is stopped or killed. */
  protected endingRedis(): void {}

  protected carryOut({ verb, units = [], epoch, apply }: HostCall): Outcome {
    if (epoch < this.machine.epoch) return refused('EpochTooOld', `${this.machine.epoch} was seen`);
    this.machine.epoch = epoch;
    if (['start', 'stop', 'warm'].includes(verb)) this.machine.suspended = undefined;
    if (this.machine.shutdown !== undefined && ['start', 'startRedis', 'expectAddress'].includes(verb))
      return refused('UnitDoesNotStart', 'the machine is shutting down.');
    const invalid = units.find((name) => !/^[\w@-][^/]*\.(service|timer)$/.test(name));
    return invalid === undefined ? apply() : refused('UnitInvalid', `${invalid} is not a unit name.`);
  }

  protected probe(lease: LeaseOptions | undefined, askedAt: number, units?: readonly string[]): HostView {
    const { machine } = this;
    const { now } = this.#stage;
    const node = this.#stage.watchdogNode(machine.name);
    const hadWatchdog = hasWatchdog(node);
    if (lease !== undefined) renew(machine, lease, { askedAt, now });
    const mayArm = lease !== undefined && lease.seconds > 0 && lease.epoch >= machine.epoch;
    if (mayArm && !hadWatchdog) restartWatchdog(node);
    if (mayArm) notePromise(node, lease);
    machine.leavingSeenAt = now;
    const view = hostView(this.#stage, machine.name, units);
    const isUnsupported = view.state === 'answers' && !machine.isSupported;
    return isUnsupported ? { ...view, isOutdated: true, isUnsupported } : view;
  }

  override startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    const { machine } = this;
    const apply = (): Outcome => {
      if (this.#stage.refuseStarts.has(machine.name) || machine.leaving !== undefined)
        return refused('UnitDoesNotStart', 'there is no such program.');
      if (this.#units(units).some(({ notSetUp }) => notSetUp))
        return refused('NotAllowed', 'it is no unit of the group here');
      const unknown = units.find((name) => isUnknown(machine.units.get(name)));
      if (unknown !== undefined) return refused('UnknownUnit', `There is no unit ${unknown}.`);
      for (const name of units) this.#stage.startUnit(machine.name, name);
      return done;
    };
    return this.send({ verb: 'start', units, epoch, apply });
  }

  override stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.send({ verb: 'stop', units, epoch, apply: () => this.#stop(units) });
  }

  /** Also stops a program that waits behind its gate. */
  override beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    const apply = (): Outcome => {
      for (const unit of this.#units(units)) if (!this.#isStopQueued(unit)) beginStop(unit, this.#stage.now);
      return done;
    };
    return this.send({ verb: 'stop', units, epoch, apply });
  }

  override warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    const apply = (): Outcome => {
      const stopped = this.#stop(units);
      if (this.machine.shutdown !== undefined) return stopped;
      for (const name of units) this.#stage.warmUnit(this.machine.name, name);
      return stopped;
    };
    return this.send({ verb: 'warm', units, epoch, apply });
  }

  override watchGate(units: readonly string[], epoch: number): Promise<Outcome> {
    const apply = (): Outcome => {
      for (const unit of this.#units(units)) watchGate(unit);
      return done;
    };
    return this.send({ verb: 'watchGate', units, epoch, apply });
  }

  override kill(units: readonly string[], epoch: number): Promise<Outcome> {
    const apply = (): Outcome => {
      for (const unit of this.#units(units)) crash(unit, this.#stage.now);
      if (!units.includes(redisUnitName)) return done;
      this.endingRedis();
      endProcess(this.#stage.server(this.machine.name), 'crashed', this.#stage.now);
      return done;
    };
    return this.send({ verb: 'kill', units, epoch, apply });
  }

  override runCommand(command: HostCommand, epoch: number): Promise<Outcome> {
    const { machine } = this;
    const apply = (): Outcome => {
      if (['startRedis', 'stopRedis', 'stopReplaced'].includes(command) && !machine.hasRedisUnit)
        return refused('UnknownUnit', `There is no unit ${redisUnitName}.`);
      if (command === 'assignStandby') assignStandby(this.#stage.server(machine.name), epoch);
      if (command === 'makeRoom') makeRoom(this.#stage.watchdogNode(machine.name));
      if (command === 'allowStop') machine.leaving = 'goes';
      if (command === 'expectAddress') this.#stage.expectAddress(machine.name);
      if (command === 'startRedis') startProcess(this.#stage.server(machine.name), this.#stage.now);
      if (command === 'stopFull') return this.#stopFull();
      if (command === 'stopReplaced') return this.#stopRedis({ sparesWorking: false });
      return command === 'stopRedis' ? this.#stopRedis({ sparesWorking: true }) : done;
    };
    return this.send({ verb: command, epoch, apply });
  }

  override async copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    let value: CopiedFile | 'underway' = 'underway';
    const apply = (): Outcome => {
      if (command.path !== snapshotFile) return refused('PreserveImpossible', `There is no ${command.path}.`);
      const { path, bytes } = this.#stage.beginCopy(this.machine, command);
      if (this.machine.copying === undefined) value = { path, bytes };
      return done;
    };
    const outcome = await this.send({ verb: 'copyAside', epoch: command.epoch, apply });
    return outcome.kind === 'done' ? { kind: 'done', value } : outcome;
  }

  async removeCopy(path: string): Promise<Outcome> {
    if (!this.isReachable()) return lost;
    if (!path.startsWith(`${snapshotFile}.`)) return refused('NoSuchCopy', `${path} is not a snapshot.`);
    this.machine.copies = this.machine.copies.filter(({ file }) => file.path !== path);
    return done;
  }

  async roleAtStart(): Promise<RoleAtStart | undefined> {
    if (!this.isReachable()) return undefined;
    const { of } = this.#stage.server(this.machine.name).savedRole;
    return { file: 'redis.conf', replicaOf: of === undefined ? 'no one' : `${of} ${redisPort}` };
  }

  #units(names: readonly string[]): SimUnit[] {
    return names.flatMap((name) => this.machine.units.get(name) ?? []);
  }

  /** systemd stops the virtual IP only after the handover. The command `stop` releases it itself. */
  #isStopQueued({ address }: SimUnit): boolean {
    return address !== undefined && this.machine.shutdown === 'handover';
  }

  /** A program that waits behind its gate is left there. */
  #stop(names: readonly string[]): Outcome {
    const { units } = this.machine;
    for (const unit of this.#units(names).filter(isPastGate)) beginStop(unit, this.#stage.now);
    const left = names.filter((name) => isPastGate(units.get(name)));
    const stubborn = left.filter((name) => units.get(name)?.stubborn);
    if (stubborn.length > 0) return refused('UnitDoesNotStop', stubborn.join(', '));
    if (this.#units(names).some(isInDoubt)) return { ...lost, message: 'its container may still run' };
    return left.length === 0 ? done : { ...lost, message: `${left.join(', ')} is still stopping` };
  }

  #stopFull(): Outcome {
    const node = this.#stage.watchdogNode(this.machine.name);
    if (!mayStopFull(node)) return refused('RedisAnswers', 'its Redis answers there, or may have a replica');
    this.endingRedis();
    stopFull(node);
    return done;
  }

  #stopRedis({ sparesWorking }: { sparesWorking: boolean }): Outcome {
    const { now } = this.#stage;
    const server = this.#stage.server(this.machine.name);
    // Reported even if it is refused below, since the controller has asked for it.
    this.endingRedis();
    // A Redis that works on its own machine is not stopped (deploy/node/redis.sh, works_here).
    const works = server.role === 'replica' ? server.link === 'up' : !isShut(server, now);
    // One at maxclients turns that question away.
    if (sparesWorking && server.process === 'running' && works && !server.isFull)
      return refused('RedisAnswers', 'its Redis answers there');
    // A process that hangs is killed in the end.
    endProcess(server, server.process === 'hung' ? 'crashed' : 'stopped', now);
    return done;
  }
}
