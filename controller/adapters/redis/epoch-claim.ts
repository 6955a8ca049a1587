import PQueue from 'p-queue';
import { type Failure, type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import type { Reply } from '../../ports/redis-node.ts';
import type { Deadline } from '../time/deadline.ts';
import type { Answer, Answers, Command } from './answers.ts';
import { controllersIn, killById, type ListedClient, listClients } from './client-list.ts';
import { RedisReason } from './refusals.ts';
import { explainErrorReply, type NoAnswer, reasonOfErrorReply } from './transport/classify-fault.ts';
import type { Wire } from './transport/connection.ts';

export type Ready = { readonly kind: 'ready'; readonly connection: Wire } | Failure;

interface ConnectionSource {
  get(
    deadline: Deadline,
  ): Promise<{ kind: 'open'; connection: Wire } | { readonly kind: 'none'; readonly view: NoAnswer }>;
}

/**
 * Decides which controller may change a node. A controller puts its epoch (fencing token) in its connection's name, and
 * lists the other connections. If one has a higher epoch, the claim fails. Connections with a lower epoch are ended.
 *
 * Example: controllers with epochs 7 and 8 claim at the same time. If 7 lists the connections after 8 has
 * announced itself, 7 sees the higher epoch and fails. Otherwise 7 had announced itself before 8 lists them,
 * and 8 ends its connection, together with every byte that the server has not read yet. 7 must then claim
 * again before it can change anything.
 *
 * The node knows an epoch only while a connection announces it. This object remembers the highest epoch that
 * it has seen.
 */
export class EpochClaim {
  readonly #source: ConnectionSource;
  readonly #connectionName: string;
  readonly #listControllers: typeof readAll;
  #claimed: { readonly epoch: number; readonly connection: Wire } | undefined;
  #maxEpoch = 0;
  /** The address of the other controller that announced `#maxEpoch`. */
  #rivalAddress = '';
  /** Announcements run one after the other, so that an older one cannot overwrite a newer name. */
  readonly #announcements = new PQueue({ concurrency: 1 });

  constructor(source: ConnectionSource, connectionName: string, read: typeof readAll = readAll) {
    this.#source = source;
    this.#listControllers = read;
    this.#connectionName = connectionName;
  }

  async claim(epoch: number, deadline: Deadline): Promise<Outcome> {
    if (this.#claimed !== undefined && this.#claimed.epoch !== epoch) this.#claimed = undefined;
    const opened = await this.connected(deadline);
    if (opened.kind !== 'ready') return opened;
    return (await this.#queueClaim(opened.connection, epoch, deadline)) ?? { kind: 'done' };
  }

  /** Returns the connection for a command that changes something. After a reconnect, it first repeats the claim. */
  async ready(deadline: Deadline): Promise<Ready> {
    if (this.#claimed === undefined)
      return refused(RedisReason.NotClaimed, 'No epoch has been claimed at this node.');
    const opened = await this.connected(deadline);
    if (opened.kind !== 'ready') return opened;
    const claimed = this.#claimed;
    if (claimed === undefined)
      return refused(RedisReason.NotClaimed, 'Another epoch is being claimed at this node.');
    if (claimed.epoch < this.#maxEpoch) return this.#tooOld(claimed.epoch);
    if (claimed.connection === opened.connection) return opened;
    return (await this.#queueClaim(opened.connection, claimed.epoch, deadline)) ?? opened;
  }

  /** Returns the connection for a command that only reads, which needs no claim. */
  async connected(deadline: Deadline): Promise<Ready> {
    const opened = await this.#source.get(deadline);
    if (opened.kind === 'open') return { kind: 'ready', connection: opened.connection };
    const why = opened.view;
    const detail = 'detail' in why ? `${why.state}: ${why.detail}` : why.state;
    return refused(RedisReason.NotConnected, `Nothing was sent: there is no connection (${detail}).`);
  }

  async #queueClaim(connection: Wire, epoch: number, deadline: Deadline): Promise<Failure | undefined> {
    return this.#announcements.add(() => this.#announce(connection, epoch, deadline));
  }

  /** Runs CLIENT SETNAME and CLIENT LIST, and kills lower epochs until none is left. Returns undefined on success. */
  async #announce(connection: Wire, epoch: number, deadline: Deadline): Promise<Failure | undefined> {
    if (epoch < this.#maxEpoch) return this.#tooOld(epoch);
    let commands: Command[] = [['client', 'SETNAME', claimName(this.#connectionName, epoch)]];
    // The claim holds while its connection lives: a lower epoch yields to it, and a higher one kills it.
    if (this.#claimed?.connection === connection && this.#claimed.epoch === epoch) return undefined;
    for (;;) {
      const listed = await this.#listControllers(connection, commands, deadline);
      if (listed.kind !== 'done') return listed;
      const others = announcedClaims(listed.value, this.#connectionName).filter(
        ({ id }) => id !== connection.identity.id,
      );
      this.#maxEpoch = Math.max(this.#maxEpoch, epoch);
      for (const other of others)
        if (other.epoch > this.#maxEpoch) [this.#maxEpoch, this.#rivalAddress] = [other.epoch, other.address];
      if (this.#maxEpoch > epoch) return this.#tooOld(epoch);
      const lowerClaims = others.filter((other) => other.epoch < epoch);
      if (lowerClaims.length === 0) break;
      commands = lowerClaims.map(({ id }) => killById(id));
    }
    this.#claimed = { epoch, connection };
    return undefined;
  }

  #tooOld(epoch: number): Failure {
    const who = this.#rivalAddress === '' ? 'another controller' : `the controller at ${this.#rivalAddress}`;
    const message = `Epoch ${epoch} is too old: ${who} has claimed epoch ${this.#maxEpoch} at this node.`;
    return { kind: 'refused', reason: RedisReason.EpochTooOld, message, newerEpoch: this.#maxEpoch };
  }
}

/** Runs `first`, then finds the controllers' connections in the list of all clients. */
export async function readAll(
  connection: Wire,
  first: readonly Command[],
  deadline: Deadline,
): Promise<Reply<readonly ListedClient[]>> {
  const reply = checkedReplyOf(await connection.run([...first, listClients], deadline.left));
  return reply.kind === 'done' ? { kind: 'done', value: controllersIn(reply.value.at(-1)) } : reply;
}

const unanswered: Readonly<Record<Exclude<Answers['kind'], 'answered'>, Failure>> = {
  notSent: refused(RedisReason.NotConnected, 'Nothing was sent: the connection had ended.'),
  late: unknown('No answer came in time; the connection has been ended.'),
  lost: unknown('The connection ended before the answer came.'),
  garbled: unknown('The answer was not of the Redis protocol.'),
};

/** Returns why a pipeline failed, or undefined if every command succeeded. */
export function failureOf(reply: Answers): Failure | undefined {
  if (reply.kind !== 'answered') return unanswered[reply.kind];
  const fault = reply.answers.find((answer) => 'error' in answer);
  return fault && refused(reasonOfErrorReply(fault.error), explainErrorReply(fault.error));
}

/** Returns a pipeline's answers, or why there are none. An error reply counts as an answer. */
export const replyOf = (reply: Answers): Reply<readonly Answer[]> =>
  reply.kind === 'answered' ? { kind: 'done', value: reply.answers } : unanswered[reply.kind];

/** Like `replyOf`, but an error reply fails the pipeline. */
export const checkedReplyOf = (reply: Answers): Reply<readonly Answer[]> =>
  failureOf(reply) ?? replyOf(reply);

type AnnouncedClaim = ListedClient & { readonly epoch: number };

export function claimName(connectionName: string, epoch: number): string {
  return `${connectionName}:${epoch}`;
}

function announcedClaims(clients: readonly ListedClient[], connectionName: string): AnnouncedClaim[] {
  const prefix = `${connectionName}:`;
  return clients.flatMap((client) => {
    const epoch = client.name.startsWith(prefix) ? client.name.slice(prefix.length) : '';
    return /^\d+$/.test(epoch) ? [{ ...client, epoch: Number(epoch) }] : [];
  });
}
