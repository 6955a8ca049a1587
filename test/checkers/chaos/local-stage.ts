import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { closeAdmin, connectAdmin } from '../../../controller/demo/admin-connection.ts';
import { type BotRun, readBotRuns } from '../../../controller/demo/bot-record.ts';
import type { BotSettings } from '../../../controller/demo/bot-settings.ts';
import { botProgram } from '../../../controller/demo/child-programs.ts';
import { endProcessesOf, killProcessesOf, processesOf } from '../../../controller/demo/own-processes.ts';
import { livingProcess } from '../../../controller/hosts/local/process-stat.ts';
import { startUnit, stopUnit } from '../../../controller/hosts/local/unit-control.ts';
import { UnitFolder } from '../../../controller/hosts/local/unit-folder.ts';
import { readRecord } from '../../../controller/hosts/local/unit-record.ts';
import type { Weather } from '../../support/network/passage.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import {
  bots,
  ChaosStage,
  controllerName,
  type PlaceSpec,
  redisUnit,
  type ServerAddress,
} from './chaos-stage.ts';
import { Door } from './door.ts';
import { asOrdinaryUser, redisConf, unitFile } from './node-files.ts';

interface Ports {
  /** Where Redis itself listens. Writers and bots go there. */
  readonly redis: number;
  /** Where the controller and the other nodes reach it. */
  readonly door: number;
}

/** Nodes as local hosts in the stage's folder. A proxy in front of each server plays the network. */
export class LocalStage extends ChaosStage {
  readonly #password = randomBytes(16).toString('hex');
  readonly #records = join(this.folder, 'records');
  readonly #ports = new Map<string, Ports>();
  readonly #doors = new Map<string, Door>();
  readonly #onExit = (): void => killProcessesOf(this.folder);

  async raise(): Promise<void> {
    process.on('exit', this.#onExit);
    for (const node of this.nodes) this.#ports.set(node, { redis: await freePort(), door: await freePort() });
    await mkdir(this.#records);
    await writeFile(this.passwordFile, `${this.#password}\n`, { mode: 0o600 });
    await this.ask({});
    for (const node of this.nodes) await this.#writeNode(node);
    for (const node of this.nodes) {
      await this.startRedis(node);
      closeAdmin(await connectAdmin(this.address(node)));
      const { redis: target, door: own } = this.#portsOf(node);
      this.#doors.set(
        node,
        Door.open({ target, own }, (address) => this.#whoIs(address), controllerName),
      );
    }
  }

  #units(node: string): string {
    return join(this.folder, node, 'units');
  }

  data(node: string): string {
    return join(this.folder, node, 'redis');
  }

  configFile(node: string): string {
    return join(this.folder, node, 'config', 'redis.conf');
  }

  deafFile(node: string): string {
    return join(this.folder, node, 'deaf');
  }

  preserved(node: string): string {
    return join(this.#units(node), 'preserved');
  }

  publicPort(node: string): number {
    return this.#portsOf(node).door;
  }

  address(node: string): ServerAddress {
    return { host: '127.0.0.1', port: this.#portsOf(node).redis, password: this.#password };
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
    return startUnit(this.#units(node), redisUnit);
  }

  async stopRedis(node: string): Promise<void> {
    await stopUnit(this.#units(node), redisUnit);
  }

  pidOf(node: string, unit: string): number | undefined {
    const main = readRecord(new UnitFolder(this.#units(node)).place(unit).record)?.main;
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

  protected get passwordFile(): string {
    return join(this.folder, 'password');
  }

  protected placeSpec(): PlaceSpec {
    const nodes = this.nodes.map((name) => ({
      name,
      redis: { host: '127.0.0.1', port: this.publicPort(name) },
      local: { directory: this.#units(name) },
    }));
    return { nodes };
  }

  async #writeNode(node: string): Promise<void> {
    await mkdir(this.#units(node), { recursive: true });
    await mkdir(this.data(node));
    await mkdir(dirname(this.configFile(node)));
    const conf = redisConf({
      ...this.#portsOf(node),
      source: this.#sourceOf(node),
      folder: join(this.folder, node),
      data: this.data(node),
      password: this.#password,
      isVolatile: this.isVolatile(node),
    });
    await writeFile(this.configFile(node), conf, { mode: 0o600 });
    await writeFile(
      join(this.#units(node), redisUnit),
      unitFile([...asOrdinaryUser(), redisBinary(), this.configFile(node)], 'no'),
    );
    for (const bot of bots) {
      const settings: BotSettings = {
        bot,
        node,
        endpoints: this.nodes.map((name) => ({ host: '127.0.0.1', port: this.#portsOf(name).redis })),
        passwordFile: this.passwordFile,
        records: this.#records,
        deafFile: this.deafFile(node),
      };
      const settingsFile = join(this.folder, node, `${bot}.json`);
      await writeFile(settingsFile, JSON.stringify(settings));
      const program = botProgram;
      await writeFile(
        join(this.#units(node), `${bot}.service`),
        unitFile([process.execPath, program, settingsFile], 'always'),
      );
    }
  }
}
