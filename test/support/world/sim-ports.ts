import type { Clock } from '../../../controller/ports/clock.ts';
import type { FencePort } from '../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { CopiedFile, CopyOrder, LeaseTerms } from '../../../controller/ports/host.ts';
import type {
  Endpoint,
  RedisNodePort,
  ReplicationPosition,
  Reply,
} from '../../../controller/ports/redis-node.ts';
import type { HostOrder, Outcome } from '../../../reconcilers/action.ts';
import type {
  AttachedReplica,
  HostView,
  LeaseView,
  RedisView,
  UnitView,
} from '../../../reconcilers/facts/observation.ts';
import { HostDouble } from '../fakes/host-double.ts';
import { plainUnit } from './plain-unit.ts';
import { admit, guardView, saveGuard, setGuard } from './sim-guard.ts';
import type { SimRedis } from './sim-redis.ts';
import { becomeReplica, bytesPerWrite, endProcess, endSave, startProcess } from './sim-redis.ts';
import type { SimUnit, World } from './world.ts';
import { isPastGate, stopMs } from './world.ts';
import { writeBlockOf } from './write-faults.ts';

/** Thrown out of a pass: the controller's process is gone, whatever it was doing. */
export class ControllerKilled extends Error {}

/** What the test lets happen to the controller's effects. */
export interface Meddling {
  /** Kill the controller when this many more effects have happened. */
  killAfter: number | undefined;
  /** The next mutating calls to a node end unknown: applied or not. */
  readonly unknowns: { node: string; applied: boolean }[];
  /** Every effect that happened, for counting. */
  readonly effects: string[];
  /** Called before every command to a Redis, with its name: where a test lets something happen in between. */
  between: (command: string, node: string) => void;
}

export const calm = (): Meddling => ({
  killAfter: undefined,
  unknowns: [],
  effects: [],
  between: () => undefined,
});

const port = 6379;
const done: Outcome = { kind: 'done' };
const lost: Outcome = { kind: 'unknown', reason: 'OutcomeUnknown', message: 'the connection was lost' };
const unsent: Outcome = { kind: 'refused', reason: 'NotConnected', message: 'not connected' };

export function simClock(world: World): Clock {
  return {
    now: () => world.now,
    sleep: async (milliseconds) => world.advance(milliseconds),
  };
}

/** Runs one effect on the world, with the disturbances that are planned for it. */
function effect(meddling: Meddling, what: string, node: string, apply: () => Outcome): Outcome {
  if (meddling.killAfter === 0) throw new ControllerKilled();
  const at = meddling.unknowns.findIndex((fault) => fault.node === node);
  const [fault] = at < 0 ? [] : meddling.unknowns.splice(at, 1);
  const outcome = fault?.applied === false ? lost : apply();
  if (outcome.kind === 'done') meddling.effects.push(`${what} ${node}`);
  if (meddling.killAfter !== undefined) meddling.killAfter -= 1;
  if (meddling.killAfter === 0) throw new ControllerKilled();
  return fault === undefined ? outcome : lost;
}

class SimRedisNode implements RedisNodePort {
  readonly #world: World;
  readonly #name: string;
  readonly #meddling: Meddling;
  /** The process that was last looked at. */
  #lookedAt: number | undefined;

  constructor(world: World, name: string, meddling: Meddling) {
    this.#world = world;
    this.#name = name;
    this.#meddling = meddling;
  }

  async observe(): Promise<RedisView> {
    const redis = this.#world.get(this.#name);
    const { powered } = this.#world.host(this.#name);
    if (!powered || !this.#world.reaches('@', this.#name)) return { state: 'silent' };
    if (redis.process === 'hung') return { state: 'silent' };
    if (redis.process !== 'running') return { state: 'refused' };
    this.#lookedAt = redis.incarnation;
    redis.askedAt = this.#world.now;
    return this.#view(redis);
  }

  #view(redis: SimRedis): RedisView {
    const { data } = redis;
    const now = this.#world.now;
    const common = {
      state: 'answers' as const,
      runId: `${redis.name}#${redis.incarnation}`,
      replicationId: data.replicationId,
      ...(data.previousId === undefined ? {} : { previousReplicationId: data.previousId }),
      ...(data.previousEnd === undefined ? {} : { previousEndOffset: data.previousEnd }),
      offset: data.offset,
      keys: data.log.length,
      usedMemoryBytes: 1_000_000 + data.offset,
      ...(redis.appendOnly ? { aofBytes: data.log.length * bytesPerWrite } : {}),
      ...(redis.saving === undefined ? {} : { isSaving: true }),
      diskFailing: redis.diskFailing === true,
      config: { ...redis.config },
      ...guardView(redis),
      otherAgent: false,
      priority: 100,
    };
    if (redis.role === 'primary')
      return { ...common, role: 'primary', replicas: this.#replicasOf(redis), ...writeBlockOf(redis, now) };
    const down =
      redis.link === 'down' ? { linkDownSeconds: Math.floor((now - redis.linkLostAt) / 1000) } : {};
    const heard = redis.heardAt === 0 ? {} : { lastIoSeconds: Math.floor((now - redis.heardAt) / 1000) };
    return {
      ...common,
      role: 'replica',
      of: { host: redis.of ?? '', port },
      link: redis.link,
      ...down,
      ...heard,
    };
  }

  /** A silent one stays on the list until its socket is closed, as in Redis. */
  #replicasOf(redis: SimRedis): AttachedReplica[] {
    return [...this.#world.redis.values()].flatMap((other): AttachedReplica[] => {
      const heard = redis.acknowledgedAt.get(other.name);
      const attached = other.role === 'replica' && other.of === redis.name && other.link !== 'down';
      if (heard === undefined || !attached || other.process === 'crashed' || other.process === 'stopped')
        return [];
      const lagSeconds = Math.floor((this.#world.now - heard) / 1000);
      const state = other.link === 'up' ? 'online' : 'syncing';
      return [{ host: other.name, port, state, offset: other.data.offset, lagSeconds }];
    });
  }

  #mutate(what: string, apply: (redis: SimRedis) => Outcome): Outcome {
    const redis = this.#world.get(this.#name);
    this.#meddling.between(what, this.#name);
    if (!this.#world.host(this.#name).powered || !this.#world.reaches('@', this.#name)) return unsent;
    if (redis.process === 'hung') return lost;
    if (redis.process !== 'running') return unsent;
    return effect(this.#meddling, what, this.#name, () => apply(redis));
  }

  /** To the process alone that was looked at. */
  #mutateRole(what: string, apply: (redis: SimRedis) => Outcome): Outcome {
    if (this.#world.refuseRoles.has(this.#name))
      return { kind: 'refused', reason: 'NotAuthorised', message: "NOPERM no right to run 'replicaof'" };
    return this.#mutate(what, (redis) =>
      this.#lookedAt === undefined || this.#lookedAt === redis.incarnation ? apply(redis) : unsent,
    );
  }

  async claim(epoch: number): Promise<Outcome> {
    const lookedAt = this.#lookedAt;
    const view = await this.observe();
    this.#lookedAt = lookedAt;
    if (view.state !== 'answers') return unsent;
    const redis = this.#world.get(this.#name);
    if (epoch < redis.claimed) {
      const message = `${redis.claimed} was seen`;
      return { kind: 'refused', reason: 'EpochTooOld', message, newerEpoch: redis.claimed };
    }
    redis.claimed = epoch;
    return done;
  }

  async position(): Promise<Reply<{ role: 'primary' | 'replica'; replicationId: string; offset: number }>> {
    this.#meddling.between('position', this.#name);
    this.#world.advance(0.1);
    const view = await this.observe();
    if (view.state === 'answers')
      return {
        kind: 'done',
        value: { role: view.role, replicationId: view.replicationId, offset: view.offset },
      };
    return view.state === 'silent' ? (lost as Reply<never>) : (unsent as Reply<never>);
  }

  async pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>> {
    const outcome = this.#mutate('pause', (redis) => {
      redis.pausedUntil = Math.max(redis.pausedUntil, this.#world.now + milliseconds);
      return done;
    });
    const { role, data, incarnation } = this.#world.get(this.#name);
    if (outcome.kind !== 'done') return outcome;
    this.#lookedAt = incarnation;
    return { kind: 'done', value: { role, replicationId: data.replicationId, offset: data.offset } };
  }

  async resumeWrites(): Promise<Outcome> {
    return this.#mutate('resume', (redis) => {
      redis.pausedUntil = 0;
      return done;
    });
  }

  async follow(primary: Endpoint): Promise<Outcome> {
    return this.#mutateRole('follow', (redis) => {
      becomeReplica(redis, primary.host, this.#world.now);
      return done;
    });
  }

  async promote(): Promise<Outcome> {
    return this.#mutateRole('promote', (redis) => {
      this.#world.promote(redis);
      return done;
    });
  }

  async dropClients(): Promise<Outcome> {
    return this.#mutate('dropClients', () => done);
  }

  async persistConfig(): Promise<Outcome> {
    return this.#mutate('persist', (redis) => {
      if (!redis.configWritable)
        return {
          kind: 'refused',
          reason: 'CommandRefused',
          message: 'ERR Rewriting config file: Permission denied',
        };
      redis.savedRole = { role: redis.role, of: redis.of };
      redis.savedConfig = { ...redis.config };
      saveGuard(redis);
      return done;
    });
  }

  async setConfig(settings: Readonly<Record<string, string>>): Promise<Outcome> {
    return this.#mutate('config', (redis) => {
      Object.assign(redis.config, settings);
      return done;
    });
  }

  async acceptPassword(): Promise<Outcome> {
    return this.#mutate('password', () => done);
  }

  async setPasswordHash(): Promise<Outcome> {
    return this.#mutate('password', () => done);
  }

  async retirePassword(): Promise<Outcome> {
    return this.#mutate('password', () => done);
  }

  async admitReplicas(replicas: readonly string[], runId: string): Promise<Outcome> {
    return this.#mutate('admit', (redis) => admit(redis, replicas, runId));
  }

  async setGuard(on: boolean): Promise<Outcome> {
    return this.#mutate('guard', (redis) => {
      setGuard(redis, on);
      return done;
    });
  }

  async setReplicationLogin(): Promise<Outcome> {
    return this.#mutate('login', () => done);
  }

  /** No script runs here. */
  async endScript(): Promise<Outcome> {
    return { kind: 'refused', reason: 'CommandRefused', message: 'NOTBUSY' };
  }

  async startSave(): Promise<Outcome> {
    return this.#mutate('startSave', (redis) => {
      if (redis.saving !== undefined) return { kind: 'refused', reason: 'SaveBusy', message: 'it saves' };
      redis.saving = { data: redis.data, doneAt: this.#world.now + redis.savesForMs };
      endSave(redis, this.#world.now);
      return done;
    });
  }

  async savedFile(): Promise<Reply<string>> {
    const view = await this.observe();
    if (view.state === 'answers' && view.isSaving === true)
      return { kind: 'refused', reason: 'SaveBusy', message: 'it saves' };
    if (this.#world.get(this.#name).savesFail)
      return { kind: 'refused', reason: 'SnapshotFailed', message: 'Its disk is full.' };
    return view.state === 'answers'
      ? { kind: 'done', value: '/var/lib/redis/dump.rdb' }
      : (unsent as Reply<never>);
  }

  onLost(): void {}
  close(): void {}
}

class SimHostPort extends HostDouble {
  readonly #world: World;
  readonly #name: string;
  readonly #meddling: Meddling;
  readonly preserved: (readonly number[])[];

  constructor(world: World, name: string, meddling: Meddling, preserved: (readonly number[])[]) {
    super();
    this.#world = world;
    this.#name = name;
    this.#meddling = meddling;
    this.preserved = preserved;
  }

  #reachable(): boolean {
    return this.#world.host(this.#name).powered && this.#world.reaches('@host', this.#name);
  }

  override async observe(lease?: LeaseTerms): Promise<HostView> {
    if (!this.#reachable()) return { state: 'silent' };
    const host = this.#world.host(this.#name);
    this.#endCopy();
    if (lease?.seconds === 0) host.leaseUntil = undefined;
    else if (lease !== undefined && lease.epoch >= host.epoch) {
      host.leaseUntil = Math.max(host.leaseUntil ?? 0, this.#world.now + lease.seconds * 1000);
      host.leaseSeconds = lease.seconds;
    }
    const { askedUnits = [...host.units.keys()] } = this.#world;
    const units = [...host.units]
      .filter(([name]) => askedUnits.includes(name))
      .map(
        ([name, unit]): UnitView => ({
          ...unitView(name, unit, this.#world.now),
          ...(unit.notSetUp === true ? { notSetUp: true } : {}),
        }),
      );
    return {
      state: 'answers',
      bootId: `${host.name}-${host.boots}`,
      redisUnit: this.#redisUnit(),
      units,
      epoch: host.epoch,
      lease: {
        state: this.#leaseState(host.leaseUntil),
        ...(host.leaseUntil === undefined || this.#world.hasOldWatches
          ? {}
          : { refusesAll: true, killAfterSeconds: 3 }),
      },
      ...(host.copies.length === 0 ? {} : { copies: host.copies }),
      ...(host.copying === undefined ? {} : { copying: { state: 'running' } }),
      ...(host.leaving === undefined ? {} : { leaving: host.leaving }),
    };
  }

  #leaseState(until: number | undefined): LeaseView['state'] {
    if (until === undefined) return 'absent';
    if (this.#world.now < until) return 'armed';
    return this.#world.isCarryingOn(this.#name) ? 'carryingOn' : 'expired';
  }

  #redisUnit(): UnitView {
    const redis = this.#world.get(this.#name);
    const ended = { endedSeconds: Math.floor((this.#world.now - redis.endedAt) / 1000) };
    if (redis.process === 'crashed')
      return { ...plainUnit('redis-server.service', 'failed'), result: 'signal', ...ended };
    if (redis.process === 'stopped') return { ...plainUnit('redis-server.service', 'stopped'), ...ended };
    const running = plainUnit('redis-server.service', 'running');
    // One that hangs without working stands still; before that it had worked all the time.
    return redis.process === 'hung' && !redis.works
      ? { ...running, cpuSeconds: 0 }
      : { ...running, cpuSeconds: this.#world.now / 1000 };
  }

  #mutate(what: string, epoch: number, apply: () => Outcome): Outcome {
    if (!this.#reachable()) return lost;
    const host = this.#world.host(this.#name);
    if (epoch < host.epoch)
      return { kind: 'refused', reason: 'EpochTooOld', message: `${host.epoch} was seen` };
    host.epoch = epoch;
    return effect(this.#meddling, what, this.#name, apply);
  }

  override async startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('start', epoch, () => {
      // systemd: the transaction is destructive.
      if (this.#world.refuseStarts.has(this.#name) || this.#world.host(this.#name).leaving !== undefined)
        return { kind: 'refused', reason: 'UnitDoesNotStart', message: 'there is no such program.' };
      const own = this.#world.host(this.#name).units;
      if (units.some((unit) => own.get(unit)?.notSetUp === true))
        return { kind: 'refused', reason: 'NotAllowed', message: 'it is no unit of the group here' };
      for (const unit of units) this.#world.startUnit(this.#name, unit);
      return done;
    });
  }

  override async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    const own = this.#world.host(this.#name).units;
    // What waits behind its gate is left there.
    const active = units.filter((unit) => isPastGate(own.get(unit)));
    // Proving again that nothing runs is a question, not an effect.
    if (this.#reachable() && active.length === 0 && epoch >= this.#world.host(this.#name).epoch) {
      this.#world.host(this.#name).epoch = epoch;
      return done;
    }
    return this.#mutate('stop', epoch, () => {
      const left = active.filter((unit) => !this.#world.stopUnit(this.#name, unit));
      const stubborn = left.filter((unit) => own.get(unit)?.stubborn === true);
      if (stubborn.length > 0)
        return { kind: 'refused', reason: 'UnitDoesNotStop', message: stubborn.join(', ') };
      return left.length === 0 ? done : { ...lost, message: `${left.join(', ')} is still stopping` };
    });
  }

  override async beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('stop', epoch, () => {
      for (const unit of units) this.#world.stopUnit(this.#name, unit);
      return done;
    });
  }

  override async warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('warm', epoch, () => {
      const left = units.filter((unit) => !this.#world.warmUnit(this.#name, unit));
      return left.length === 0 ? done : { ...lost, message: `${left.join(', ')} is still stopping` };
    });
  }

  override async kill(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('kill', epoch, () => {
      for (const unit of units)
        if (unit === 'redis-server.service')
          endProcess(this.#world.get(this.#name), 'crashed', this.#world.now);
        else this.#world.crashUnit(this.#name, unit);
      return done;
    });
  }

  override async order(order: HostOrder, epoch: number): Promise<Outcome> {
    return this.#mutate(order, epoch, () => {
      if (order === 'stopRedis') endProcess(this.#world.get(this.#name), 'crashed', this.#world.now);
      if (order === 'expectAddress') this.#world.expectAddress(this.#name);
      if (order === 'allowStop') this.#world.host(this.#name).leaving = 'goes';
      if (order === 'startRedis') startProcess(this.#world.get(this.#name), this.#world.now);
      return done;
    });
  }

  override async copyAside(order: CopyOrder): Promise<Reply<CopiedFile | 'underway'>> {
    const host = this.#world.host(this.#name);
    const { epoch, replicationId, offset } = order;
    const copy = {
      path: `${order.path}.kept.${this.preserved.length + 1}`,
      bytes: 1,
      epoch,
      replicationId,
      offset,
    };
    const outcome = this.#mutate('copyAside', epoch, () => {
      const { log } = this.#world.get(this.#name).snapshot;
      host.copying = { copy, log, doneAt: this.#world.now + host.copiesForMs };
      this.#endCopy();
      return done;
    });
    if (outcome.kind !== 'done') return outcome;
    return { kind: 'done', value: host.copying === undefined ? copy : 'underway' };
  }

  /** It goes on without a controller; who looks next finds it. */
  #endCopy(): void {
    const host = this.#world.host(this.#name);
    const { copying } = host;
    if (copying === undefined || this.#world.now < copying.doneAt) return;
    host.copying = undefined;
    host.copies = [
      copying.copy,
      ...host.copies.filter(
        ({ replicationId, offset }) =>
          replicationId !== copying.copy.replicationId || offset > copying.copy.offset,
      ),
    ];
    this.preserved.push(copying.log);
  }

  override onChange(): void {}
  override close(): void {}
}

/** What `spec.nodes[].fence` reaches. */
function simFence(world: World, name: string, meddling: Meddling): FencePort {
  const switched = (what: string, on: boolean): Outcome =>
    world.hasHypervisor
      ? effect(meddling, what, name, () => {
          world.power(name, on);
          return done;
        })
      : lost;
  const running: Outcome = { kind: 'refused', reason: 'FenceNotConfirmed', message: 'it runs' };
  return {
    powerOff: async () => switched('powerOff', false),
    isOff: async () => (world.hasHypervisor ? (world.host(name).powered ? running : done) : lost),
    powerOn: async () => switched('powerOn', true),
    close: () => undefined,
  };
}

function unitView(name: string, unit: SimUnit, now: number): UnitView {
  const { state, kind, restarts, gate, since, gateAfterMs, lastExit } = unit;
  const isLoading = gateAfterMs !== undefined && (state !== 'running' || now - since < gateAfterMs);
  const isDown = state === 'stopped' || state === 'failed';
  if (kind === 'missing' && isDown) return plainUnit(name, 'unknownUnit');
  return {
    ...plainUnit(name, state),
    restarts,
    // Between two starts by systemd the result of the last one stands.
    ...(state === 'starting' ? { result: 'exit-code' } : {}),
    ...(lastExit === undefined ? {} : { lastExit }),
    ...(lastExit === undefined || state === 'running'
      ? {}
      : { result: lastExit.result, endedSeconds: (now - since) / 1000 }),
    ...(gate === undefined ? {} : { gate: gate === 'closed' && !isLoading ? ('waiting' as const) : gate }),
    ...(state === 'running' ? { life: since } : {}),
    tellsReady: kind !== 'crashes' && unit.hasTrial !== true,
    ...(kind === 'once' ? { runsOnce: true } : {}),
    ...(state === 'stopping' ? { stopSeconds: stopMs / 1000 } : {}),
  };
}

export function simNodes(
  world: World,
  meddling: Meddling,
  preserved: (readonly number[])[],
): Map<string, GroupNode> {
  return new Map(
    [...world.redis.keys()]
      .filter((name) => !world.outside.has(name))
      .map((name) => [
        name,
        {
          name,
          endpoint: { host: name, port },
          redis: new SimRedisNode(world, name, meddling),
          host: new SimHostPort(world, name, meddling, preserved),
          fence: simFence(world, name, meddling),
        },
      ]),
  );
}
