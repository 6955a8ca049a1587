import { refused } from '../../../reconcilers/action.ts';
import type { Reply } from '../../ports/redis-node.ts';
import { Deadline } from '../time/deadline.ts';
import { type Command, list } from './answers.ts';
import {
  clientCountIn,
  controllersIn,
  countClients,
  fewClients,
  type ListedClient,
  listById,
  listClients,
  longListMs,
} from './client-list.ts';
import { checkedReplyOf, readAll } from './epoch-claim.ts';
import type { RedisNodeOptions } from './options.ts';
import { RedisReason } from './refusals.ts';
import type { Connection, Wire } from './transport/connection.ts';
import { PersistentConnection } from './transport/persistent-connection.ts';

/**
 * Ends the tripwire's name (see below). Every release parses it as epoch 0, yet it differs from a real claim's `:0`.
 */
const tripwireSuffix = ':00';

export const isTripwire = ({ name }: Pick<ListedClient, 'name'>): boolean => name.endsWith(tripwireSuffix);

/** How long (ms) a caller waits for a scan. The scan itself goes on. */
const scanWaitMs = 3_000;
/** A scan that ended this recently (ms) is not repeated for a controller that has just arrived. */
const recentMs = 4_000;

const scanPending = refused(
  RedisReason.NotConnected,
  'Nothing was changed: the list of its clients, which may show another controller, is still being read.',
);

interface Scan {
  /** The controllers' connections that the full CLIENT LIST showed, including our tripwire. */
  readonly found: readonly ListedClient[];
  readonly recent: Deadline;
}

/**
 * Lists the controllers connected to a Redis without repeating a full CLIENT LIST (docs/design/epochs.md#many-clients).
 * A controller claims a server by putting its epoch in its connection name, and killing connections with lower epochs.
 * A second connection, the tripwire, takes epoch 0 and scans the full list once. Every claim kills it. So while it
 * lives, no controller that the scan missed has claimed, and CLIENT LIST ID is enough to check those that it found.
 */
export class ControllerList {
  readonly #scanConnection: PersistentConnection;
  readonly #name: string;
  #tripwire: Connection | undefined;
  #scan: Scan | undefined;
  /** Resolves with whether the scan succeeded. */
  #scanning: Promise<boolean> | undefined;
  #listsInline = false;
  #keepAlive: NodeJS.Timeout | undefined;

  constructor(options: RedisNodeOptions) {
    this.#name = options.connectionName + tripwireSuffix;
    // The tripwire connects under a neutral name. It takes epoch 0 once we know its ID, so that our own claim
    // spares it.
    const connectionName = options.connectionName.replace(':', '-scan:');
    this.#scanConnection = new PersistentConnection({ ...options, connectionName });
  }

  /**
   * Runs `first`, then lists the controllers. Returns `scanPending` if it needs a scan; `retryAfterScan` handles that.
   */
  async read(
    connection: Wire,
    first: readonly Command[],
    deadline: Deadline,
  ): Promise<Reply<readonly ListedClient[]>> {
    const scan = this.#scan;
    const ids = [connection.identity.id, ...(scan?.found.map(({ id }) => id) ?? [])];
    const commands = [...first, countClients, listById([...new Set(ids)])];
    const reply = checkedReplyOf(await connection.run(commands, deadline.left));
    if (reply.kind !== 'done') return reply;
    const [count, listed] = reply.value.slice(-2);
    const present = controllersIn(listed);
    // The scan is current only while every tripwire in it is connected. Ours alone is not enough: a
    // controller that relies on an older scan does not know our tripwire, so it can reconnect and claim
    // without killing it. Our own claim kills that controller's tripwire, and so leads to a new scan.
    const isCurrent = scan?.found
      .filter(isTripwire)
      .every((wire) => present.some(({ id, address }) => id === wire.id && address === wire.address));
    if (!isCurrent && this.#scan === scan) this.#scan = undefined;
    // Only a claim passes `first`. A current scan is enough for it; other callers also want controllers
    // without a claim.
    const isEnough = isCurrent && first.length > 0;
    if (!isEnough && clientCountIn(count) <= fewClients)
      return this.#omitOwnTripwire(await readAll(connection, [], deadline));
    if (isCurrent) return this.#omitOwnTripwire({ kind: 'done', value: present });
    if (this.#listsInline) return readAll(connection, [], new Deadline(scanWaitMs));
    this.prepare();
    return scanPending;
  }

  /** Runs `attempt`, which calls `read`. If that needs a scan, waits up to `scanWaitMs` for it and tries again. */
  async retryAfterScan<T>(attempt: () => Promise<T>): Promise<T> {
    const deadline = new Deadline(scanWaitMs);
    for (;;) {
      const outcome = await attempt();
      if (outcome !== scanPending) return outcome;
      const isScanned = await deadline.race(this.#scanning ?? Promise.resolve(true), 'late');
      if (isScanned === 'late' || deadline.left <= 0) return outcome;
      if (isScanned) continue;
      // The scan failed, perhaps because the server is at maxclients. List the clients on the main connection instead.
      this.#listsInline = true;
      return attempt().finally(() => {
        this.#listsInline = false;
      });
    }
  }

  /** Starts a scan in the background if none is current, so that no claim has to wait for one. */
  prepare(): void {
    if (this.#scan === undefined) this.#startScan(listClients);
  }

  /** Drops an old scan: while we were away, another controller may have taken over without a claim. */
  forgetUnlessRecent(): void {
    if (this.#scan?.recent.left === 0) this.#scan = undefined;
  }

  /** Replaces the tripwire after we have killed every other connection. If we were alone, that needs no full scan. */
  noteClientsKilled(): void {
    if (this.#scan === undefined) return;
    // Two entries are our own connection and tripwire. Any other controller will reconnect at once.
    const wasAlone = this.#scan.found.length <= 2;
    this.#scan = undefined;
    this.#startScan(wasAlone ? ['client', 'INFO'] : listClients);
  }

  close(): void {
    clearInterval(this.#keepAlive);
    this.#scanConnection.close();
  }

  #omitOwnTripwire(reply: Reply<readonly ListedClient[]>): Reply<readonly ListedClient[]> {
    if (reply.kind !== 'done') return reply;
    const own = this.#tripwire?.identity;
    const value = reply.value.filter(({ id, address }) => id !== own?.id || address !== own.address);
    return { kind: 'done', value };
  }

  #startScan(question: Command): void {
    this.#scanning ??= this.#openTripwire(question).finally(() => {
      this.#scanning = undefined;
    });
  }

  async #openTripwire(question: Command): Promise<boolean> {
    clearInterval(this.#keepAlive);
    this.#tripwire?.close();
    const opened = await this.#scanConnection.get(new Deadline(scanWaitMs));
    if (opened.kind !== 'open') return false;
    const tripwire = opened.connection;
    this.#tripwire = tripwire;
    const commands: Command[] = [['client', 'SETNAME', this.#name], ['config', 'GET', 'timeout'], question];
    const reply = await tripwire.run(commands, longListMs);
    const [, timeout, listed] = reply.kind === 'answered' ? reply.answers : [];
    const found = controllersIn(listed);
    if (!found.some(({ id, name }) => id === tripwire.identity.id && name === this.#name)) return false;
    this.#scan = { found, recent: new Deadline(recentMs) };
    // Redis closes a connection that is idle for `timeout` seconds, so send a command after half of that time.
    const touchMs = Math.min(Number(list(timeout)[1] ?? 0), 3_600) * 500;
    const touch = () => tripwire.run([['client', 'INFO']], longListMs);
    if (touchMs > 0 && tripwire.isOpen) this.#keepAlive = setInterval(touch, touchMs).unref();
    return true;
  }
}
