import { statSync } from 'node:fs';
import { join } from 'node:path';
import { PostgresServer } from './postgres-server.ts';

/** A status table as trading bots keep it, with the host that wrote the row. */
const table = `CREATE TABLE bot_status (
  bot_name text UNIQUE, status text, last_heartbeat timestamp(3) without time zone, updated_at timestamp(3), host text
)`;
const everyMs = 1_000;

/** What bots leave on a host's disk, and where the disks are. */
interface Hosts {
  readonly names: readonly string[];
  readonly disk: (name: string) => string;
}

/** The bots' own table in a real PostgreSQL, in which every bot that works signs each second with its host's name. */
export class BotStatus {
  readonly #server: PostgresServer;
  readonly #timer: NodeJS.Timeout;
  #copyOn: string | undefined;

  private constructor(server: PostgresServer, hosts: Hosts, bots: readonly string[]) {
    this.#server = server;
    this.#timer = setInterval(() => void this.#sign(hosts, bots).catch(() => undefined), everyMs);
  }

  static async start(hosts: Hosts, bots: readonly string[]): Promise<BotStatus> {
    const server = await PostgresServer.start();
    await server.query(table);
    const rows = bots.map((bot) => `('${bot}', 'STANDBY', NULL, now(), NULL)`);
    await server.query(`INSERT INTO bot_status VALUES ${rows.join()}`);
    return new BotStatus(server, hosts, bots);
  }

  /** Reached by its socket, so from every network namespace. */
  get url(): string {
    return this.#server.socketUrl;
  }

  /** What an owner writes into units[].heartbeat.postgres.query. */
  query(bot: string): string {
    return `SELECT extract(epoch FROM (now() AT TIME ZONE 'utc') - last_heartbeat), host FROM bot_status WHERE bot_name = '${bot}'`;
  }

  /** Somebody runs another copy of each bot there, which signs, too. */
  runCopiesOn(host: string | undefined): void {
    this.#copyOn = host;
  }

  halt(): Promise<void> {
    return this.#server.halt();
  }

  launch(): Promise<void> {
    return this.#server.launch();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#server.stop();
  }

  async #sign({ names, disk }: Hosts, bots: readonly string[]): Promise<void> {
    for (const bot of bots) {
      const works = names.filter((name) => isFresh(join(disk(name), `var/lib/quantshift/${bot}.log`)));
      const copies = this.#copyOn === undefined ? [] : [this.#copyOn];
      for (const host of [...works, ...copies])
        await this.#server.query(
          `UPDATE bot_status SET last_heartbeat = now() AT TIME ZONE 'utc', host = '${host}' WHERE bot_name = '${bot}'`,
        );
    }
  }
}

const isFresh = (file: string): boolean => {
  const changed = statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  return changed !== undefined && Date.now() - changed < everyMs;
};
