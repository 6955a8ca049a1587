import type { CopyCommand } from '../../../controller/ports/host.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { HostCopy } from '../../../reconcilers/facts/observation.ts';
import { answersClients, holdBeside } from './held-address.ts';
import type { Data } from './history.ts';
import { freshMachine, keepCopy, type Machine, type MachineOptions } from './machine.ts';
import { replicate } from './replication.ts';
import { resumePrograms } from './resume.ts';
import type { Server } from './server.ts';
import {
  admits,
  demote,
  endProcess,
  finish,
  freshServer,
  raise,
  startProcess,
  takesWrites,
  writesEndAt,
} from './server.ts';
import { removeGuards } from './sim-guard.ts';
import { openWithoutController } from './start-hook.ts';
import {
  isDown,
  isPastGate,
  nextChangeAt,
  type SimUnit,
  shutGate,
  start,
  supervise,
  terminate,
} from './unit.ts';
import { runWatchdog, type WatchdogNode } from './watchdog.ts';
import { WriteLog } from './write-log.ts';

export interface StageOptions extends MachineOptions {
  readonly names: readonly string[];
  /** false: the controller reaches only Redis. */
  readonly hasHosts: boolean;
  /** The controller may not manage ACL users, so there is no resync guard. */
  readonly isUnguarded?: boolean;
  /** Of every server. */
  readonly hasTunnel?: boolean;
  readonly hasTls?: boolean;
  /** Nodes that have the start hook. */
  readonly hooked?: readonly string[];
  /** Nodes whose Redis keeps an append-only file. */
  readonly appendOnly: readonly string[];
  /** The servers have the setting `appendonly`, so that a spec can turn it on. */
  readonly hasAofSetting?: boolean;
  /** How long (ms) a Redis takes to load its data set. */
  readonly loadMs: number;
  /** How long (ms) a snapshot takes to be written. */
  readonly saveMs: number;
  readonly writesPerSecond: number;
  readonly bytesPerWrite: number;
  /** How long (ms) a write is on its way to a replica. */
  readonly replicationMs: number;
  readonly fullSyncMs: number;
}

/** Is notified of events that no port exposes. */
export interface StageWatcher {
  /** A replica's data was replaced by what another node holds. */
  replaced(server: Server, before: Data, source: string): void;
  /** A unit was started. */
  started(machine: string, unit: string): void;
  /** A machine answers for the clients' address from now on. */
  tookAddress(machine: string): void;
  /** Two servers took writes at once for so long (ms). */
  overlapped(older: Server, newer: Server, milliseconds: number): void;
  /** A node has preserved a snapshot, and deleted others for it. */
  preserved(node: string, data: Data, deleted: readonly Data[]): void;
}

const pingBytes = 14;

/** The Redis servers, their machines and the wires between them, in continuous time. It knows no controller. */
export class Stage {
  readonly servers = new Map<string, Server>();
  readonly machines = new Map<string, Machine>();
  /** Pairs of ends between which nothing gets through, `a|b` sorted. */
  readonly cuts = new Set<string>();
  /** Nodes on which no unit can be started. */
  readonly refuseStarts = new Set<string>();
  /** Servers that no spec names: nobody probes them, and no watchdog counts them. */
  readonly outside = new Set<string>();
  /** The replication IDs that began with an operator's REPLICAOF NO ONE, until a probe sees that primary. */
  readonly unseenPromotions = new Set<string>();
  readonly options: StageOptions;
  readonly log = new WriteLog();
  watcher: Partial<StageWatcher> = {};
  writes = 0;
  now: number;
  protected ids = 0;
  protected copiesBegun = 0;
  /** The node on which each end of a controller is, if it runs on one. */
  readonly #homes = new Map<string, string>();

  constructor(options: StageOptions, now: number) {
    this.options = options;
    this.now = now;
    for (const name of options.names) {
      const server = freshServer(name, now);
      server.loadMs = options.loadMs;
      server.saveMs = options.saveMs;
      server.hasTunnel = options.hasTunnel === true;
      server.hasTls = options.hasTls === true;
      server.appendOnly = options.appendOnly.includes(name);
      if (options.hasAofSetting === true)
        for (const config of [server.config, server.savedConfig])
          config.appendonly = server.appendOnly ? 'yes' : 'no';
      if (options.hooked?.includes(name)) server.hook = { journal: [] };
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

  newId(): string {
    this.ids += 1;
    return `id${this.ids}`;
  }

  /** Clients add a key with every byte. */
  keysIn({ offset }: Data): number {
    return offset;
  }

  /** A read-only server outside the group, which serves a backup to its nodes. */
  addFeed(name: string): Server {
    const feed = freshServer(name, this.now);
    feed.config['min-replicas-to-write'] = fenceValues.closedByController;
    feed.guard = { isOn: false, admitted: this.options.names };
    this.servers.set(name, feed);
    this.machines.set(name, freshMachine(name, { units: [], watchdogHaste: 0 }));
    this.outside.add(name);
    return feed;
  }

  raise(server: Server, by: Server['raisedBy']): void {
    if (server.role === 'primary') return;
    this.#hangUp(server);
    raise(server, this.newId());
    server.raisedBy = by;
    if (by === 'somebodyElse') this.unseenPromotions.add(server.data.segment.id);
    server.raisedAt = this.now;
    server.wroteAt = this.now;
  }

  follow(server: Server, of: string): void {
    if (server.of !== of) this.#hangUp(server);
    demote(server, of);
  }

  /** REPLICAOF NO ONE and REPLICAOF at once, which leaves the replica with an ID that its primary does not know. */
  resync(server: Server, of: string): void {
    this.#hangUp(server);
    raise(server, this.newId());
    demote(server, of);
  }

  /** A primary that hears its replica hang up counts it no more at once (redis: freeClient). */
  #hangUp(server: Server): void {
    const source = this.servers.get(server.of ?? '');
    if (source?.process === 'running' && this.reaches(server.name, source.name))
      source.acknowledgedAt.delete(server.name);
  }

  /** Everything that goes on by itself, up to `now`: clients write, replicas replicate, watchdogs probe. */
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
        if (admits(server) || server.acknowledgedAt.has('stranger'))
          server.acknowledgedAt.set('stranger', now);
      replicate(this, server, before);
    }
    // Twice, so that a chain of replicas moves, and a dropped link reconnects, in one step.
    for (const server of this.servers.values()) replicate(this, server, before);
    for (const server of this.servers.values()) {
      this.#write(server, now);
      if (server.hook !== undefined) openWithoutController(server, () => this.#seesPrimary(server), now);
    }
    for (const machine of this.machines.values()) {
      for (const unit of machine.units.values()) supervise(unit, now);
      this.#endCopy(machine);
      runWatchdog(this.watchdogNode(machine.name));
      resumePrograms(this, machine);
    }
    for (const machine of this.machines.values()) this.#followRole(machine, before);
  }

  #seesPrimary({ name: own }: Server): boolean {
    return [...this.servers.values()].some(
      ({ name, role, process, isFull }) =>
        name !== own && role === 'primary' && process === 'running' && !isFull && this.reaches(own, name),
    );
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
    this.watcher.tookAddress?.(name);
  }

  /** Holds the clients' address ready: it comes with the role. */
  expectAddress(name: string): void {
    for (const unit of this.machine(name).units.values()) {
      if (unit.address === undefined || unit.state === 'running') continue;
      start(unit, this.now);
      unit.address = 'awaited';
    }
  }

  /** The watchdog counts only the group's own replicas (deploy/node/watchdog/peers.sh). */
  watchdogNode(name: string): WatchdogNode {
    const server = this.server(name);
    let heardAt = 0;
    for (const [peer, at] of server.acknowledgedAt)
      if (this.servers.has(peer) && !this.outside.has(peer)) heardAt = Math.max(heardAt, at);
    const peers = (): Server[] =>
      this.options.names
        .filter((peer) => peer !== name && this.reaches(name, peer))
        .map((peer) => this.server(peer));
    const peerCount = this.options.names.length - 1;
    return { machine: this.machine(name), server, heardAt, peers, peerCount, now: this.now };
  }

  /** The copy goes on without a controller. */
  beginCopy(machine: Machine, command: CopyCommand): HostCopy {
    const { epoch, replicationId, offset } = command;
    const data = this.server(machine.name).snapshot;
    this.copiesBegun += 1;
    const path = `${command.path}.epoch${epoch}.kept.${this.copiesBegun}`;
    const file = { path, bytes: data.offset, epoch, replicationId, offset };
    machine.copying = { data, order: command, file, doneAt: this.now + machine.copiesForMs };
    this.#endCopy(machine);
    return file;
  }

  #endCopy(machine: Machine): void {
    const { copying } = machine;
    if (copying === undefined || this.now < copying.doneAt) return;
    machine.copying = undefined;
    const deleted = keepCopy(machine, copying).map(({ data }) => data);
    this.watcher.preserved?.(machine.name, copying.data, deleted);
  }

  power(name: string, on: boolean): void {
    const machine = this.machine(name);
    if (machine.powered === on) return;
    machine.powered = on;
    machine.leaseUntil = undefined;
    machine.renewed = undefined;
    machine.leaving = undefined;
    machine.shutdown = undefined;
    machine.watchdogResumesAt = 0;
    machine.stoppedRedis = undefined;
    machine.stoppedFull = undefined;
    machine.lastFence = undefined;
    machine.hasPromised = false;
    if (on) {
      machine.boots += 1;
      machine.boot = { at: this.now };
      startProcess(this.server(name), this.now);
      return;
    }
    endProcess(this.server(name), 'crashed', this.now);
    for (const unit of machine.units.values()) terminate(unit);
  }

  startUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own?.address !== undefined && !answersClients(own)) this.#takeAddress(name, own);
    if (own === undefined || isPastGate(own)) return;
    if (own.state !== 'running') start(own, this.now);
    if (own.gate !== undefined) own.gate = 'open';
    if (own.address === undefined) this.watcher.started?.(name, unit);
  }

  /** Starts a unit behind its gate, if it is down. */
  warmUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own?.gate === undefined || !isDown(own)) return;
    shutGate(own);
    start(own, this.now);
  }

  /** The next time at which something, such as loading or saving, ends without an event. */
  nextEnd(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { process, loadedAt, saving } of this.servers.values()) {
      if (process === 'loading') next = Math.min(next, loadedAt);
      if (saving !== undefined) next = Math.min(next, saving.doneAt);
    }
    for (const { units } of this.machines.values())
      for (const unit of units.values()) next = Math.min(next, nextChangeAt(unit));
    return next;
  }

  /** Nothing happened for so long, and all leases that were renewed last went on being renewed. */
  leapt(milliseconds: number, since: number): void {
    for (const machine of this.machines.values())
      if (machine.leaseUntil !== undefined && (machine.renewed?.at ?? 0) >= since) {
        machine.leaseUntil += milliseconds;
        if (machine.fenceHeldUntil >= since) machine.fenceHeldUntil += milliseconds;
      }
    for (const server of this.servers.values()) if (server.askedAt >= since) server.askedAt += milliseconds;
  }

  /** What clients have written by `until`: as much as they can, wherever writes are taken. */
  #write(server: Server, until: number): void {
    if (until <= server.wroteAt) return;
    const from = Math.max(server.wroteAt, server.pausedUntil);
    const to = Math.min(until, writesEndAt(server));
    this.#ping(server, { from: server.wroteAt, to: Math.min(until, server.pausedUntil) });
    const perMs = this.options.writesPerSecond / 1000;
    // Counted on one grid for all, so that no fraction of a write is lost between two probes.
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
    this.watcher.overlapped?.(older, newer, end - from);
  }
}
