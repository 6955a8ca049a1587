import type { BulkClient, BulkCommand, BulkReply, DirectClient } from '../../../ports/direct-client.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { countKeys, parseInfo } from '../../redis/probe/info.ts';
import { emptyWrite } from '../../redis/probe/write-trial.ts';
import { BoundedDump, isRefusal, unread } from './bounded-dump.ts';

/** A batch aims at this many bytes of values, and starts small because their sizes are unknown. */
const batchBytes = 4_000_000;
const [firstBatch, maxBatch] = [8, 2_000];

/** Commands that the controller sends. They write no keys, so they need no COMMAND INFO, which the ACL may forbid. */
const controllerCommands =
  /^(acl|auth|client|command|config|hello|info|ping|p?sync|pubsub|replconf|replicaof|role|bgsave|script)(\||$)/;

export interface Values {
  readonly payloads: readonly BulkReply[];
  /** Unix time in ms; negative without a TTL, or without the key. */
  readonly expiries: readonly number[];
  /** True if `expiries` are approximate, because they were computed from PTTL (Redis 6.2). */
  readonly isRelative: boolean;
}

function unlessRefused(command: string, replies: BulkReply[]): BulkReply[] {
  // Report only the error code: the rest of the reply may contain a key name.
  const code = replies.find(isRefusal)?.slice(1).split(' ')[0];
  if (code !== undefined) throw new Error(`${command} was refused (${code})`);
  return replies;
}

/**
 * Reads a running server's keys with SCAN and DUMP. Methods reject on an error reply, a lost connection or an abort.
 */
export class LiveKeys {
  /** The databases that have keys. `open` sets this field and the next two from INFO. */
  databases: readonly number[] = [];
  keys = 0;
  /** True if some hash has a field with a TTL. */
  hasExpiringHashes = false;
  readonly #node: Pick<GroupNode, 'direct' | 'bulk'>;
  readonly #signal: AbortSignal;
  #direct: DirectClient | undefined;
  #bulk: Promise<BulkClient> | undefined;
  #isRedis6 = false;
  #isPrimary = true;
  readonly #dump = new BoundedDump();
  /** The server's clock, less `performance.now()`. */
  #clockOffsetMs = Number.NaN;
  #scanCount = firstBatch;

  constructor(node: Pick<GroupNode, 'direct' | 'bulk'>, signal: AbortSignal) {
    this.#node = node;
    this.#signal = signal;
  }

  /**
   * Checks the run ID, and counts keys by database: only those without a TTL, as expired keys may linger on a replica.
   */
  async open(runId: string): Promise<ReadonlyMap<number, number>> {
    const info = parseInfo(String(await this.#call('INFO')));
    if (info.get('run_id') !== runId) throw new Error('the server has restarted');
    this.#isRedis6 = info.get('redis_version')?.startsWith('6.') === true;
    this.#isPrimary = info.get('role') === 'master';
    this.#clockOffsetMs = Number(info.get('server_time_usec')) / 1000 - performance.now();
    const { keys, expiringHashes } = countKeys(info);
    this.keys = keys;
    this.hasExpiringHashes = expiringHashes > 0;
    const counts = new Map(
      [...info]
        .filter(([field]) => field.startsWith('db'))
        .map((line) => [Number(line[0].slice(2)), countKeys(new Map([line])).persistentKeys]),
    );
    this.databases = [...counts.keys()];
    return counts;
  }

  /** A lower bound for the server's current time, in ms. */
  get now(): number {
    return this.#clockOffsetMs + performance.now();
  }

  async select(database: number): Promise<void> {
    await this.#call('SELECT', database);
    await this.read('SELECT', [Buffer.from(String(database))]);
  }

  /** Runs SCAN over the selected database, and yields batches. A key that exists throughout appears at least once. */
  async *scan(): AsyncGenerator<readonly Buffer[]> {
    let cursor = '0';
    do {
      const [next, keys] = (await this.#call('SCAN', cursor, 'COUNT', this.#scanCount)) as [Buffer, Buffer[]];
      cursor = String(next);
      if (keys.length > 0) yield keys;
    } while (cursor !== '0');
  }

  async values(keys: readonly Buffer[]): Promise<Values> {
    const payloads = await (this.#isPrimary ? this.#dumpGently(keys) : this.read('DUMP', keys));
    const isRelative = this.#isRedis6;
    const base = isRelative ? Date.now() : 0;
    const times = await this.read(isRelative ? 'PTTL' : 'PEXPIRETIME', keys);
    const expiries = times
      .map((reply) => Number(String(reply).slice(1)))
      .map((ms) => (ms < 0 ? ms : base + ms));
    const bytes = payloads.reduce((sum, payload) => sum + (payload?.length ?? 0), 1);
    this.#scanCount = Math.min(maxBatch, 2 * this.#scanCount, Math.ceil((batchBytes * keys.length) / bytes));
    return { payloads, expiries, isRelative };
  }

  /** Rejects rather than read a large key from a primary whose clients write, since DUMP would stall them. */
  async #dumpGently(keys: readonly Buffer[]): Promise<BulkReply[]> {
    const server = {
      send: (commands: readonly BulkCommand[]) => this.#send(commands),
      datasetBytes: async () =>
        Number(/^used_memory_dataset:(\d+)/m.exec(String(await this.#call('INFO', 'memory')))?.[1]),
    };
    const payloads: BulkReply[] = [];
    while (payloads.length < keys.length) {
      const rest = keys.slice(payloads.length);
      const dumps = await this.#dump.first(server, rest);
      const large = rest.filter((_, at) => dumps[at] === unread);
      if (large.length > 0 && (await this.hasRunWrites())) throw new Error('a key may be too large to read');
      const others = (await this.read('DUMP', large)).values();
      payloads.push(...dumps.map((dump) => (dump === unread ? (others.next().value ?? null) : dump)));
    }
    return unlessRefused('DUMP', payloads);
  }

  /** Sends the command once for each argument, in one round trip. */
  async read(command: string, keys: readonly Buffer[]): Promise<BulkReply[]> {
    return unlessRefused(command, await this.#send(keys.map((key) => [command, key])));
  }

  async #send(commands: readonly BulkCommand[]): Promise<BulkReply[]> {
    this.#signal.throwIfAborted();
    this.#bulk ??= this.#node.bulk?.();
    const replies = await (await this.#bulk)?.send(commands);
    if (replies === undefined) throw new Error('no access to keys');
    return replies;
  }

  /** Returns the code of the server's function libraries, which are replicated like keys. Redis 6.2 has none. */
  async libraries(): Promise<string[]> {
    if (this.#isRedis6) return [];
    const libraries = (await this.#call('FUNCTION', 'LIST', 'WITHCODE')) as Buffer[][];
    return libraries.map((fields) => (fields.at(-1) as Buffer).toString('latin1')).sort();
  }

  /** True if clients may have written since the start, which may explain differing keys. An AOF load is no write. */
  async hasRunWrites(): Promise<boolean> {
    const stats = String(await this.#call('INFO', 'commandstats'));
    const names = [...stats.matchAll(/^cmdstat_(\S+?):calls=[1-9]/gm)].map(([, name = '']) => name);
    // CONFIG RESETSTAT counts itself, and erases the others.
    if (names.includes('config|resetstat')) return true;
    // Ignore `emptyWrite`, with which the controller probes every primary. A client may send it too, so this
    // is an estimate.
    const others = names.filter((name) => !controllerCommands.test(name) && name !== emptyWrite[0]);
    if (others.length === 0) return false;
    const commandInfos = await this.#call('COMMAND', 'INFO', ...others).catch(() => [null]);
    return (commandInfos as ([Buffer, number, Buffer[]] | null)[]).some(
      (command) => command === null || command[2].some((flag) => String(flag) === 'write'),
    );
  }

  close(): void {
    this.#direct?.disconnect();
    this.#bulk?.then(
      (client) => client.close(),
      () => undefined,
    );
  }

  #call(command: string, ...args: (string | number)[]): Promise<unknown> {
    this.#signal.throwIfAborted();
    this.#direct ??= this.#node.direct?.();
    return this.#direct?.callBuffer(command, ...args) ?? Promise.reject(new Error('no access to keys'));
  }
}
