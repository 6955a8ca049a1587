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

/** Matches a CLIENT LIST line of a client blocked in a write command, which only CLIENT PAUSE can cause. */
const pausedWriter =
  /^id=(\d+) .* flags=\w*b.* cmd=(?:[mh]?set(?:nx|ex)?|hmset|h?(?:in|de)cr\w*|[lr](?:push|pop)|[szx]add|[sz]rem|h?del|unlink|p?expire|eval(?:sha)?|fcall|exec|publish) /m;

/** After a long CLIENT LIST that showed no pause, the next one waits this long per client, to cap the traffic. */
const waitPerClientMs = 150;

/**
 * Detects CLIENT PAUSE by finding blocked writers in CLIENT LIST. Used if the controller's user may not try a write.
 */
export class PausedWriters {
  static readonly questions: readonly Command[] = [countClients, ['info', 'persistence']];

  #writer: string | undefined;
  #lastChangeCount: string | undefined;
  /** How many clients were blocked at the last long list that showed no pause. */
  #blockedBaseline = '0';
  #backoff: Deadline | undefined;

  /** True if CLIENT PAUSE is blocking any writer. Takes the replies to INFO clients and INFO persistence. */
  async areThere(
    connection: Wire,
    [clients, persistence]: readonly Answer[],
    timeoutMs: number,
  ): Promise<boolean> {
    const blocked = /\nblocked_clients:(\d+)/.exec(textOf(clients))?.[1] ?? '0';
    const changes = /\nrdb_changes_since_last_save:(\d+)/.exec(textOf(persistence))?.[1];
    const isIdle = changes === this.#lastChangeCount;
    this.#lastChangeCount = changes;
    if (blocked === '0') return false;
    const count = clientCountIn(clients);
    if (count <= fewClients) return this.#find(connection, listClients, timeoutMs);
    if (this.#writer !== undefined && (await this.#find(connection, listById([this.#writer]), timeoutMs)))
      return true;
    // Queue workers are always blocked. Pay for a full list only if writes have stopped and `blocked_clients`
    // has changed.
    if (!isIdle || blocked === this.#blockedBaseline || (this.#backoff?.left ?? 0) > 0) return false;
    if (await this.#find(connection, listClients, longListMs)) return true;
    this.#blockedBaseline = blocked;
    this.#backoff = new Deadline(count * waitPerClientMs);
    return false;
  }

  async #find(connection: Wire, list: Command, timeoutMs: number): Promise<boolean> {
    const reply = await connection.run([list], timeoutMs);
    this.#writer = reply.kind === 'answered' ? pausedWriter.exec(textOf(reply.answers[0]))?.[1] : undefined;
    return this.#writer !== undefined;
  }
}
