import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Roster } from '../../../../../controller/adapters/stores/postgres/roster.ts';
import { RowLease } from '../../../../../controller/adapters/stores/postgres/row-lease.ts';
import { DatabaseView } from '../../../../../controller/commands/access/database/database-view.ts';
import { until } from '../../../../support/redis/until.ts';
import { beatingLease, heldBy, leaseKey, limitMs } from './beating-lease.ts';
import { type DatabaseStage, postgresForFile } from './database-stage.ts';

const member = (identity: string) => ({ identity, reach: { redis: ['a'], hosts: ['a'] } });
const year = 365 * 86_400;

/** Puts a clock that the test can step in front of the server's own. */
const steppingClock = `CREATE TABLE step AS SELECT 0::float8 AS seconds; GRANT SELECT ON step TO PUBLIC;
  CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql AS
    'SELECT pg_catalog.clock_timestamp() + make_interval(secs => seconds) FROM step';
  DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET search_path = public, pg_catalog', current_database()); END $$`;

async function shownLeader({ file }: DatabaseStage): Promise<string | undefined> {
  const view = await DatabaseView.open(file);
  view.close();
  return view.leader('one');
}

for (const via of ['directly', 'PgBouncer'] as const)
  describe(`beats, reached ${via === 'directly' ? via : 'through PgBouncer'}`, () => {
    const servers = postgresForFile(via);

    test('renewals and reports cost under 40 bytes of WAL each, and leave no row behind', async (t) => {
      await servers().postgres.set('autovacuum', 'off');
      const { stage, mirror, renew } = await beatingLease(t, servers());
      const roster = new Roster(mirror, 'one');
      const round = () => Promise.all([renew(), roster.report('first', member('first')), delay(250)]);
      const rows = () => stage.sql('SELECT xmin::text, xmax::text FROM understudy_state ORDER BY kind');
      await round();
      await round();
      const [before, { wal }] = [await rows(), await stage.usage()];
      for (let count = 0; count < 20; count += 1) await round();
      const bytes = ((await stage.usage()).wal - wal) / 40;
      assert.ok(bytes < 40, `${bytes} bytes`);
      assert.deepEqual(await rows(), before);
    });

    test('a beat shows as a renewal, and refuses a takeover that has not seen it', async (t) => {
      const { beats, lease, follower } = await beatingLease(t, servers());
      const stale = await follower.read(limitMs);
      assert.ok(await beats());
      assert.equal(await follower.write(heldBy('second'), stale, limitMs), 'conflict');
      const [current, own] = [await follower.read(limitMs), await lease.read(limitMs)];
      assert.notDeepEqual(current?.record, stale?.record);
      assert.notEqual(await follower.write(heldBy('second'), current, limitMs), 'conflict');
      assert.equal(await lease.write(heldBy('first'), own, limitMs), 'conflict');
    });
  });

describe('beats', () => {
  const servers = postgresForFile('directly');

  test('one that meets the commit of a successor is refused, whatever the default isolation is', async (t) => {
    const { stage, lease, follower } = await beatingLease(
      t,
      servers(),
      `DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET default_transaction_isolation = serializable', current_database()); END $$`,
    );
    await stage.sql(`CREATE SEQUENCE resumed; GRANT ALL ON resumed TO PUBLIC;
      CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN WHILE NOT (SELECT is_called FROM resumed) LOOP PERFORM pg_sleep(0.02); END LOOP; RETURN NULL; END';
      CREATE CONSTRAINT TRIGGER stall AFTER UPDATE ON understudy_state INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION stall()`);
    const waitsFor = (what: string) =>
      until(`a session to wait for ${what}`, async () => {
        return (await stage.sql(`SELECT FROM pg_stat_activity WHERE wait_event = '${what}'`)).length > 0;
      });
    const own = await lease.read(limitMs);
    const taken = follower.write(heldBy('second'), await follower.read(limitMs), limitMs);
    await waitsFor('PgSleep');
    const renewed = lease.write(heldBy('first'), own, limitMs);
    await waitsFor('advisory');
    await stage.sql("SELECT nextval('resumed')");
    assert.notEqual(await taken, 'conflict');
    assert.equal(await renewed, 'conflict');
  });

  test("go on when the database's clock steps either way, and a command tells a live leader from a dead one", async (t) => {
    const { stage, renew, beats, follower } = await beatingLease(t, servers(), steppingClock);
    for (const seconds of [year, -year, 0]) {
      const before = await follower.read(limitMs);
      await stage.sql(`UPDATE step SET seconds = ${seconds}`);
      assert.deepEqual(await follower.read(limitMs), before);
      assert.equal(await shownLeader(stage), undefined);
      await renew();
      assert.ok(await beats());
      assert.equal(await shownLeader(stage), 'first');
      assert.equal(await follower.write(heldBy('second'), before, limitMs), 'conflict');
    }
  });

  test('a role that may create nothing rewrites its lease', async (t) => {
    const revoke = 'REVOKE CREATE ON SCHEMA public FROM PUBLIC, pg_database_owner';
    const { stage, beats } = await beatingLease(t, servers(), revoke);
    assert.equal(await beats(), false);
    assert.equal(await shownLeader(stage), 'first');
  });

  test('a role that may not set the sequences waits again for a beating lease, and then rewrites it', async (t) => {
    const { stage, lease } = await beatingLease(t, servers());
    const other = new RowLease(
      stage.mirror(undefined, await stage.otherRole('usual', 'USAGE, SELECT')),
      'one',
    );
    const write = async () => other.write(heldBy('second'), await other.read(limitMs), limitMs);
    assert.equal(await write(), 'conflict');
    for (let round = 0; round < 3; round += 1) {
      const before = await lease.read(limitMs);
      assert.notEqual(await write(), 'conflict');
      assert.notDeepEqual((await lease.read(limitMs))?.record, before?.record);
      assert.equal(await lease.write(heldBy('first'), before, limitMs), 'conflict');
    }
  });

  test('a leader that loses its right to the sequences goes on, and its peer sees that very renewal', async (t) => {
    const { stage, lease, beats } = await beatingLease(t, servers());
    const peer = new RowLease(stage.mirror(undefined, await stage.otherRole('entitled', 'ALL')), 'one');
    const [own, before] = [await lease.read(limitMs), await peer.read(limitMs)];
    await stage.sql('REVOKE UPDATE ON ALL SEQUENCES IN SCHEMA public FROM understudy');
    assert.notEqual(await lease.write(heldBy('first'), own, limitMs), 'conflict');
    assert.notDeepEqual((await peer.read(limitMs))?.record, before?.record);
    assert.equal(await beats(), false);
    await stage.sql('GRANT UPDATE ON ALL SEQUENCES IN SCHEMA public TO understudy');
    assert.deepEqual([await beats(), await beats()], [false, true]);
  });

  test("a role that may read only tables can dump the sequences of all groups, but not the application's", async (t) => {
    const { stage, mirror } = await beatingLease(t, servers());
    await mirror.allowBeats({ group: 'deleted', kind: 'controller/gone' });
    await stage.sql('CREATE ROLE nightly LOGIN; GRANT SELECT ON understudy_state TO nightly');
    await stage.dump('nightly');
    await stage.sql(`SET ROLE understudy; CREATE SEQUENCE orders; RESET ROLE;
      REVOKE ALL ON ALL SEQUENCES IN SCHEMA public FROM PUBLIC; REVOKE CREATE ON SCHEMA public FROM PUBLIC, pg_database_owner`);
    await mirror.allowBeats(leaseKey);
    await assert.rejects(stage.dump('nightly'), /sequence orders/);
    await stage.sql('DROP SEQUENCE orders');
    await stage.dump('nightly');
  });

  test('a role that may only read the table sees the leader', async (t) => {
    const { stage } = await beatingLease(t, servers());
    const [row] = await stage.sql('SELECT current_database() AS name');
    await stage.sql('CREATE ROLE reader LOGIN; GRANT SELECT ON understudy_state TO reader');
    await writeFile(stage.file, `postgres://reader@127.0.0.1:${servers().port}/${row?.name}`);
    assert.equal(await shownLeader(stage), 'first');
  });

  test('stop without the trigger that guards them, and resume with it', async (t) => {
    const { stage, mirror, beats } = await beatingLease(t, servers());
    await stage.sql('DROP FUNCTION understudy_guard_lease CASCADE');
    assert.equal(await beats(), false);
    await mirror.allowBeats(leaseKey);
    assert.ok(await beats());
  });

  test('stop after a write has failed, so that the election probes real commits', async (t) => {
    const { stage, mirror, beats, troubled } = await beatingLease(t, servers());
    troubled.mock.restore();
    await stage.sql("ALTER TABLE understudy_state ADD CHECK (kind <> 'status')");
    await assert.rejects(mirror.put({ group: 'one', kind: 'status' }, {}, { expected: 'any' }));
    assert.deepEqual([await beats(), await beats()], [false, false]);
  });

  test('work in a published table, and after a restore of its dump', async (t) => {
    const { stage, beats, follower } = await beatingLease(
      t,
      servers(),
      'CREATE PUBLICATION everything FOR ALL TABLES',
    );
    const restore = await stage.dump();
    for (let round = 0; round < 2; round += 1) {
      assert.ok(await beats());
      const before = await follower.read(limitMs);
      await restore();
      assert.equal(await follower.write(heldBy('second'), before, limitMs), 'conflict');
      await beats();
    }
  });

  test('a crash of the server neither frees the lease nor lets a stale takeover through', async (t) => {
    const { beats, renew, follower } = await beatingLease(t, servers());
    for (let round = 0; round < 2; round += 1) {
      const before = await follower.read(limitMs);
      assert.ok(await beats());
      await servers().postgres.halt();
      await servers().postgres.launch();
      assert.equal(await follower.write(heldBy('second'), before, limitMs), 'conflict');
      assert.equal((await follower.read(limitMs))?.record.holderIdentity, 'first');
      await renew();
    }
  });

  test('a promoted standby has the lease, and the server that lost it renews none', async (t) => {
    const { postgres } = servers();
    const { stage, mirror, lease, beats } = await beatingLease(t, servers());
    const standby = await postgres.startStandby();
    t.after(() => standby.stop());
    await postgres.set('synchronous_standby_names', '*');
    t.after(() => postgres.set('synchronous_standby_names', ''));
    assert.ok(await beats());
    await standby.query('SELECT pg_promote()');
    await assert.rejects(lease.write(heldBy('first'), await lease.read(limitMs), 1_000), { isUnknown: true });
    const [row] = await stage.sql('SELECT current_database() AS name');
    await writeFile(stage.file, `postgres://understudy@127.0.0.1:${standby.port}/${row?.name}`);
    const moved = new RowLease(stage.mirror(), 'one');
    const seen = await moved.read(limitMs);
    assert.equal(seen?.record.holderIdentity, 'first');
    assert.match(seen?.version ?? '', new RegExp(`^${mirror.get(leaseKey)?.revision} `));
    assert.notEqual(await moved.write(heldBy('second'), seen, limitMs), 'conflict');
  });

  test('a peer is heard through them, until it has shut down', async (t) => {
    const { stage, mirror } = await beatingLease(t, servers());
    const [own, peer] = [new Roster(mirror, 'one'), new Roster(stage.mirror(), 'one')];
    const heardAt = async (): Promise<number> => {
      await peer.report('second', member('second'));
      await mirror.refresh();
      return own.peers('first')[0]?.heardAt ?? 0;
    };
    const row = () => mirror.get({ group: 'one', kind: 'controller/second' });
    await until('the peer to beat', async () => (await heardAt()) > 0 && own.mayBeat);
    const [before, { revision } = assert.fail()] = [await heardAt(), row()];
    assert.ok((await heardAt()) > before);
    assert.equal(row()?.revision, revision);
    await peer.report('second', { ...member('second'), hasLeft: true });
    await mirror.refresh();
    assert.deepEqual([own.mayBeat, own.peers('first')], [true, []]);
  });

  test('a silent controller loses its row and its sequence, unless it ran on a node', async (t) => {
    const { stage, mirror } = await beatingLease(t, servers());
    await new Roster(stage.mirror(), 'one').report('a', { ...member('a'), node: 'a' });
    const own = new Roster(mirror, 'one', 0);
    for (const name of ['container-1', 'container-2']) {
      await new Roster(stage.mirror(), 'one').report(name, member(name));
      await mirror.refresh();
      await own.report('first', member('first'));
    }
    const kinds = await stage.sql(
      "SELECT kind FROM understudy_state WHERE kind LIKE 'controller/%' ORDER BY kind",
    );
    assert.deepEqual(kinds, [{ kind: 'controller/a' }, { kind: 'controller/first' }]);
    assert.equal((await stage.sql('SELECT FROM pg_sequences')).length, 3);
  });
});
