import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { livingProcess } from '../../../controller/adapters/hosts/local/process-stat.ts';
import { UnitFolder } from '../../../controller/adapters/hosts/local/unit-folder.ts';
import { readRecord } from '../../../controller/adapters/hosts/local/unit-record.ts';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import { type BotRun, type BotSettings, readBotRuns } from '../../../controller/commands/demo/bot-record.ts';
import { endProcessesOf, processesOf } from '../../../controller/commands/demo/own-processes.ts';
import { entryPoint } from '../../../controller/ports/shipped-files.ts';
import type { Weather } from '../../support/network/passage.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { stopUnit } from '../../support/redis/stop-unit.ts';
import {
  bots,
  ChaosStage,
  controllerName,
  type GroupOptions,
  nodeNames,
  type PlaceSpec,
  persistenceConf,
  redisUnit,
  type ServerAddress,
  unitSettings,
} from './chaos-stage.ts';
import { Door } from './door.ts';

const setpriv = '/usr/bin/setpriv';

/** Root may write where nobody may. Without that right, a folder without write permission is one for root as well. */
const asOrdinaryUser: readonly string[] =
  process.getuid?.() === 0 && existsSync(setpriv)
    ? [setpriv, '--bounding-set=-dac_override', '--inh-caps=-dac_override']
    : [];

/** Nodes as local hosts in the stage's folder. A proxy in front of each server plays the network. */
export class LocalStage extends ChaosStage {
  readonly #stage: RedisStage;
  readonly #records = join(this.folder, 'records');
  readonly #publicPorts = new Map<string, number>();
  readonly #doors = new Map<string, Door>();

  constructor(options: GroupOptions) {
    const stage = new RedisStage({
      nodes: nodeNames(options),
      redisUnit: { name: redisUnit, settings: [] },
      server: (node) => ({ config: this.#redisConf(node) }),
    });
    super(stage.folder, options);
    this.#stage = stage;
  }

  async raise(): Promise<void> {
    await mkdir(this.#records);
    for (const node of this.nodes) {
      this.#publicPorts.set(node, await freePort());
      await mkdir(this.data(node), { recursive: true });
    }
    await this.#stage.startServers();
    // The servers restart from this unit, so that a read-only config folder is read-only for them.
    const command = (node: string): string =>
      [...asOrdinaryUser, redisBinary(), this.configFile(node)].join(' ');
    this.#stage.addUnit(redisUnit, command, unitSettings('no'));
    for (const bot of bots)
      this.#stage.addUnit(`${bot}.service`, (node) => this.#botCommand(bot, node), unitSettings('always'));
    for (const node of this.nodes) {
      const server = this.#stage.node(node);
      await this.stopRedis(node);
      await this.startRedis(node);
      await server.call('PING');
      const ports = { target: server.port, own: this.publicPort(node) };
      this.#doors.set(
        node,
        Door.open(ports, (address) => this.#whoIs(address), controllerName),
      );
    }
    await this.ask({});
  }

  data(node: string): string {
    return join(this.folder, node, 'redis');
  }

  configFile(node: string): string {
    return this.#stage.node(node).configFile;
  }

  deafFile(node: string): string {
    return join(this.folder, node, 'deaf');
  }

  preserved(node: string): string {
    return join(this.#stage.hostDirectory(node), 'preserved');
  }

  publicPort(node: string): number {
    return this.#publicPorts.get(node) ?? 0;
  }

  address(node: string): ServerAddress {
    return this.#stage.node(node).address;
  }

  async weather(node: string, source: string, weather: Partial<Weather>): Promise<void> {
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

  startRedis(node: string): Promise<void> {
    return startUnit(this.#stage.hostDirectory(node), redisUnit);
  }

  async stopRedis(node: string): Promise<void> {
    await stopUnit(this.#stage.hostDirectory(node), redisUnit);
  }

  pidOf(node: string, unit: string): number | undefined {
    const main = readRecord(new UnitFolder(this.#stage.hostDirectory(node)).place(unit).record)?.main;
    return main === undefined || livingProcess(main) === undefined ? undefined : main.pid;
  }

  botRuns(): BotRun[] {
    return readBotRuns(this.#records);
  }

  livingBots(): BotRun[] {
    const living = processesOf(this.folder);
    return this.botRuns().filter(({ pid }) => living.includes(pid));
  }

  async strike(): Promise<void> {
    for (const door of this.#doors.values()) door.close();
    await endProcessesOf(this.folder, 0);
  }

  #whoIs(address: string): string {
    return this.nodes.find((node) => this.#sourceOf(node) === address) ?? controllerName;
  }

  /** What a node connects to others from. */
  #sourceOf(node: string): string {
    return `127.0.0.${11 + this.nodes.indexOf(node)}`;
  }

  protected get passwordFile(): string {
    return this.#stage.passwordFile;
  }

  protected placeSpec(): PlaceSpec {
    const nodes = this.nodes.map((name) => ({
      name,
      redis: { host: '127.0.0.1', port: this.publicPort(name) },
      local: { directory: this.#stage.hostDirectory(name) },
    }));
    return { nodes };
  }

  #redisConf(node: string): string[] {
    return [
      `bind-source-addr ${this.#sourceOf(node)}`,
      'replica-announce-ip 127.0.0.1',
      `replica-announce-port ${this.publicPort(node)}`,
      'replicaof no one',
      // Apart from the config file, since faults wipe the one and lock the other.
      `dir ${this.data(node)}`,
      `logfile ${join(this.folder, node, 'redis.log')}`,
      persistenceConf(this.isVolatile(node)),
    ];
  }

  #botCommand(bot: string, node: string): string {
    const settings: BotSettings = {
      bot,
      node,
      endpoints: this.#stage.nodes.map(({ name, endpoint }) => ({ name, ...endpoint })),
      passwordFile: this.passwordFile,
      records: this.#records,
      deafFile: this.deafFile(node),
    };
    const file = join(node, `${bot}.json`);
    this.#stage.writeFile(file, JSON.stringify(settings));
    return `${process.execPath} ${entryPoint('bot')} ${join(this.folder, file)}`;
  }
}
