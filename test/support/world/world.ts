import type { HostCopy } from '../../../reconcilers/facts/observation.ts';
import type { Watchdog } from '../../../reconcilers/fencing/watchdog-times.ts';
import { endingMs, leaseTimes, replicaPatienceMs } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { AddressHold } from './held-address.ts';
import { answersClients, freshHold, holdBeside, mayShare } from './held-address.ts';
import { logIn } from './sim-guard.ts';
import type { SimRedis } from './sim-redis.ts';
import {
  becomePrimary,
  bytesPerWrite,
  canContinue,
  endProcess,
  endSave,
  freshRedis,
  startProcess,
  takesWrites,
} from './sim-redis.ts';

export const unitKinds = ['ready', 'crashes', 'slow', 'once', 'missing'] as const;
/**
 * ready: Type=notify, and healthy. crashes: it loads for 15 s, ends with an exception, and is restarted 10 s later.
 * slow: it needs 90 s to stop. once: Type=oneshot. missing: its host does not know it.
 */
export type UnitKind = (typeof unitKinds)[number];

export interface SimUnit {
  state: 'running' | 'starting' | 'stopping' | 'stopped' | 'failed';
  /** It does not end when asked. */
  stubborn: boolean;
  kind: UnitKind;
  restarts: number;
  lastExit?: { readonly result: string; readonly isOwn?: boolean };
  /** Since when it is in this state (ms). */
  since: number;
  /** The host's script neither starts nor stops it. */
  notSetUp?: boolean;
  /** Where the host has a gate for it: closed, it waits there and does nothing. */
  gate?: 'closed' | 'open';
  /** It is not Type=notify, so only its trial proves it. */
  hasTrial?: boolean;
  /** How long it takes to reach its gate after a start, in ms. */
  gateAfterMs?: number;
  /** Of the unit that holds the clients' address. */
  address?: AddressHold;
}

const isDown = ({ state }: SimUnit): boolean => state === 'stopped' || state === 'failed';
/** It does its work, or may. */
export const isPastGate = (unit: SimUnit | undefined): boolean =>
  unit !== undefined && !isDown(unit) && unit.gate !== 'closed';

const freshUnit = (name: string): SimUnit => ({
  state: 'stopped',
  stubborn: false,
  kind: 'ready',
  restarts: 0,
  since: 0,
  ...freshHold(name),
});

const loadMs = 15_000;
const restartMs = 10_000;
export const stopMs = 90_000;

export interface SimHost {
  readonly name: string;
  powered: boolean;
  epoch: number;
  boots: number;
  readonly units: Map<string, SimUnit>;
  /** When its dead-man lease runs out; undefined while no watch runs there. */
  leaseUntil: number | undefined;
  /** How long each renewal of it lasts. */
  leaseSeconds: number;
  /** Copies of diverged data on its disk, the newest first. */
  copies: readonly HostCopy[];
  /** How long a copy takes (ms). */
  copiesForMs: number;
  copying: { readonly copy: HostCopy; readonly log: readonly number[]; readonly doneAt: number } | undefined;
  /** It shuts down. waits: once another node is primary. */
  leaving: 'waits' | 'goes' | undefined;
}

const replTimeoutMs = 60_000;
const fullSyncMs = 2_000;

/**
 * A small world of Redis servers, their machines and the wires between them. It knows no controller: the
 * ports in sim-ports.ts are how one acts on it. Time moves only when told to.
 */
export class World {
  now = 1_000_000;
  readonly redis = new Map<string, SimRedis>();
  readonly hosts = new Map<string, SimHost>();
  readonly acknowledged = new Set<number>();
  /** Pairs of ends between which nothing gets through, `a|b` sorted; the controller is `@`. */
  readonly cuts = new Set<string>();
  readonly violations: string[] = [];
  /** The script on the hosts is from before LeaseView.refusesAll. */
  hasOldWatches = false;
  /** The units that the spec names, where it was edited: a host is asked about no others. */
  askedUnits: readonly string[] | undefined;
  /** Another machine answers that can switch the hosts off and on. */
  hasHypervisor = false;
  /** Hosts on which no unit can be started. */
  readonly refuseStarts = new Set<string>();
  /** Nodes whose Redis refuses REPLICAOF: the user has no right to it, or the command is renamed. */
  readonly refuseRoles = new Set<string>();
  /** Servers that no spec names: nobody looks at them, and no watch counts them. */
  readonly outside = new Set<string>();
  #writes = 0;
  #ids = 0;

  constructor(names: readonly string[], units: readonly string[]) {
    for (const name of names) {
      this.redis.set(name, freshRedis(name));
      const own = new Map(units.map((unit) => [unit, freshUnit(unit)]));
      this.hosts.set(name, {
        name,
        powered: true,
        epoch: 0,
        boots: 1,
        units: own,
        leaseUntil: undefined,
        leaseSeconds: 0,
        copies: [],
        copiesForMs: 0,
        copying: undefined,
        leaving: undefined,
      });
    }
  }

  /** The same world once more: what happens to the one does not happen to the other. */
  copy(): World {
    const copy = new World([], []);
    copy.now = this.now;
    copy.#writes = this.#writes;
    copy.#ids = this.#ids;
    copy.hasOldWatches = this.hasOldWatches;
    copy.hasHypervisor = this.hasHypervisor;
    copy.askedUnits = this.askedUnits;
    for (const [name, redis] of this.redis) copy.redis.set(name, structuredClone(redis));
    for (const [name, host] of this.hosts) copy.hosts.set(name, structuredClone(host));
    for (const write of this.acknowledged) copy.acknowledged.add(write);
    for (const wire of this.cuts) copy.cuts.add(wire);
    for (const host of this.refuseStarts) copy.refuseStarts.add(host);
    for (const name of this.outside) copy.outside.add(name);
    copy.violations.push(...this.violations);
    return copy;
  }

  get(name: string): SimRedis {
    const found = this.redis.get(name);
    if (found === undefined) throw new Error(`no node ${name}`);
    return found;
  }

  host(name: string): SimHost {
    const found = this.hosts.get(name);
    if (found === undefined) throw new Error(`no host ${name}`);
    return found;
  }

  newId(): string {
    this.#ids += 1;
    return `id${this.#ids}`;
  }

  reaches(a: string, b: string): boolean {
    return !this.cuts.has([a, b].sort().join('|'));
  }

  cut(a: string, b: string, severed: boolean): void {
    const wire = [a, b].sort().join('|');
    if (severed) this.cuts.add(wire);
    else this.cuts.delete(wire);
  }

  /** Clients write to whatever takes writes: in a split, to both sides. */
  write(): void {
    for (const redis of this.redis.values()) {
      if (!takesWrites(redis, this.now)) continue;
      this.#writes += 1;
      this.acknowledged.add(this.#writes);
      redis.data = {
        ...redis.data,
        log: [...redis.data.log, this.#writes],
        offset: redis.data.offset + bytesPerWrite,
      };
    }
  }

  advance(milliseconds: number): void {
    this.now += milliseconds;
    for (const redis of this.redis.values()) endSave(redis, this.now);
    for (const redis of this.redis.values()) this.#replicate(redis);
    // Twice, so that a chain of two replicas moves in one step.
    for (const redis of this.redis.values()) this.#replicate(redis);
    for (const host of this.hosts.values()) {
      for (const unit of host.units.values()) this.#supervise(unit);
      this.#watch(host);
    }
    for (const host of this.hosts.values()) this.#lookAtRole(host);
  }

  /** `node install` brings a unit that the hosts did not have. */
  install(unit: string): void {
    for (const { units } of this.hosts.values()) if (!units.has(unit)) units.set(unit, freshUnit(unit));
  }

  /** What holds the address asks Redis on its own host for its role. */
  #lookAtRole({ name, units }: SimHost): void {
    for (const unit of units.values()) {
      if (unit.address === undefined || unit.state !== 'running') continue;
      const hold = holdBeside(unit.address, this.get(name));
      if (hold === 'held') this.#takeAddress(name, unit);
      else if (hold === 'over') this.#turn(unit, 'stopped');
    }
  }

  #takeAddress(name: string, unit: SimUnit): void {
    if (answersClients(unit)) return;
    unit.address = 'held';
    for (const other of this.hosts.values())
      if (
        other.name !== name &&
        [...other.units.values()].some(answersClients) &&
        !mayShare(this.get(other.name))
      )
        this.violations.push(`S1: ${name} takes the clients' address while ${other.name} answers for it`);
  }

  /** Holds the clients' address ready: it comes with the role. */
  expectAddress(name: string): void {
    const unit = [...this.host(name).units.values()].find(({ address }) => address !== undefined);
    if (unit === undefined || !isDown(unit)) return;
    this.#turn(unit, 'running');
    unit.address = 'awaited';
  }

  /** What systemd does by itself. */
  #supervise(unit: SimUnit): void {
    const { state, kind, since } = unit;
    const lasts = this.now - since;
    if (state === 'running' && kind === 'crashes' && lasts >= loadMs) this.#turn(unit, 'starting');
    else if (state === 'starting' && lasts >= restartMs) {
      unit.restarts += 1;
      this.#turn(unit, 'running');
    } else if (state === 'stopping' && lasts >= stopMs) this.#turn(unit, 'stopped');
  }

  #turn(unit: SimUnit, state: SimUnit['state']): void {
    unit.state = state;
    unit.since = this.now;
  }

  /** Whether it has ended. */
  stopUnit(name: string, unit: string): boolean {
    const own = this.host(name).units.get(unit);
    if (own === undefined || own.state === 'stopped' || own.state === 'failed') return true;
    if (own.stubborn || own.state === 'stopping') return false;
    this.#turn(own, own.kind === 'slow' ? 'stopping' : 'stopped');
    return own.kind !== 'slow';
  }

  /** SIGKILL of its program, which nobody restarts there. */
  crashUnit(name: string, unit: string): void {
    const own = this.host(name).units.get(unit);
    if (own !== undefined && !isDown(own)) this.#turn(own, 'failed');
  }

  /** What the watch on a node finds once its lease has run out: whether a replica is attached (deploy/understudy-node). */
  isCarryingOn(name: string): boolean {
    const redis = this.get(name);
    if (redis.process !== 'running' || redis.role !== 'primary') return false;
    return this.now < this.#goesOnUntil(this.host(name));
  }

  #watchdog({ leaseSeconds: seconds }: SimHost): Watchdog {
    return this.hasOldWatches ? { seconds } : { seconds, killAfterSeconds: 3 };
  }

  #goesOnUntil(host: SimHost): number {
    const heardAt = this.#peersHeardAt(this.get(host.name));
    return heardAt + replicaPatienceMs({ ...this.#watchdog(host), endsAt: host.leaseUntil ?? 0 }, heardAt);
  }

  #peersHeardAt({ acknowledgedAt }: SimRedis): number {
    const peers = [...acknowledgedAt].filter(([name]) => !this.outside.has(name));
    return Math.max(0, ...peers.map(([, at]) => at));
  }

  /** At the latest moment that is allowed to it: what holds for that holds for any earlier one. */
  #watch(host: SimHost): void {
    if (!host.powered || host.leaseUntil === undefined) return;
    const redis = this.get(host.name);
    const heard = this.#goesOnUntil(host);
    if (this.now < Math.max(host.leaseUntil, heard) + endingMs(this.#watchdog(host))) return;
    for (const unit of host.units.values()) if (isPastGate(unit)) this.#end(unit);
    // A second primary that a controller has closed is left at that.
    const isClosed = Number(redis.config['min-replicas-to-write']) > 1000 && !this.hasOldWatches;
    const isAsked = this.now - redis.askedAt < leaseTimes.heardMs;
    if (redis.process === 'running' && redis.role === 'primary' && !isClosed && !isAsked)
      redis.config['min-replicas-to-write'] = this.hasOldWatches ? '1' : '1000';
  }

  promote(redis: SimRedis): void {
    becomePrimary(redis, this.newId());
    const host = this.hosts.get(redis.name);
    if (host !== undefined) this.#lookAtRole(host);
  }

  power(name: string, on: boolean): void {
    const host = this.host(name);
    if (host.powered === on) return;
    host.powered = on;
    host.leaseUntil = undefined;
    if (on) {
      host.boots += 1;
      startProcess(this.get(name), this.now);
      return;
    }
    endProcess(this.get(name), 'crashed', this.now);
    for (const unit of host.units.values()) {
      this.#end(unit);
      unit.state = 'stopped';
    }
  }

  /** The one rule about units; every start goes through here. */
  startUnit(name: string, unit: string): void {
    const own = this.host(name).units.get(unit);
    if (own?.address !== undefined) this.#takeAddress(name, own);
    if (own === undefined || (own.state === 'running' && own.gate !== 'closed')) return;
    for (const other of own.address === undefined ? this.hosts.values() : [])
      if (other.name !== name && isPastGate(other.units.get(unit)))
        this.violations.push(`S1: ${unit} started on ${name} while it runs on ${other.name}`);
    if (own.kind === 'once') this.violations.push(`${unit} runs once, and was started on ${name}`);
    if (own.gate !== undefined) own.gate = 'open';
    if (own.state === 'running') return;
    own.restarts = 0;
    this.#turn(own, 'running');
  }

  /** Starts it behind a shut gate; what has passed it must end first. false: it does not end. */
  warmUnit(name: string, unit: string): boolean {
    const own = this.host(name).units.get(unit);
    if (own?.gate === undefined || (!isDown(own) && own.gate === 'closed')) return true;
    if (!this.stopUnit(name, unit)) return false;
    own.gate = 'closed';
    own.restarts = 0;
    this.#turn(own, 'running');
    return true;
  }

  /** Nothing of it is left, and who starts it again finds its gate shut. */
  #end(unit: SimUnit): void {
    if (unit.state !== 'failed') unit.state = 'stopped';
    if (unit.gate !== undefined) unit.gate = 'closed';
  }

  #replicate(redis: SimRedis): void {
    if (redis.process !== 'running' || redis.role !== 'replica' || redis.of === undefined) return;
    const source = this.redis.get(redis.of);
    if (source === undefined || source.process === 'crashed' || source.process === 'stopped') {
      this.#loseLink(redis);
      return;
    }
    const hears = source.process === 'running' && this.reaches(redis.name, source.name);
    if (!hears) {
      if (this.now - redis.heardAt > replTimeoutMs) this.#loseLink(redis);
      return;
    }
    const serves = source.role === 'primary' || source.link === 'up';
    if (!serves || !logIn(redis, source)) {
      this.#loseLink(redis);
      return;
    }
    this.#sync(redis, source);
  }

  #sync(redis: SimRedis, source: SimRedis): void {
    redis.heardAt = this.now;
    source.acknowledgedAt.set(redis.name, this.now);
    if (redis.lagging) return;
    if (redis.link === 'syncing') {
      if (this.now < redis.syncDoneAt) return;
    } else if (!canContinue(redis.data, source.data)) {
      redis.link = 'syncing';
      redis.syncDoneAt = this.now + fullSyncMs;
      return;
    }
    redis.link = 'up';
    redis.data = { ...source.data };
  }

  #loseLink(redis: SimRedis): void {
    if (redis.link !== 'down') redis.linkLostAt = this.now;
    this.redis.get(redis.of ?? '')?.acknowledgedAt.delete(redis.name);
    redis.link = 'down';
  }
}
