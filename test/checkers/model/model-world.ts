import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { HostCopy } from '../../../reconcilers/facts/observation.ts';
import type { AddressHold } from '../../support/node/held-address.ts';
import { answersClients, freshHold, holdBeside, mayShare } from '../../support/node/held-address.ts';
import { logIn } from '../../support/node/sim-guard.ts';
import { receivedWrites, resetCounters, resynced } from '../../support/node/sim-integrity.ts';
import type { ModelRedis, SimData } from './model-redis.ts';
import {
  becomePrimary,
  becomeReplica,
  bytesPerWrite,
  canContinue,
  endProcess,
  freshData,
  freshRedis,
  startProcess,
  takesWrites,
} from './model-redis.ts';

export interface ModelUnit {
  state: 'running' | 'stopped' | 'failed';
  stubborn: boolean;
  /** Of a warm program: closed, it waits there and does nothing. */
  gate?: 'closed' | 'open';
  /** Of the unit that holds the clients' address. */
  address?: AddressHold;
}

/** It does its work. */
export const isAtWork = (unit: ModelUnit | undefined): boolean =>
  unit?.state === 'running' && unit.gate !== 'closed';

interface Fresh {
  readonly nodes: readonly string[];
  readonly units: readonly string[];
  readonly appendOnly?: boolean;
  readonly warm?: boolean;
  readonly lacksWaker?: boolean;
}

/** A copy of diverged data on a host's disk. */
interface ModelCopy extends HostCopy {
  readonly log: readonly number[];
}

export interface ModelHost {
  readonly name: string;
  powered: boolean;
  epoch: number;
  units: ModelUnit[];
  leaseUntil: number | undefined;
  /** Its watchdog wakes a dormant write fence, once the controller's hold on it has ended. */
  readonly wakesFence: boolean;
  fenceHeldUntil: number;
  /** What its power fence does. late: it acts after its timeout. swapped: it names the next node. copy: it names a stopped copy. */
  fence: 'works' | 'refuses' | 'unsure' | 'late' | 'swapped' | 'copy';
  /** A late fence has accepted a command, and has not acted yet. */
  isPowerOffDue: boolean;
  /** The newest first. */
  copies: readonly ModelCopy[];
}

/** What the last promotion of a failover really left behind. */
export interface Loss {
  readonly from: string;
  readonly to: string;
  readonly writes: readonly number[];
  /** The old primary was not demoted yet: what it takes is lost, too. */
  readonly growing: boolean;
  /** Those among them that the process which promoted saw there: it cannot say that it knew of nothing. */
  readonly seen: readonly number[];
}

export const tickMs = 3_000;
const replTimeoutMs = 60_000;
const fullSyncMs = 2_000;

/**
 * The world of the checker: the semantics of test/support/node, on plain data that is cheap to copy. It knows no
 * controller; time moves by ticks.
 */
export class ModelWorld {
  now = 1_000_000;
  ids = 0;
  writes = 0;
  /** When each write was taken, by its number, from 1 on. */
  wroteAt: readonly number[] = [];
  redis: ModelRedis[] = [];
  hosts: ModelHost[] = [];
  /** Severed wires, `a|b` sorted; the controller is `@`, its way to hosts `@host`. */
  cuts: ReadonlySet<string> = new Set();
  /** Machines whose own cable is out: nothing gets through to them, from nowhere. */
  pulled: ReadonlySet<string> = new Set();
  /** Nodes that reach one another, and nobody else. */
  parted: ReadonlySet<string> = new Set();
  /** Writes that copies of diverged data hold. */
  preserved: readonly number[] = [];
  loss: Loss | undefined;
  violations: string[] = [];

  static fresh({ nodes: names, units, appendOnly = false, warm = false, lacksWaker }: Fresh): ModelWorld {
    const world = new ModelWorld();
    for (const name of names) {
      world.redis.push({ ...freshRedis(name), appendOnly });
      const own = units.map(
        (unit): ModelUnit => ({
          state: 'stopped',
          stubborn: false,
          ...(warm ? { gate: 'closed' } : {}),
          ...freshHold(unit),
        }),
      );
      world.hosts.push({
        name,
        powered: true,
        epoch: 0,
        units: own,
        leaseUntil: undefined,
        wakesFence: lacksWaker !== true,
        fenceHeldUntil: 0,
        fence: 'works',
        isPowerOffDue: false,
        copies: [],
      });
    }
    return world;
  }

  clone(): ModelWorld {
    const copy = new ModelWorld();
    copy.now = this.now;
    copy.ids = this.ids;
    copy.writes = this.writes;
    copy.wroteAt = this.wroteAt;
    copy.redis = this.redis.map((redis) => ({ ...redis, acknowledgedAt: new Map(redis.acknowledgedAt) }));
    copy.hosts = this.hosts.map((host) => ({ ...host, units: host.units.map((unit) => ({ ...unit })) }));
    copy.cuts = this.cuts;
    copy.pulled = this.pulled;
    copy.parted = this.parted;
    copy.preserved = this.preserved;
    copy.loss = this.loss;
    return copy;
  }

  get(name: string): ModelRedis {
    const found = this.redis.find((redis) => redis.name === name);
    if (found === undefined) throw new Error(`no node ${name}`);
    return found;
  }

  host(name: string): ModelHost {
    const found = this.hosts.find((host) => host.name === name);
    if (found === undefined) throw new Error(`no host ${name}`);
    return found;
  }

  violate(what: string): void {
    if (!this.violations.includes(what)) this.violations.push(what);
  }

  reaches(a: string, b: string): boolean {
    if (this.parted.has(a) !== this.parted.has(b)) return false;
    if (this.cuts.size === 0 && this.pulled.size === 0) return true;
    return !this.isCut(a, b) && !this.pulled.has(a) && !this.pulled.has(b);
  }

  isCut(a: string, b: string): boolean {
    return this.cuts.has(a < b ? `${a}|${b}` : `${b}|${a}`);
  }

  cut(a: string, b: string, severed: boolean): void {
    const wire = a < b ? `${a}|${b}` : `${b}|${a}`;
    const cuts = new Set(this.cuts);
    if (severed) cuts.add(wire);
    else cuts.delete(wire);
    this.cuts = cuts;
  }

  takesWrites(redis: ModelRedis): boolean {
    return takesWrites(redis, this.now);
  }

  write(name: string): void {
    const redis = this.get(name);
    this.writes += 1;
    this.wroteAt = [...this.wroteAt, this.now];
    const { data } = redis;
    redis.data = { ...data, log: [...data.log, this.writes], offset: data.offset + bytesPerWrite };
    if (this.loss?.from === name && this.loss.growing)
      this.loss = { ...this.loss, writes: [...this.loss.writes, this.writes] };
  }

  advance(milliseconds: number): void {
    this.now += milliseconds;
    for (const redis of this.redis) this.#replicate(redis);
    // Twice, so that a chain of two replicas moves in one step.
    for (const redis of this.redis) this.#replicate(redis);
    for (const host of this.hosts) this.#runWatchdog(host);
    for (const host of this.hosts) this.#probeRole(host);
  }

  /** What holds the address asks Redis on its own host for its role. */
  #probeRole({ name, units }: ModelHost): void {
    for (const unit of units) {
      if (unit.address === undefined || unit.state !== 'running') continue;
      const next = holdBeside(unit.address, this.get(name));
      if (next === 'over') unit.state = 'stopped';
      else if (next !== unit.address) this.#hold(name, unit, next);
    }
  }

  /** S1, of the address. */
  #hold(name: string, unit: ModelUnit, hold: AddressHold): void {
    unit.address = hold;
    if (hold === 'awaited') return;
    for (const other of this.hosts)
      if (other.name !== name && other.units.some(answersClients) && !mayShare(this.get(other.name)))
        this.violate(`S1: ${name} takes the clients' address while ${other.name} answers for it`);
  }

  /** Holds the address ready: it comes with the role. */
  expectAddress(name: string): void {
    const unit = this.host(name).units.find(({ address }) => address !== undefined);
    if (unit === undefined || unit.state === 'running') return;
    unit.state = 'running';
    unit.address = 'awaited';
    this.#probeRole(this.host(name));
  }

  /** Whether a node's watchdog finds a replica attached after its lease has expired. */
  isCarryingOn(name: string): boolean {
    const redis = this.get(name);
    if (redis.process !== 'running' || redis.role !== 'primary') return false;
    return this.now < this.#goesOnUntil(this.host(name));
  }

  #goesOnUntil({ name }: ModelHost): number {
    return Math.max(0, ...this.get(name).acknowledgedAt.values()) + extensionMs;
  }

  /** At the latest moment that is allowed to it: what holds for that holds for any earlier one. */
  #runWatchdog(host: ModelHost): void {
    if (!host.powered || host.leaseUntil === undefined) return;
    const redis = this.get(host.name);
    const heard = this.#goesOnUntil(host);
    if (host.wakesFence) this.#wakeFence(host, redis);
    // Figures of deploy/understudy-node, not of the planner: a planner that believes in shorter ones is wrong.
    if (this.now < Math.max(host.leaseUntil, heard) + watchdogEndsWithinMs) return;
    for (const unit of host.units) if (isAtWork(unit)) unit.state = 'stopped';
    // A second primary that a controller has closed is left at that.
    const isClosed = Number(redis.config['min-replicas-to-write']) > Number(fenceValues.closedByWatchdog);
    if (redis.process === 'running' && redis.role === 'primary' && !isClosed)
      redis.config = {
        ...redis.config,
        'min-replicas-to-write': fenceValues.closedByWatchdog,
        ...(host.wakesFence && { 'min-replicas-max-lag': '3' }),
      };
  }

  #wakeFence({ fenceHeldUntil }: ModelHost, redis: ModelRedis): void {
    const isHeard = [...redis.acknowledgedAt.values()].some((at) => this.now < at + fenceWakesAfterMs);
    if (isHeard || this.now < fenceHeldUntil + slowClockMs) return;
    if (redis.process === 'running' && redis.role === 'primary')
      redis.config = { ...redis.config, 'min-replicas-max-lag': '3' };
  }

  promote(name: string): void {
    const redis = this.get(name);
    if (redis.role === 'primary') return;
    this.ids += 1;
    becomePrimary(redis, `id${this.ids}`);
    redis.wasUp = false;
    this.#probeRole(this.host(name));
  }

  follow(name: string, of: string): void {
    const redis = this.get(name);
    if (redis.role === 'replica' && redis.of === of) return;
    becomeReplica(redis, of, this.now);
    if (this.loss?.from === name) this.loss = { ...this.loss, growing: false };
    redis.wasUp = false;
  }

  end(name: string, how: 'crashed' | 'stopped'): void {
    endProcess(this.get(name), how, this.now);
  }

  start(name: string): void {
    const redis = this.get(name);
    if (!this.host(name).powered || redis.process === 'running' || redis.process === 'hung') return;
    startProcess(redis, this.now);
    resetCounters(redis);
    redis.wasUp = false;
    redis.isNoticed = false;
  }

  /** It answers again. */
  resume(name: string): void {
    const redis = this.get(name);
    redis.process = 'running';
    redis.isNoticed = false;
  }

  /** The process is there, and answers nobody. */
  stall(name: string, stall: ModelRedis['stall']): void {
    const redis = this.get(name);
    redis.process = 'hung';
    redis.stall = stall;
    redis.stalledAt = this.now;
    redis.foundAt = undefined;
  }

  /** A clean restart; then it reads its data for as long as nobody says otherwise. */
  reload(name: string): void {
    const redis = this.get(name);
    const { isNoticed } = redis;
    this.stop(name);
    this.start(name);
    redis.isNoticed = isNoticed;
    this.stall(name, 'loading');
  }

  /** A clean stop closes its connections. */
  stop(name: string): void {
    this.end(name, 'stopped');
    for (const other of this.redis)
      if (other.role === 'replica' && other.of === name && this.reaches(other.name, name))
        this.#loseLink(other);
  }

  /** The snapshot of a node goes to its host's disk, in place of older ones of that history. */
  copyAside(name: string, copy: HostCopy): void {
    const host = this.host(name);
    const others = host.copies.filter(
      ({ replicationId, offset }) => replicationId !== copy.replicationId || offset > copy.offset,
    );
    host.copies = [{ ...copy, log: this.get(name).snapshot.log }, ...others];
    const logs = this.hosts.flatMap(({ copies }) => copies.flatMap(({ log }) => log));
    this.preserved = [...new Set(logs)].sort((one, other) => one - other);
  }

  power(name: string, on: boolean): void {
    const host = this.host(name);
    if (host.powered === on) return;
    host.powered = on;
    host.leaseUntil = undefined;
    if (on) {
      this.start(name);
      return;
    }
    this.end(name, 'crashed');
    for (const unit of host.units) unit.state = 'stopped';
  }

  setDisk(name: string, disk: 'full' | 'stale' | 'none'): void {
    const redis = this.get(name);
    if (disk === 'full') redis.snapshot = redis.data;
    this.ids += disk === 'none' ? 1 : 0;
    if (disk === 'none') redis.snapshot = freshData(`id${this.ids}`);
  }

  startUnit(name: string, unit: number): void {
    const own = this.host(name).units[unit];
    if (own?.address !== undefined) {
      if (answersClients(own)) return;
      own.state = 'running';
      this.#hold(name, own, 'held');
      return;
    }
    if (own === undefined || isAtWork(own)) return;
    for (const other of this.hosts)
      if (other.name !== name && isAtWork(other.units[unit]))
        this.violate(`S1: unit ${unit} started on ${name} while it runs on ${other.name}`);
    own.state = 'running';
    if (own.gate !== undefined) own.gate = 'open';
  }

  /** Starts it behind its gate; what has passed it must end first. false: it does not end. */
  warmUnit(name: string, unit: number): boolean {
    const own = this.host(name).units[unit];
    if (own?.gate === undefined || (own.state === 'running' && own.gate === 'closed')) return true;
    if (own.state === 'running' && own.stubborn) return false;
    own.gate = 'closed';
    own.state = 'running';
    return true;
  }

  #replicate(redis: ModelRedis): void {
    if (redis.process !== 'running' || redis.role !== 'replica' || redis.of === undefined) return;
    const source = this.get(redis.of);
    const dead = source.process === 'crashed' || source.process === 'stopped';
    // A machine that lost its power closes no connection.
    if (dead && this.host(source.name).powered && this.reaches(redis.name, source.name)) {
      this.#loseLink(redis);
      return;
    }
    const hears = source.process === 'running' && this.reaches(redis.name, source.name);
    if (!hears) {
      if (this.now - redis.heardAt > replTimeoutMs) this.#loseLink(redis);
      return;
    }
    if ((source.role === 'primary' || source.link === 'up') && logIn(redis, source))
      this.#sync(redis, source);
    else this.#loseLink(redis);
  }

  #sync(redis: ModelRedis, source: ModelRedis): void {
    redis.heardAt = this.now;
    source.acknowledgedAt.set(redis.name, this.now);
    if (redis.lagging) return;
    if (redis.link === 'syncing') {
      if (this.now < redis.syncDoneAt) return;
      resynced(redis, source, source.data.offset);
      redis.data = { ...source.data };
    } else if (redis.integrity.damage === 'emptied' || !canContinue(redis.data, source.data)) {
      redis.link = 'syncing';
      redis.syncDoneAt = this.now + fullSyncMs;
      return;
    }
    redis.link = 'up';
    redis.wasUp = true;
    if (source.data.offset > redis.data.offset) receivedWrites(redis);
    redis.data = sameData(redis.data, source.data) ? redis.data : { ...source.data };
  }

  #loseLink(redis: ModelRedis): void {
    if (redis.link !== 'down') redis.linkLostAt = this.now;
    this.redis.find(({ name }) => name === redis.of)?.acknowledgedAt.delete(redis.name);
    redis.link = 'down';
  }
}

/** deploy/node/watchdog: the deadline of a stop (killAfterSeconds, 2 s), and the kill (1 s). */
const watchdogEndsWithinMs = 3_000;
/** By how much a replica extends a short lease (deploy/node/watchdog/extension.sh). */
const extensionMs = 5_000;
/** After the last acknowledgement (deploy/node/watchdog/dormant-fence.sh). */
const fenceWakesAfterMs = 3_500;
export const slowClockMs = 1_000;

function sameData(one: SimData, other: SimData): boolean {
  return (
    one.replicationId === other.replicationId &&
    one.offset === other.offset &&
    one.previousId === other.previousId &&
    one.log.length === other.log.length
  );
}
