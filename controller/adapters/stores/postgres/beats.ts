/**
 * SQL for heartbeats (beats), which renew the leader's lease and each controller's row
 * (docs/design/database.md#beats). A beat advances the row's own sequence instead of rewriting the row.
 * PostgreSQL changes a sequence in place, so an open transaction keeps no old versions of it, and only every
 * 32nd step goes into the WAL. The sequence's value follows the database's clock (ms), so that a command can
 * tell a row's age. Controllers only check whether the value has changed.
 */
import type { Statement } from './database.ts';

/** The increment of a sequence. It is less than the time (ms) between two renewals, so as not to outrun the clock. */
const stepMs = 250;
/** A sequence further behind the clock than this (ms) catches up by setval. One that is this far ahead gets no beat. */
const maxDriftMs = 2_500;

/** A beating lease's revision is set this far (ms) ahead of the clock. A peer beats only until then. */
export const revisionAheadMs = 60_000;

export const now = '(extract(epoch FROM clock_timestamp()) * 1000)::bigint';

const sequenceNameOf = (group: string, kind: string): string =>
  `'understudy_beat_' || to_hex(hashtext(${group} || '/' || ${kind}))`;

/** SQL for the current row's sequence. NULL if it has none that this role may both read and set. */
export const sequence = `(SELECT named FROM to_regclass(${sequenceNameOf('group_name', 'kind')}) AS named
  WHERE has_sequence_privilege(named, 'USAGE') AND has_sequence_privilege(named, 'UPDATE'))`;

export const lastBeat = `pg_sequence_last_value(${sequence})`;

/** A beat of the lease and a takeover both take this lock, so only one succeeds. A sequence itself cannot be locked. */
export const leaseLock = (group: string): string =>
  `SELECT pg_advisory_xact_lock(hashtext('understudy_state'), hashtext(${group}));`;

/** Tells the trigger below that this transaction checks the last beat, and so may change the lease's holder. */
export const beatsChecked = 'SET LOCAL understudy.beats_checked = on;';

const trigger = 'understudy_guard_lease';
const hasTrigger = `SELECT FROM pg_trigger WHERE tgrelid = 'understudy_state'::regclass AND tgname = '${trigger}'`;

/**
 * SQL that advances a row's sequence to about the current time, and returns the new beat. It returns nothing
 * if the caller must write the row instead: the revision has changed, or the sequence is unusable or too far
 * ahead. A lease must also be written once the clock has reached its revision (see `revisionAheadMs`), or if
 * the trigger below is not enabled.
 */
export const beatStatement =
  (group: string, kind: string, revision: number): Statement =>
  (quote) => {
    const isLease = kind === 'lease';
    const mayBeat = isLease
      ? `revision > ${now} AND EXISTS (${hasTrigger} AND tgenabled IN ('O', 'A'))`
      : 'true';
    // setval is always logged. So a server that has lost its synchronous standby, which may be promoted,
    // renews no lease.
    const mustLog = isLease ? "current_setting('synchronous_standby_names') <> ''" : 'false';
    // LOCK makes a beat fail or wait whenever a write would. READ COMMITTED reads the row after the locks are granted.
    return `SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
      LOCK understudy_state IN ROW EXCLUSIVE MODE; ${isLease ? leaseLock(quote(group)) : ''}
      WITH own AS MATERIALIZED (
        SELECT ${sequence} AS sequence, ${lastBeat} AS last, ${now} AS now FROM understudy_state
        WHERE group_name = ${quote(group)} AND kind = ${quote(kind)} AND revision = ${revision} AND ${mayBeat})
      SELECT CASE WHEN now - last > ${maxDriftMs} OR ${mustLog} THEN setval(sequence, greatest(now, last + 1))
        ELSE (SELECT max(step) FROM (
          SELECT nextval(sequence) AS step FROM generate_series(1, greatest(1, (now - last) / ${stepMs}))) AS steps)
        END AS beat FROM own WHERE last - now < ${maxDriftMs}`;
  };

/**
 * A controller that cannot see beats (it lacks the rights) mistakes a beating lease for
 * expired. This trigger cancels its takeover, and rewrites the lease without `beats`. That looks like a
 * renewal, so it waits again.
 */
const triggerBody = `BEGIN
  EXECUTE format('UPDATE %I.%I SET revision = revision + 1, value = $1 WHERE group_name = $2 AND kind = $3', TG_TABLE_SCHEMA, TG_TABLE_NAME)
    USING (OLD.value::jsonb - 'beats' || jsonb_build_object('renewTime', clock_timestamp()))::json, OLD.group_name, OLD.kind;
  RETURN NULL;
END`;

/**
 * The trigger's condition. It parses only a lease's value: PostgreSQL refuses some escapes that other rows may hold.
 */
const isBlindTakeover = `CASE WHEN OLD.kind = 'lease' THEN OLD.value->>'beats' = 'true'
  AND OLD.value->>'holderIdentity' IS DISTINCT FROM NEW.value->>'holderIdentity'
  AND current_setting('understudy.beats_checked', true) IS DISTINCT FROM 'on' END`;

/** Makes every beat sequence readable. One unreadable sequence fails a whole pg_dump. */
const grantReading = `DECLARE name regclass; BEGIN
  FOR name IN SELECT seqrelid FROM pg_sequence JOIN pg_class ON oid = seqrelid
    WHERE relname ~ '^understudy_beat_[0-9a-f]+$' AND pg_table_is_visible(oid) AND pg_has_role(relowner, 'USAGE')
      AND NOT has_sequence_privilege('public', seqrelid, 'SELECT')
  LOOP EXECUTE format('GRANT SELECT ON SEQUENCE %s TO PUBLIC', name); END LOOP;
END`;

/**
 * SQL that creates these rows' sequences and the trigger, if the role owns the table and may create objects beside it.
 */
export const installStatement =
  (group: string, kinds: readonly string[]): Statement =>
  (quote) => {
    const names = kinds.map((kind) => sequenceNameOf(quote(group), quote(kind)));
    const body = `DECLARE place text; owner text; name text; BEGIN
      SELECT relnamespace::regnamespace, relowner::regrole INTO place, owner FROM pg_class
        WHERE oid = 'understudy_state'::regclass AND pg_has_role(relowner, 'USAGE') AND has_schema_privilege(relowner, relnamespace, 'CREATE');
      IF NOT FOUND THEN RETURN; END IF;
      FOREACH name IN ARRAY ARRAY[${names.join(', ')}] LOOP
        name := place || '.' || name;
        CONTINUE WHEN to_regclass(name) IS NOT NULL;
        EXECUTE format('CREATE SEQUENCE %1$s INCREMENT ${stepMs}; ALTER SEQUENCE %1$s OWNER TO %2$s;
          ALTER SEQUENCE %1$s OWNED BY understudy_state.revision', name, owner);
        PERFORM setval(name::regclass, ${now});
      END LOOP;
      IF EXISTS (${hasTrigger}) THEN RETURN; END IF;
      EXECUTE format('CREATE OR REPLACE FUNCTION %1$s.${trigger}() RETURNS trigger LANGUAGE plpgsql AS %3$L;
        ALTER FUNCTION %1$s.${trigger}() OWNER TO %2$s;
        CREATE TRIGGER ${trigger} BEFORE UPDATE ON understudy_state FOR EACH ROW WHEN (%4$s) EXECUTE FUNCTION %1$s.${trigger}()',
        place, owner, ${quote(triggerBody)}, ${quote(isBlindTakeover)});
    END`;
    // The lock timeout is short, because renewals queue behind a CREATE TRIGGER that waits for its lock.
    return `SELECT pg_advisory_xact_lock(hashtext('understudy_state')); SET LOCAL lock_timeout = 200;
      DO ${quote(body)}; DO ${quote(grantReading)}`;
  };

/** Deletes a row that still has this revision, and its sequence. */
export const removeStatement =
  (group: string, kind: string, revision: number): Statement =>
  (quote) => {
    const body = `DECLARE own regclass; BEGIN
      DELETE FROM understudy_state WHERE group_name = ${quote(group)} AND kind = ${quote(kind)} AND revision = ${revision}
        RETURNING ${sequence} INTO own;
      IF own IS NOT NULL THEN EXECUTE format('DROP SEQUENCE %s', own); END IF;
    END`;
    return `SET LOCAL lock_timeout = 200; DO ${quote(body)}`;
  };
