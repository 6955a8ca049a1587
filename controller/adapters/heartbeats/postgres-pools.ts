import { setTimeout as delay } from 'node:timers/promises';
import type { ClientBase, Pool, PoolClient } from 'pg';
import { errorText, firstError } from '../../ports/error-code.ts';
import { type Liveness, unreadable } from '../../ports/liveness.ts';
import type { Reply } from '../../ports/redis-node.ts';
import type { Secret } from '../../ports/secret.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { remoteText } from '../hosts/ssh/remote-text.ts';
import { connectPostgres } from '../postgres/connect.ts';
import { sqlStateOf } from '../postgres/sql-state.ts';
import { Deadline } from '../time/deadline.ts';

const maxConnectionsPerPool = 4;
/** Timeout for connecting and for a query, in ms. The server's own timeout fires just before, and gives the reason. */
const timeoutMs = 5_000;
const stateCacheMs = 1_000;

/**
 * Runs the programs' heartbeat queries in PostgreSQL, read-only. All groups share one small pool per connection string.
 */
export class PostgresPools {
  readonly #pools = new Map<string, Promise<Pool>>();
  readonly #states = new WeakMap<
    Promise<Pool>,
    { readonly at: number; readonly state: Promise<ServerState> }
  >();

  /**
   * Runs `heartbeat.postgres.query`. Its first row must have the heartbeat's age in seconds, and may have a node name.
   */
  async ask(connection: Secret, query: string, inCluster = false): Promise<Reply<Liveness>> {
    try {
      return await this.#read(connection.reveal(), query, inCluster);
    } catch (cause) {
      if (cause instanceof UnderstudyError) return unreadable(cause.message);
      return unreadable(`the database says: ${oneLine(connection.redact(errorText(firstError(cause))))}`);
    }
  }

  async close(): Promise<void> {
    const ending = [...this.#pools.values()].map(async (pool) => (await pool).end());
    this.#pools.clear();
    await Promise.allSettled(ending);
  }

  async #read(connection: string, query: string, inCluster: boolean): Promise<Reply<Liveness>> {
    const pool = this.#pool(connection, inCluster);
    const client = await pool.then(acquireClient).catch((cause: unknown) => {
      this.#discard(connection, pool);
      throw cause;
    });
    let rollbackError: Error | undefined;
    try {
      // Read the server's state first, so that the row is no staler than the reported replication lag.
      const state = await this.#stateOf(pool, client);
      if (state.hindrance !== undefined) this.#discard(connection, pool);
      await client.query('BEGIN READ ONLY');
      await client.query(`SET LOCAL statement_timeout = ${timeoutMs - 200}`);
      // The extended protocol refuses a text with several statements, which could end the read-only transaction.
      const statement = { text: query, rowMode: 'array', queryMode: 'extended' } as const;
      const { rows } = await client.query(statement);
      const reply = parseHeartbeatRow(rows[0] as readonly unknown[] | undefined);
      return reply.kind === 'done' ? { ...reply, value: { ...reply.value, ...state } } : reply;
    } finally {
      await client.query('ROLLBACK').catch((cause: Error) => {
        rollbackError = cause;
      });
      // A connection that cannot roll back is closed.
      client.release(rollbackError);
      if (rollbackError !== undefined) this.#discard(connection, pool);
    }
  }

  #stateOf(pool: Promise<Pool>, client: PoolClient): Promise<ServerState> {
    const cached = this.#states.get(pool);
    if (cached !== undefined && performance.now() - cached.at < stateCacheMs) return cached.state;
    const state = serverState(client);
    this.#states.set(pool, { at: performance.now(), state });
    return state;
  }

  #pool(connection: string, inCluster: boolean): Promise<Pool> {
    const cached = this.#pools.get(connection);
    if (cached !== undefined) return cached;
    const pool: Promise<Pool> = this.#open(connection, inCluster, () => this.#discard(connection, pool));
    this.#pools.set(connection, pool);
    return pool;
  }

  /** Closes a pool, so that the next query chooses host and transport again: either may have changed. */
  #discard(connection: string, pool: Promise<Pool>): void {
    if (this.#pools.get(connection) !== pool) return;
    this.#pools.delete(connection);
    pool.then(endWhenDrained).catch(() => undefined);
  }

  /** Imports `pg` lazily, so that only a process that needs it loads it. */
  async #open(connection: string, inCluster: boolean, onLost: () => void): Promise<Pool> {
    const { default: pg } = await import('pg');
    const { client, config } = await connectPostgres(connection, timeoutMs, { onlyReads: true, inCluster });
    void client.end().catch(() => undefined);
    const pool = new pg.Pool({
      ...config,
      max: maxConnectionsPerPool,
      idleTimeoutMillis: 60_000,
      allowExitOnIdle: true,
    });
    // Losing an idle connection is harmless: the pool is discarded, and the next query opens another.
    pool.on('error', onLost);
    // A running query reports a lost connection itself, but an error event without a listener would crash the process.
    pool.on('connect', (opened) => void opened.on('error', () => undefined));
    // Discard a pool whose last connection has closed: it is no longer used, as after a change of password.
    pool.on('remove', () => pool.totalCount === 0 && onLost());
    return pool;
  }
}

async function acquireClient(pool: Pool): Promise<PoolClient> {
  const connecting = pool.connect();
  const client = await new Deadline(timeoutMs).ignoreStalls().race(connecting, undefined);
  if (client !== undefined) return client;
  connecting.then((unused) => unused.release()).catch(() => undefined);
  throw new Error('timeout exceeded when trying to connect');
}

/** Ends the pool once no caller is queued, since a closed pool would never give them a connection. */
async function endWhenDrained(pool: Pool): Promise<void> {
  while (pool.waitingCount > 0) await delay(100);
  await pool.end();
}

/** Ten years. A larger value must be a Unix time, not an age. */
const maxAgeSeconds = 315_360_000;

function parseHeartbeatRow(row: readonly unknown[] | undefined): Reply<Liveness> {
  if (row === undefined) return unreadable('the query gives no row. Is the name of the program in it right?');
  const [age, node] = row;
  // The driver returns the type numeric as a string, so that no digit is lost.
  const isNumber = typeof age === 'number' || (typeof age === 'string' && /^-?\d+(\.\d+)?$/.test(age));
  const ageSeconds = isNumber ? Number(age) : Number.NaN;
  if (!Number.isFinite(ageSeconds))
    return unreadable('the first column of the query is no number of seconds.');
  if (Math.abs(ageSeconds) > maxAgeSeconds)
    return unreadable('the first column of the query is a time, not an age. Subtract it from now().');
  // Accept only a plausible node name: it is shown to operators, next to commands.
  const from = typeof node === 'string' && /^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$/.test(node) ? { node } : {};
  return { kind: 'done', value: { ageSeconds, ...from } };
}

const maxErrorLength = 200;
const oneLine = (text: string): string => remoteText(text).slice(0, maxErrorLength);

/** `hindrance` says why new heartbeats cannot show up on this server. An old one then does not prove a hang. */
type ServerState = Pick<Liveness, 'hindrance' | 'lagSeconds'>;

/** A standby that has had changes to replay for this long (s) is stalled. */
const maxReplaySeconds = 10;

/** Finds what blocks writes for all roles. Ignores our own role, which is often read-only. Needs no privileges. */
const serverQuery = `SELECT pg_is_in_recovery() AS "isStandby",
  EXISTS (SELECT FROM pg_settings WHERE name = 'default_transaction_read_only' AND setting = 'on'
    AND source IN ('configuration file', 'command line'))
  OR EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS setting
    WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    AND setting ~* '^default_transaction_read_only=(on|t|y|1)') AS "isReadOnly",
  CASE WHEN current_setting('synchronous_standby_names') = '' OR current_setting('synchronous_commit') IN ('off', 'local')
    THEN false ELSE NOT EXISTS (SELECT FROM pg_stat_replication) END AS "lacksStandby"`;

/**
 * Only privileged roles see when the WAL receiver last heard its primary. For others, its timeout is the upper bound.
 */
const standbyQuery = `SELECT EXISTS (SELECT FROM pg_stat_wal_receiver) AS "isReceiving",
  pg_is_wal_replay_paused() AS "isPaused",
  pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn() AS "isBehind",
  extract(epoch FROM now() - pg_last_xact_replay_timestamp())::float8 AS "sinceCommit",
  coalesce((SELECT extract(epoch FROM now() - last_msg_receipt_time) FROM pg_stat_wal_receiver),
    nullif(extract(epoch FROM current_setting('wal_receiver_timeout')::interval), 0))::float8 AS "sinceHeard"`;

interface Server {
  readonly isStandby: boolean;
  readonly isReadOnly: boolean;
  readonly lacksStandby: boolean;
}

interface Standby {
  readonly isReceiving: boolean;
  readonly isPaused: boolean;
  readonly isBehind: boolean | null;
  readonly sinceCommit: number | null;
  readonly sinceHeard: number | null;
}

/** Whether a program's writes would show on this server, and how late. Rejects if the connection fails. */
async function serverState(client: ClientBase): Promise<ServerState> {
  const server = await rowIfAllowed<Server>(client, serverQuery);
  if (server?.isStandby === true) return standbyState(await rowIfAllowed<Standby>(client, standbyQuery));
  if (server?.isReadOnly === true)
    return { hindrance: 'the database is read-only (default_transaction_read_only).' };
  return server?.lacksStandby === true
    ? { hindrance: 'commits in the database wait for a synchronous standby, and none is connected.' }
    : {};
}

function standbyState(standby: Standby | undefined): ServerState {
  const stalled = (why: string): ServerState => ({
    hindrance: `the database is a standby that ${why}. Repair its replication, or add its primary to the connection string.`,
  });
  const unknown = stalled('does not say how far behind it is');
  if (standby === undefined) return unknown;
  const { isReceiving, isPaused, isBehind, sinceCommit, sinceHeard } = standby;
  if (!isReceiving) return stalled('is not connected to its primary');
  if (isPaused) return stalled('has paused its replay');
  const never = Number.POSITIVE_INFINITY;
  if (isBehind === true && (sinceCommit ?? never) > maxReplaySeconds)
    return stalled('has not replayed what it received');
  const lagSeconds = Math.min(sinceCommit ?? never, isBehind === true ? never : (sinceHeard ?? never));
  return lagSeconds === never ? unknown : { lagSeconds: Math.max(0, lagSeconds) };
}

/** Returns the query's first row, or undefined if the server refuses the query, as some hosted ones do. */
async function rowIfAllowed<Row>(client: ClientBase, text: string): Promise<Row | undefined> {
  try {
    return (await client.query(text)).rows[0];
  } catch (cause) {
    if (sqlStateOf(cause) !== undefined) return undefined;
    throw cause;
  }
}
