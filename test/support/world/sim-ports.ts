import type { Command } from '../../../controller/adapters/redis/answers.ts';
import { firstAofNote } from '../../../controller/loop/connect/first-aof-note.ts';
import type { Clock } from '../../../controller/ports/clock.ts';
import type { FencePort } from '../../../controller/ports/fence.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { LeaseOptions } from '../../../controller/ports/host.ts';
import type { RedisNodePort, ReplicationPosition, Reply } from '../../../controller/ports/redis-node.ts';
import { type Failure, type Outcome, refused } from '../../../reconcilers/action.ts';
import type { HostView, RedisView } from '../../../reconcilers/facts/observation.ts';
import { type HostCall, HostCalls } from '../node/host-calls.ts';
import { done, lost, stillPowered } from '../node/outcomes.ts';
import { outcomeOf, RedisCalls } from '../node/redis-calls.ts';
import { RedisCommands, redisPort, shownPosition, turnedAway } from '../node/redis-commands.ts';
import { hears, isThere, type Server } from '../node/server.ts';
import { isInDoubt, isPastGate } from '../node/unit.ts';
import type { World } from './world.ts';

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

/** What a controller's adapters keep until it restarts, by node. */
export interface Sessions {
  /** The incarnation of the Redis to which it has a connection. */
  readonly connected: Map<string, number>;
}

export const noSessions = (): Sessions => ({ connected: new Map() });

const unsent = refused('NotConnected', 'not connected');
const sender = { from: { id: 0, name: '', onEnd: () => undefined }, by: '@' };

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

/** Delivers each command at once. Its connection matters only at `maxclients`. */
class DirectRedis extends RedisCalls implements RedisNodePort {
  readonly #world: World;
  readonly #server: Server;
  readonly #commands: RedisCommands;
  readonly #meddling: Meddling;
  readonly #connected: Sessions['connected'];
  /** The process that was last probed. Only that one is given a role. */
  #probed: number | undefined;

  constructor(world: World, name: string, meddling: Meddling, { connected }: Sessions) {
    super();
    this.#connected = connected;
    this.#world = world;
    this.#server = world.get(name);
    this.#commands = new RedisCommands(world);
    this.#meddling = meddling;
  }

  async observe(): Promise<RedisView> {
    const isConnected = this.#connect();
    if (this.#isCutOff()) return { state: 'silent' };
    if (!isThere(this.#server)) return turnedAway(this.#server);
    if (!hears(this.#server, this.#world.now)) return { state: 'silent' };
    if (!isConnected) return turnedAway(this.#server);
    this.#probed = this.#server.incarnation;
    return this.#commands.probe(this.#server);
  }

  async claim(epoch: number): Promise<Outcome> {
    if (this.#obstacle() !== undefined) return unsent;
    const { claimed } = this.#server;
    if (epoch < claimed)
      return { kind: 'refused', reason: 'EpochTooOld', message: `${claimed} was seen`, newerEpoch: claimed };
    this.#server.claimed = epoch;
    return done;
  }

  async position(): Promise<Reply<ReplicationPosition>> {
    this.#meddling.between('position', this.#server.name);
    this.#world.advance(0.1);
    const { state } = await this.observe();
    if (state === 'answers') return { kind: 'done', value: shownPosition(this.#server) };
    return state === 'silent' ? lost : unsent;
  }

  async pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>> {
    const outcome = await this.send('pause', ['client', 'PAUSE', milliseconds, 'WRITE']);
    if (outcome.kind !== 'done') return outcome;
    this.#probed = this.#server.incarnation;
    return { kind: 'done', value: shownPosition(this.#server) };
  }

  onLost(): void {}
  close(): void {}

  protected async send(call: string, ...commands: Command[]): Promise<Outcome> {
    const server = this.#server;
    const verb = commands.at(-1)?.[0];
    const apply = (): Outcome => {
      const hasRestarted = this.#probed !== undefined && this.#probed !== server.incarnation;
      if (verb === 'replicaof' && hasRestarted) return unsent;
      const answers = commands.map((command) => this.#commands.execute(server, command, sender));
      return outcomeOf({ kind: 'answered', answers });
    };
    if (verb === 'info') return this.#obstacle() ?? apply();
    if (verb === 'replicaof' && this.#world.refuseRoles.has(server.name))
      return refused('NotAuthorised', "NOPERM no right to run 'replicaof'");
    this.#meddling.between(call, server.name);
    return this.#obstacle() ?? effect(this.#meddling, call, server.name, apply);
  }

  #isCutOff(): boolean {
    const { name } = this.#server;
    return !this.#world.host(name).powered || !this.#world.reaches('@', name);
  }

  /** A call that gets no answer ends the connection. */
  #connect(): boolean {
    const { name, incarnation, isFull } = this.#server;
    if (this.#isCutOff() || !hears(this.#server, this.#world.now)) this.#connected.delete(name);
    else if (!isFull) this.#connected.set(name, incarnation);
    return this.#connected.get(name) === incarnation;
  }

  #obstacle(): Failure | undefined {
    if (this.#connect()) return undefined;
    const hangs = isThere(this.#server) && !hears(this.#server, this.#world.now);
    return hangs && !this.#isCutOff() ? lost : unsent;
  }
}

class DirectHost extends HostCalls {
  readonly #world: World;
  readonly #meddling: Meddling;

  constructor(world: World, name: string, meddling: Meddling) {
    super(world, name);
    this.#world = world;
    this.#meddling = meddling;
  }

  override async observe(lease?: LeaseOptions): Promise<HostView> {
    const { now, askedUnits } = this.#world;
    return this.isReachable() ? this.probe(lease, now, askedUnits) : { state: 'silent' };
  }

  override async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    const named = units.flatMap((name) => this.machine.units.get(name) ?? []);
    if (named.some((unit) => isPastGate(unit) || isInDoubt(unit))) return super.stopUnits(units, epoch);
    // Proving again that nothing runs is a question, not an effect.
    return this.isReachable() ? this.carryOut({ verb: 'stop', units, epoch, apply: () => done }) : lost;
  }

  protected isReachable(): boolean {
    return this.machine.powered && this.#world.reaches('@host', this.machine.name);
  }

  protected async send(command: HostCall): Promise<Outcome> {
    const apply = (): Outcome => effect(this.#meddling, command.verb, this.machine.name, command.apply);
    return this.isReachable() ? this.carryOut({ ...command, apply }) : lost;
  }
}

/** What `spec.nodes[].fence` reaches. */
function simFence(world: World, name: string, meddling: Meddling): FencePort {
  const switched = (what: string, on: boolean): Outcome =>
    world.hasHypervisor
      ? effect(meddling, what, name, () => {
          const wasOn = world.host(name).powered;
          world.power(name, on);
          return on ? done : { kind: 'done', switchedOff: wasOn };
        })
      : lost;
  return {
    powerOff: async () => switched('powerOff', false),
    isOff: async () => (world.hasHypervisor ? (world.host(name).powered ? stillPowered : done) : lost),
    powerOn: async () => switched('powerOn', true),
    close: () => undefined,
  };
}

export function simNodes(world: World, meddling: Meddling, sessions = noSessions()): Map<string, GroupNode> {
  return new Map(
    [...world.redis.keys()]
      .filter((name) => !world.outside.has(name))
      .map((name) => [
        name,
        {
          name,
          endpoint: { host: name, port: redisPort },
          ...firstAofNote(name),
          redis: new DirectRedis(world, name, meddling, sessions),
          host: new DirectHost(world, name, meddling),
          fence: simFence(world, name, meddling),
        },
      ]),
  );
}
