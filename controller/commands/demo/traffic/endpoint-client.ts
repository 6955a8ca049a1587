import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Endpoint } from '../../../ports/redis-node.ts';
import { closeAdmin, connectOnce } from '../admin-connection.ts';

/** Where Sentinel-aware clients ask for the primary of the group `name`. */
export interface SentinelDiscovery {
  name: string;
  endpoints: readonly Endpoint[];
}

/** The settings of a writer's Redis client. A benchmark uses the same ones for every tool that it compares. */
export interface ClientSettings {
  endpoints: readonly Endpoint[];
  /** If set, each new connection asks these Sentinels for the primary, and +switch-master closes it. */
  sentinels?: SentinelDiscovery;
  password?: string;
  /** Delay before the next endpoint is tried, by the number of consecutive failures. The last value repeats. */
  backoffMs: readonly number[];
  connectTimeoutMs: number;
  commandTimeoutMs: number;
}

const warmUpRounds = 20;

export const DEFAULT_BACKOFF_MS: readonly number[] = [1, 2, 4, 7, 10];

/** The result of a write. `unknown`: it was sent and got no reply, so it may have been applied, or still be. */
export type WriteOutcome = { kind: 'acked' } | { kind: 'refused' | 'unsent' | 'unknown'; error: string };

/**
 * A Redis client like an application's. It writes to one endpoint, and after any error backs off and tries the next.
 */
export class EndpointClient {
  readonly #settings: ClientSettings;
  #connection: Redis | undefined;
  #endpointIndex = 0;
  #failuresInRow = 0;

  constructor(settings: ClientSettings) {
    this.#settings = settings;
  }

  /** Tries one write. Unless it is acknowledged, the client moves to the next endpoint and backs off. */
  async set(key: string, value: string): Promise<WriteOutcome> {
    const outcome = await this.#attempt(key, value);
    if (outcome.kind === 'acked') this.#failuresInRow = 0;
    else await this.#advanceAndBackOff();
    return outcome;
  }

  /** Connects to every endpoint a few times and disconnects, to resemble a long-running client. */
  async warmUp(): Promise<void> {
    if (this.#settings.sentinels !== undefined) return;
    for (let round = 0; round < warmUpRounds * this.#settings.endpoints.length; round += 1) {
      await this.#connect().catch(() => undefined);
      this.close();
      this.#endpointIndex += 1;
    }
  }

  /** Where the last write that was acknowledged went, and where the next attempt goes. */
  get endpoint(): Endpoint {
    const { endpoints } = this.#settings;
    const endpoint = endpoints[this.#endpointIndex % endpoints.length];
    if (endpoint === undefined) throw new Error('no endpoints');
    return endpoint;
  }

  close(): void {
    if (this.#connection !== undefined) closeAdmin(this.#connection);
    this.#connection = undefined;
  }

  async #attempt(key: string, value: string): Promise<WriteOutcome> {
    let connection: Redis;
    try {
      connection = this.#connection ?? (await this.#connect());
    } catch (error) {
      return { kind: 'unsent', error: errorKind(error) };
    }
    // The connection was closed since the last write, perhaps by +switch-master, so nothing was sent.
    if (connection.status !== 'ready') return { kind: 'unsent', error: 'closed' };
    try {
      await connection.set(key, value);
      return { kind: 'acked' };
    } catch (error) {
      // Thrown by ioredis instead of writing.
      if (error instanceof Error && error.message.startsWith("Stream isn't writeable")) {
        return { kind: 'unsent', error: 'closed' };
      }
      // An error reply from Redis proves that the write was not applied. After any other error the outcome is unknown.
      const isErrorReply = error instanceof Error && error.name === 'ReplyError';
      return { kind: isErrorReply ? 'refused' : 'unknown', error: errorKind(error) };
    }
  }

  async #connect(): Promise<Redis> {
    const { password, connectTimeoutMs, commandTimeoutMs } = this.#settings;
    this.#connection = await connectOnce({
      ...this.#target(),
      ...(password && { password }),
      connectTimeout: connectTimeoutMs,
      commandTimeout: commandTimeoutMs,
      // Fail a write at once instead of queueing it.
      enableOfflineQueue: false,
    });
    return this.#connection;
  }

  #target(): Parameters<typeof connectOnce>[0] {
    const { sentinels } = this.#settings;
    if (sentinels !== undefined) {
      return {
        sentinels: [...sentinels.endpoints],
        name: sentinels.name,
        failoverDetector: true,
        sentinelRetryStrategy: () => null,
      };
    }
    return { ...this.endpoint };
  }

  async #advanceAndBackOff(): Promise<void> {
    this.close();
    this.#endpointIndex += 1;
    const { backoffMs } = this.#settings;
    const wait = backoffMs[Math.min(this.#failuresInRow, backoffMs.length - 1)] ?? 0;
    this.#failuresInRow += 1;
    await delay(wait);
  }
}

/** A short name for an error, without addresses or values: READONLY, ECONNREFUSED, 'Command timed out'. */
function errorKind(error: unknown): string {
  if (!(error instanceof Error)) return 'other';
  const code = 'code' in error && typeof error.code === 'string' ? error.code : undefined;
  if (code !== undefined) return code;
  return /^[A-Z]{3,}(?= )/.exec(error.message)?.[0] ?? error.message.replace(/\d+/g, 'N');
}
