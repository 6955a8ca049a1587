import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { globSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { promisify } from 'node:util';
import pg from 'pg';
import { stringify } from 'yaml';
import { Database } from '../../../../../controller/adapters/stores/postgres/database.ts';
import { Mirror } from '../../../../../controller/adapters/stores/postgres/mirror.ts';
import {
  applyDocument,
  changeSpec,
} from '../../../../../controller/adapters/stores/postgres/stored-groups.ts';
import { Table } from '../../../../../controller/adapters/stores/postgres/table.ts';
import { usingTable } from '../../../../../controller/commands/access/database/database-view.ts';
import type { DatabaseRunOptions } from '../../../../../controller/commands/daemon/database/run-with-database.ts';
import { parseFailoverGroup } from '../../../../../crd/parse.ts';
import { ControllerProcess, compileCache } from '../../../../support/controller/controller-process.ts';
import { startPgBouncer } from '../../../../support/postgres/pgbouncer.ts';
import { PostgresServer } from '../../../../support/postgres/postgres-server.ts';
import { groupManifest } from '../../../../support/redis/group-manifest.ts';
import { repository } from '../../../../support/repository.ts';
import type { Deploy } from '../../../commands/access/deployment.ts';

/** A role without privileges of its own, which owns its databases. */
const role = 'understudy';

export interface Servers {
  readonly postgres: PostgresServer;
  readonly port: number;
}

/** One server for the tests of a file, reached directly or through PgBouncer. */
export function postgresForFile(via: 'directly' | 'PgBouncer'): () => Servers {
  let servers: Servers;
  let stopPooler: (() => Promise<void>) | undefined;
  before(async () => {
    const postgres = await PostgresServer.start();
    await postgres.query(`CREATE ROLE ${role} LOGIN`);
    const pooler = via === 'PgBouncer' ? await startPgBouncer(postgres, role) : undefined;
    stopPooler = pooler?.stop;
    servers = { postgres, port: pooler?.port ?? postgres.port };
  });
  after(async () => {
    await stopPooler?.();
    await servers.postgres.stop();
  });
  return () => servers;
}

/** An empty database, and everything that a test connects to it. */
export class DatabaseStage {
  readonly folder: string;
  readonly #servers: Servers;
  readonly #name: string;
  readonly #stops: (() => Promise<unknown>)[] = [];

  private constructor(servers: Servers, folder: string, name: string) {
    this.#servers = servers;
    this.folder = folder;
    this.#name = name;
  }

  static async raise(servers: Servers, clauses = ''): Promise<DatabaseStage> {
    const name = `test_${randomBytes(4).toString('hex')}`;
    await servers.postgres.query(`CREATE DATABASE ${name} OWNER ${role} TEMPLATE template0 ${clauses}`);
    const stage = new DatabaseStage(servers, await mkdtemp(join(tmpdir(), 'understudy-database-')), name);
    await writeFile(stage.file, `postgres://${role}:secret-of-the-store@127.0.0.1:${servers.port}/${name}\n`);
    return stage;
  }

  /** With the connection string. */
  get file(): string {
    return join(this.folder, 'store-url');
  }

  /** Creates a role that owns nothing and may write the tables. Returns the file with its connection string. */
  async otherRole(name: string, onSequences: string): Promise<string> {
    await this.sql(`CREATE ROLE ${name} LOGIN; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO ${name};
      GRANT ${onSequences} ON ALL SEQUENCES IN SCHEMA public TO ${name}`);
    const file = join(this.folder, `${name}-url`);
    await writeFile(file, `postgres://${name}@127.0.0.1:${this.#servers.port}/${this.#name}\n`);
    return file;
  }

  /** Runs SQL as the administrator. */
  async sql(text: string): Promise<Record<string, unknown>[]> {
    const client = new pg.Client({
      host: '127.0.0.1',
      port: this.#servers.postgres.port,
      user: 'postgres',
      database: this.#name,
    });
    await client.connect();
    return (await client.query(text).finally(() => client.end())).rows;
  }

  /** Another client takes a snapshot, and keeps it until the returned function is called. */
  async openTransaction(): Promise<() => Promise<void>> {
    const { port } = this.#servers.postgres;
    const client = new pg.Client({ host: '127.0.0.1', port, user: 'postgres', database: this.#name });
    await client.on('error', () => undefined).connect();
    await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
    return () => client.end();
  }

  /** The server's WAL so far, and the size of the table (bytes). */
  async usage(): Promise<{ wal: number; table: number }> {
    const [row] = await this.sql(`SELECT (pg_current_wal_insert_lsn() - '0/0')::float8 AS wal,
      pg_total_relation_size('understudy_state')::float8 AS table`);
    return { wal: Number(row?.wal), table: Number(row?.table) };
  }

  /** Returns a function that restores the table to what it is now. */
  async backUp(): Promise<() => Promise<unknown>> {
    const copy = `backup_${randomBytes(4).toString('hex')}`;
    await this.sql(`CREATE TABLE ${copy} AS TABLE understudy_state`);
    return () => this.sql(`TRUNCATE understudy_state; INSERT INTO understudy_state TABLE ${copy}`);
  }

  /** Dumps the database with pg_dump. Returns a function that restores it. */
  async dump(user = 'postgres'): Promise<() => Promise<unknown>> {
    const url = `postgres://${user}@127.0.0.1:${this.#servers.postgres.port}/${this.#name}`;
    const file = join(this.folder, 'dump');
    await promisify(execFile)('pg_dump', ['-Fc', '-f', file, url]);
    return () => promisify(execFile)('pg_restore', ['--clean', '--exit-on-error', '-d', url, file]);
  }

  /** It does not poll until it is started. */
  mirror(copyFile?: string, file: string = this.file): Mirror {
    const mirror = new Mirror(new Table(new Database(file, 20_000)), { copyFile });
    this.#stops.push(() => mirror.stop());
    return mirror;
  }

  /** An invalid spec is stored too, as a newer release might. */
  apply(name: string, spec: object): Promise<unknown> {
    const document = stringify(groupManifest(name, spec));
    return usingTable(this.file, async (table) => {
      const parsed = parseFailoverGroup(document, name);
      if (parsed.ok) return table.listOrCreate().then(() => applyDocument(table, document, parsed.group));
      return changeSpec(table, name, (value) => ({ ...value, document, generation: value.generation + 1 }));
    });
  }

  stateDir(identity: string): string {
    return join(this.folder, `state-${identity}`);
  }

  /** `root`: the checkout whose code it runs. */
  controller(
    identity: string,
    options: Partial<DatabaseRunOptions> = {},
    root = repository,
  ): ControllerProcess {
    const all = { databaseFrom: this.file, stateDir: this.stateDir(identity), identity, ...options };
    // A release may have it in another folder.
    const command = [process.execPath, ...globSync(join(root, 'test/controller/**/controller-main.ts'))];
    const controller = new ControllerProcess([JSON.stringify(all)], { command, env: compileCache });
    this.#stops.push(() => controller.stop());
    return controller;
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#stops.map((stop) => stop()));
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** A database whose groups are applied by a timer. */
export const inDatabase =
  (servers: () => Servers): Deploy =>
  async (t) => {
    const stage = await DatabaseStage.raise(servers());
    t.after(() => stage.dispose());
    const stateDir = stage.stateDir('one');
    return {
      choice: { file: '', databaseFrom: stage.file, stateDir },
      options: ['--database-from', stage.file, '--state-dir', stateDir],
      tool: 'understudy apply',
      secret: async (name, value) => {
        await writeFile(join(stage.folder, name), value, { mode: 0o600 });
        return { file: join(stage.folder, name) };
      },
      apply: async (spec, name = 'pair') => void (await stage.apply(name, spec)),
      run: () => {
        const controller = stage.controller('one');
        return async () => (await controller.stop()).code;
      },
    };
  };
