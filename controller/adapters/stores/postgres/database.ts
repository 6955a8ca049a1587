import PQueue from 'p-queue';
import type { Client, QueryResult } from 'pg';
import { codeOf, firstError } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { connectPostgres } from '../../postgres/connect.ts';
import { mayHaveCommitted, sqlStateOf } from '../../postgres/sql-state.ts';
import { resolveSecret } from '../../secrets/resolve-secret.ts';
import { Deadline } from '../../time/deadline.ts';

/** A statement that failed. Unless `isUnknown`, it had no effect. */
export class DatabaseFault extends UnderstudyError {
  readonly isUnknown: boolean;
  /** The SQLSTATE, if the server gave one. */
  readonly state: string | undefined;

  constructor(why: string, { isUnknown = false, state }: { isUnknown?: boolean; state?: string } = {}) {
    super('StoreUnavailable', `The database cannot be used: ${/[.;]$/.test(why) ? why : `${why}.`}`);
    this.isUnknown = isUnknown;
    this.state = state;
  }
}

/** Builds SQL. `quote` makes a literal of a text. */
export type Statement = (quote: (text: string) => string) => string;

/** After a failed attempt to connect, statements fail immediately for this long (ms). */
const reconnectMs = 500;

/**
 * Runs SQL in order over one PostgreSQL connection, so no answer is older than an earlier one. Each call is
 * one round trip and one transaction, and leaves no state in the session: that suits PgBouncer, and a frozen
 * process holds no lock.
 */
export class Database {
  /** The file with the connection string. It is read for each connection, so the password can change. */
  readonly file: string;
  readonly #limitMs: number;
  readonly #purpose: { readonly mustWrite: boolean };
  readonly #queue = new PQueue({ concurrency: 1 });
  /** The text that was last read from the file, shared with the other connections. */
  #lastRead: { connectionString?: string } = {};
  #client: Client | undefined;
  #refusal: { readonly at: number; readonly fault: DatabaseFault } | undefined;
  #isClosed = false;

  /** `mustWrite`: a read-only server is a fault for reads too, since its rows may be outdated. */
  constructor(file: string, limitMs: number, { mustWrite = false } = {}) {
    this.file = file;
    this.#limitMs = limitMs;
    this.#purpose = { mustWrite };
  }

  another(limitMs: number = this.#limitMs): Database {
    const other = new Database(this.file, limitMs, this.#purpose);
    other.#lastRead = this.#lastRead;
    return other;
  }

  /** The host of the open connection, or the folder of its socket. */
  get host(): string | undefined {
    return this.#client?.host;
  }

  /**
   * Returns the last statement's rows. Rejects with DatabaseFault within `limitMs`, including the wait in the queue.
   */
  run<Row>(statement: Statement, limitMs: number = this.#limitMs): Promise<readonly Row[]> {
    const { promise, resolve, reject } = Promise.withResolvers<readonly Row[]>();
    const deadline = new Deadline(limitMs);
    let isSent = false;
    const why = `no answer within ${Number((limitMs / 1000).toFixed(1))} s`;
    const cancel = deadline.onExpiry(() => reject(new DatabaseFault(why, { isUnknown: isSent })));
    const execute = async (): Promise<readonly Row[]> => {
      const client = deadline.left <= 1 ? undefined : await this.#ensureClient();
      if (client === undefined || deadline.left <= 1) throw new DatabaseFault(why);
      isSent = true;
      return this.#send<Row>(client, statement);
    };
    this.#queue.add(execute).then(resolve, reject);
    return promise.finally(cancel);
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  /** Reads the file, or else reuses its last text: a pipe can be read only once. Throws UnderstudyError without one. */
  async readConnectionString(): Promise<string> {
    if (/postgres(ql)?:|password *=/.test(this.file))
      throw new UnderstudyError(
        'BadUsage',
        '--database-from takes a file that holds the connection string, not the string itself.',
      );
    const surroundings = { folder: process.cwd(), env: process.env };
    const text = await resolveSecret({ file: this.file }, { field: 'the database' }, surroundings).then(
      (secret) => secret.reveal(),
      (cause: unknown): string | Promise<never> => this.#lastRead.connectionString ?? Promise.reject(cause),
    );
    this.#lastRead.connectionString = text;
    return text;
  }

  async #send<Row>(client: Client, statement: Statement): Promise<readonly Row[]> {
    // Set a timeout on the server too, or each attempt would leave a session behind that waits for a lock.
    const text = `SET LOCAL statement_timeout = ${this.#limitMs}; SHOW transaction_read_only;
      ${statement((value) => client.escapeLiteral(value))}`;
    const results = await this.#query(client, text);
    if (results[1]?.rows[0]?.transaction_read_only === 'on') {
      // The next connection may find the server that has taken over.
      this.#disconnect();
      if (this.#purpose.mustWrite)
        throw this.#recordRefusal(`the server ${client.host}:${client.port} is read-only`);
    }
    return results.at(-1)?.rows ?? [];
  }

  async #query(client: Client, text: string): Promise<readonly QueryResult[]> {
    try {
      return (await client.query(text)) as unknown as readonly QueryResult[];
    } catch (cause) {
      // The next connection may find another host of the connection string, such as a new primary.
      this.#disconnect();
      const state = sqlStateOf(cause);
      const isRolledBack = state !== undefined && !mayHaveCommitted(state);
      throw new DatabaseFault((cause as Error).message, isRolledBack ? { state } : { isUnknown: true });
    }
  }

  async #ensureClient(): Promise<Client> {
    if (this.#client !== undefined) return this.#client;
    if (this.#refusal !== undefined && performance.now() - this.#refusal.at < reconnectMs)
      throw this.#refusal.fault;
    try {
      const { client } = await connectPostgres(
        await this.readConnectionString(),
        this.#limitMs,
        this.#purpose,
      );
      this.#client = client;
      client.once('end', () => {
        if (this.#client === client) this.#client = undefined;
      });
      if (this.#isClosed) this.#disconnect();
      return client;
    } catch (cause) {
      throw this.#recordRefusal((firstError(cause) as Error).message || codeOf(cause));
    }
  }

  #recordRefusal(why: string): DatabaseFault {
    const fault = new DatabaseFault(why);
    this.#refusal = { at: performance.now(), fault };
    return fault;
  }

  /** Closes the connection without waiting for the server, which may be unreachable. */
  #disconnect(): void {
    const client = this.#client;
    this.#client = undefined;
    void client?.end().catch(() => undefined);
    setImmediate(() => client?.connection.stream.destroy());
  }
}
