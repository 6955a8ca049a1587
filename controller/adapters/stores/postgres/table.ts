import { beatStatement, beatsChecked, lastBeat, leaseLock, now, revisionAheadMs, sequence } from './beats.ts';
import { type Database, DatabaseFault } from './database.ts';

/**
 * The values of schema version 1, by `kind`:
 * - `schema`, with an empty group: `{version}`. A release refuses a version that it does not know.
 * - `spec` and `status`: see group-rows.ts. A deleted group keeps both rows, empty.
 * - `lease`: the fields of a Kubernetes Lease.
 * - `controller/NAME`: see roster.ts. Each controller renews its own every second.
 *
 * The last two can be renewed by a heartbeat ("beat"), which advances a sequence instead of writing the row (beats.ts).
 * A writer that can use the sequence adds the field `beats`: `true` if it renews by beats, `false` if still by writes.
 */
export interface RowKey {
  readonly group: string;
  readonly kind: string;
}

export interface Stamp {
  /** Grows with every write. It starts from the database's clock (ms), so none is used again after a restore. */
  readonly revision: number;
  /** The row's last heartbeat: the value of its sequence, if it has one. See beats.ts. */
  readonly beat?: number | undefined;
}

export interface Row extends RowKey, Stamp {
  readonly value: unknown;
}

export interface ListedRow extends Row {
  /** Since the last write or beat, by the database's clock. For display only. */
  readonly ageMs: number;
}

export interface Condition {
  /** The revision to replace; 0 if the row must not exist. */
  readonly expected: number | 'any';
  /** The new revision exceeds this one, too. */
  readonly above?: number;
  /** Gives the row this revision instead of a new one, to write it back after a restore of the database. */
  readonly exactly?: number;
  /** Writes only while the group's lease names this holder. */
  readonly leaseHolder?: string | undefined;
  /** For a takeover: writes only if this is still the lease's last beat, so its holder has not renewed it since. */
  readonly lastBeat?: number | undefined;
  readonly limitMs?: number;
}

const schemaVersion = 1;
const schemaKey: RowKey = { group: '', kind: 'schema' };
const undefinedTable = '42P01';

export const idOf = ({ group, kind }: RowKey): string => `${group}/${kind}`;

export const beatsIn = (value: unknown): unknown => (value as { beats?: unknown } | null | undefined)?.beats;

interface StoredStamp {
  readonly revision: string;
  readonly beat: string | null;
}

const stampOf = ({ revision, beat }: StoredStamp): Stamp => ({
  revision: Number(revision),
  ...(beat === null ? {} : { beat: Number(beat) }),
});

/** A row's age (ms), by its last beat or write. A beat far in the future is stale: a renewal would have reset it. */
const ageOf = ({ value, revision, beat }: Row, at: number): number =>
  beat === undefined || beatsIn(value) === undefined ? at - revision : Math.abs(at - beat);

/** Serializes to ASCII-only JSON, so that a database in any encoding accepts it. */
const asJson = (value: unknown): string =>
  JSON.stringify(value).replaceAll(
    /[^ -~]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** The table has no version row: it does not exist, or a restore has not filled it yet. */
export class NoSchema extends DatabaseFault {
  constructor() {
    super(
      'the table understudy_state is missing or empty. If no restore is in progress, recreate it with: systemctl restart understudy',
    );
  }
}

/**
 * Reads and writes understudy_state, in the first schema of the role's search_path. Methods reject with DatabaseFault.
 */
export class Table {
  readonly database: Database;

  constructor(database: Database) {
    this.database = database;
  }

  another(): Table {
    return new Table(this.database.another());
  }

  /** All rows. Those in `known` are not transferred again. */
  list(known?: ReadonlyMap<string, Row>, limitMs?: number): Promise<readonly ListedRow[]> {
    return this.#select(undefined, known, limitMs);
  }

  /** As `list`, but without the rows of other groups. */
  listGroup(group: string, known?: ReadonlyMap<string, Row>): Promise<readonly ListedRow[]> {
    return this.#select(group, known);
  }

  async #select(
    only: string | undefined,
    known: ReadonlyMap<string, Row> = new Map(),
    limitMs?: number,
  ): Promise<readonly ListedRow[]> {
    const knownIds = [...known].map(([id, { revision }]) => `${id}@${revision}`).join(' ');
    const found = await this.database
      .run<StoredStamp & { group_name: string; kind: string; value: unknown; now: string }>(
        (quote) => `SELECT group_name, kind, revision, ${now} AS now,
          CASE WHEN kind NOT IN ('spec', 'status') THEN ${lastBeat} END AS beat,
          CASE WHEN group_name || '/' || kind || '@' || revision <> ALL (string_to_array(${quote(knownIds)}, ' ')) THEN value END AS value
          FROM understudy_state${only === undefined ? '' : ` WHERE group_name IN ('', ${quote(only)})`}`,
        limitMs,
      )
      .catch((fault: DatabaseFault) =>
        Promise.reject(fault.state === undefinedTable ? new NoSchema() : fault),
      );
    const rows = found.map(({ group_name: group, kind, value, now: at, ...stamp }) => {
      const row = { group, kind, ...stampOf(stamp), value: value ?? known.get(idOf({ group, kind }))?.value };
      return { ...row, ageMs: ageOf(row, Number(at)) };
    });
    const schema = rows.find((row) => idOf(row) === idOf(schemaKey));
    if (schema === undefined) throw new NoSchema();
    const { version } = schema.value as { version?: unknown };
    if (version === schemaVersion) return rows;
    throw new DatabaseFault(
      `its schema has version ${asJson(version ?? null)}, but this release knows only ${schemaVersion}. Upgrade Understudy on this machine`,
    );
  }

  /** Rejects unless the table exists or may be created. That needs CREATE on one schema, and no other privilege. */
  async checkCreatable(): Promise<void> {
    const [found] = await this.database.run<{ allowed: boolean | null; role: string }>(
      () => `SELECT to_regclass('understudy_state') IS NOT NULL OR has_schema_privilege(current_schema(), 'CREATE') AS allowed,
        quote_ident(current_user) AS role`,
    );
    if (found?.allowed !== true)
      throw new DatabaseFault(
        `the role ${found?.role} has no schema for its table. As an administrator, run: CREATE SCHEMA AUTHORIZATION ${found?.role};`,
      );
  }

  /** As `list`, but creates the table if it is missing. */
  async listOrCreate(known?: ReadonlyMap<string, Row>, limitMs?: number): Promise<readonly ListedRow[]> {
    try {
      return await this.list(known, limitMs);
    } catch (cause) {
      if (!(cause instanceof NoSchema)) throw cause;
    }
    await this.checkCreatable();
    await this.database.run(
      () => `SELECT pg_advisory_xact_lock(hashtext('understudy_state'));
        CREATE TABLE IF NOT EXISTS understudy_state (
          group_name text, kind text, revision bigint NOT NULL, value json NOT NULL, PRIMARY KEY (group_name, kind))`,
    );
    await this.put(schemaKey, { version: schemaVersion }, { expected: 0 });
    return this.list(known);
  }

  /** Renews a row by a heartbeat, and returns the beat. undefined: use `put` instead (`beatStatement` says when). */
  async beat(row: Row, limitMs?: number): Promise<number | undefined> {
    const [found] = await this.database.run<{ beat: string }>(
      beatStatement(row.group, row.kind, row.revision),
      limitMs,
    );
    return found && Number(found.beat);
  }

  /** Compare-and-swap; undefined if the condition fails. A value with `beats` also sets the sequence to the clock. */
  async put({ group, kind }: RowKey, value: unknown, condition: Condition): Promise<Stamp | undefined> {
    const { expected, above = 0, exactly, leaseHolder, lastBeat: seenBeat, limitMs } = condition;
    const aheadMs = kind === 'lease' && beatsIn(value) === true ? revisionAheadMs : 0;
    const stamp = `revision, ${beatsIn(value) === undefined ? lastBeat : `setval(${sequence}, ${now})`} AS beat`;
    const [row] = await this.database.run<StoredStamp>((quote) => {
      const nextRevision = (before: string): string =>
        String(exactly ?? `greatest(${before} + 1, ${above + 1}, ${now} + ${aheadMs})`);
      // A change of holder locks the lease row FOR UPDATE (`lock`), which conflicts with this FOR KEY SHARE.
      // So the next leader either reads this status or has prevented its write. A renewal keeps the holder,
      // and does not wait.
      const holdsLease =
        leaseHolder === undefined
          ? 'true'
          : `EXISTS (SELECT FROM understudy_state WHERE group_name = ${quote(group)} AND kind = 'lease' AND value->>'holderIdentity' = ${quote(leaseHolder)} FOR KEY SHARE)`;
      const json = `${quote(asJson(value))}::json`;
      const lock =
        kind === 'lease'
          ? `SELECT FROM understudy_state WHERE group_name = ${quote(group)} AND kind = 'lease'
            AND value->>'holderIdentity' IS DISTINCT FROM ${json}->>'holderIdentity' FOR UPDATE;`
          : '';
      const [beatLock, hasNoNewBeat] =
        seenBeat === undefined
          ? ['', 'true']
          : [leaseLock(quote(group)) + beatsChecked, `${lastBeat} = ${seenBeat}`];
      if (typeof expected === 'number' && expected > 0)
        return `${lock} ${beatLock} UPDATE understudy_state SET value = ${json}, revision = ${nextRevision('revision')}
          WHERE group_name = ${quote(group)} AND kind = ${quote(kind)} AND revision = ${expected} AND ${holdsLease} AND ${hasNoNewBeat}
          RETURNING ${stamp}`;
      const onConflict =
        expected === 0
          ? 'NOTHING'
          : `UPDATE SET value = excluded.value, revision = ${nextRevision('stored.revision')}`;
      return `${lock} INSERT INTO understudy_state AS stored SELECT ${quote(group)}, ${quote(kind)}, ${nextRevision('0')}, ${json} WHERE ${holdsLease}
        ON CONFLICT (group_name, kind) DO ${onConflict} RETURNING ${stamp}`;
    }, limitMs);
    return row && stampOf(row);
  }
}
