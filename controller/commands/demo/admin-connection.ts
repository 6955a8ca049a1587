import { setTimeout as delay } from 'node:timers/promises';
import { Redis, type RedisOptions } from 'ioredis';
import type { Endpoint } from '../../ports/redis-node.ts';

export interface RedisAddress extends Endpoint {
  /** Absent if the server needs no password. */
  password?: string;
}

export interface ConnectOptions {
  /** How long to retry a server that is not up yet. Default: 10,000. */
  timeoutMs?: number;
  /** Stops the retries. */
  signal?: AbortSignal;
}

/**
 * Opens an admin connection for the demo and test fixtures. It never reconnects or resends a command with an unknown
 * outcome, so a REPLICAOF or FAILOVER runs at most once. It uses RESP2, so map replies are flat arrays as in redis-cli.
 * A server that is not up yet, or is loading, is retried every 10 ms until `timeoutMs`.
 */
export async function connectAdmin(address: RedisAddress, options: ConnectOptions = {}): Promise<Redis> {
  const deadline = performance.now() + (options.timeoutMs ?? 10_000);
  for (;;) {
    let connection: Redis | undefined;
    try {
      connection = await connectOnce({ ...address, protocol: 2, connectTimeout: 2_000 });
      // Refused without the password, and with LOADING until the data set is in memory.
      await connection.ping();
      return connection;
    } catch (cause) {
      if (connection !== undefined) closeAdmin(connection);
      if (performance.now() > deadline || options.signal?.aborted) {
        throw new Error(`no Redis at ${address.host}:${address.port}`, { cause });
      }
      // Retry here, not in ioredis: a client that is closed while it waits to reconnect never emits 'end'.
      await delay(10);
    }
  }
}

/** A connection that neither resends a command nor reconnects by itself. */
export async function connectOnce(options: Omit<RedisOptions, 'replyMapping'>): Promise<Redis> {
  const connection = new Redis({
    ...options,
    lazyConnect: true,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
    enableReadyCheck: false,
    maintNotifications: 'disabled',
  });
  // The rejection of connect() says only that the connection was closed; the reason comes as an event before it.
  let lastError: unknown;
  connection.on('error', (error) => {
    lastError = error;
  });
  try {
    await connection.connect();
    return connection;
  } catch (error) {
    closeAdmin(connection);
    throw lastError ?? error;
  }
}

/** Closes the connection. On one that has ended already, ioredis's disconnect() would leave a timer of 2 s. */
export function closeAdmin(connection: Redis): void {
  if (connection.status !== 'end') connection.disconnect();
}
