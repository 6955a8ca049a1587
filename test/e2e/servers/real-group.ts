import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { stringify } from 'yaml';
import { reapOnExit } from '../../../controller/demo/reap-on-exit.ts';
import type { Condition, Status } from '../../../crd/status.ts';
import { type Ended, runCommandLine } from '../../controller/cli/group-stage.ts';
import { until } from '../../support/redis/until.ts';
import { RealNode } from './real-node.ts';

const main = join(import.meta.dirname, '../../../controller/main.ts');

export interface GroupOptions {
  /** Extra lines of redis.conf by node. `a` is the primary and `b` its replica; `c` exists only if it is named here. */
  readonly config?: Partial<Record<'all' | 'a' | 'b' | 'c', readonly string[]>>;
  /** Extra fields of the spec. */
  readonly spec?: Readonly<Record<string, unknown>>;
  /** Gives each node a local host, so that snapshots can be preserved. */
  readonly hosts?: boolean;
}

/** Real servers without a password and a real controller process. Everything stops with the test. */
export class RealGroup {
  readonly folder: string;
  readonly nodes: RealNode[] = [];
  /** The log of every controller so far. */
  log = '';
  #controller: ChildProcess | undefined;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** Starts the servers and the controller, and waits until the group is ready. */
  static async start(t: TestContext, options: GroupOptions = {}): Promise<RealGroup> {
    const group = await RealGroup.withoutController(t, options);
    group.startController();
    await group.untilReady();
    return group;
  }

  static async withoutController(
    t: { after(stop: () => Promise<void>): void },
    options: GroupOptions = {},
  ): Promise<RealGroup> {
    const group = new RealGroup(await mkdtemp(join(tmpdir(), 'understudy-servers-')));
    t.after(() => group.#stop());
    const { all = [], ...own } = { a: [], b: [], ...options.config };
    for (const [name, lines] of Object.entries(own)) {
      const role = name === 'a' ? [] : [`replicaof 127.0.0.1 ${group.a.port}`];
      const node = await RealNode.prepare(name, join(group.folder, name), [...role, ...all, ...lines]);
      group.nodes.push(node);
      await node.start();
    }
    await group.#writeSpec(options);
    return group;
  }

  get a(): RealNode {
    return this.#node('a');
  }

  get b(): RealNode {
    return this.#node('b');
  }

  get c(): RealNode {
    return this.#node('c');
  }

  get file(): string {
    return join(this.folder, 'group.yaml');
  }

  startController(...flags: readonly string[]): void {
    const run = [main, 'run', '--file', this.file, '--probe-ms', '200', ...flags];
    const child = spawn(process.execPath, run, { stdio: ['ignore', 'ignore', 'pipe'] });
    reapOnExit(child);
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.log += text;
    });
    this.#controller = child;
  }

  async killController(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#controller;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  }

  /** Runs `understudy` on this group until it exits. */
  command(...args: readonly string[]): Promise<Ended> {
    return runCommandLine(['--file', this.file, ...args]);
  }

  async status(): Promise<Status> {
    const text = await readFile(join(this.folder, 'group.status.json'), 'utf8').catch(() => '{"status":{}}');
    return (JSON.parse(text) as { status: Status }).status;
  }

  /** Polls until `probe` returns a value. A timeout shows the conditions and the controller's log. */
  async until<T>(what: string, probe: (status: Status) => T | Promise<T>): Promise<NonNullable<T>> {
    try {
      return await until(what, async () => (await probe(await this.status())) ?? undefined, { everyMs: 50 });
    } catch (cause) {
      const { conditions = [] } = await this.status();
      const lines = conditions.map(({ type, reason, message }) => `${type} ${reason}: ${message}`);
      throw new Error([`while waiting for ${what}:`, ...lines, this.log].join('\n'), { cause });
    }
  }

  untilCondition(type: string, reason: string): Promise<Condition> {
    return this.until(`${type} to be ${reason}`, ({ conditions }) =>
      conditions?.find((condition) => condition.type === type && condition.reason === reason),
    );
  }

  /** Waits until the running process of `node` is the recorded primary and no change is open. */
  async untilPrimary(node: RealNode): Promise<void> {
    await this.until(
      `${node.name} to be the primary`,
      async ({ currentPrimary, transition, primaryReplicationId }) =>
        currentPrimary === node.name &&
        transition === undefined &&
        primaryReplicationId === (await node.info('master_replid')),
    );
  }

  /** Waits until the group is Ready and every replica is connected and in sync. */
  async untilReady(): Promise<void> {
    await this.until('the group to be ready', async ({ conditions, nodes = [], currentPrimary }) => {
      if (!conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')) return false;
      for (const { name, inSync } of nodes.filter((node) => node.name !== currentPrimary))
        if (!inSync || (await this.#node(name).info('master_link_status')) !== 'up') return false;
      return true;
    });
  }

  #node(name: string): RealNode {
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`the group has no node ${name}`);
    return node;
  }

  async #writeSpec({ spec, hosts }: GroupOptions): Promise<void> {
    const nodes: object[] = [];
    for (const { name, port } of this.nodes) {
      const directory = join(this.folder, 'hosts', name);
      await mkdir(directory, { recursive: true });
      nodes.push({ name, redis: { host: '127.0.0.1', port }, ...(hosts && { local: { directory } }) });
    }
    const head = { apiVersion: 'understudy.dev/v1alpha1', kind: 'FailoverGroup', metadata: { name: 'real' } };
    await writeFile(this.file, stringify({ ...head, spec: { primary: 'a', nodes, ...spec } }));
  }

  async #stop(): Promise<void> {
    await this.killController();
    await Promise.all(this.nodes.map((node) => node.kill()));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
