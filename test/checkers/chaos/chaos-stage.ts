import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  closeAdmin,
  connectAdmin,
  type RedisAddress,
} from '../../../controller/commands/demo/admin-connection.ts';
import type { BotRun } from '../../../controller/commands/demo/bot-record.ts';
import type { Weather } from '../../support/network/passage.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { info } from '../../support/redis/info.ts';

export const redisUnit = 'redis-server.service';
export const bots = ['equity-bot', 'crypto-bot'] as const;
/** The one source of connections that is not a node. */
export const controllerName = 'controller';
/** Timeout (ms) of a command that the chaos run sends to a server, since the server may hang. */
const connectMs = 2_000;

export interface Wanted {
  readonly primary: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly paused: boolean;
  /** Replaces whole fields of the spec. */
  readonly spec?: object;
}

/** How the groups of different runs differ. */
export interface GroupOptions {
  readonly size: 2 | 3;
  readonly volatile: readonly string[];
}

/** With `path`, clients connect to that Unix socket instead of the host and port. */
export type ServerAddress = Required<RedisAddress> & { readonly path?: string };

/** The parts of the group's spec that depend on where the nodes run. */
export interface PlaceSpec {
  readonly nodes: readonly object[];
  readonly ssh?: object;
  readonly failover?: object;
}

export const nodeNames = ({ size }: GroupOptions): string[] => ['a', 'b', 'c'].slice(0, size);

export function persistenceConf(isVolatile: boolean): string {
  return `save ${isVolatile ? '3600 1' : '""'}
appendonly ${isVolatile ? 'no' : 'yes'}
enable-debug-command local
# A server that loads slowly says so all the same.
loading-process-events-interval-bytes 1024
# No fault clears the page cache, not even a power loss in the lab.
appendfsync no
`;
}

export const unitSettings = (restart: 'no' | 'always'): string[] => [
  `Restart=${restart}`,
  'RestartSec=0.2',
  'TimeoutStopSec=2',
];

type Admin = Awaited<ReturnType<typeof connectAdmin>>;

/** A group of real Redis servers and bots on a network that can be disturbed. Subclasses say where the nodes run. */
export abstract class ChaosStage {
  readonly folder: string;
  readonly nodes: readonly string[];
  /** Nodes without an append-only file: what they wrote since their last snapshot dies with their process. */
  readonly volatile: readonly string[];
  wanted: Wanted = { primary: 'a', annotations: {}, paused: false };

  constructor(folder: string, options: GroupOptions) {
    this.folder = folder;
    this.nodes = nodeNames(options);
    this.volatile = options.volatile;
  }

  /** Starts all servers. They know nothing of each other, and no controller has probed them. */
  abstract raise(): Promise<void>;
  /** Stops everything that runs. The folder stays. */
  abstract strike(): Promise<void>;

  /** Reaches the server directly, whatever is partitioned. Writers connect there. */
  abstract address(node: string): ServerAddress;
  /** The port at which the controller and the other nodes reach it. */
  abstract publicPort(node: string): number;
  /** Disturbs the connections from the source to the node. */
  abstract weather(node: string, source: string, weather: Partial<Weather>): Promise<void>;

  abstract startRedis(node: string): Promise<void>;
  abstract stopRedis(node: string): Promise<void>;
  /** The main process of a unit, while it lives. */
  abstract pidOf(node: string, unit: string): number | undefined;
  abstract botRuns(): BotRun[];
  abstract livingBots(): BotRun[];

  abstract data(node: string): string;
  abstract configFile(node: string): string;
  /** While this file exists, the node's bots ignore requests to stop. */
  abstract deafFile(node: string): string;
  /** The folder of the node's preserved snapshots, as status names it. */
  abstract preserved(node: string): string;
  protected abstract placeSpec(): PlaceSpec;
  protected abstract get passwordFile(): string;

  /** Where this process can read a file that the node has at this path. */
  fileOf(_node: string, path: string): string {
    return path;
  }

  /** The argv that runs a command at the controller's place in the network. */
  enter(argv: readonly string[]): readonly string[] {
    return argv;
  }

  /** The arguments that start a controller for the group. */
  runArguments(file: string): readonly string[] {
    return ['run', '--file', file];
  }

  get groupFile(): string {
    return join(this.folder, 'group.yaml');
  }

  get statusFile(): string {
    return join(this.folder, 'group.status.json');
  }

  get ackFile(): string {
    return join(this.folder, 'acknowledged.log');
  }

  isVolatile(node: string): boolean {
    return this.volatile.includes(node);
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

  /** As an editor writes: a new file, renamed over the old one. */
  async ask(change: Partial<Wanted>): Promise<void> {
    this.wanted = { ...this.wanted, ...change };
    // Synchronous, since two faults may edit at the same moment.
    writeFileSync(`${this.groupFile}.new`, `${JSON.stringify(this.#document(), null, 2)}\n`);
    renameSync(`${this.groupFile}.new`, this.groupFile);
  }

  #document(): unknown {
    const { primary, annotations, paused } = this.wanted;
    const place = this.placeSpec();
    const spec = {
      primary,
      paused,
      ...place,
      redis: {
        auth: { passwordFrom: { file: this.passwordFile } },
        unit: redisUnit,
        // Redis waits 5 s before a full sync otherwise, for more replicas to come.
        config: { 'repl-diskless-sync-delay': '0' },
      },
      units: bots.map((bot) => ({ name: `${bot}.service` })),
      // A run of minutes has no time for the waits of an ordinary one.
      failover: {
        cooldownSeconds: 0,
        unreachableAfterSeconds: 2,
        stoppedGraceSeconds: 1,
        ...place.failover,
      },
      switchover: { catchUpTimeoutSeconds: 3, trialSeconds: 1 },
      ...this.wanted.spec,
    };
    return groupManifest('chaos', spec, { annotations });
  }
}

/** The stage as one of a kind that a fault needs. The plan of a run has only faults that its stage can carry out. */
export function stageAs<T extends ChaosStage>(stage: ChaosStage, kind: new (...args: never[]) => T): T {
  if (stage instanceof kind) return stage;
  throw new Error(`this fault needs a ${kind.name}`);
}
