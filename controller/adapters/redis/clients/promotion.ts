import { list } from '../answers.ts';
import { type ClientAccess, type ClientLine, fieldOf, idOf, killInBatches } from '../client-list.ts';

/** StackExchange.Redis asks for each node's role again when it gets a message on this channel. */
const channel = '__Booksleeve_MasterChanged';
/**
 * When to publish, in ms after the promotion. The library ignores it while it waits for a dead node, by default 5 s.
 */
const scheduleMs = [0, 2_000, 6_000];

/** Recognizes StackExchange.Redis by its default connection name or, since Redis 7.2, by `lib-name`. */
const remembersRoles = (line: ClientLine): boolean =>
  fieldOf(line, 'name').includes('(SE.Redis-v') || fieldOf(line, 'lib-name').startsWith('SE.Redis');

/**
 * Makes StackExchange.Redis, which remembers roles for a minute, notice a promotion. It reads the role when
 * it connects, so its connections are closed once. A client that cannot be recognized depends on a published
 * notice. Both are best effort: nothing waits for them, and errors are ignored.
 */
export class Promotion {
  readonly #server: ClientAccess;
  #dueAt = scheduleMs.map((ms) => performance.now() + ms);
  #mustDisconnect: boolean;

  constructor(server: ClientAccess, mustDisconnect: boolean) {
    this.#server = server;
    this.#mustDisconnect = mustDisconnect;
  }

  /** Does what is due. While a fork holds the clients' sockets, they would not notice a disconnect, so that waits. */
  async announce(forkHoldsSockets: boolean): Promise<void> {
    await Promise.all([this.#publish(), this.#mustDisconnect && !forkHoldsSockets && this.#disconnect()]);
  }

  async #disconnect(): Promise<void> {
    this.#mustDisconnect = false;
    const [lines] = await this.#server.list([['client', 'LIST']]);
    const ids = (lines ?? []).filter(remembersRoles).map(idOf);
    const killed = await killInBatches(this.#server.query, ids);
    this.#mustDisconnect = lines === undefined || killed.kind !== 'done';
  }

  async #publish(): Promise<void> {
    const later = this.#dueAt.filter((at) => at > performance.now());
    if (later.length === this.#dueAt.length) return;
    this.#dueAt = later;
    const counted = await this.#server.query([['pubsub', 'NUMSUB', channel]]);
    if (counted.kind === 'done' && Number(list(counted.value[0])[1]) > 0)
      await this.#server.sendAside([['publish', channel, '*']]);
  }
}
