import assert from 'node:assert/strict';
import { Observer } from '../../../controller/loop/pass/observe.ts';
import { FencePoller } from '../../../controller/loop/pass/pollers/fence-poller.ts';
import type { PassEvent, PassResult } from '../../../controller/loop/pass/reconcile-pass.ts';
import { reconcilePass } from '../../../controller/loop/pass/reconcile-pass.ts';
import { WallTracker } from '../../../controller/loop/pass/wall-tracker.ts';
import type { FencePort } from '../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { StoredGroup } from '../../../controller/ports/store.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Status } from '../../../crd/status.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import { emptyMemory } from '../../../reconcilers/facts/memory.ts';
import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import type { Absence } from '../../../reconcilers/facts/time/observed-time.ts';
import type { Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { traitsOf } from '../../../reconcilers/reasons.ts';
import { statusAtExit } from '../../../reconcilers/report/primary-observation.ts';
import { endless } from '../fakes/lifetime.ts';
import { simAddress, simAddressUnit } from '../node/held-address.ts';
import { reportedOffset } from '../node/history.ts';
import { comparedContent } from './compared-content.ts';
import type { Meddling } from './sim-ports.ts';
import { ControllerKilled, calm, noSessions, simClock, simNodes } from './sim-ports.ts';
import { World } from './world.ts';

export const units = ['bot-a.service', 'bot-b.service'];

/** A group as it would be parsed, with waits short enough to be simulated through. */
export function simSpec(names: readonly string[], leaseSeconds = 0): FailoverGroup['spec'] {
  return {
    primary: names[0] ?? '',
    nodes: names.map((name) => ({
      name,
      redis: { host: name, port: 6379 },
      ...(leaseSeconds === 0
        ? { local: { directory: `/${name}` } }
        : { ssh: { host: name, port: 22, user: 'root' } }),
    })),
    redis: { unit: 'redis-server.service', config: {} },
    units: units.map((name) => ({ name })),
    failover: {
      mode: 'Automatic',
      unreachableAfterSeconds: 5,
      stoppedGraceSeconds: 3,
      blockedAfterSeconds: 30,
      maxLagBytes: 1_000_000,
      cooldownSeconds: 10,
      fencing: 'Required',
      leaseSeconds,
    },
    switchover: { catchUpTimeoutSeconds: 10, trialSeconds: 20 },
    failback: { policy: 'Manual', stableSeconds: 30 },
    paused: false,
  } as FailoverGroup['spec'];
}

/** The production pass over a simulated world, with a store in memory. */
export class SimGroup {
  readonly world: World;
  readonly meddling: Meddling = calm();
  readonly events: PassEvent[] = [];
  spec: FailoverGroup['spec'];
  annotations: Record<string, string> = {};
  status: Status = {};
  generation = 1;
  statusWrites = 0;
  /** The disk is full, or the API server away. */
  storeFails = false;
  /** Another controller may lead instead. */
  isElected = false;
  /** What is known of the programs beside what their hosts' supervisors say. */
  programs: () => Omit<Observation, 'nodes'> = () => ({});
  /** The node on whose machine the controller runs. */
  controllerOn: string | undefined;
  /** By node: a fence that takes the place of the one that works. */
  fences: Record<string, FencePort> = {};
  /** How far (ms) the controller's wall clock is ahead of the true time. */
  clockErrorMs = 0;
  #tracker = this.#newTracker();
  #memory: Memory = emptyMemory;
  #sessions = noSessions();
  #observer: Observer;
  #fences: FencePoller;
  #absences: readonly Absence[] = [];

  /** With a lease the nodes are machines of their own, reached by SSH; without, they are on the controller's. */
  constructor(names: readonly string[], leaseSeconds = 0) {
    this.world = new World(names, units);
    this.spec = simSpec(names, leaseSeconds);
    this.#observer = this.#newObserver();
    this.#fences = new FencePoller(endless(simClock(this.world)));
  }

  get preserved(): World['preserved'] {
    return this.world.preserved;
  }

  #newTracker(): WallTracker {
    return new WallTracker({ now: () => this.world.now, wallAheadMs: () => this.clockErrorMs });
  }

  /** The wall clock as the next pass will have it. */
  get wall(): Wall {
    return this.#tracker.read(this.status);
  }

  #newObserver(): Observer {
    return new Observer({ ...simClock(this.world), absences: () => this.#absences });
  }

  /** Time passes while the controller's process is stopped. */
  suspend(milliseconds: number): void {
    const from = this.world.now;
    this.world.advance(milliseconds);
    this.#absences = [...this.#absences, { from, to: this.world.now }];
  }

  edit(change: Partial<FailoverGroup['spec']>): void {
    this.spec = { ...this.spec, ...change };
    this.generation += 1;
    if (change.units === undefined) return;
    this.world.askedUnits = change.units.map(({ name }) => name);
    // `node install` is run after such an edit.
    for (const { name, standby } of change.units)
      for (const host of this.world.hosts.values()) {
        const unit = host.units.get(name);
        // It has had a gate from the start, and has been seen to read it.
        if (unit !== undefined && standby === 'Warm' && unit.gate === undefined)
          Object.assign(unit, { gate: 'open', gateReadId: '0' });
      }
  }

  /** For a test that prepares a crashed Redis, or chooses the moment of its start. */
  leaveCrashedRedisDown(): void {
    this.spec = { ...this.spec, repair: { ...this.spec.repair, crashedRedis: false } };
  }

  /** The clients' address, as `spec.address` brings it. */
  addAddress(): void {
    this.world.install(simAddressUnit);
    this.edit({ address: simAddress, units: [{ name: simAddressUnit }, ...this.spec.units] });
  }

  /** The process dies: what it remembered is gone, what it recorded stays. */
  restart(): void {
    this.#memory = emptyMemory;
    this.#sessions = noSessions();
    this.#tracker = this.#newTracker();
    this.#observer = this.#newObserver();
    this.#fences = new FencePoller(endless(simClock(this.world)));
    this.meddling.killAfter = undefined;
  }

  /** As restart(), but the old process exits in order. */
  exit(): void {
    this.status = statusAtExit(this.status, this.#memory) ?? this.status;
    this.restart();
  }

  /** A node without `ssh` or `local` has no host. */
  nodes(): Map<string, GroupNode> {
    const nodes = simNodes(this.world, this.meddling, this.#sessions);
    for (const { name, ssh, local, fence } of this.#stored().group.spec.nodes) {
      const node = nodes.get(name);
      if (node === undefined) continue;
      const { fence: working, ...unfenced } = node;
      const device = fence && (this.fences[name] ?? working);
      const wired: GroupNode = device === undefined ? unfenced : { ...node, fence: device };
      const { host: _host, ...hostless } = wired;
      const connected = ssh === undefined && local === undefined ? hostless : wired;
      nodes.set(name, name === this.controllerOn ? { ...connected, hasController: true } : connected);
    }
    return nodes;
  }

  /** One pass; a kill in the middle of it is survived by the next process. */
  async pass(): Promise<PassResult['result'] | 'killed'> {
    this.events.length = 0;
    const { world } = this;
    const nodes = this.nodes();
    const contentOf = (name: string) => ({
      log: world.writesOn(name),
      offset: reportedOffset(world.get(name).data),
    });
    try {
      const { memory, result } = await reconcilePass(
        {
          nodes,
          reports: (seen) => ({
            ...comparedContent(contentOf, nodes, seen),
            ...this.#fences.take({ nodes, seen }),
            ...this.programs(),
          }),
          observer: this.#observer,
          isElected: this.isElected,
          clock: simClock(world),
          commandTimeoutMs: 500,
          store: { get: () => this.#stored(), writeStatus: async (_key, status) => this.#write(status) },
          wall: this.wall,
          emit: (event) => {
            if (event.kind === 'decided') this.#tracker.lastDecision = event.decision;
            this.events.push(event);
          },
        },
        this.#stored(),
        this.#memory,
      );
      this.#memory = memory;
      return result;
    } catch (error) {
      if (!(error instanceof ControllerKilled)) throw error;
      this.restart();
      return 'killed';
    }
  }

  /** What the next pass decides on; that pass is made. */
  async situation(): Promise<Situation> {
    await this.pass();
    const decided = this.events.find((event) => event.kind === 'decided');
    if (decided?.kind !== 'decided') throw new Error('the pass was killed before it decided');
    return decided.situation;
  }

  #write(status: Status): Outcome {
    if (this.meddling.killAfter === 0) throw new ControllerKilled();
    if (this.storeFails) return { kind: 'refused', reason: 'StoreUnavailable', message: 'no room' };
    for (const { reason, remedies } of status.findings ?? [])
      assert.ok(
        !remedies || traitsOf(reason).advice,
        `${reason} advises a command, but has no "advice" in the catalogue`,
      );
    this.status = structuredClone(status);
    this.statusWrites += 1;
    if (this.meddling.killAfter !== undefined) this.meddling.killAfter -= 1;
    if (this.meddling.killAfter === 0) throw new ControllerKilled();
    return { kind: 'done' };
  }

  #stored(): StoredGroup {
    const metadata = { name: 'sim', generation: this.generation, annotations: this.annotations };
    const stored = groupInForce({
      key: 'sim',
      group: { apiVersion: 'understudy.dev/v1alpha1', kind: 'FailoverGroup', metadata, spec: this.spec },
      status: this.status,
      version: '',
    });
    // The hosts are asked for a unit that has left the spec too, until it has stopped.
    this.world.askedUnits &&= stored.group.spec.units.map(({ name }) => name);
    return stored;
  }

  condition(type: string): { status: string; reason: string; message: string } | undefined {
    return this.status.conditions?.find((condition) => condition.type === type);
  }

  /** Ready, no request is put off for a later try, and no setting waits until a standby has been steady. */
  #atRest(): boolean {
    const isUnsteady = Object.values(this.#memory.nodes).some(({ quietAt }) => quietAt !== undefined);
    return (
      !isUnsteady &&
      this.status.configNotSaved === undefined &&
      this.condition('Ready')?.status === 'True' &&
      this.condition('PrimaryAsRequested')?.reason !== 'RetryingLater' &&
      !this.status.findings?.some(({ reason }) => reason === 'CoolingDown')
    );
  }

  /** Lets time pass in the loop's own rhythm until Ready and quiet; false when that does not come. */
  async settle(mostPasses = 400): Promise<boolean> {
    let quiet = 0;
    for (let pass = 0; pass < mostPasses; pass += 1) {
      const before = this.statusWrites;
      const result = await this.pass();
      const still = result === 'idle' && this.statusWrites === before;
      quiet = still && this.#atRest() ? quiet + 1 : 0;
      if (quiet >= 3) return true;
      this.world.advance(result === 'idle' || result === 'failed' ? 1000 : 1);
    }
    return false;
  }
}
