import { type ParsedGroup, parseFailoverGroup } from '../../../../crd/parse.ts';
import type { Status } from '../../../../crd/status.ts';
import { type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { RejectedGroup, StoredGroup, StorePort } from '../../../ports/store.ts';
import { groupsInForce } from '../groups-in-force.ts';
import {
  type GroupRows,
  groupNamesIn,
  optionsForDatabase,
  problemOf,
  readGroupRows,
  type StatusValue,
} from './group-rows.ts';
import { asFault, type Mirror } from './mirror.ts';
import type { Row } from './table.ts';

/** Restricts a store to one group, whose status it writes only while that identity holds the lease. */
export interface LeaderScope {
  readonly group: string;
  readonly identity: string;
}

interface CachedGroup {
  readonly spec: Row | undefined;
  readonly status: Row | undefined;
  readonly version: string;
  readonly rows: GroupRows | undefined;
  /** By text, so that a spec stays the same object while only status changes. */
  readonly documents: ReadonlyMap<string, ParsedGroup>;
}

/** The store for groups in PostgreSQL. It reads and writes through `Mirror`, a polled cache that outlives the store. */
export class PostgresStore implements StorePort {
  readonly #inForce = groupsInForce(this);
  readonly #mirror: Mirror;
  readonly #scope: LeaderScope | undefined;
  readonly #cache = new Map<string, CachedGroup>();
  #names: readonly string[] = [];
  #specs: readonly Row[] = [];
  #unsubscribe: (() => void) | undefined;
  /** The group whose status this store is writing, so that its own write is not reported to `onChange`. */
  #writingGroup: string | undefined;

  constructor(mirror: Mirror, scope?: LeaderScope) {
    this.#mirror = mirror;
    this.#scope = scope;
  }

  /**
   * Starts reporting changes. A failed refresh is ignored, since a write that is based on an outdated status
   * is refused.
   */
  async start(onChange: (key: string) => void): Promise<void> {
    this.#unsubscribe = this.#mirror.onChange(({ group, kind }) => {
      const mustNotify = kind === 'spec' || (kind === 'status' && this.#writingGroup !== group);
      if (mustNotify && this.#isInScope(group)) onChange(group);
    });
    await this.#mirror.refresh().catch(asFault);
  }

  keys(): readonly string[] {
    return this.#allNames().filter((name) => this.#isInScope(name));
  }

  get(key: string): StoredGroup | undefined {
    const { rows, version } = this.#rowsOf(key);
    if (rows?.inForce === undefined) return undefined;
    const commandOptions = optionsForDatabase(this.#mirror.table.database.file, key, this.#allNames());
    return this.#inForce({
      key,
      group: rows.inForce.group,
      status: rows.status,
      version,
      ...(rows.parsed.ok ? {} : { problem: problemOf(rows) }),
      commandOptions,
    });
  }

  rejected(key: string): RejectedGroup | undefined {
    const { rows, version } = this.#rowsOf(key);
    if (rows === undefined || rows.inForce !== undefined) return undefined;
    return { key, generation: rows.spec.generation, status: rows.status, version, problem: problemOf(rows) };
  }

  /** Does nothing. No finalizer is needed: only `teardown` deletes a group, and it cleans up the nodes itself. */
  async claim(): Promise<Outcome> {
    return { kind: 'done' };
  }

  async letGo(): Promise<Outcome> {
    return { kind: 'done' };
  }

  async writeStatus(key: string, status: Status, version: string): Promise<Outcome> {
    const { rows } = this.#rowsOf(key);
    if (rows === undefined) return refused('Conflict', `The database has no group ${key}.`);
    const value: StatusValue = { status, document: rows.inForce?.document };
    const condition = { expected: Number(version), leaseHolder: this.#scope?.identity };
    this.#writingGroup = key;
    try {
      if ((await this.#mirror.put({ group: key, kind: 'status' }, value, condition)) !== undefined)
        return { kind: 'done' };
      return refused('Conflict', 'Status has changed since it was read, or this controller no longer leads.');
    } catch (cause) {
      const { isUnknown, message } = asFault(cause);
      return isUnknown ? unknown(message) : refused(Reason.StoreUnavailable, message);
    } finally {
      this.#writingGroup = undefined;
    }
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
  }

  #isInScope(name: string): boolean {
    return (this.#scope?.group ?? name) === name;
  }

  #allNames(): readonly string[] {
    const specs = this.#mirror.rows().filter(({ kind }) => kind === 'spec');
    if (specs.length !== this.#specs.length || specs.some((row, at) => row !== this.#specs[at]))
      [this.#specs, this.#names] = [specs, groupNamesIn(specs)];
    return this.#names;
  }

  #rowsOf(group: string): CachedGroup {
    const [spec, status] = ['spec', 'status'].map((kind) =>
      this.#isInScope(group) ? this.#mirror.get({ group, kind }) : undefined,
    );
    const cached = this.#cache.get(group);
    if (cached !== undefined && cached.spec === spec && cached.status === status) return cached;
    const documents = new Map<string, ParsedGroup>();
    const rows = readGroupRows(spec, status, (text, file) => {
      const parsed = cached?.documents.get(text) ?? parseFailoverGroup(text, file);
      documents.set(text, parsed);
      return parsed;
    });
    const entry = { spec, status, version: String(status?.revision ?? 0), rows, documents };
    // Cache only groups that exist, since a client may ask for any name.
    if (spec !== undefined) this.#cache.set(group, entry);
    return entry;
  }
}
