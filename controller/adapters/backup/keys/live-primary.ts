import type { BulkClient, BulkCommand, BulkReply, OtherLogin } from '../../../ports/direct-client.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { backupFailure, failureAt } from '../failures.ts';
import { type Entry, hasExpired } from '../rdb/read-rdb.ts';
import { limitOf } from '../server-facts.ts';
import { BoundedDump, type Dump, integerOf, isRefusal } from './bounded-dump.ts';

/** Redis 6.2 reports and replicates TTLs as relative times, so they match only to within this many ms. */
export const relativeSlackMs = 1_000;

/** A connection that has been idle for this long, in ms, may have been closed by the server's `timeout`. */
const maxIdleMs = 900;

interface Session {
  readonly client: BulkClient;
  database: number;
  usedAt: number;
}

function* commandsFor(
  entries: readonly Entry[],
  command: (entry: Entry) => BulkCommand,
): Generator<BulkCommand> {
  for (const entry of entries) yield command(entry);
}

/**
 * Accesses the primary's keys as `login` (`--redis-user`), and INFO as the controller's user. Throws UnderstudyError.
 */
export class LivePrimary {
  readonly name: string;
  readonly #node: Pick<GroupNode, 'direct' | 'bulk'>;
  readonly #login: OtherLogin | undefined;
  readonly #sessions = new Map<OtherLogin | undefined, Session>();
  readonly #dump = new BoundedDump();
  #clockOffsetMs = Date.now() - performance.now();

  constructor(node: Pick<GroupNode, 'name' | 'direct' | 'bulk'>, login?: OtherLogin) {
    this.name = node.name;
    this.#node = node;
    this.#login = login;
  }

  async connect(): Promise<void> {
    await this.#session(this.#login);
    const micros = (await this.info())('server_time_usec');
    if (micros > 0) this.#clockOffsetMs = Math.round(micros / 1000) - performance.now();
  }

  /** Returns the time (Unix ms) on the primary's clock, which decides what has expired. */
  now(): number {
    return Math.round(performance.now() + this.#clockOffsetMs);
  }

  unexpired(entries: readonly Entry[]): Entry[] {
    const now = this.now();
    return entries.filter((entry) => !hasExpired(entry, now));
  }

  /** Pipelines one command per entry. All entries must be in one database. Error replies are returned, not thrown. */
  async sendEach(entries: readonly Entry[], command: (entry: Entry) => BulkCommand): Promise<BulkReply[]> {
    const database = entries[0]?.database;
    if (database === undefined) return [];
    return this.#send(await this.#sessionIn(database), commandsFor(entries, command));
  }

  /** False if the user may not run MULTI, as with only `+@read +@write`. */
  async canRunTransactions(): Promise<boolean> {
    const replies = await this.#send(await this.#session(this.#login), [['MULTI'], ['EXEC']]);
    return !replies.some(isRefusal);
  }

  /** Runs the commands in MULTI and EXEC, and returns their replies. Throws if the server ran none of them. */
  async transaction(database: number, commands: readonly BulkCommand[]): Promise<BulkReply[]> {
    const session = await this.#sessionIn(database);
    // MULTI is not pipelined: if it were refused, the commands would run one by one.
    const [began] = await this.#send(session, [['MULTI']]);
    if (began !== '+OK') throw this.refusalError('MULTI', began);
    const replies = await this.#send(session, [...commands, ['EXEC']]);
    const refusedAt = replies.slice(0, commands.length + 1).findIndex(isRefusal);
    if (refusedAt >= 0)
      throw this.refusalError(String(commands[refusedAt]?.[0] ?? 'EXEC'), replies[refusedAt]);
    return replies.slice(commands.length + 1);
  }

  /** Yields the entries in slices, each with the live values. Throws on an error reply. */
  async *dumps(entries: readonly Entry[]): AsyncGenerator<readonly [readonly Entry[], readonly Dump[]]> {
    const server = {
      send: async (commands: readonly BulkCommand[]) =>
        this.#send(await this.#sessionIn(entries[0]?.database ?? 0), commands),
      datasetBytes: () => this.datasetBytes(),
    };
    for (let rest = entries; rest.length > 0;) {
      const dumps = await this.#dump.first(
        server,
        rest.map(({ key }) => key),
      );
      const refused = dumps.find(isRefusal);
      if (refused !== undefined) throw this.refusalError('DUMP', refused);
      yield [rest.slice(0, dumps.length), dumps];
      rest = rest.slice(dumps.length);
    }
  }

  /** False if `dumps` has found that the user may not run MEMORY USAGE. */
  get canMeasure(): boolean {
    return this.#dump.canMeasure;
  }

  async datasetBytes(): Promise<number> {
    return (await this.info())('used_memory_dataset');
  }

  /** Runs a read command for each key, and throws on an error reply. */
  async read(command: string, entries: readonly Entry[]): Promise<BulkReply[]> {
    const replies = await this.sendEach(entries, ({ key }) => [command, key]);
    const refused = replies.find(isRefusal);
    if (refused !== undefined) throw this.refusalError(command, refused);
    return replies;
  }

  /** Counts how many of the keys exist, in one command. All entries must be in one database. */
  async countExisting(entries: readonly Entry[]): Promise<number> {
    const [reply] = await this.sendEach(entries.slice(0, 1), () => [
      'EXISTS',
      ...entries.map(({ key }) => key),
    ]);
    if (isRefusal(reply)) throw this.refusalError('EXISTS', reply);
    return integerOf(reply);
  }

  /** Runs INFO, and returns a lookup for its numeric fields. A missing field reads as 0. */
  async info(): Promise<(field: string) => number> {
    const [reply] = await this.#send(await this.#session(undefined), [['INFO']]);
    if (isRefusal(reply)) throw this.refusalError('INFO', reply);
    return (field) => Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(String(reply))?.[1] ?? 0);
  }

  /** Returns the largest argument, in bytes, that the server reads. It drops a client that sends a larger one. */
  async argumentLimit(): Promise<number> {
    const client = this.#node.direct?.();
    if (client === undefined) return Number.POSITIVE_INFINITY;
    const limits = await Promise.all(
      ['proto-max-bulk-len', 'client-query-buffer-limit'].map((name) => limitOf(client, name)),
    );
    client.disconnect();
    return Math.min(...limits);
  }

  refusalError(what: string, reply: BulkReply | undefined): UnderstudyError {
    const why = terminalText(String(reply).replace(/^-|\.$/g, ''));
    const message = `${this.name} refused ${what}: ${why}.`;
    if (why.startsWith('NOPERM'))
      return new UnderstudyError(
        'BadUsage',
        `${message} Pass a user with access to the keys, and its password in $REDISCLI_AUTH: --redis-user default`,
      );
    const advice = /payload version|Bad data format/.test(why)
      ? ' It needs the server version and modules that wrote the backup.'
      : '';
    return backupFailure(message + advice);
  }

  close(): void {
    for (const { client } of this.#sessions.values()) client.close();
  }

  async #sessionIn(database: number): Promise<Session> {
    const session = await this.#session(this.#login);
    if (database === session.database) return session;
    // SELECT is not pipelined: if it were refused, the commands would run in the wrong database.
    const [reply] = await this.#send(session, [['SELECT', String(database)]]);
    if (reply !== '+OK') throw this.refusalError(`SELECT ${database}`, reply);
    session.database = database;
    return session;
  }

  async #session(login: OtherLogin | undefined): Promise<Session> {
    const cached = this.#sessions.get(login);
    if (cached !== undefined && performance.now() - cached.usedAt < maxIdleMs) return cached;
    cached?.client.close();
    const client = await this.#node.bulk?.(login).catch((cause: unknown) => {
      throw failureAt(`Cannot connect to the primary ${this.name}`, cause);
    });
    if (client === undefined)
      throw new UnderstudyError('NotSupported', `${this.name} gives no access to its keys.`);
    const session = { client, database: 0, usedAt: performance.now() };
    this.#sessions.set(login, session);
    return session;
  }

  async #send(session: Session, commands: Iterable<BulkCommand>): Promise<BulkReply[]> {
    session.usedAt = performance.now();
    try {
      return await session.client.send(commands);
    } catch (cause) {
      throw failureAt(`Lost the connection to ${this.name}`, cause);
    }
  }
}
