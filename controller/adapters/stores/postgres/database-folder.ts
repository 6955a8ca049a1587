import type { FileStore, OpenFolder } from '../../../ports/files/file-store.ts';
import { inBlocks } from '../../backup/chunks.ts';
import type { Database, DatabaseFault, Statement } from './database.ts';

/** Size limit of a folder. Failover needs the same database, and PostgreSQL does not report its free disk space. */
const folderBytes = 1_073_741_824;
const blockBytes = 524_288;
const statementMs = 60_000;
const undefinedTable = '42P01';
/** The name of a file that is still being written begins with this. */
const draftPrefix = '.';

export const foldersIn =
  (database: Database, limitBytes: number = folderBytes): OpenFolder =>
  (name) =>
    new DatabaseFolder(database.another(statementMs), name, limitBytes);

/** Stores snapshot files in PostgreSQL, as blocks in the table understudy_snapshots, which the first write creates. */
class DatabaseFolder implements FileStore {
  readonly #database: Database;
  readonly #folder: string;
  readonly #limitBytes: number;

  constructor(database: Database, folder: string, limitBytes: number) {
    this.#database = database;
    this.#folder = folder;
    this.#limitBytes = limitBytes;
  }

  async names(): Promise<readonly string[]> {
    const rows = await this.#run<{ name: string }>('SELECT name', () => 'block = 0');
    return rows.map(({ name }) => name).filter((name) => !name.startsWith(draftPrefix));
  }

  async freeBytes(): Promise<number> {
    const [row] = await this.#run<{ sum: string | null }>('SELECT sum(octet_length(data))', () => 'true');
    return this.#limitBytes - Number(row?.sum ?? 0);
  }

  async write(name: string, content: AsyncIterable<Buffer>): Promise<void> {
    await this.#database.run(
      () => `SELECT pg_advisory_xact_lock(hashtext('understudy_snapshots'));
        CREATE TABLE IF NOT EXISTS understudy_snapshots (
          folder text, name text, block int, data bytea NOT NULL, PRIMARY KEY (folder, name, block))`,
    );
    await this.#run('DELETE', () => `name LIKE '${draftPrefix}%'`);
    try {
      const blocks = await this.#insert(draftPrefix + name, content);
      const renamed = await this.#database.run(
        (quote) => `UPDATE understudy_snapshots SET name = ${quote(name)}
          WHERE folder = ${quote(this.#folder)} AND name = ${quote(draftPrefix + name)} RETURNING block`,
      );
      if (renamed.length !== blocks) throw new Error('another controller has written there meanwhile');
    } catch (cause) {
      await Promise.allSettled([this.remove(draftPrefix + name), this.remove(name)]);
      throw cause;
    }
  }

  async *read(name: string): AsyncGenerator<Buffer> {
    for (let block = 0; ; block += 1) {
      const [row] = await this.#run<{ data: Buffer }>(
        'SELECT data',
        (quote) => `name = ${quote(name)} AND block = ${block}`,
      );
      if (row === undefined && block === 0) throw new Error('there is no such file');
      if (row === undefined) return;
      yield row.data;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#run('DELETE', (quote) => `name = ${quote(name)}`);
  }

  close(): void {
    this.#database.close();
  }

  async #insert(name: string, content: AsyncIterable<Buffer>): Promise<number> {
    let [blocks, free] = [0, await this.freeBytes()];
    for await (const data of inBlocks(content, blockBytes)) {
      free -= data.length;
      if (free < 0)
        throw new Error(
          'the snapshots of this node would be too large for it. Set spec.backup.to.s3 or .ssh',
        );
      await this.#database.run(
        (quote) => `INSERT INTO understudy_snapshots
          VALUES (${quote(this.#folder)}, ${quote(name)}, ${blocks}, decode('${data.toString('base64')}', 'base64'))`,
      );
      blocks += 1;
    }
    return blocks;
  }

  #run<Row>(verb: string, condition: Statement): Promise<readonly Row[]> {
    return this.#database
      .run<Row>(
        (quote) =>
          `${verb} FROM understudy_snapshots WHERE folder = ${quote(this.#folder)} AND ${condition(quote)}`,
      )
      .catch((fault: DatabaseFault) => (fault.state === undefinedTable ? [] : Promise.reject(fault)));
  }
}
