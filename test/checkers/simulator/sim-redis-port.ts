import type { Command } from '../../../controller/adapters/redis/answers.ts';
import { EpochClaim, failureOf } from '../../../controller/adapters/redis/epoch-claim.ts';
import { LastProbe } from '../../../controller/adapters/redis/role-change.ts';
import type { Wire } from '../../../controller/adapters/redis/transport/connection.ts';
import { Deadline } from '../../../controller/adapters/time/deadline.ts';
import type { RedisNodePort, ReplicationPosition, Reply } from '../../../controller/ports/redis-node.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { done } from '../../support/node/outcomes.ts';
import { outcomeOf, RedisCalls } from '../../support/node/redis-calls.ts';
import type { ClientOptions } from './client-connection.ts';
import { HeldClient } from './client-connection.ts';

/** Deadlines of this machine's own clock mean nothing in simulated time: the connection keeps its own. */
const deadline = (): Deadline => new Deadline(Number.MAX_SAFE_INTEGER);

/** A Redis by simulated messages: the production's EpochClaim, and RedisNode's commands. */
export class SimRedisPort extends RedisCalls implements RedisNodePort {
  readonly #held: HeldClient;
  readonly #options: ClientOptions;
  readonly #claim: EpochClaim;
  readonly #lastProbe = new LastProbe();

  constructor(options: ClientOptions, nextId: () => number) {
    super();
    this.#options = options;
    this.#held = new HeldClient(options, nextId);
    this.#claim = new EpochClaim(this.#held, 'understudy:sim');
  }

  async observe(): Promise<RedisView> {
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      const opened = await this.#held.get();
      if (opened.kind === 'none') return opened.view;
      const reply = await opened.connection.run([['look']]);
      if (reply.kind === 'late') return { state: 'silent' };
      const answer = reply.kind === 'answered' ? reply.answers[0] : undefined;
      if (answer === undefined || !('value' in answer)) continue;
      this.#lastProbe.noteConnection(opened.connection);
      return { ...(answer.value as RedisView), ...(this.#isStopping() && { isStopping: true }) };
    }
    return { state: 'unusable', detail: 'it closes its connections' };
  }

  /** The stop hook of a node without a host announces itself in Redis. */
  #isStopping(): boolean {
    const { stage } = this.#options.network;
    return !stage.options.hasHosts && stage.machine(this.#options.node).leaving !== undefined;
  }

  claim(epoch: number): Promise<Outcome> {
    return this.#claim.claim(epoch, deadline());
  }

  async position(): Promise<Reply<ReplicationPosition>> {
    const opened = await this.#claim.connected(deadline());
    if (opened.kind !== 'ready') return opened;
    return this.#located(opened.connection, [['info', 'replication']]);
  }

  async pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>> {
    const opened = await this.#claim.ready(deadline());
    if (opened.kind !== 'ready') return opened;
    const commands: Command[] = [
      ['client', 'PAUSE', Math.ceil(milliseconds), 'WRITE'],
      ['info', 'replication'],
    ];
    return this.#located(opened.connection, commands);
  }

  onLost(listener: () => void): void {
    this.#held.onLost = listener;
  }

  close(): void {
    this.#held.close();
  }

  abandon(): void {
    this.#held.abandon();
  }

  protected async send(_name: string, ...commands: Command[]): Promise<Outcome> {
    let outcome: Outcome = done;
    for (const command of commands) {
      const [verb] = command;
      // A server that is busy with a script cannot be claimed.
      const opened = await (verb === 'script'
        ? this.#claim.connected(deadline())
        : this.#claim.ready(deadline()));
      if (opened.kind !== 'ready') return opened;
      const refusal = verb === 'replicaof' ? this.#lastProbe.refusal(opened.connection) : undefined;
      outcome = refusal ?? outcomeOf(await opened.connection.run([command], 500));
      if (outcome.kind !== 'done') break;
    }
    return outcome;
  }

  /** The last of the commands asks for the position. */
  async #located(connection: Wire, commands: readonly Command[]): Promise<Reply<ReplicationPosition>> {
    const reply = await connection.run(commands, 500);
    const failure = failureOf(reply);
    if (failure !== undefined) return failure;
    const answer = reply.kind === 'answered' ? reply.answers.at(-1) : undefined;
    if (answer === undefined || !('value' in answer))
      return { kind: 'unknown', reason: 'OutcomeUnknown', message: 'no position' };
    this.#lastProbe.noteConnection(connection);
    return { kind: 'done', value: answer.value as ReplicationPosition };
  }
}
