import type { CopiedFile, CopyCommand, LeaseOptions } from '../../../controller/ports/host.ts';
import type {
  Endpoint,
  RedisNodePort,
  ReplicationPosition,
  Reply,
} from '../../../controller/ports/redis-node.ts';
import type { HostCommand, Outcome } from '../../../reconcilers/action.ts';
import type {
  AttachedReplica,
  HostView,
  LeaseView,
  RedisView,
  UnitView,
} from '../../../reconcilers/facts/observation.ts';
import { leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { History } from '../../../reconcilers/lineage/history.ts';
import { HostDouble } from '../../support/fakes/host-double.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { admit, guardView, saveGuard, setGuard } from '../../support/node/sim-guard.ts';
import { integrityView } from '../../support/node/sim-integrity.ts';
import { configToSave } from '../../support/node/start-hook.ts';
import type { ModelRedis } from './model-redis.ts';
import { bytesPerWrite, takesWrites } from './model-redis.ts';
import type { ModelHost, ModelUnit, ModelWorld } from './model-world.ts';
import { isAtWork } from './model-world.ts';

/** What stands between one controller's process and the world. */
export interface Between {
  readonly world: ModelWorld;
  readonly units: readonly string[];
  /** Called before a probe, only so that an event can happen there. */
  readonly probe: (node: string) => void;
  /** Something may happen before this effect, or the process may die; `unknown`: its answer is lost. */
  readonly effect: (what: string, node: string) => Promise<'known' | 'lostAfter' | 'lostBefore'>;
  /** Judged just before it takes place. */
  readonly judge: (
    what: 'promote' | 'follow' | 'admit' | 'start' | 'powerOff',
    node: string,
    to?: string,
  ) => void;
  /** A Redis of the world was seen. */
  readonly seen: (node: string) => void;
}

const port = 6379;
const done: Outcome = { kind: 'done' };
const lost: Exclude<Outcome, { kind: 'done' }> = {
  kind: 'unknown',
  reason: 'OutcomeUnknown',
  message: 'the connection was lost',
};
const unsent: Exclude<Outcome, { kind: 'done' }> = {
  kind: 'refused',
  reason: 'NotConnected',
  message: 'not connected',
};
const notWritten: Outcome = {
  kind: 'refused',
  reason: 'CommandRefused',
  message: 'ERR Rewriting config file: Permission denied',
};
const tooOld: Outcome = { kind: 'refused', reason: 'EpochTooOld', message: 'a higher epoch was seen' };

/** A catch-up that needs more polls than this takes time (ms each). */
const freePolls = 3;
const pollMs = 500;

export class ModelRedisPort implements RedisNodePort {
  readonly #between: Between;
  readonly #name: string;
  #claimed = -1;
  #polls = 0;

  constructor(between: Between, name: string) {
    this.#between = between;
    this.#name = name;
  }

  get #redis(): ModelRedis {
    return this.#between.world.get(this.#name);
  }

  get #reachable(): boolean {
    const { world } = this.#between;
    return world.host(this.#name).powered && world.reaches('@', this.#name);
  }

  async observe(): Promise<RedisView> {
    this.#between.probe(this.#name);
    this.#between.seen(this.#name);
    return this.#view();
  }

  #view(): RedisView {
    const { process, stall } = this.#redis;
    if (!this.#reachable) return { state: 'silent' };
    if (process === 'hung') return { state: stalledStates[stall] };
    if (process !== 'running') return { state: 'refused' };
    return redisView(this.#between.world, this.#redis);
  }

  async claim(epoch: number): Promise<Outcome> {
    const fate = await this.#between.effect('claim', this.#name);
    const view = this.#view();
    if (view.state === 'silent' || fate === 'lostBefore') return lost;
    if (view.state !== 'answers') return unsent;
    if (epoch < this.#redis.claimed) return tooOld;
    this.#redis.claimed = epoch;
    if (fate === 'lostAfter') return lost;
    this.#claimed = epoch;
    return done;
  }

  async position(): Promise<Reply<ReplicationPosition>> {
    // The primary is asked at the same time as its replica.
    if (this.#redis.role === 'replica') this.#polls += 1;
    this.#between.world.advance(this.#polls > freePolls ? pollMs : 0);
    const view = this.#view();
    if (view.state === 'silent') return lost;
    if (view.state !== 'answers') return unsent;
    return {
      kind: 'done',
      value: {
        role: view.role,
        replicationId: view.replicationId,
        offset: view.offset,
        errorReplies: view.errorReplies ?? 0,
      },
    };
  }

  /** A connection that claimed less than another one was ended by the server. */
  async #mutate(what: string, apply: (redis: ModelRedis) => void): Promise<Outcome> {
    const fate = await this.#between.effect(what, this.#name);
    const redis = this.#redis;
    if (!this.#reachable || redis.process === 'hung') return lost;
    if (redis.process !== 'running' || redis.claimed > this.#claimed) return unsent;
    if (fate === 'lostBefore') return lost;
    apply(redis);
    return fate === 'lostAfter' ? lost : done;
  }

  async pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>> {
    const { world } = this.#between;
    const outcome = await this.#mutate('pause', (redis) => {
      redis.pausedUntil = Math.max(redis.pausedUntil, world.now + milliseconds);
    });
    if (outcome.kind !== 'done') return outcome;
    const { role, data } = this.#redis;
    return { kind: 'done', value: { role, replicationId: data.replicationId, offset: data.offset } };
  }

  resumeWrites(): Promise<Outcome> {
    return this.#mutate('resume', (redis) => {
      redis.pausedUntil = 0;
    });
  }

  async follow(primary: Endpoint): Promise<Outcome> {
    let offset = 0;
    const outcome = await this.#mutate('follow', ({ data }) => {
      offset = data.offset;
      this.#between.judge('follow', this.#name, primary.host);
      this.#between.world.follow(this.#name, primary.host);
    });
    return outcome.kind === 'done' ? { ...outcome, detail: { offset } } : outcome;
  }

  async promote(pauseMs?: number): Promise<Outcome> {
    let promoted: History | undefined;
    const outcome = await this.#mutate('promote', (redis) => {
      if (pauseMs === 0) redis.pausedUntil = 0;
      this.#between.judge('promote', this.#name);
      this.#between.world.promote(this.#name);
      const { replicationId, offset, previousId, previousEnd } = redis.data;
      promoted = { replicationId, offset, previousReplicationId: previousId, previousEndOffset: previousEnd };
    });
    return outcome.kind === 'done' && promoted !== undefined ? { ...outcome, promoted } : outcome;
  }

  resyncFrom({ host }: Endpoint): Promise<Outcome> {
    return this.#mutate('resync', () => {
      this.#between.world.promote(this.#name);
      this.#between.world.follow(this.#name, host);
    });
  }

  async dropClients(): Promise<Outcome> {
    return this.#mutate('dropClients', () => undefined);
  }

  async persistConfig(): Promise<Outcome> {
    const outcome = await this.#mutate('persist', (redis) => {
      if (!redis.configWritable) return;
      redis.savedRole = { role: redis.role, of: redis.of };
      redis.savedConfig = configToSave(redis);
      saveGuard(redis);
    });
    return outcome.kind === 'done' && !this.#redis.configWritable ? notWritten : outcome;
  }

  setConfig(settings: Readonly<Record<string, string>>): Promise<Outcome> {
    return this.#mutate('config', (redis) => {
      redis.config = { ...redis.config, ...settings };
    });
  }

  /** A busy server takes it from anybody. */
  async endScript(): Promise<Outcome> {
    const fate = await this.#between.effect('endScript', this.#name);
    const redis = this.#redis;
    if (!this.#reachable || fate === 'lostBefore') return lost;
    const isBusy = redis.process === 'hung' && redis.stall === 'script';
    if (isBusy) this.#between.world.resume(this.#name);
    if (fate === 'lostAfter') return lost;
    return isBusy ? done : { kind: 'refused', reason: 'CommandRefused', message: 'UNKILLABLE' };
  }

  startSave(): Promise<Outcome> {
    return this.#mutate('startSave', (redis) => {
      redis.snapshot = redis.data;
    });
  }

  async savedFile(): Promise<Reply<string>> {
    return this.#view().state === 'answers' ? { kind: 'done', value: '/var/lib/redis/dump.rdb' } : unsent;
  }

  async admitReplicas(replicas: readonly string[], runId: string): Promise<Outcome> {
    let admitted = done;
    const outcome = await this.#mutate('admit', (redis) => {
      const added = replicas.filter((name) => !redis.guard?.admitted.includes(name));
      admitted = admit(redis, replicas, runId);
      if (admitted.kind === 'done') for (const name of added) this.#between.judge('admit', name, this.#name);
    });
    return outcome.kind === 'done' ? admitted : outcome;
  }

  setGuard(on: boolean): Promise<Outcome> {
    return this.#mutate(on ? 'guard' : 'unguard', (redis) => setGuard(redis, on));
  }

  async setReplicationLogin(): Promise<Outcome> {
    return done;
  }

  async acceptPassword(): Promise<Outcome> {
    return done;
  }

  async retirePassword(): Promise<Outcome> {
    return done;
  }

  onLost(): void {}
  close(): void {}
}

const stalledStates = {
  stuck: 'silent',
  command: 'silent',
  script: 'busy',
  endlessScript: 'busy',
  loading: 'loading',
} as const;

function redisView(world: ModelWorld, redis: ModelRedis): RedisView {
  const { data } = redis;
  const common = {
    state: 'answers' as const,
    runId: `${redis.name}#${redis.incarnation}`,
    replicationId: data.replicationId,
    ...(data.previousId === undefined ? {} : { previousReplicationId: data.previousId }),
    ...(data.previousEnd === undefined ? {} : { previousEndOffset: data.previousEnd }),
    offset: data.offset,
    keys: data.log.length,
    ...(redis.appendOnly ? { aofBytes: data.log.length * bytesPerWrite } : {}),
    ...integrityView(redis),
    usedMemoryBytes: 1_000_000,
    diskFailing: false,
    config: redis.config,
    ...guardView(redis),
    otherAgent: false,
    priority: 100,
  };
  if (redis.role === 'primary') return { ...common, role: 'primary', replicas: replicasOf(world, redis) };
  const isDown = redis.link === 'down' && redis.wasUp;
  return {
    ...common,
    role: 'replica',
    of: { host: redis.of ?? '', port },
    link: redis.link,
    ...(isDown ? { linkDownSeconds: Math.floor((world.now - redis.linkLostAt) / 1000) } : {}),
    ...(redis.heardAt === 0 ? {} : { lastIoSeconds: Math.floor((world.now - redis.heardAt) / 1000) }),
  };
}

/** An unreachable replica stays on the list until its socket is closed, as in Redis. */
function replicasOf(world: ModelWorld, redis: ModelRedis): AttachedReplica[] {
  return world.redis.flatMap((other): AttachedReplica[] => {
    const heard = redis.acknowledgedAt.get(other.name);
    const attached = other.role === 'replica' && other.of === redis.name && other.link !== 'down';
    if (heard === undefined || !attached || other.process === 'crashed' || other.process === 'stopped')
      return [];
    const lagSeconds = Math.floor((world.now - heard) / 1000);
    const state = other.link === 'up' ? 'online' : 'syncing';
    return [{ host: other.name, port, state, offset: other.data.offset, lagSeconds }];
  });
}

export class ModelHostPort extends HostDouble {
  readonly #between: Between;
  readonly #name: string;

  constructor(between: Between, name: string) {
    super();
    this.#between = between;
    this.#name = name;
  }

  get #host(): ModelHost {
    return this.#between.world.host(this.#name);
  }

  get #reachable(): boolean {
    return this.#host.powered && this.#between.world.reaches('@host', this.#name);
  }

  override async observe(lease?: LeaseOptions): Promise<HostView> {
    if (!this.#reachable) return { state: 'silent' };
    const host = this.#host;
    const { now } = this.#between.world;
    if (lease?.seconds === 0) host.leaseUntil = undefined;
    else if (lease !== undefined && lease.epoch >= host.epoch) {
      host.leaseUntil = Math.max(host.leaseUntil ?? 0, now + lease.seconds * 1000);
      if (lease.holdsFence) host.fenceHeldUntil = now + leaseTimes.fenceHoldMs;
    }
    return {
      state: 'answers',
      bootId: host.name,
      redisUnit: this.#redisUnit(),
      units: this.#between.units.map((name, at) => ({
        ...plainUnit(name, host.units[at]?.state ?? 'stopped'),
        ...gateOf(host.units[at]),
        notifiesReady: true,
      })),
      epoch: host.epoch,
      lease: {
        state: this.#leaseState(host.leaseUntil),
        ...(host.leaseUntil === undefined ? {} : { killAfterSeconds: 2, wakesFence: host.wakesFence }),
      },
      ...(host.copies.length === 0 ? {} : { copies: host.copies }),
    };
  }

  #leaseState(until: number | undefined): LeaseView['state'] {
    if (until === undefined) return 'absent';
    if (this.#between.world.now < until) return 'armed';
    return this.#between.world.isCarryingOn(this.#name) ? 'carryingOn' : 'expired';
  }

  #redisUnit(): UnitView {
    const redis = this.#between.world.get(this.#name);
    const { process, endedAt, stall } = redis;
    redis.isNoticed ||= process === 'running';
    const { now } = this.#between.world;
    if (process === 'hung') redis.foundAt ??= now;
    const ended = { endedSeconds: Math.floor((now - endedAt) / 1000) };
    if (process === 'crashed')
      return { ...plainUnit('redis-server.service', 'failed'), result: 'signal', ...ended };
    if (process === 'stopped') return { ...plainUnit('redis-server.service', 'stopped'), ...ended };
    const isStuck = process === 'hung' && stall === 'stuck';
    // systemd counts a Redis as starting until it has loaded its data.
    const state = process === 'hung' && stall === 'loading' ? 'starting' : 'running';
    return { ...plainUnit('redis-server.service', state), cpuSeconds: isStuck ? 0 : now / 1000 };
  }

  async #mutate(what: string, epoch: number, apply: (host: ModelHost) => Outcome): Promise<Outcome> {
    const fate = await this.#between.effect(what, this.#name);
    if (!this.#reachable) return lost;
    const host = this.#host;
    if (epoch < host.epoch) return tooOld;
    if (fate === 'lostBefore') return lost;
    host.epoch = epoch;
    const outcome = apply(host);
    return fate === 'lostAfter' ? lost : outcome;
  }

  override startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('start', epoch, () => {
      this.#between.judge('start', this.#name);
      for (const unit of units) this.#between.world.startUnit(this.#name, this.#between.units.indexOf(unit));
      return done;
    });
  }

  override stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#mutate('stop', epoch, (host) => {
      const named = units.map((unit) => host.units[this.#between.units.indexOf(unit)]);
      const active = named.filter(isAtWork);
      for (const unit of active) if (unit !== undefined && !unit.stubborn) unit.state = 'stopped';
      return active.some((unit) => unit?.stubborn === true)
        ? { kind: 'refused', reason: 'UnitDoesNotStop', message: 'it does not end' }
        : done;
    });
  }

  override warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    const { world, units: all } = this.#between;
    return this.#mutate('warm', epoch, () => {
      const left = units.filter((unit) => !world.warmUnit(this.#name, all.indexOf(unit)));
      return left.length === 0 ? done : lost;
    });
  }

  override runCommand(command: HostCommand, epoch: number): Promise<Outcome> {
    const { world } = this.#between;
    return this.#mutate(command, epoch, () => {
      if (command === 'startRedis') world.start(this.#name);
      if (command === 'expectAddress') world.expectAddress(this.#name);
      if (command !== 'stopRedis') return done;
      const redis = world.get(this.#name);
      // Asked on its own machine first. One that refuses all writes for want of a replica may be stopped.
      const isWell =
        redis.process === 'running' &&
        (redis.role === 'replica'
          ? redis.link === 'up'
          : takesWrites({ ...redis, pausedUntil: 0 }, world.now));
      if (isWell) return { kind: 'refused', reason: 'RedisAnswers', message: 'it answers there' };
      // One that does not hear is killed.
      world.end(this.#name, world.get(this.#name).process === 'hung' ? 'crashed' : 'stopped');
      return done;
    });
  }

  override async copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    const { world } = this.#between;
    const copy = { ...command, path: `${command.path}.${command.replicationId}.${command.offset}`, bytes: 1 };
    const outcome = await this.#mutate('copyAside', command.epoch, () => {
      world.copyAside(this.#name, copy);
      return done;
    });
    return outcome.kind === 'done' ? { kind: 'done', value: copy } : outcome;
  }

  override onChange(): void {}
  override close(): void {}
}

/** The model's programs all read their gates. */
function gateOf(unit: ModelUnit | undefined): Pick<UnitView, 'gate' | 'gateReadId'> {
  if (unit?.gate === undefined) return {};
  return unit.gate === 'closed' ? { gate: 'waiting' } : { gate: 'open', gateReadId: '1' };
}
