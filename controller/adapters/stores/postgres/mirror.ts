import { setTimeout as delay } from 'node:timers/promises';
import PQueue from 'p-queue';
import { installStatement, removeStatement } from './beats.ts';
import { DatabaseFault } from './database.ts';
import { readRows, saveRows } from './saved-rows.ts';
import { type Condition, idOf, type Row, type RowKey, type Table } from './table.ts';

interface MirrorOptions {
  /** Where spec and status are kept for the next process. */
  readonly copyFile?: string | undefined;
  readonly warn?: (message: string, detail: string) => void;
}

/** Polling needs no session, so it works through a pooler. */
const pollMs = 200;
/** A write counts as slow above this (ms). With much slower commits, a leader cannot keep its lease. */
const slowMs = 1_000;
/** How long (ms) a slow or failed write counts as recent. */
const degradedMs = 15_000;
/** Beyond this many groups, leases share connections. */
const leasePoolSize = 4;

/** Spec and status rows are never deleted and their revisions only grow, so a lower one reveals a database restore. */
const isDurable = ({ kind }: RowKey): boolean => kind === 'spec' || kind === 'status';

/**
 * Caches the PostgreSQL table by polling. If a database restore undoes a spec or status, it writes the newer row back.
 */
export class Mirror {
  readonly table: Table;
  readonly #reports: Table;
  readonly #leases: readonly Table[];
  readonly #leaseByGroup = new Map<string, Table>();
  readonly #options: MirrorOptions;
  readonly #rows = new Map<string, Row>();
  readonly #listeners = new Set<(key: RowKey) => void>();
  readonly #saves = new PQueue({ concurrency: 1 });
  readonly #stopping = new AbortController();
  #polling: Promise<void> | undefined;
  #hasSchema = false;
  #readAt = Number.NEGATIVE_INFINITY;
  #degradedAt = Number.NEGATIVE_INFINITY;

  constructor(table: Table, options: MirrorOptions = {}) {
    this.table = table;
    this.#reports = table.another();
    this.#leases = Array.from({ length: leasePoolSize }, () => table.another());
    this.#options = options;
  }

  /** The time (ms) since the table was last read. */
  get staleMs(): number {
    return performance.now() - this.#readAt;
  }

  /** True if a write or a heartbeat has recently failed, or been slow. */
  get isDegraded(): boolean {
    return performance.now() - this.#degradedAt < degradedMs;
  }

  /** Loads what an earlier process saved in `copyFile`, then polls. `onPoll` gets each poll's fault, if any. */
  async start(onPoll: (fault: DatabaseFault | undefined) => void = () => undefined): Promise<void> {
    const { copyFile } = this.#options;
    for (const row of copyFile === undefined ? [] : await readRows(copyFile)) this.#cache(row);
    const { signal } = this.#stopping;
    this.#polling = (async () => {
      while (!signal.aborted) {
        onPoll(await this.refresh().then(() => undefined, asFault));
        await delay(pollMs, undefined, { signal }).catch(() => undefined);
      }
    })();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { database } of [this.table, this.#reports, ...this.#leases]) database.close();
    await this.#polling;
    await this.#saves.onIdle();
  }

  get(key: RowKey): Row | undefined {
    return this.#rows.get(idOf(key));
  }

  rows(): readonly Row[] {
    return [...this.#rows.values()];
  }

  /** Returns a function that removes the listener. */
  onChange(listener: (key: RowKey) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Reads the table, and writes back what a restore undid. `viaRow` picks the connection. Rejects with DatabaseFault.
   */
  async refresh(limitMs?: number, viaRow?: RowKey): Promise<void> {
    const table = viaRow === undefined ? this.table : this.#tableFor(viaRow);
    const before = new Map(this.#rows);
    // Only a process that has never seen the table creates it: doing so in the middle of a restore would break that.
    const rows = await (this.#hasSchema ? table.list(before, limitMs) : table.listOrCreate(before, limitMs));
    this.#hasSchema = true;
    const fetched = new Map(rows.map((row) => [idOf(row), row]));
    const rolledBack: Row[] = [];
    for (const [id, known] of before) {
      if ((fetched.get(id)?.revision ?? 0) >= known.revision) continue;
      if (isDurable(known)) rolledBack.push(known);
      else if (!fetched.has(id) && this.#rows.get(id) === known) this.#drop(known);
    }
    for (const { ageMs: _, ...row } of fetched.values()) this.#cacheResponse(row, before.get(idOf(row)));
    // Write status back first: next to an older status, the spec would look like a new request.
    for (const row of rolledBack.sort((one, other) => other.kind.localeCompare(one.kind)))
      await this.#writeBack(row, fetched.get(idOf(row))?.revision ?? 0);
    this.#readAt = performance.now();
  }

  async put(key: RowKey, value: unknown, condition: Condition): Promise<Row | undefined> {
    const before = this.get(key);
    const stamp = await this.#timed(this.#tableFor(key).put(key, value, condition));
    if (stamp === undefined) return undefined;
    const row = { group: key.group, kind: key.kind, ...stamp, value };
    this.#cacheResponse(row, before);
    return row;
  }

  /** Sends a heartbeat for a lease or a controller's row. That advances the row's sequence instead of rewriting it. */
  async beat(before: Row, limitMs?: number): Promise<Row | undefined> {
    const beat = await this.#timed(this.#tableFor(before).beat(before, limitMs));
    if (beat === undefined) return undefined;
    const row = { ...before, beat };
    this.#cacheResponse(row, before);
    return row;
  }

  /** Creates the heartbeat sequences (beats.ts) for a controller's row and its group's lease, if the role may. */
  async allowBeats(key: RowKey): Promise<void> {
    await this.#tableFor(key).database.run(installStatement(key.group, [key.kind, 'lease']));
  }

  /** Deletes a row, unless it has been written since. */
  async remove(row: Row): Promise<void> {
    await this.#tableFor(row).database.run(removeStatement(row.group, row.kind, row.revision));
  }

  /**
   * Picks the connection for a row; each is opened when it is first used. A slow commit holds up its
   * connection, so a lease and a status wait neither for each other nor for the controllers' reports.
   */
  #tableFor({ group, kind }: RowKey): Table {
    if (kind !== 'lease') return kind.startsWith('controller/') ? this.#reports : this.table;
    const next = this.#leases[this.#leaseByGroup.size % leasePoolSize] ?? this.table;
    const table = this.#leaseByGroup.get(group) ?? next;
    this.#leaseByGroup.set(group, table);
    return table;
  }

  async #timed<T>(write: Promise<T>): Promise<T> {
    const sentAt = performance.now();
    const result = await write.catch((cause: unknown) => {
      this.#degradedAt = performance.now();
      throw cause;
    });
    if (performance.now() - sentAt > slowMs) this.#degradedAt = performance.now();
    return result;
  }

  async #writeBack(row: Row, expected: number): Promise<void> {
    if ((await this.table.put(row, row.value, { expected, exactly: row.revision })) === undefined) return;
    const detail = `The database had an older ${row.kind} of ${row.group} than this controller, as after a restore. The newer one was written back.`;
    this.#options.warn?.('database repaired', detail);
  }

  /**
   * Caches a row from a reply if it is newer. An older spec or status is never cached: `refresh` writes the
   * newer one back. Any other older row is cached only if the cache still holds `before`, its row when the
   * query was sent. The database was then restored. If the cache has changed meanwhile, the reply may just
   * have been overtaken on another connection.
   */
  #cacheResponse(row: Row, before: Row | undefined): void {
    const known = this.get(row);
    const isNewer = (row.revision - (known?.revision ?? 0) || (row.beat ?? 0) - (known?.beat ?? 0)) > 0;
    if (isNewer || (!isDurable(row) && known === before)) this.#cache(row);
  }

  #cache(row: Row): void {
    const known = this.get(row);
    if (known?.revision === row.revision && known.beat === row.beat) return;
    this.#rows.set(idOf(row), row);
    if (isDurable(row)) this.#save();
    for (const listener of this.#listeners) listener(row);
  }

  #drop(row: Row): void {
    this.#rows.delete(idOf(row));
    for (const listener of this.#listeners) listener(row);
  }

  #save(): void {
    const { copyFile, warn } = this.#options;
    if (copyFile === undefined || this.#saves.size > 0) return;
    this.#saves
      .add(async () => {
        await delay(0);
        await saveRows(copyFile, this.rows().filter(isDurable));
      })
      .catch(({ message }: Error) => warn?.('copy of the database not saved', message));
  }
}

/** Returns a DatabaseFault, and rethrows any other error: that is a bug, and crashes the process. */
export function asFault(cause: unknown): DatabaseFault {
  if (cause instanceof DatabaseFault) return cause;
  throw cause;
}
