import { randomBytes } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { closeAdmin, connectAdmin, type RedisAddress } from '../../../controller/demo/admin-connection.ts';
import type { BotSettings } from '../../../controller/demo/bot-settings.ts';
import { botProgram } from '../../../controller/demo/child-programs.ts';
import { endProcessesOf, killProcessesOf } from '../../../controller/demo/own-processes.ts';
import { startUnit } from '../../../controller/hosts/local/unit-control.ts';
import type { Weather } from '../../support/network/passage.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { info } from '../../support/redis/info.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import { Door } from './door.ts';
import { asOrdinaryUser, redisConf, unitFile } from './node-files.ts';

export const redisUnit = 'redis-server.service';
export const bots = ['equity-bot', 'crypto-bot'] as const;
/** Clients of a door that are not nodes. */
export const controllerName = 'controller';
/** How long (ms) an order of the chaos to a server may take: it may hang, too. */
const connectMs = 2_000;

export interface Wanted {
  readonly primary: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly paused: boolean;
}

/** How the groups of different runs differ. */
export interface GroupTerms {
  readonly size: 2 | 3;
  readonly volatile: readonly string[];
}

export const nodeNames = ['a', 'b', 'c'] as const;

type Admin = Awaited<ReturnType<typeof connectAdmin>>;

interface Ports {
  /** Where Redis itself listens. Writers and bots go there. */
  readonly redis: number;
  /** Where the controller and the other nodes reach it. */
  readonly door: number;
}

/** Real Redis servers and bots in a folder of their own, with a network between all of them that can be disturbed. */
export class ChaosStage {
  readonly folder: string;
  readonly nodes: readonly string[];
  readonly password: string;
  wanted: Wanted;
  readonly #ports = new Map<string, Ports>();
  readonly #doors = new Map<string, Door>();
  readonly #onExit: () => void;

  /** Nodes without an append-only file: what they wrote since their last snapshot dies with their process. */
  readonly volatile: readonly string[];

  private constructor(folder: string, nodes: readonly string[], volatile: readonly string[]) {
    this.volatile = volatile;
    this.folder = folder;
    this.nodes = nodes;
    this.password = randomBytes(16).toString('hex');
    this.wanted = { primary: nodes[0] ?? '', annotations: {}, paused: false };
    this.#onExit = () => killProcessesOf(folder);
    process.on('exit', this.#onExit);
  }

  /** All servers run and know nothing of each other; no controller has ever looked. */
  static async raise({ size, volatile }: GroupTerms): Promise<ChaosStage> {
    const folder = await mkdtemp(join(tmpdir(), 'understudy-chaos-'));
    const stage = new ChaosStage(folder, nodeNames.slice(0, size), volatile);
    for (const node of stage.nodes)
      stage.#ports.set(node, { redis: await freePort(), door: await freePort() });
    await mkdir(stage.records);
    await writeFile(join(folder, 'password'), `${stage.password}\n`, { mode: 0o600 });
    await stage.ask({});
    for (const node of stage.nodes) await stage.#writeNode(node);
    for (const node of stage.nodes) {
      await stage.startRedis(node);
      closeAdmin(await connectAdmin(stage.address(node)));
      const { redis: target, door: own } = stage.#portsOf(node);
      stage.#doors.set(
        node,
        Door.open({ target, own }, (address) => stage.#whoIs(address), controllerName),
      );
    }
    return stage;
  }

  get groupFile(): string {
    return join(this.folder, 'group.yaml');
  }

  get statusFile(): string {
    return join(this.folder, 'group.status.json');
  }

  get records(): string {
    return join(this.folder, 'records');
  }

  get ackFile(): string {
    return join(this.folder, 'acknowledged.log');
  }

  isVolatile(node: string): boolean {
    return this.volatile.includes(node);
  }

  units(node: string): string {
    return join(this.folder, node, 'units');
  }

  data(node: string): string {
    return join(this.folder, node, 'redis');
  }

  configFile(node: string): string {
    return join(this.folder, node, 'config', 'redis.conf');
  }

  /** As long as this file is there, the node's bots do not end when they are told to. */
  deafFile(node: string): string {
    return join(this.folder, node, 'deaf');
  }

  /** Where the controller and the other nodes reach it. */
  doorPort(node: string): number {
    return this.#portsOf(node).door;
  }

  /** Of the server itself, past its door. */
  address(node: string): Required<RedisAddress> {
    return { host: '127.0.0.1', port: this.#portsOf(node).redis, password: this.password };
  }

  weather(node: string, source: string, weather: Partial<Weather>): void {
    this.#doors.get(node)?.weather(source, weather);
  }

  /** Data in transit between the source and the node is lost. */
  drop(node: string, source: string): void {
    this.#doors.get(node)?.drop(source);
  }

  /** The network holds back data on the present connections from the source to the node. New connections work. */
  hold(node: string, source: string): void {
    this.#doors.get(node)?.hold(source);
  }

  release(node: string, source: string): void {
    this.#doors.get(node)?.release(source);
  }

  /** On a connection of its own; rejects when the server does not let it in. */
  async admin<T>(node: string, work: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = await connectAdmin(this.address(node), { timeoutMs: connectMs });
    try {
      return await work(admin);
    } finally {
      closeAdmin(admin);
    }
  }

  async info(node: string): Promise<Record<string, string>> {
    return this.admin(node, async (admin) => info(admin, 'everything'));
  }

  startRedis(node: string): Promise<void> {
    return startUnit(this.units(node), redisUnit);
  }

  /** As an editor writes: a new file, renamed over the old one. */
  async ask(change: Partial<Wanted>): Promise<void> {
    this.wanted = { ...this.wanted, ...change };
    // Synchronous, since two faults may edit at the same moment.
    writeFileSync(`${this.groupFile}.new`, `${JSON.stringify(this.#document(), null, 2)}\n`);
    renameSync(`${this.groupFile}.new`, this.groupFile);
  }

  /** Ends all that runs in the folder, and removes it unless it is to be looked at. */
  async strike(keep: boolean): Promise<void> {
    for (const door of this.#doors.values()) door.close();
    await endProcessesOf(this.folder, 0);
    if (!keep) await rm(this.folder, { recursive: true, force: true, maxRetries: 3 });
    process.off('exit', this.#onExit);
  }

  #portsOf(node: string): Ports {
    const ports = this.#ports.get(node);
    if (ports === undefined) throw new Error(`there is no node ${node}`);
    return ports;
  }

  #whoIs(address: string): string {
    return this.nodes.find((node) => this.#sourceOf(node) === address) ?? controllerName;
  }

  /** What a node connects to others from. */
  #sourceOf(node: string): string {
    return `127.0.0.${11 + this.nodes.indexOf(node)}`;
  }

  #document(): unknown {
    const { primary, annotations, paused } = this.wanted;
    return {
      apiVersion: 'understudy.dev/v1alpha1',
      kind: 'FailoverGroup',
      metadata: { name: 'chaos', annotations },
      spec: {
        primary,
        paused,
        nodes: this.nodes.map((name) => ({
          name,
          redis: { host: '127.0.0.1', port: this.#portsOf(name).door },
          local: { directory: this.units(name) },
        })),
        redis: {
          auth: { passwordFrom: { file: join(this.folder, 'password') } },
          unit: redisUnit,
          // Redis waits 5 s before a full sync otherwise, for more replicas to come.
          config: { 'repl-diskless-sync-delay': '0' },
        },
        units: bots.map((bot) => ({ name: `${bot}.service` })),
        // A run of minutes has no time for the waits of an ordinary one.
        failover: { cooldownSeconds: 0, unreachableAfterSeconds: 2, stoppedGraceSeconds: 1 },
        switchover: { catchUpTimeoutSeconds: 3, trialSeconds: 1 },
      },
    };
  }

  async #writeNode(node: string): Promise<void> {
    await mkdir(this.units(node), { recursive: true });
    await mkdir(this.data(node));
    await mkdir(dirname(this.configFile(node)));
    const conf = redisConf({
      ...this.#portsOf(node),
      source: this.#sourceOf(node),
      folder: join(this.folder, node),
      data: this.data(node),
      password: this.password,
      isVolatile: this.isVolatile(node),
    });
    await writeFile(this.configFile(node), conf, { mode: 0o600 });
    await writeFile(
      join(this.units(node), redisUnit),
      unitFile([...asOrdinaryUser(), redisBinary(), this.configFile(node)], 'no'),
    );
    for (const bot of bots) {
      const settings: BotSettings = {
        bot,
        node,
        endpoints: this.nodes.map((name) => ({ host: '127.0.0.1', port: this.#portsOf(name).redis })),
        passwordFile: join(this.folder, 'password'),
        records: this.records,
        deafFile: this.deafFile(node),
      };
      const settingsFile = join(this.folder, node, `${bot}.json`);
      await writeFile(settingsFile, JSON.stringify(settings));
      const program = botProgram;
      await writeFile(
        join(this.units(node), `${bot}.service`),
        unitFile([process.execPath, program, settingsFile], 'always'),
      );
    }
  }
}
