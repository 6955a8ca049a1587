import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { closeAdmin, connectAdmin } from '../../../controller/demo/admin-connection.ts';
import { reapOnExit } from '../../../controller/demo/reap-on-exit.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { info } from '../../support/redis/info.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';

/** One server of a RealGroup. Each call opens its own connection, since the controller disconnects clients. */
export class RealNode {
  readonly name: string;
  readonly port: number;
  readonly directory: string;
  /** The output of every process so far. */
  log = '';
  #child: ChildProcess | undefined;

  private constructor(name: string, port: number, directory: string) {
    this.name = name;
    this.port = port;
    this.directory = directory;
  }

  static async prepare(name: string, directory: string, config: readonly string[]): Promise<RealNode> {
    const node = new RealNode(name, await freePort(), directory);
    const place = ['bind 127.0.0.1', `port ${node.port}`, `dir ${directory}`];
    await mkdir(directory);
    await writeFile(
      node.configFile,
      [...place, 'save ""', 'repl-diskless-sync-delay 0', ...config, ''].join('\n'),
    );
    return node;
  }

  get configFile(): string {
    return join(this.directory, 'redis.conf');
  }

  /** The file that new writes are appended to. Since Redis 7.0 it is in a subfolder. */
  async appendOnlyFile(): Promise<string> {
    const names = await readdir(this.directory, { recursive: true });
    return join(this.directory, names.find((name) => name.endsWith('.aof')) ?? '');
  }

  /** Starts the process and returns at once. */
  spawn(args: readonly string[] = [], binary: string = redisBinary()): void {
    const child = spawn(binary, [this.configFile, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
    reapOnExit(child);
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.log += text;
      });
    this.#child = child;
  }

  /** Starts the process and waits until it has loaded its data. */
  async start(args?: readonly string[], binary?: string): Promise<void> {
    this.spawn(args, binary);
    await this.call('PING');
  }

  /** Sends the signal and waits for the exit, except for SIGSTOP and SIGCONT. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') await once(child, 'exit');
  }

  async withClient<T>(use: (client: Redis) => Promise<T>): Promise<T> {
    const client = await connectAdmin({ host: '127.0.0.1', port: this.port }).catch((cause: unknown) => {
      throw new Error(`${this.name} is unreachable:\n${this.log}`, { cause });
    });
    return use(client).finally(() => closeAdmin(client));
  }

  call(command: string, ...args: readonly (string | number)[]): Promise<unknown> {
    return this.withClient((client) => client.call(command, ...args));
  }

  /** One field of INFO. */
  async info(field: string): Promise<string | undefined> {
    const read = () => this.withClient((client) => info(client, 'default'));
    // A demotion may close the first connection.
    return (await read().catch(read))[field];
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
}
