import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { connect, type NetConnectOpts } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { Controller } from '../../../controller/loop/pass/controller.ts';
import { attempt } from '../../../controller/ports/error-code.ts';
import { resourcesOf } from '../../bench/lab/controller-resources.ts';
import {
  ControllerProcess,
  type LaunchOptions,
  shippedCommand,
} from '../../support/controller/controller-process.ts';
import { until } from '../../support/redis/until.ts';
import { type Counts, censusOf, lastIdIn } from './heap-census.ts';

export const patience = { timeoutMs: 180_000, everyMs: 50 };

/** Where this process reaches the controller's ports. */
export interface Ports {
  readonly http: NetConnectOpts;
  readonly sentinel: NetConnectOpts;
}

/** `understudy run` with a short probe interval, whose heap and descriptors can be counted. */
export class MeasuredController {
  readonly process: ControllerProcess;
  readonly #ports: Ports;
  readonly #snapshots = mkdtempSync(join(tmpdir(), 'understudy-heap-'));

  constructor(args: readonly string[], ports: Ports, options: Pick<LaunchOptions, 'wrap'> = {}) {
    this.#ports = ports;
    const env = { NODE_OPTIONS: `--heapsnapshot-signal=SIGUSR2 --diagnostic-dir=${this.#snapshots}` };
    const command = [shippedCommand];
    this.process = new ControllerProcess(['run', '--probe-ms', '10', ...args], { ...options, command, env });
  }

  async stop(): Promise<void> {
    await this.process.kill();
    rmSync(this.#snapshots, { recursive: true });
  }

  /** Polls, also while the controller does not answer. A timeout shows its log. */
  until<T>(what: string, probe: () => Promise<T | false | undefined>): Promise<T> {
    const tolerant = async (): Promise<T | false | undefined> => {
      assert.ok(this.process.isRunning, 'the controller has exited');
      return probe().catch(() => undefined);
    };
    return until(what, tolerant, patience).catch((cause: unknown) => {
      throw new Error(`while waiting until ${what}:\n${this.process.logTail()}`, { cause });
    });
  }

  async metric(series: RegExp): Promise<number> {
    const lines = (await text(await this.#request('/metrics'))).split('\n');
    return Number(
      lines
        .find((line) => series.test(line))
        ?.split(' ')
        .at(-1),
    );
  }

  async untilCondition(type: string, isTrue = true): Promise<void> {
    const series = new RegExp(`^understudy_group_condition.*"${type}"`);
    await this.until(`${type} is ${isTrue}`, async () => (await this.metric(series)) === Number(isTrue));
  }

  async passes(count: number): Promise<void> {
    const total = (): Promise<number> => this.metric(/^understudy_passes_total/);
    const first = await this.until('the metrics are served', total);
    await this.until(`${count} passes are over`, async () => {
      if ((await total()) >= first + count) return true;
      await delay(count);
      return false;
    });
  }

  /** What monitoring, a browser, a proxy and a Redis client ask. Two of them leave in the middle. */
  async serveClients(group: string, node: string): Promise<void> {
    for (const path of ['/metrics', '/healthz', '/', `/${group}/${node}/primary`, `/${Math.random()}`])
      await text(await this.#request(path));
    const feed = await this.#request(`/events?group=${group}`);
    await once(feed, 'data');
    feed.destroy();
    const queries = [`SENTINEL get-master-addr-by-name ${group}`, `SENTINEL replicas ${group}`];
    assert.match(await this.#askSentinel([...queries, `SENTINEL master ${Math.random()}`]), /slave/);
    const subscriber = connect(this.#ports.sentinel);
    subscriber.write('SUBSCRIBE +switch-master\r\n');
    await once(subscriber, 'data');
    subscriber.destroy();
  }

  /** Heap objects by constructor, after a collection. A pass that is under way adds up to a hundred of a kind. */
  async census(): Promise<Counts> {
    return censusOf(await this.#snapshot());
  }

  /**
   * Only the objects that outlive a few passes. It takes two snapshots, and can show a leak of one object in a round.
   * On a busy machine, a snapshot can stall an elected controller until its term ends. The next term's objects are
   * then too young to count, so such a census is taken again.
   */
  async lastingCensus(): Promise<Counts> {
    const withinOneTerm = async (): Promise<Counts | false> => {
      const lastId = lastIdIn(await this.#snapshot());
      await this.passes(10);
      const counts = censusOf(await this.#snapshot(), lastId);
      return counts.has(Controller.name) && counts;
    };
    return until('a term outlasts two snapshots', withinOneTerm, patience);
  }

  /** The least of several samples, since only what is always there has leaked. */
  async resources(): Promise<Counts> {
    const samples = [];
    while (samples.length < 10) {
      samples.push(
        await this.until('/proc is read', async () => attempt(() => resourcesOf(this.process.pid))),
      );
      await delay(30);
    }
    return new Map([
      ['descriptors', Math.min(...samples.map(({ fileDescriptors }) => fileDescriptors))],
      ['child processes', Math.min(...samples.map(({ children }) => children))],
    ]);
  }

  async #snapshot(): Promise<string> {
    this.process.signal('SIGUSR2');
    const name = await this.until('a snapshot is begun', async () => readdirSync(this.#snapshots)[0]);
    // It answers only once the snapshot is whole.
    await this.until('the snapshot is written', async () => text(await this.#request('/healthz')));
    const file = join(this.#snapshots, name);
    const snapshot = readFileSync(file, 'utf8');
    rmSync(file);
    return snapshot;
  }

  async #request(path: string): Promise<IncomingMessage> {
    const createConnection = () => connect(this.#ports.http);
    const [response] = await once(
      get({ path, headers: { host: '127.0.0.1' }, createConnection }),
      'response',
    );
    return response;
  }

  #askSentinel(commands: readonly string[]): Promise<string> {
    const socket = connect(this.#ports.sentinel);
    socket.write([...commands, 'QUIT', ''].join('\r\n'));
    return text(socket);
  }
}
