import { Deadline } from '../../time/deadline.ts';
import { type Answer, type Command, textOf } from '../answers.ts';
import {
  clientCountIn,
  countClients,
  fewClients,
  listById,
  listClients,
  longListMs,
} from '../client-list.ts';
import type { Wire } from '../transport/connection.ts';

/** A line of CLIENT LIST: a blocked client whose command blocks only in a pause. */
const heldWriter =
  /^id=(\d+) .* flags=\w*b.* cmd=(?:[mh]?set(?:nx|ex)?|hmset|h?(?:in|de)cr\w*|[lr](?:push|pop)|[szx]add|[sz]rem|h?del|unlink|p?expire|eval(?:sha)?|fcall|exec|publish) /m;

/** After a long list that showed no pause, the next one waits this long (ms) for each client. That caps their traffic. */
const waitPerClientMs = 150;

/** Finds a pause by the clients that wait for its end, for a user who may not write. */
export class HeldWriters {
  static readonly questions: readonly Command[] = [countClients, ['info', 'persistence']];

  /** The ID of the writer that was last found waiting. */
  #writer: string | undefined;
  #changes: string | undefined;
  /** How many clients were blocked at the last long list that showed no pause. */
  #blockedBaseline = '0';
  #backoff: Deadline | undefined;

  /** Whether a pause is holding any writer, given the answers to `questions`. */
  async areThere(
    connection: Wire,
    [clients, persistence]: readonly Answer[],
    timeoutMs: number,
  ): Promise<boolean> {
    const blocked = /\nblocked_clients:(\d+)/.exec(textOf(clients))?.[1] ?? '0';
    const changes = /\nrdb_changes_since_last_save:(\d+)/.exec(textOf(persistence))?.[1];
    const isIdle = changes === this.#changes;
    this.#changes = changes;
    if (blocked === '0') return false;
    const count = clientCountIn(clients);
    if (count <= fewClients) return this.#find(connection, listClients, timeoutMs);
    if (this.#writer !== undefined && (await this.#find(connection, listById([this.#writer]), timeoutMs)))
      return true;
    // Workers block all day. A pause also stops all writes, and blocks further clients.
    if (!isIdle || blocked === this.#blockedBaseline || (this.#backoff?.left ?? 0) > 0) return false;
    if (await this.#find(connection, listClients, longListMs)) return true;
    this.#blockedBaseline = blocked;
    this.#backoff = new Deadline(count * waitPerClientMs);
    return false;
  }

  async #find(connection: Wire, list: Command, timeoutMs: number): Promise<boolean> {
    const reply = await connection.run([list], timeoutMs);
    this.#writer = reply.kind === 'answered' ? heldWriter.exec(textOf(reply.answers[0]))?.[1] : undefined;
    return this.#writer !== undefined;
  }
}
