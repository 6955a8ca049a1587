import { type ParsedGroup, parseFailoverGroup } from '../../../../crd/parse.ts';
import { nodeElectionTimes } from '../../../adapters/leadership/succession.ts';
import { connectionWarning } from '../../../adapters/postgres/connection-string.ts';
import { Database, DatabaseFault } from '../../../adapters/stores/postgres/database.ts';
import { type GroupRows, readGroupRows } from '../../../adapters/stores/postgres/group-rows.ts';
import { membersIn } from '../../../adapters/stores/postgres/roster.ts';
import { leaseRecordOf } from '../../../adapters/stores/postgres/row-lease.ts';
import { knownCopyFiles, readRows } from '../../../adapters/stores/postgres/saved-rows.ts';
import { rowOf } from '../../../adapters/stores/postgres/stored-groups.ts';
import { idOf, type ListedRow, NoSchema, Table } from '../../../adapters/stores/postgres/table.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { whileOpen } from '../../../ports/while-open.ts';

const limitMs = 5_000;

/** Opens the table for a command. Throws UnderstudyError if the file cannot be read. The caller closes its database. */
async function openTable(file: string, warn: GroupChoice['warn']): Promise<Table> {
  const database = new Database(file, limitMs);
  const warning = connectionWarning(await database.readConnectionString());
  if (warning !== undefined) warn?.(`${file}: ${warning}`);
  return new Table(database);
}

export async function usingTable<T>(
  file: string,
  use: (table: Table) => Promise<T>,
  warn?: GroupChoice['warn'],
): Promise<T> {
  const table = await openTable(file, warn);
  return whileOpen(table.database, () => use(table));
}

/** Reads the PostgreSQL rows for a CLI command. Falls back to the local controller's copy if the database is down. */
export class DatabaseView {
  readonly table: Table;
  rows: readonly ListedRow[] = [];
  /** The database is unreachable, and `rows` are the copy that this machine's controller keeps. */
  fault: DatabaseFault | undefined;
  /** The one group whose rows it has. undefined: it has all. */
  readonly #only: string | undefined;
  #lastParsed: { readonly text: string; readonly file: string; readonly parsed: ParsedGroup } | undefined;

  private constructor(table: Table, only?: string) {
    this.table = table;
    this.#only = only;
  }

  /** Reads the rows, or else the copy. Without a copy, throws UnderstudyError, unless the table is just missing. */
  static async open(
    file: string,
    { stateDir, warn }: Pick<GroupChoice, 'stateDir' | 'warn'> = {},
  ): Promise<DatabaseView> {
    const view = new DatabaseView(await openTable(file, warn));
    try {
      await view.refresh();
    } catch (cause) {
      view.close();
      const copies = await Promise.all((await knownCopyFiles(file, stateDir)).map(readRows));
      const saved = copies.find((rows) => rows.length > 0);
      if (!(cause instanceof DatabaseFault) || (saved === undefined && !(cause instanceof NoSchema)))
        throw cause;
      view.rows = (saved ?? []).map((row) => ({ ...row, ageMs: Number.POSITIVE_INFINITY }));
      view.fault = saved && cause;
    }
    return view;
  }

  /** Changes whenever a spec or status does. */
  get stamp(): string {
    const durable = this.rows.filter(({ kind }) => kind === 'spec' || kind === 'status');
    return durable
      .map((row) => `${idOf(row)}@${row.revision}`)
      .sort()
      .join();
  }

  /** Reads the rows again. Rejects with DatabaseFault, and always does once the view has fallen back to the copy. */
  async refresh(): Promise<void> {
    if (this.fault !== undefined) throw this.fault;
    const known = new Map(this.rows.map((row) => [idOf(row), row]));
    this.rows = await (this.#only === undefined
      ? this.table.list(known)
      : this.table.listGroup(this.#only, known));
  }

  /** Returns a function that gives the view of one group. It shares this connection, and refreshes only its own rows. */
  split(): (group: string) => DatabaseView {
    const rows = Map.groupBy(this.rows, ({ group }) => group);
    const views = new Map<string, DatabaseView>();
    return (group) =>
      views.getOrInsertComputed(group, () =>
        Object.assign(new DatabaseView(this.table, group), {
          rows: rows.get(group) ?? [],
          fault: this.fault,
        }),
      );
  }

  group(name: string): GroupRows | undefined {
    return readGroupRows(rowOf(this.rows, name, 'spec'), rowOf(this.rows, name, 'status'), this.#parse);
  }

  /** Status changes far more often than the document, whose parsing takes longest. */
  readonly #parse: typeof parseFailoverGroup = (text, file) => {
    if (this.#lastParsed?.text !== text || this.#lastParsed.file !== file)
      this.#lastParsed = { text, file, parsed: parseFailoverGroup(text, file) };
    return this.#lastParsed.parsed;
  };

  /**
   * The name of the controller whose lease is current. The lease holds that name with a random suffix:
   * `NAME_HEX`.
   */
  leader(group: string): string | undefined {
    const row = rowOf(this.rows, group, 'lease');
    if (row === undefined || row.ageMs > nodeElectionTimes.leaseMs) return undefined;
    const { holderIdentity } = leaseRecordOf(row);
    return holderIdentity === '' ? undefined : holderIdentity.replace(/_\w+$/, '');
  }

  /** Why database faults keep costing the leader its lease, as it reports in its own row. undefined: they do not. */
  leaderProblem(group: string): string | undefined {
    const row = rowOf(this.rows, group, 'lease');
    if (row === undefined || this.leader(group) === undefined) return undefined;
    const { holderIdentity } = leaseRecordOf(row);
    return membersIn(this.rows, group).find(({ identity }) => identity === holderIdentity)?.flapping;
  }

  /** The nodes on whose machines a controller has run. */
  controllerNodes(group: string): string[] {
    return membersIn(this.rows, group).flatMap(({ node }) => node ?? []);
  }

  close(): void {
    this.table.database.close();
  }
}
