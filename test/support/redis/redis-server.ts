import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import {
  closeAdmin,
  connectAdmin,
  type RedisAddress,
} from '../../../controller/commands/demo/admin-connection.ts';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from './free-port.ts';
import { info } from './info.ts';
import { redisBinary } from './redis-binary.ts';
import { until } from './until.ts';

export interface RedisServerOptions {
  /** Its name in a group. */
  readonly name?: string;
  /** A loopback address; absent: 127.0.0.1. */
  readonly host?: string;
  /** Absent: a free one. */
  readonly port?: number;
  /** The program to run; absent: redisBinary(). */
  readonly binary?: string;
  /** Holds its data and config file; absent: a temporary folder. */
  readonly directory?: string;
  /** requirepass and masterauth; random when absent, none when ''. */
  readonly password?: string;
  readonly appendonly?: boolean;
  /** Redis's `save` setting; absent or '' means no snapshots. */
  readonly save?: string;
  readonly replicaOf?: RedisAddress;
  /** Any other settings of redis.conf, by name or as lines. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly config?: readonly string[];
  /** `no config file`: Redis reads its settings from stdin, so CONFIG REWRITE fails. */
  readonly mode?: 'sentinel' | 'no config file';
}

const exitTimeoutMs = 120_000;

/** A real redis-server on loopback. Its port, folder and config file survive its restarts. */
export class RedisServer {
  readonly host: string;
  readonly name: string;
  readonly port: number;
  readonly directory: string;
  /** What the test logs in with. */
  password: string;
  /** The output of every process so far. */
  log = '';
  /** Put before the path of the config file, as the start hook's unit does. */
  configRoot = '';
  /** Called before `kill` sends its signal. */
  onKill: (() => void) | undefined;
  readonly #mode: RedisServerOptions['mode'];
  readonly #binary: string | undefined;
  readonly #connections = new Set<Redis>();
  #child: ChildProcess | undefined;

  private constructor(port: number, directory: string, options: RedisServerOptions) {
    this.name = options.name ?? `redis-server on ${port}`;
    this.host = options.host ?? '127.0.0.1';
    this.port = port;
    this.directory = directory;
    this.password = options.password ?? randomBytes(16).toString('hex');
    this.#mode = options.mode;
    this.#binary = options.binary;
  }

  /** Writes the folder and the config file. Nothing runs yet. */
  static async prepare(options: RedisServerOptions = {}): Promise<RedisServer> {
    const directory = options.directory ?? (await mkdtemp(join(tmpdir(), 'understudy-redis-')));
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const server = new RedisServer(options.port ?? (await freePort()), directory, options);
    await writeFile(server.configFile, configOf(server, options), { mode: 0o600 });
    return server;
  }

  static async start(options: RedisServerOptions = {}): Promise<RedisServer> {
    const server = await RedisServer.prepare(options);
    try {
      await server.start();
      return server;
    } catch (error) {
      await server.stop();
      // Another test took the port after we found it free.
      if (options.port === undefined && server.log.includes('Address already in use'))
        return RedisServer.start(options);
      throw error;
    }
  }

  /** Of the running process, if this object started it. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get binary(): string {
    return this.#binary ?? redisBinary();
  }

  get configFile(): string {
    return join(this.directory, 'redis.conf');
  }

  get endpoint(): { host: string; port: number } {
    return { host: this.host, port: this.port };
  }

  get address(): Required<RedisAddress> {
    return { ...this.endpoint, password: this.password };
  }

  /** The file that new writes are appended to. Since Redis 7.0 it is in a subfolder. */
  async appendOnlyFile(): Promise<string> {
    const names = await readdir(this.directory, { recursive: true });
    return join(this.directory, names.find((name) => name.endsWith('.aof')) ?? '');
  }

  /** Starts the process and returns at once. */
  spawn(args: readonly string[] = [], binary: string = this.binary): ChildProcess {
    if (this.#child !== undefined) throw new Error(`${this.name} is already running`);
    const source = this.#mode === 'no config file' ? '-' : this.configRoot + this.configFile;
    const child = spawn(binary, [source, ...(this.#mode === 'sentinel' ? ['--sentinel'] : []), ...args]);
    reapOnExit(child);
    this.#child = child;
    if (source === '-') void readFile(this.configFile).then((config) => child.stdin.end(config));
    else child.stdin.end();
    const output = [child.stdout, child.stderr] as Socket[];
    for (const stream of output)
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.log += text;
      });
    child.once('exit', () => {
      this.#child = undefined;
      // A background save may outlive the server, and must not keep the test alive.
      for (const stream of output) stream.unref();
    });
    return child;
  }

  /** Starts the process and waits until it has loaded its data. Throws with its log if it exits first. */
  async start(args?: readonly string[], binary?: string): Promise<void> {
    const exited = new AbortController();
    this.spawn(args, binary).once('close', () => exited.abort());
    closeAdmin(await this.#connect(exited.signal));
  }

  /** Starts it again, after a clean shutdown if it is still running. */
  async restart(): Promise<void> {
    await this.kill('SIGTERM');
    await this.start();
  }

  /** Sends the signal and waits for the exit, except for SIGSTOP and SIGCONT. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    this.onKill?.();
    child.kill(signal);
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') return;
    // Redis refuses a stop while it writes its first AOF, and forgets the request.
    const repetition = setInterval(() => child.kill(signal), 250);
    try {
      await once(child, 'exit', { signal: AbortSignal.timeout(exitTimeoutMs) });
    } catch (cause) {
      throw new Error(`${this.name} did not exit after ${signal}:\n${this.#logTail()}`, { cause });
    } finally {
      clearInterval(repetition);
    }
  }

  /** Closes the connections, kills the process and removes its folder. */
  async stop(): Promise<void> {
    for (const connection of this.#connections) closeAdmin(connection);
    await this.kill();
    await rm(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  /** A new connection; stop() closes it if the caller has not. */
  async admin(): Promise<Redis> {
    const connection = await this.#connect();
    this.#connections.add(connection);
    connection.once('end', () => this.#connections.delete(connection));
    return connection;
  }

  /** Opens a connection for this one use, since the controller disconnects clients. */
  async withClient<T>(use: (client: Redis) => Promise<T>): Promise<T> {
    const client = await this.#connect();
    return use(client).finally(() => closeAdmin(client));
  }

  call(command: string, ...args: readonly (string | number)[]): Promise<unknown> {
    return this.withClient((client) => client.call(command, ...args));
  }

  /** One field of INFO. */
  async info(field: string): Promise<string | undefined> {
    const read = () => this.withClient((client) => info(client, 'default'));
    // A demotion closes the connections of clients more than once.
    return (await read().catch(read).catch(read).catch(read))[field];
  }

  async keys(): Promise<number> {
    return Number(await this.call('DBSIZE'));
  }

  /** Writes `PREFIX:0` and so on, and waits until that many replicas have confirmed them. */
  async fill(count: number, { prefix = 'key', replicas = 1 } = {}): Promise<void> {
    const confirmed = await this.withClient(async (client) => {
      await Promise.all(Array.from({ length: count }, (_, at) => client.set(`${prefix}:${at}`, 'value')));
      return client.wait(replicas, 30_000);
    });
    if (confirmed < replicas)
      throw new Error(`only ${confirmed} of ${replicas} replicas confirmed the writes`);
  }

  /** Waits until it is a replica whose link is up. */
  untilLinked(): Promise<void> {
    return this.#untilInfo('replication', { master_link_status: 'up', master_sync_in_progress: '0' });
  }

  /** The child that fed a replica exits a moment after the link is up, and no save can begin before that. */
  untilNothingIsSaved(): Promise<void> {
    return this.#untilInfo('persistence', { rdb_bgsave_in_progress: '0' });
  }

  async #untilInfo(section: string, fields: Readonly<Record<string, string>>): Promise<void> {
    await this.withClient((client) =>
      until(`${JSON.stringify(fields)} at ${this.name}`, async () => {
        const seen = await info(client, section);
        return Object.entries(fields).every(([field, value]) => seen[field] === value);
      }),
    );
  }

  #connect(signal?: AbortSignal): Promise<Redis> {
    return connectAdmin(this.address, signal && { signal }).catch((cause: unknown) => {
      const fate = signal?.aborted ? 'exited' : 'is unreachable';
      throw new Error(`${this.name} ${fate}:\n${this.#logTail()}`, { cause });
    });
  }

  #logTail(): string {
    return this.log.split('\n').slice(-20).join('\n');
  }
}

function configOf({ host, port, directory, password }: RedisServer, options: RedisServerOptions): string {
  const { mode, save, appendonly, replicaOf, settings = {}, config = [] } = options;
  return [
    ...[`bind ${host}`, `port ${port}`, `dir ${directory}`],
    ...(password === '' ? [] : [`requirepass ${password}`, `masterauth ${password}`]),
    ...(mode === 'sentinel' ? [] : [`save ${save || '""'}`]),
    ...(appendonly ? ['appendonly yes'] : []),
    ...(replicaOf ? [`replicaof ${replicaOf.host} ${replicaOf.port}`] : []),
    ...Object.entries(settings).map(([name, value]) => `${name} ${value}`),
    ...config,
    '',
  ].join('\n');
}
