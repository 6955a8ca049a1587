import type { FencePort } from '../../../controller/ports/fence.ts';
import type { CopiedFile, CopyOrder, LeaseTerms, RoleAtStart } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import type { HostOrder, Outcome } from '../../../reconcilers/action.ts';
import { hostOrders } from '../../../reconcilers/action.ts';
import type { HostView, LeaseView, UnitView } from '../../../reconcilers/facts/observation.ts';
import { HostDouble } from '../../support/fakes/host-double.ts';
import { plainUnit } from '../../support/world/plain-unit.ts';
import type { Data } from './history.ts';
import type { Machine, SimUnit } from './machine.ts';
import { isUp } from './machine.ts';
import type { Network } from './network.ts';
import { cpuSecondsOf, endProcess, isShut, startProcess } from './server.ts';
import type { SimProcess } from './sim-process.ts';

/** Told of what is done at machines. */
export interface MachineWatcher {
  effect(words: string): void;
  /** A node's Redis is about to be stopped, or its machine to be switched off. */
  ending(node: string, by: string): void;
  /** A copy of a node's data set was made. */
  preserved(node: string, data: Data, order: CopyOrder): void;
  froze(by: string, thawsAt: number): void;
  began(by: string): void;
  died(by: string): void;
  /** Another one leads now: what only this one saw it can record no more. */
  deposed(by: string): void;
}

export interface HostTerms {
  readonly process: SimProcess;
  readonly network: Network;
  readonly node: string;
  readonly watcher: MachineWatcher;
  /** Copies made so far at all nodes. */
  readonly nextCopy: () => number;
  /** Those of the spec: the machine is asked about no others. */
  readonly units: readonly string[];
}

const lookMs = 1_400;
const orderLimitMs = 17_500;
/** A host that goes away before it replies misses its keepalives (controller/hosts/ssh/transport/open-session.ts). */
const keepaliveMs = 4_000;
/** An order that has not begun there after so long is refused by the node (controller/hosts/ssh/ssh-host.ts). */
const orderMs = 3_000;
/** A reading of the node's clock that is older than this is not relied on (controller/hosts/ssh/node-witness.ts). */
const readingMs = 5_000;

const loadMs = 15_000;
const restartMs = 10_000;
const stopMs = 90_000;

const done: Outcome = { kind: 'done' };
const lost: Outcome = { kind: 'unknown', reason: 'OutcomeUnknown', message: 'the connection was lost' };

/** A machine by simulated messages; what it does there is what deploy/understudy-node does. */
export class SimHostPort extends HostDouble {
  readonly #terms: HostTerms;
  /** When the node's clock was last read. */
  #readAt = Number.NEGATIVE_INFINITY;
  #boot = 0;

  constructor(terms: HostTerms) {
    super();
    this.#terms = terms;
  }

  override observe(lease?: LeaseTerms): Promise<HostView> {
    const { process, network, node } = this.#terms;
    const machine = network.stage.machine(node);
    const askedAt = network.time.now;
    return new Promise((resolve) => {
      let isOver = false;
      const settle = (view: HostView): void => {
        if (isOver) return;
        isOver = true;
        cancel();
        resolve(view);
      };
      const cancel = network.time.after(lookMs, () => process.run(() => settle({ state: 'silent' })));
      const held = lease === undefined ? 0 : process.leaving();
      network.time.after(held + network.wayMs(), () => {
        if (!this.#reaches() || (held > 0 && !process.isAlive)) return;
        if (lease !== undefined) renew(machine, lease, { askedAt, now: network.time.now });
        const view = this.#view(machine);
        network.time.after(network.wayMs(), () => {
          if (!this.#reaches()) return;
          process.run(() => {
            this.#readAt = network.time.now;
            this.#boot = machine.boots;
            settle(view);
          });
        });
      });
    });
  }

  override startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#order(`start ${units.join(' ')}`, epoch, (machine) => {
      if (machine.refusesStarts || machine.leaving !== undefined)
        return { kind: 'refused', reason: 'UnitDoesNotStart', message: 'there is no such program.' };
      for (const name of units) {
        this.#terms.network.stage.startUnit(machine.name, name);
        this.#live(machine.units.get(name));
      }
      return done;
    });
  }

  override stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#order(`stop ${units.join(' ')}`, epoch, (machine) => {
      const stubborn: string[] = [];
      for (const name of units) {
        const unit = machine.units.get(name);
        // systemd also stops a program that waits behind its gate.
        if (unit === undefined || unit.state === 'stopped' || unit.state === 'failed') continue;
        if (unit.stubborn) stubborn.push(name);
        else this.#end(unit);
      }
      if (units.some((name) => machine.units.get(name)?.state === 'stopping'))
        return { ...lost, message: 'still stopping' };
      if (stubborn.length === 0) return done;
      return { kind: 'refused', reason: 'UnitDoesNotStop', message: stubborn.join(', ') };
    });
  }

  override warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#order(`warm ${units.join(' ')}`, epoch, (machine) => {
      for (const name of units) {
        const unit = machine.units.get(name);
        if (isUp(unit) && unit !== undefined) this.#end(unit);
        this.#terms.network.stage.warmUnit(machine.name, name);
      }
      return done;
    });
  }

  override kill(units: readonly string[], epoch: number): Promise<Outcome> {
    const { network, watcher, process } = this.#terms;
    return this.#order(`kill ${units.join(' ')}`, epoch, (machine) => {
      for (const name of units) {
        const unit = machine.units.get(name);
        if (unit !== undefined && isUp(unit)) unit.state = 'failed';
        if (unit !== undefined) continue;
        watcher.ending(machine.name, process.name);
        endProcess(network.stage.server(machine.name), 'crashed', network.stage.now);
      }
      return done;
    });
  }

  /** What its supervisor sees of a program that loads and then ends. */
  #live(unit: SimUnit | undefined): void {
    if (unit?.kind !== 'crashesLate') return;
    const { time } = this.#terms.network;
    const { lives } = unit;
    const isSame = (state: SimUnit['state']) => unit.lives === lives && unit.state === state;
    time.after(loadMs, () => {
      if (!isSame('running')) return;
      unit.state = 'starting';
      time.after(restartMs, () => {
        if (!isSame('starting')) return;
        unit.state = 'running';
        unit.restarts += 1;
        this.#live(unit);
      });
    });
  }

  #end(unit: SimUnit): void {
    if (unit.kind !== 'stopsSlowly') unit.state = 'stopped';
    if (unit.state === 'stopped' || unit.state === 'stopping') return;
    unit.state = 'stopping';
    const { lives } = unit;
    this.#terms.network.time.after(stopMs, () => {
      if (unit.state === 'stopping' && unit.lives === lives) unit.state = 'stopped';
    });
  }

  override order(order: HostOrder, epoch: number): Promise<Outcome> {
    const { network, watcher, process } = this.#terms;
    const { stage } = network;
    return this.#order(hostOrders[order], epoch, ({ name }) => {
      if (order === 'allowStop') stage.machine(name).leaving = 'goes';
      if (order === 'expectAddress') stage.expectAddress(name);
      if (order === 'startRedis') startProcess(stage.server(name), stage.now);
      if (order !== 'stopRedis') return done;
      // Judged by the order: a host whose script is one version older carries it out unasked.
      watcher.ending(name, process.name);
      const server = stage.server(name);
      // It is asked on its own machine first: one that is well there is not stopped (deploy/understudy-node, works_here).
      const isWell = server.role === 'replica' ? server.link === 'up' : !isShut(server, stage.now);
      if (server.process === 'running' && isWell)
        return { kind: 'refused', reason: 'RedisAnswers', message: 'its Redis answers there' };
      // A process that hangs is killed in the end.
      endProcess(
        stage.server(name),
        stage.server(name).process === 'hung' ? 'crashed' : 'stopped',
        stage.now,
      );
      return done;
    });
  }

  override async copyAside(order: CopyOrder): Promise<Reply<CopiedFile | 'underway'>> {
    const { path, epoch } = order;
    const { watcher, network, nextCopy } = this.#terms;
    const outcome = await this.#order('copy', epoch, ({ name }) => {
      watcher.preserved(name, network.stage.server(name).snapshot, order);
      return done;
    });
    if (outcome.kind !== 'done') return outcome;
    return { kind: 'done', value: { path: `${path}.kept.${nextCopy()}`, bytes: 1 } };
  }

  async roleAtStart(): Promise<RoleAtStart | undefined> {
    const { network, node } = this.#terms;
    if (!this.#reaches()) return undefined;
    const { of } = network.stage.server(node).savedRole;
    return { file: 'redis.conf', replicaOf: of === undefined ? 'no one' : `${of} 6379` };
  }

  /** A held connection to a machine tells of its end only; what happens there is seen by looking. */
  override onChange(): void {}
  override close(): void {}

  #reaches(): boolean {
    const { network, process, node } = this.#terms;
    return network.reaches(`${process.name}/host`, node);
  }

  /** The time after which the node refuses it; none without a fresh reading of its clock. */
  #validUntil(): number {
    const { now } = this.#terms.network.time;
    return now - this.#readAt <= readingMs ? now + orderMs : Number.POSITIVE_INFINITY;
  }

  #order(what: string, epoch: number, apply: (machine: Machine) => Outcome): Promise<Outcome> {
    const { process, network, node } = this.#terms;
    const { time } = network;
    const validUntil = this.#validUntil();
    const boot = this.#boot;
    return new Promise((resolve) => {
      let isOver = false;
      const settle = (outcome: Outcome): void => {
        if (isOver) return;
        isOver = true;
        cancel();
        resolve(outcome);
      };
      const held = process.leaving();
      const fate = network.fate();
      const cancel = time.after(held + orderLimitMs, () => process.run(() => settle(lost)));
      const deliver = (): void => {
        if (held > 0 && !process.isAlive) return;
        if (!this.#reaches()) {
          network.hold(node, deliver);
          return;
        }
        if (fate === 'lost' && network.happens(0.5)) return;
        const outcome = this.#carryOut(what, { epoch, validUntil, boot }, apply);
        process.carriedOut();
        if (fate === 'lost') return;
        time.after(network.wayMs(), () => {
          if (this.#reaches()) process.run(() => settle(outcome));
          else time.after(keepaliveMs, () => process.run(() => settle(lost)));
        });
      };
      const late = fate === 'late' ? network.lateMs() : 0;
      time.after(held + network.wayMs() + late, deliver);
    });
  }

  #carryOut(
    what: string,
    { epoch, validUntil, boot }: { epoch: number; validUntil: number; boot: number },
    apply: (machine: Machine) => Outcome,
  ): Outcome {
    const { network, node, process, watcher } = this.#terms;
    const machine = network.stage.machine(node);
    const bears = validUntil !== Number.POSITIVE_INFINITY;
    if (bears && (network.time.now > validUntil || machine.boots !== boot)) return lost;
    if (epoch < machine.epoch)
      return { kind: 'refused', reason: 'EpochTooOld', message: `${machine.epoch} was seen` };
    machine.epoch = epoch;
    const outcome = apply(machine);
    watcher.effect(`${process.name}: ${node} ${what} (epoch ${epoch}): ${outcome.kind}`);
    return outcome;
  }

  #view(machine: Machine): HostView {
    const units: UnitView[] = [];
    for (const [name, unit] of machine.units)
      if (this.#terms.units.includes(name)) units.push(ownUnitView(name, unit));
    machine.leavingSeenAt = this.#terms.network.time.now;
    const { leaseUntil, killAfterSeconds } = machine;
    return {
      state: 'answers',
      ...(machine.leaving === undefined ? {} : { leaving: machine.leaving }),
      bootId: `${machine.name}-${machine.boots}`,
      redisUnit: this.#redisUnit(),
      units,
      epoch: machine.epoch,
      lease: {
        state: this.#leaseState(machine),
        ...(leaseUntil === undefined || killAfterSeconds === undefined ? {} : { killAfterSeconds }),
      },
    };
  }

  #leaseState({ leaseUntil, name }: Machine): LeaseView['state'] {
    const { stage } = this.#terms.network;
    if (leaseUntil === undefined) return 'absent';
    if (stage.now < leaseUntil) return 'armed';
    return stage.isCarryingOn(name) ? 'carryingOn' : 'expired';
  }

  #redisUnit(): UnitView {
    const { stage } = this.#terms.network;
    const server = stage.server(this.#terms.node);
    const ended = { endedSeconds: Math.floor((stage.now - server.endedAt) / 1000) };
    const name = 'redis-server.service';
    if (server.isOutsideUnit) return plainUnit(name, 'stopped');
    if (server.process === 'crashed') return { ...plainUnit(name, 'failed'), result: 'signal', ...ended };
    if (server.process === 'stopped') return { ...plainUnit(name, 'stopped'), ...ended };
    // Type=notify: the unit is not active before the data set is loaded.
    const isEnding = server.process === 'hung' && server.hung.by === 'lastSave';
    const state = server.process === 'loading' ? 'starting' : isEnding ? 'stopping' : 'running';
    return { ...plainUnit(name, state), cpuSeconds: cpuSecondsOf(server, stage.now) };
  }
}

/** A renewal is an absolute time: one that comes late lasts no longer than it was meant to. */
function renew(machine: Machine, lease: LeaseTerms, at: { askedAt: number; now: number }): void {
  if (lease.seconds === 0) {
    machine.leaseUntil = undefined;
    machine.renewed = undefined;
    return;
  }
  if (lease.epoch < machine.epoch) return;
  const forMs = lease.seconds * 1000;
  machine.leaseUntil = Math.max(machine.leaseUntil ?? 0, at.askedAt + forMs);
  machine.leaseSeconds = lease.seconds;
  machine.renewed = { at: at.now, forMs };
}

function ownUnitView(name: string, { state, kind, restarts, gate }: SimUnit): UnitView {
  return {
    ...plainUnit(name, state),
    ...(gate === undefined ? {} : { gate: gate === 'closed' ? ('waiting' as const) : gate }),
    restarts,
    tellsReady: kind !== 'crashesLate',
    ...(state === 'starting' ? { result: 'exit-code' } : {}),
    ...(state === 'stopping' ? { stopSeconds: stopMs / 1000 } : {}),
  };
}

const powerOffMs = 800;

/** A hypervisor that switches a node's machine off; it is asked over a wire of its own. */
export class SimFencePort implements FencePort {
  readonly #terms: HostTerms;

  constructor(terms: HostTerms) {
    this.#terms = terms;
  }

  powerOff(): Promise<Outcome> {
    const { process, network, node, watcher } = this.#terms;
    return this.#order(powerOffMs, () => {
      watcher.ending(node, process.name);
      watcher.effect(`${process.name}: ${node} is switched off`);
      network.stage.power(node, false);
      process.carriedOut();
      return done;
    });
  }

  isOff(): Promise<Outcome> {
    const { network, node } = this.#terms;
    const running: Outcome = { kind: 'refused', reason: 'FenceNotConfirmed', message: 'it runs' };
    return this.#order(0, () => (network.stage.machine(node).powered ? running : done));
  }

  powerOn(): Promise<Outcome> {
    const { process, network, node, watcher } = this.#terms;
    return this.#order(0, () => {
      watcher.effect(`${process.name}: ${node} is switched on`);
      network.stage.power(node, true);
      process.carriedOut();
      return done;
    });
  }

  close(): void {}

  #order(takesMs: number, apply: () => Outcome): Promise<Outcome> {
    const { process, network, node } = this.#terms;
    const { time, stage } = network;
    return new Promise((resolve) => {
      const held = process.leaving();
      time.after(held + network.wayMs(), () => {
        if (!stage.reaches(`${process.name}/fence`, node) || (held > 0 && !process.isAlive)) {
          time.after(5_000, () => process.run(() => resolve(lost)));
          return;
        }
        const outcome = apply();
        time.after(takesMs, () => process.run(() => resolve(outcome)));
      });
    });
  }
}
