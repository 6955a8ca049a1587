import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, renameSync, writeFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import { endProcessesOf, killProcessesOf } from '../../../controller/commands/demo/own-processes.ts';
import type { Condition, Status } from '../../../crd/status.ts';
import {
  ControllerProcess,
  type Ended,
  type LaunchOptions,
  runCommand,
} from '../controller/controller-process.ts';
import { groupManifest } from './group-manifest.ts';
import { RedisServer, type RedisServerOptions } from './redis-server.ts';
import { stopUnit } from './stop-unit.ts';
import { type UntilOptions, until } from './until.ts';

export interface RedisStageOptions {
  /** Of the group; absent: `stage`. */
  readonly name?: string;
  /** The first is the primary, and the others replicate from it; absent: a and b. */
  readonly nodes?: readonly string[];
  /** For every server, or by node. They share one password: random, unless one is given ('' for none). */
  readonly server?: RedisServerOptions | ((node: string) => RedisServerOptions);
  /** Gives each node a local host, so that it can run units and preserve snapshots. */
  readonly hosts?: boolean;
  /** Runs each server as a unit of its host, so that the controller can stop and start it. */
  readonly redisUnit?: { readonly name: string; readonly settings: readonly string[] };
  /** The controller's `--probe-ms`; absent: its default. */
  readonly probeMs?: number;
  /** How controllers are launched. */
  readonly launch?: LaunchOptions;
}

export const isReady = ({ conditions }: Status): boolean =>
  conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;

/** Real Redis servers, their local hosts, a group file and controller processes, in one temporary folder. */
export class RedisStage {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'understudy-stage-'));
  readonly file: string = join(this.folder, 'group.yaml');
  readonly passwordFile: string = join(this.folder, 'password');
  readonly nodes: RedisServer[] = [];
  /** Oldest first. They are killed with the stage. */
  readonly controllers: ControllerProcess[] = [];
  /** The log of every controller that startController() has started. */
  log = '';
  readonly #options: RedisStageOptions;
  readonly #units: [directory: string, unit: string][] = [];
  readonly #killAll = (): void => killProcessesOf(this.folder);

  constructor(options: RedisStageOptions = {}) {
    this.#options = options;
    if (options.redisUnit !== undefined) process.on('exit', this.#killAll);
  }

  /** Starts the servers. With `inSync`, also waits for the first sync. */
  async startServers({ inSync = false } = {}): Promise<void> {
    const [first = 'a', ...others] = this.#options.nodes ?? ['a', 'b'];
    const primary = await this.#startServer(first, { password: randomBytes(16).toString('hex') });
    if (primary.password !== '') this.writeFile('password', `${primary.password}\n`);
    // Only the first sync skips Redis's wait for more replicas: later ones behave as configured.
    const delay = 'repl-diskless-sync-delay';
    const [, configured = ''] = inSync ? ((await primary.call('CONFIG', 'GET', delay)) as string[]) : [];
    if (inSync) await primary.call('CONFIG', 'SET', delay, 0);
    for (const name of others)
      await this.#startServer(name, { password: primary.password, replicaOf: primary.endpoint });
    if (!inSync) return;
    for (const name of others) await this.node(name).untilLinked();
    await primary.untilNothingIsSaved();
    await primary.call('CONFIG', 'SET', delay, configured);
  }

  node(name: string): RedisServer {
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`the group has no node ${name}`);
    return node;
  }

  get a(): RedisServer {
    return this.node('a');
  }

  get b(): RedisServer {
    return this.node('b');
  }

  /** The folder that stands for the node's host. */
  hostDirectory(node: string): string {
    return join(this.folder, node);
  }

  /** Writes a unit file on every host. The unit is stopped with the stage. */
  addUnit(unit: string, command: (node: string) => string, settings: readonly string[] = []): void {
    for (const { name } of this.nodes) this.#writeUnit(name, unit, command(name), settings);
  }

  /** Replaces a private file in the folder by rename, as an editor does. */
  writeFile(name: string, text: string): void {
    const file = join(this.folder, name);
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }

  /** `spec.nodes`. A caller may add to an entry, or point it at a proxy. */
  get nodeSpecs(): { name: string; redis: { host: string; port: number }; local?: { directory: string } }[] {
    const { hosts, redisUnit } = this.#options;
    return this.nodes.map(({ name, endpoint }) => ({
      name,
      redis: endpoint,
      ...((hosts || redisUnit) && { local: { directory: this.hostDirectory(name) } }),
    }));
  }

  /** Writes the group file. `spec` replaces whole fields of a spec with the primary, the nodes and the password. */
  writeGroup(spec: object = {}, metadata: object = {}): void {
    const [primary] = this.nodes;
    const auth = primary?.password && { redis: { auth: { passwordFrom: { file: this.passwordFile } } } };
    const whole = { primary: primary?.name, nodes: this.nodeSpecs, ...auth, ...spec };
    this.writeFile('group.yaml', stringify(groupManifest(this.#options.name ?? 'stage', whole, metadata)));
  }

  startController(...flags: readonly string[]): ControllerProcess {
    const { probeMs, launch } = this.#options;
    const probe = probeMs === undefined ? [] : ['--probe-ms', String(probeMs)];
    const controller = new ControllerProcess(['run', '--file', this.file, ...probe, ...flags], launch);
    controller.child.stderr?.on('data', (text: string) => {
      this.log += text;
    });
    this.controllers.push(controller);
    return controller;
  }

  /** Signals the newest controller and waits for its exit. */
  async killController(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.controllers.at(-1)?.signal(signal);
    await this.controllers.at(-1)?.ended;
  }

  /** Runs `understudy` on this group until it exits. */
  command(...args: readonly string[]): Promise<Ended> {
    return runCommand(['--file', this.file, ...args]);
  }

  async status(): Promise<Status> {
    const text = await readFile(join(this.folder, 'group.status.json'), 'utf8').catch(() => '{"status":{}}');
    return (JSON.parse(text) as { status: Status }).status;
  }

  /** Polls until `probe` returns a value. A timeout shows the status and the controllers' logs. */
  async until<T>(
    what: string,
    probe: (status: Status) => T | Promise<T>,
    options: UntilOptions = { everyMs: 50 },
  ): Promise<NonNullable<T>> {
    try {
      return await until(what, async () => (await probe(await this.status())) ?? undefined, options);
    } catch (cause) {
      const seen = JSON.stringify(await this.status());
      throw new Error([`while waiting for ${what}:`, seen, this.logs()].join('\n'), { cause });
    }
  }

  /** Returns the first status that passes. */
  async untilStatus(
    what: string,
    passes: (status: Status) => boolean | undefined,
    options: UntilOptions = {},
  ): Promise<Status> {
    return this.until(what, (status) => (passes(status) === true ? status : undefined), options);
  }

  untilCondition(type: string, reason: string): Promise<Condition> {
    return this.until(`${type} to be ${reason}`, ({ conditions }) =>
      conditions?.find((condition) => condition.type === type && condition.reason === reason),
    );
  }

  /** Waits until the running process of `node` is the recorded primary and no change is open. */
  async untilPrimary(node: RedisServer): Promise<void> {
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
    await this.until('the group to be ready', async (status) => {
      if (!isReady(status)) return false;
      for (const { name, inSync } of status.nodes?.filter((node) => node.name !== status.currentPrimary) ??
        [])
        if (!inSync || (await this.node(name).info('master_link_status')) !== 'up') return false;
      return true;
    });
  }

  /** The end of each controller's log. */
  logs(): string {
    return this.controllers.map((controller) => controller.logTail(100)).join('\n\n');
  }

  /** Ends all that the stage has started, and removes its folder. */
  async stop(): Promise<void> {
    await Promise.all(this.controllers.map((controller) => controller.kill()));
    // Units outlive their controller. A server that is a unit may be frozen, so it is not asked to stop.
    if (this.#options.redisUnit !== undefined) await endProcessesOf(this.folder, 0);
    else await Promise.all(this.#units.map(([directory, unit]) => stopUnit(directory, unit)));
    await Promise.all(this.nodes.map((node) => node.stop()));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
    process.off('exit', this.#killAll);
  }

  async #startServer(name: string, role: RedisServerOptions): Promise<RedisServer> {
    const { server, hosts, redisUnit } = this.#options;
    const own = typeof server === 'function' ? server(name) : server;
    const options = { name, directory: join(this.folder, `redis-${name}`), ...role, ...own };
    if (hosts || redisUnit) mkdirSync(this.hostDirectory(name), { recursive: true });
    // Without a title of its own, the process list shows the config file, by which stop() finds the server.
    const node = await (redisUnit === undefined
      ? RedisServer.start(options)
      : RedisServer.prepare({ ...options, settings: { 'set-proc-title': 'no', ...options.settings } }));
    this.nodes.push(node);
    if (redisUnit !== undefined) {
      this.#writeUnit(name, redisUnit.name, `${node.binary} ${node.configFile}`, redisUnit.settings);
      await startUnit(this.hostDirectory(name), redisUnit.name);
    }
    return node;
  }

  #writeUnit(node: string, unit: string, command: string, settings: readonly string[]): void {
    const directory = this.hostDirectory(node);
    writeFileSync(join(directory, unit), ['[Service]', `ExecStart=${command}`, ...settings, ''].join('\n'));
    this.#units.push([directory, unit]);
  }
}
