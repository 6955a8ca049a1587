import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { chown, cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../redis/free-port.ts';
import { until } from '../redis/until.ts';

/** PostgreSQL does not run as root: then it runs as nobody. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

/** Debian keeps the server's programs in a folder for each version. */
function program(name: string): string {
  const root = '/usr/lib/postgresql';
  const versions = existsSync(root) ? readdirSync(root).sort((a, b) => Number(b) - Number(a)) : [];
  const found = versions.map((version) => join(root, version, 'bin', name)).find(existsSync);
  return found ?? name;
}

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-postgres-'));
  if (nobody.uid !== undefined) await chown(folder, nobody.uid, nobody.gid);
  return folder;
}

/** A real PostgreSQL with a database of its own, which goes away with the test. */
export class PostgresServer {
  readonly #folder: string;
  readonly port: number;
  #process: ChildProcess | undefined;

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.port = port;
  }

  static async start(): Promise<PostgresServer> {
    const folder = await newFolder();
    const args = [
      '-D',
      join(folder, 'data'),
      '-U',
      'postgres',
      '-A',
      'trust',
      '--no-sync',
      '-E',
      'UTF8',
      '--no-locale',
    ];
    await promisify(execFile)(program('initdb'), args, { cwd: folder, ...nobody });
    const server = new PostgresServer(folder, await freePort());
    await server.launch();
    return server;
  }

  /** A hot standby that streams from this server. */
  async startStandby(): Promise<PostgresServer> {
    const folder = await newFolder();
    const args = ['-D', join(folder, 'data'), '-d', this.socketUrl, '-R', '-c', 'fast', '--no-sync'];
    await promisify(execFile)(program('pg_basebackup'), args, { cwd: folder, ...nobody });
    const server = new PostgresServer(folder, await freePort());
    await server.launch();
    return server;
  }

  /** Changes a setting of the server, and waits until new sessions have it. */
  async set(name: string, value: string): Promise<void> {
    await this.query(`ALTER SYSTEM SET ${name} = '${value}'`);
    await this.query('SELECT pg_reload_conf()');
    await until(`${name} to be ${value}`, async () => {
      const found = await this.query(`SELECT 1 WHERE current_setting('${name}') = '${value}'`);
      return found.length > 0;
    });
  }

  /** Restarts it with German messages. The name of a locale selects them, whatever it holds. */
  async speakGerman(): Promise<void> {
    await cp('/usr/lib/locale/C.utf8', join(this.#folder, 'de_DE.utf8'), { recursive: true });
    await this.halt();
    await this.launch({ ...process.env, LOCPATH: this.#folder });
    await this.set('lc_messages', 'de_DE.utf8');
  }

  get url(): string {
    return `postgres://postgres:secret-of-the-reader@127.0.0.1:${this.port}/postgres`;
  }

  /** The same by its socket: reached from every network namespace of this machine. */
  get socketUrl(): string {
    return `postgres://postgres@${encodeURIComponent(this.#folder)}:${this.port}/postgres`;
  }

  async launch(env = process.env): Promise<void> {
    const args = ['-D', join(this.#folder, 'data'), '-h', '127.0.0.1', '-p', String(this.port)];
    const child = spawn(program('postgres'), [...args, '-k', this.#folder, '-F'], {
      cwd: this.#folder,
      env,
      stdio: 'ignore',
      ...nobody,
    });
    reapOnExit(child);
    this.#process = child;
    await until('PostgreSQL to answer', () =>
      this.query('SELECT 1').then(
        () => true,
        () => false,
      ),
    );
  }

  /** One statement over a connection of its own. */
  async query(text: string): Promise<readonly unknown[]> {
    const client = new pg.Client({ connectionString: this.socketUrl });
    // The query reports a halted server; an event without a listener would end the process.
    client.on('error', () => undefined);
    try {
      await client.connect();
      return (await client.query(text)).rows;
    } finally {
      await client.end();
    }
  }

  /** Dumps a schema with pg_dump. Returns a function that replaces the schema with that backup. */
  async dump(schema: string): Promise<() => Promise<unknown>> {
    const file = join(this.#folder, `${schema}.dump`);
    await promisify(execFile)(program('pg_dump'), ['-Fc', '-n', schema, '-f', file, this.socketUrl]);
    return () =>
      promisify(execFile)(program('pg_restore'), ['--clean', '--exit-on-error', '-d', this.socketUrl, file]);
  }

  /** Ends it at once; `launch` starts it again with its data. */
  async halt(): Promise<void> {
    const child = this.#process;
    if (child === undefined) return;
    this.#process = undefined;
    const ended = once(child, 'exit');
    // An immediate shutdown: its children end with it.
    child.kill('SIGQUIT');
    await ended;
  }

  async stop(): Promise<void> {
    await this.halt();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
