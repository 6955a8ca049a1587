import { leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import { answersClients, holdBeside } from '../../support/world/held-address.ts';
import { logIn, removeGuards } from '../../support/world/sim-guard.ts';
import { receivedWrites, resynced } from '../../support/world/sim-integrity.ts';
import type { Data } from './history.ts';
import type { Machine, SimUnit } from './machine.ts';
import { freshMachine, goesOnUntil, isUp, watchEndsAt } from './machine.ts';
import type { Server } from './server.ts';
import {
  canContinue,
  demote,
  endProcess,
  finish,
  freshServer,
  isThere,
  raise,
  startProcess,
  takesWrites,
  writesEndAt,
} from './server.ts';
import type { Setting } from './setting.ts';
import { WriteLog } from './write-log.ts';

type StageOptions = Pick<
  Setting,
  | 'names'
  | 'units'
  | 'appendOnly'
  | 'loadMs'
  | 'saveMs'
  | 'hasHosts'
  | 'writesPerSecond'
  | 'bytesPerWrite'
  | 'replicationMs'
  | 'fullSyncMs'
  | 'watchHaste'
  | 'watchdog'
  | 'isWarm'
  | 'isUnguarded'
>;

/** Told of what no port shows. */
export interface StageWatcher {
  /** A replica's data was replaced by what another node holds. */
  replaced(server: Server, before: Data, source: string): void;
  /** A unit was started. */
  started(machine: string, unit: string): void;
  /** A machine answers for the clients' address from now on. */
  tookAddress(machine: string): void;
  /** Two servers took writes at once for so long (ms). */
  overlapped(older: Server, newer: Server, milliseconds: number): void;
}

const replTimeoutMs = 60_000;
const pingBytes = 14;

/** The Redis servers, their machines and the wires between them, in continuous time. It knows no controller. */
export class Stage {
  readonly servers = new Map<string, Server>();
  readonly machines = new Map<string, Machine>();
  /** Pairs of ends between which nothing gets through, `a|b` sorted. */
  readonly cuts = new Set<string>();
  /** The replication IDs that began with an operator's REPLICAOF NO ONE, until a probe sees that primary. */
  readonly unseenPromotions = new Set<string>();
  /** Some controller has exited cleanly, which turns off the resync guard of a paused group. */
  hasControllerExited = false;
  readonly options: StageOptions;
  readonly log = new WriteLog();
  watcher: StageWatcher | undefined;
  writes = 0;
  now: number;
  #ids = 0;
  /** The node on which each end of a controller is, if it runs on one. */
  readonly #homes = new Map<string, string>();

  constructor(options: StageOptions, now: number) {
    this.options = options;
    this.now = now;
    for (const name of options.names) {
      const server = freshServer(name, now);
      server.loadMs = options.loadMs;
      server.saveMs = options.saveMs;
      if (options.appendOnly.includes(name)) server.appendOnly = { baseBytes: 0 };
      this.servers.set(name, server);
      this.machines.set(name, freshMachine(name, options));
    }
    if (options.isUnguarded === true) removeGuards(this.servers.values());
    if (!options.hasHosts) this.#setUpReplicas();
  }

  /** An operator who cannot have copies made has set the others up as replicas of the first, before anybody writes. */
  #setUpReplicas(): void {
    const [first = '', ...others] = this.options.names;
    for (const name of others) {
      const server = this.server(name);
      demote(server, first);
      server.savedRole = { role: 'replica', of: first };
    }
  }

  server(name: string): Server {
    const found = this.servers.get(name);
    if (found === undefined) throw new Error(`no node ${name}`);
    return found;
  }

  machine(name: string): Machine {
    const found = this.machines.get(name);
    if (found === undefined) throw new Error(`no machine ${name}`);
    return found;
  }

  /** The controller runs on that node: it always reaches it, and reaches the others only if that node does. */
  place(controller: string, node: string): void {
    this.#homes.set(controller, node).set(`${controller}/host`, node);
  }

  get hasNodeControllers(): boolean {
    return this.#homes.size > 0;
  }

  reaches(a: string, b: string): boolean {
    const home = this.#homes.get(a);
    if (home === undefined) return this.#isWhole(a, b);
    return this.machine(home).powered && (home === b || (this.#isWhole(home, b) && this.#isWhole(a, b)));
  }

  #isWhole(a: string, b: string): boolean {
    return this.cuts.size === 0 || !this.cuts.has(a < b ? `${a}|${b}` : `${b}|${a}`);
  }

  cut(a: string, b: string, severed: boolean): void {
    const wire = a < b ? `${a}|${b}` : `${b}|${a}`;
    if (severed) this.cuts.add(wire);
    else this.cuts.delete(wire);
  }

  raise(server: Server, by: Server['raisedBy']): void {
    if (server.role === 'primary') return;
    this.#hangUp(server);
    this.#ids += 1;
    raise(server, `id${this.#ids}`);
    server.raisedBy = by;
    if (by === 'somebodyElse') this.unseenPromotions.add(server.data.segment.id);
    server.raisedAt = this.now;
    server.wroteAt = this.now;
  }

  follow(server: Server, of: string): void {
    if (server.of !== of) this.#hangUp(server);
    demote(server, of);
  }

  /** A primary that hears its replica hang up counts it no more at once (redis: freeClient). */
  #hangUp(server: Server): void {
    const source = this.servers.get(server.of ?? '');
    if (source?.process === 'running' && this.reaches(server.name, source.name))
      source.acknowledgedAt.delete(server.name);
  }

  /** Everything that goes on by itself, up to `now`: clients write, replicas follow, watches look. */
  settle(now: number): void {
    const before = this.now;
    for (const server of this.servers.values()) finish(server, now);
    if (now > before) {
      this.#overlaps(before, now);
      for (const server of this.servers.values()) this.#write(server, now - this.options.replicationMs);
    }
    this.now = now;
    for (const server of this.servers.values()) {
      if (server.strangerSince !== undefined && server.process === 'running' && server.role === 'primary')
        server.acknowledgedAt.set('stranger', now);
      this.#replicate(server, before);
    }
    if (this.servers.size > 2) for (const server of this.servers.values()) this.#replicate(server, before);
    for (const server of this.servers.values()) this.#write(server, now);
    for (const machine of this.machines.values()) this.#watch(machine);
    for (const machine of this.machines.values()) this.#followRole(machine, before);
  }

  /** What holds the address asks Redis on its own machine for its role: all the time until it leads, and then once a second. */
  #followRole({ name, units }: Machine, before: number): void {
    for (const unit of units.values()) {
      if (unit.address === undefined || unit.state !== 'running') continue;
      const hold = holdBeside(unit.address, this.server(name));
      const isTurn = Math.floor(this.now / 1000) > Math.floor(before / 1000);
      if (hold === 'held' && unit.address !== 'held') this.#takeAddress(name, unit);
      else if (isTurn && hold === 'over') unit.state = 'stopped';
    }
  }

  #takeAddress(name: string, unit: SimUnit): void {
    unit.address = 'held';
    this.watcher?.tookAddress(name);
  }

  /** Holds the clients' address ready: it comes with the role. */
  expectAddress(name: string): void {
    for (const unit of this.machine(name).units.values()) {
      if (unit.address === undefined || unit.state === 'running') continue;
      unit.state = 'running';
      unit.address = 'awaited';
    }
  }

  /** What the watch on a node finds once its lease has run out: whether a replica is attached (deploy/understudy-node). */
  isCarryingOn(name: string): boolean {
    const server = this.server(name);
    if (server.process !== 'running' || server.role !== 'primary') return false;
    return this.now < goesOnUntil(this.machine(name), this.#lastAcknowledged(server));
  }

  power(name: string, on: boolean): void {
    const machine = this.machine(name);
    if (machine.powered === on) return;
    machine.powered = on;
    machine.leaseUntil = undefined;
    machine.renewed = undefined;
    machine.leaving = undefined;
    if (on) {
      machine.boots += 1;
      startProcess(this.server(name), this.now);
      return;
    }
    endProcess(this.server(name), 'crashed', this.now);
    for (const unit of machine.units.values()) unit.state = 'stopped';
  }

  startUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own?.address !== undefined && !answersClients(own)) this.#takeAddress(name, own);
    if (own === undefined || isUp(own)) return;
    own.state = 'running';
    own.restarts = 0;
    own.lives += 1;
    if (own.gate !== undefined) own.gate = 'open';
    if (own.address === undefined) this.watcher?.started(name, unit);
  }

  /** Starts a unit behind its gate; it is down, or waits there already. */
  warmUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own?.gate === undefined || isUp(own)) return;
    if (own.state === 'running') return;
    own.gate = 'closed';
    own.state = 'running';
    own.restarts = 0;
    own.lives += 1;
  }

  /** When something is over that nobody was told of. */
  nextEnd(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { process, loadedAt, saving } of this.servers.values()) {
      if (process === 'loading') next = Math.min(next, loadedAt);
      if (saving !== undefined) next = Math.min(next, saving.doneAt);
    }
    return next;
  }

  /** Nothing happened for so long, and all leases that were renewed last went on being renewed. */
  leapt(milliseconds: number, since: number): void {
    for (const machine of this.machines.values())
      if (machine.leaseUntil !== undefined && (machine.renewed?.at ?? 0) >= since)
        machine.leaseUntil += milliseconds;
    for (const server of this.servers.values()) if (server.askedAt >= since) server.askedAt += milliseconds;
  }

  /** By a node of the group: the watch counts nobody else (deploy/understudy-node, is_peer). */
  #lastAcknowledged(server: Server): number {
    let last = 0;
    for (const [name, at] of server.acknowledgedAt) if (this.servers.has(name)) last = Math.max(last, at);
    return last;
  }

  /** What clients have written by `until`: as much as they can, wherever writes are taken. */
  #write(server: Server, until: number): void {
    if (until <= server.wroteAt) return;
    const from = Math.max(server.wroteAt, server.pausedUntil);
    const to = Math.min(until, writesEndAt(server));
    this.#ping(server, { from: server.wroteAt, to: Math.min(until, server.pausedUntil) });
    const perMs = this.options.writesPerSecond / 1000;
    // Counted on one grid for all, so that no fraction of a write is lost between two looks.
    const count = to > from ? Math.floor(to * perMs) - Math.floor(from * perMs) : 0;
    server.wroteAt = until;
    if (to <= from) return;
    const { segment, offset } = server.data;
    const end = offset + count * this.options.bytesPerWrite;
    this.log.note(server.name, server.data, end, { from, to });
    if (count === 0) return;
    this.writes += count;
    server.data = { segment, offset: end };
  }

  /** A PING goes to the replicas every second, and counts in the offset: seen while nothing else moves it. */
  #ping(server: Server, { from, to }: { from: number; to: number }): void {
    const count = Math.floor(to / 1000) - Math.floor(from / 1000);
    if (count <= 0 || server.role !== 'primary' || server.process !== 'running') return;
    if (server.acknowledgedAt.size === 0) return;
    const { segment, offset } = server.data;
    const end = offset + count * pingBytes;
    this.log.note(server.name, server.data, end, { from, to });
    this.log.pinged(server.data, end);
    server.data = { segment, offset: end };
  }

  #overlaps(from: number, to: number): void {
    const writers: Server[] = [];
    for (const server of this.servers.values()) if (takesWrites(server, from)) writers.push(server);
    if (writers.length < 2) return;
    writers.sort((a, b) => a.raisedAt - b.raisedAt);
    const [older, newer] = writers;
    if (older === undefined || newer === undefined) return;
    const end = Math.min(to, writesEndAt(older), writesEndAt(newer));
    this.watcher?.overlapped(older, newer, end - from);
  }

  #watch(machine: Machine): void {
    if (machine.leaseUntil === undefined) return;
    const server = this.server(machine.name);
    if (this.now < watchEndsAt(machine, this.#lastAcknowledged(server))) return;
    for (const unit of machine.units.values()) if (isUp(unit)) unit.state = 'stopped';
    const refuses = Number(server.config['min-replicas-to-write']) > 0;
    // A controller that reaches its Redis decides for itself (deploy/understudy-node, controller_asks).
    const isAsked = this.now - server.askedAt < leaseTimes.heardMs;
    if (server.process === 'running' && server.role === 'primary' && !refuses && !isAsked)
      server.config['min-replicas-to-write'] = '1';
  }

  #replicate(server: Server, before: number): void {
    if (server.process !== 'running' || server.role !== 'replica' || server.of === undefined) return;
    const source = this.servers.get(server.of);
    const isRefused = source?.process === 'loading' || this.now < server.linksAgainAt;
    if (this.now < server.stalledUntil) return;
    if (source === undefined || this.#hasClosedLinks(source) || isRefused) {
      this.#loseLink(server);
      return;
    }
    const hears = source.process === 'running' && this.reaches(server.name, source.name);
    if (!hears || !this.machine(source.name).powered) {
      server.coming = undefined;
      const timesOutAt = server.heardAt + replTimeoutMs;
      // Time may have leapt over that moment. A replica that hung notices it only when it goes on.
      if (this.now > timesOutAt) this.#loseLink(server, Math.max(timesOutAt, before));
      return;
    }
    if ((source.role === 'replica' && source.link !== 'up') || !logIn(server, source)) {
      this.#loseLink(server);
      return;
    }
    this.#sync(server, source, before);
  }

  /**
   * A power cut closes no connection, so a replica's link stays up until it times out. That matters to a new leader, which has
   * no earlier probe. With controllers apart, the link is modelled as closed.
   */
  #hasClosedLinks(source: Server): boolean {
    const isCutDead = source.process === 'crashed' && !this.machine(source.name).powered;
    return !isThere(source) && !(isCutDead && this.hasNodeControllers);
  }

  #sync(server: Server, source: Server, before: number): void {
    server.heardAt = this.now;
    source.acknowledgedAt.set(server.name, this.now);
    if (server.lagging) return;
    if (server.link === 'syncing') {
      if (this.now < server.syncDoneAt) return;
      server.former = undefined;
      this.#take(server, source, source.data);
      server.snapshot = server.data;
      resynced(server, source, server.data.offset - server.data.segment.zero);
    } else if (server.link === 'down' && !canContinue(server, source)) {
      server.link = 'syncing';
      server.syncDoneAt = this.now + this.options.fullSyncMs;
      return;
    } else if (!canContinue(server, source)) {
      this.#loseLink(server);
      return;
    }
    const wasUp = server.link === 'up';
    server.link = 'up';
    // CLIENT PAUSE also blocks the primary's connection: the replica reads the stream, but applies none of it.
    if (wasUp && server.pausedUntil > this.now) return;
    const { coming } = server;
    if (coming !== undefined && coming.due <= this.now) {
      server.coming = undefined;
      this.#take(server, source, coming.data);
    }
    const gap = this.now - before;
    if (!wasUp || gap > 2 * this.options.replicationMs) this.#take(server, source, source.data);
    else if (source.data.offset > server.data.offset || source.data.segment !== server.data.segment)
      server.coming ??= { data: source.data, due: this.now + this.options.replicationMs };
  }

  #take(server: Server, source: Server, data: Data): void {
    const before = server.data;
    if (before.segment !== data.segment) {
      if (canContinue(server, source)) server.former = { id: before.segment.id, end: before.offset + 1 };
      server.data = data;
      this.watcher?.replaced(server, before, source.name);
      return;
    }
    if (data.offset <= before.offset) return;
    server.data = data;
    receivedWrites(server);
  }

  #loseLink(server: Server, at = this.now): void {
    if (server.link === 'up') server.linkLostAt = at;
    server.coming = undefined;
    this.servers.get(server.of ?? '')?.acknowledgedAt.delete(server.name);
    server.link = 'down';
  }
}
