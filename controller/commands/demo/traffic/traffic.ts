import { type ChildProcess, fork } from 'node:child_process';
import { entryPoint } from '../../../ports/shipped-files.ts';
import { reapOnExit } from '../reap-on-exit.ts';
import type { AckedKeys } from './acked-keys.ts';
import { type ClientSettings, DEFAULT_BACKOFF_MS } from './endpoint-client.ts';
import type { Gap, Window } from './gap.ts';

export interface TrafficSettings {
  /** Concurrent writers, each with a connection of its own. */
  writers: number;
  client: ClientSettings;
  /** How long a writer rests after each acknowledgement, in ms; 0: not at all. */
  restMs: number;
}

/** From the parent to the writer process. The password travels here, never on a command line. */
export type TrafficRequest = { kind: 'start'; settings: TrafficSettings } | (Query & { id: number });

/** From the writer process to its parent. `id` is that of the request. */
export interface TrafficReply {
  id: number;
  report?: TrafficReport;
}

/** What the writers saw within a window of monotonic time. */
export interface TrafficReport {
  window: Window;
  ackedWrites: number;
  /** Writes without a reply, over the whole run. They count as neither acknowledged nor lost. */
  unknownWrites: number;
  /** The longest time in which no writer at all got an acknowledgement. */
  gap: Gap;
  /** The longest gap between acknowledgements of any single writer. */
  slowestWriterGapMs: number;
  /** Errors by kind, over the whole run. */
  errors: Record<string, number>;
  acked: AckedKeys[];
}

/** By default, 4 writers that never rest. */
export interface TrafficOptions
  extends Pick<ClientSettings, 'endpoints' | 'sentinels' | 'password'>,
    Partial<Omit<TrafficSettings, 'client'>> {
  /** A command prefix for the writer process, such as `nsenter --net=…` to run it in another network namespace. */
  behind?: readonly string[];
  /** Overrides how the clients reconnect. A benchmark must use the same values for every tool. */
  client?: Partial<Omit<ClientSettings, 'endpoints' | 'sentinels' | 'password'>>;
}

type Query =
  { kind: 'whenAcked'; total: number } | { kind: 'report'; window: Partial<Window> } | { kind: 'stop' };

/** A large nursery: fewer and shorter collections, which would be measured as gaps of up to 10 ms. */
const YOUNG_GENERATION = '--max-semi-space-size=64';

/**
 * Generates write load from a child process, and reports its downtime and acknowledged writes. Both processes
 * use `monotonicMs`, so the caller can take times itself, and later ask for a report on that window.
 */
export class Traffic {
  readonly #child: ChildProcess;
  readonly #pendingReplies = new Map<number, PromiseWithResolvers<TrafficReply>>();
  #lastId = 0;
  #stopped = false;

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.on('message', (reply: TrafficReply) => {
      this.#pendingReplies.get(reply.id)?.resolve(reply);
      this.#pendingReplies.delete(reply.id);
    });
    child.once('exit', (code, signal) => {
      const error = new Error(`the writer process ended early (${code ?? signal})`);
      for (const { reject } of this.#pendingReplies.values()) reject(error);
      this.#pendingReplies.clear();
    });
  }

  /** Resolves when the first write has been acknowledged. */
  static async start(options: TrafficOptions): Promise<Traffic> {
    const node = [process.execPath, ...process.execArgv, YOUNG_GENERATION];
    const [execPath = process.execPath, ...execArgv] = [...(options.behind ?? []), ...node];
    const child = fork(entryPoint('writer-process'), { execPath, execArgv });
    reapOnExit(child);
    const traffic = new Traffic(child);
    const client: ClientSettings = {
      endpoints: options.endpoints.map(({ host, port }) => ({ host, port })),
      ...(options.sentinels && { sentinels: options.sentinels }),
      ...(options.password && { password: options.password }),
      backoffMs: DEFAULT_BACKOFF_MS,
      connectTimeoutMs: 1_000,
      commandTimeoutMs: 3_000,
      ...options.client,
    };
    const settings = {
      writers: options.writers ?? 4,
      client,
      restMs: options.restMs ?? 0,
    };
    child.send({ kind: 'start', settings } satisfies TrafficRequest);
    await traffic.acked(1);
    return traffic;
  }

  /** Resolves when `total` writes have been acknowledged since the start. */
  async acked(total: number): Promise<void> {
    await this.#ask({ kind: 'whenAcked', total });
  }

  /** What the writers saw from `from` (absent: the first acknowledgement) to `to` (absent: now). */
  async report(window: Partial<Window> = {}): Promise<TrafficReport> {
    const { report } = await this.#ask({ kind: 'report', window });
    if (report === undefined) throw new Error('asked for a report, got none');
    return report;
  }

  /** Ends the writing; report() still answers until close(). */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    await this.#ask({ kind: 'stop' });
  }

  async close(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const exited = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGKILL');
    await exited;
  }

  #ask(query: Query): Promise<TrafficReply> {
    this.#lastId += 1;
    const id = this.#lastId;
    const reply = Promise.withResolvers<TrafficReply>();
    this.#pendingReplies.set(id, reply);
    this.#child.send({ ...query, id } satisfies TrafficRequest, (error) => {
      if (error !== null) reply.reject(error);
    });
    return reply.promise;
  }
}
