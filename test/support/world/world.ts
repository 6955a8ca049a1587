import { answersClients, mayShare } from '../node/held-address.ts';
import type { Data, Segment } from '../node/history.ts';
import type { Machine } from '../node/machine.ts';
import { goOn, hang, type Server, takesWrites } from '../node/server.ts';
import { Stage } from '../node/stage.ts';
import { beginStop, crash, freshUnit, isPastGate } from '../node/unit.ts';

export const bytesPerWrite = 10;

interface Write {
  readonly id: number;
  /** The offset just after it. */
  readonly end: number;
}

/** No client writes by itself, and only a full resync takes time. */
const quiet = {
  appendOnly: [],
  hasHosts: true,
  writesPerSecond: 0,
  bytesPerWrite,
  loadMs: 0,
  saveMs: 0,
  replicationMs: 0,
  fullSyncMs: 2_000,
  watchdogHaste: 0,
};

/** Simulated nodes that a test drives step by step. In `cut`, the controller is `@`, and its way to the hosts `@host`. */
export class World extends Stage {
  readonly redis: Map<string, Server> = this.servers;
  readonly hosts: Map<string, Machine> = this.machines;
  readonly violations: string[] = [];
  /** The writes in each snapshot that was ever preserved. */
  readonly preserved: (readonly number[])[] = [];
  /** Nodes whose Redis refuses REPLICAOF: the user has no right to it, or the command is renamed. */
  readonly refuseRoles = new Set<string>();
  /** The units that the spec names, where it was edited: a host is asked about no others. */
  askedUnits: readonly string[] | undefined;
  /** Another machine answers that can switch the hosts off and on. */
  hasHypervisor = false;
  /** Writes are numbered from 1. */
  readonly acknowledged = new Set<number>();
  readonly #writes = new Map<Segment, Write[]>();

  constructor(names: readonly string[], units: readonly string[]) {
    super({ ...quiet, names, units }, 1_000_000);
    for (const server of this.servers.values()) server.snapshot = server.data;
    this.watcher = {
      started: (name, unit) => this.#checkStart(name, unit),
      tookAddress: (name) => this.#checkAddress(name),
      preserved: (_name, data) => this.preserved.push(this.writesIn(data)),
    };
  }

  /** The same world once more: what happens to the one does not happen to the other. */
  copy(): World {
    const copy = new World([], []);
    const { now, ids, copiesBegun, hasHypervisor, askedUnits } = this;
    Object.assign(copy, { now, ids, copiesBegun, hasHypervisor, askedUnits });
    // Cloned together, because histories are compared by identity.
    const [servers, machines, writes] = structuredClone([this.servers, this.machines, this.#writes] as const);
    for (const [name, server] of servers) copy.servers.set(name, server);
    for (const [name, machine] of machines) copy.machines.set(name, machine);
    for (const set of ['cuts', 'refuseStarts', 'refuseRoles', 'outside'] as const)
      for (const member of this[set]) copy[set].add(member);
    for (const [segment, own] of writes) copy.#writes.set(segment, own);
    for (const write of this.acknowledged) copy.acknowledged.add(write);
    copy.preserved.push(...this.preserved);
    copy.violations.push(...this.violations);
    return copy;
  }

  get(name: string): Server {
    return this.server(name);
  }

  host(name: string): Machine {
    return this.machine(name);
  }

  advance(milliseconds: number): void {
    this.settle(this.now + milliseconds);
  }

  /** Clients write to whatever accepts writes: in a split brain, to both sides. */
  write(): void {
    for (const server of this.servers.values())
      if (takesWrites(server, this.now)) server.data = this.withWrite(server.data);
  }

  /** The data set after one more acknowledged write. */
  withWrite({ segment, offset }: Data): Data {
    const write = { id: this.acknowledged.size + 1, end: offset + bytesPerWrite };
    this.acknowledged.add(write.id);
    if (!this.#writes.has(segment)) this.#writes.set(segment, []);
    this.#writes.get(segment)?.push(write);
    return { segment, offset: write.end };
  }

  writesIn(data: Data): number[] {
    return this.#heldIn(data).map(({ id }) => id);
  }

  writesOn(name: string): number[] {
    return this.writesIn(this.server(name).data);
  }

  override keysIn(data: Data): number {
    return this.#heldIn(data).length;
  }

  #heldIn({ segment, offset }: Data): Write[] {
    const written = this.#writes.get(segment) ?? [];
    const own = written.slice(0, written.findLastIndex(({ end }) => end <= offset) + 1);
    const { parent, parentEnd } = segment;
    if (parent === undefined) return own;
    return this.#heldIn({ segment: parent, offset: Math.min(offset, parentEnd) }).concat(own);
  }

  /** An operator's REPLICAOF NO ONE. */
  promote(server: Server): void {
    this.raise(server, 'somebodyElse');
  }

  hang(name: string, by: Server['hung']['by'] = 'nothing'): void {
    hang(this.server(name), { by }, this.now);
  }

  wake(name: string): void {
    goOn(this.server(name), this.now);
  }

  set hasUnsupportedScripts(isUnsupported: boolean) {
    for (const machine of this.machines.values()) machine.isSupported = !isUnsupported;
  }

  /** `node install` brings a unit that the hosts did not have. */
  install(unit: string): void {
    for (const { units } of this.machines.values()) if (!units.has(unit)) units.set(unit, freshUnit(unit));
  }

  stopUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own !== undefined) beginStop(own, this.now);
  }

  crashUnit(name: string, unit: string): void {
    const own = this.machine(name).units.get(unit);
    if (own !== undefined) crash(own, this.now);
  }

  #checkStart(name: string, unit: string): void {
    for (const other of this.machines.values())
      if (other.name !== name && isPastGate(other.units.get(unit)))
        this.violations.push(`S1: ${unit} started on ${name} while it runs on ${other.name}`);
    if (this.machine(name).units.get(unit)?.kind === 'once')
      this.violations.push(`${unit} runs once, and was started on ${name}`);
  }

  #checkAddress(name: string): void {
    for (const { name: other, units } of this.machines.values())
      if (other !== name && [...units.values()].some(answersClients) && !mayShare(this.server(other)))
        this.violations.push(`S1: ${name} takes the clients' address while ${other} answers for it`);
  }
}
