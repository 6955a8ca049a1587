import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { PostgresStore } from '../../../../../controller/adapters/stores/postgres/postgres-store.ts';
import { RowLease } from '../../../../../controller/adapters/stores/postgres/row-lease.ts';
import { openGroup } from '../../../../../controller/commands/access/open-group.ts';
import { until } from '../../../../support/redis/until.ts';
import { group } from '../../../conformance/store.suite.ts';
import { DatabaseStage, postgresForFile } from './database-stage.ts';

const servers = postgresForFile('directly');
const record = { leaseDurationSeconds: 5, renewTime: '', acquireTime: '', leaseTransitions: 0 };
const limitMs = 5_000;

/** `first` leads the group `one`. The commits of the rows that `stall` names hang until `resume`. */
async function stalling(t: TestContext) {
  const stage = await DatabaseStage.raise(servers());
  t.after(() => stage.dispose());
  await stage.apply('one', group('one').spec);
  const mirror = stage.mirror();
  const lease = new RowLease(mirror, 'one');
  const hold = async (holderIdentity: string, by = lease) =>
    by.write({ ...record, holderIdentity }, await by.read(limitMs), limitMs);
  await hold('first');
  const store = new PostgresStore(mirror, { group: 'one', identity: 'first' });
  const write = (epoch: number) => store.writeStatus('one', { epoch }, store.get('one')?.version ?? '');
  await write(1);
  await stage.sql(`CREATE TABLE stalled (kind text); GRANT SELECT ON stalled TO PUBLIC;
    CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN WHILE EXISTS (SELECT FROM stalled WHERE kind = NEW.kind) LOOP PERFORM pg_sleep(0.02); END LOOP; RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER stall AFTER INSERT OR UPDATE ON understudy_state INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION stall()`);
  const waitsFor = (what: 'Timeout' | 'Lock') =>
    until(`a session to wait for ${what}`, async () => {
      const found = await stage.sql(
        `SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = '${what}'`,
      );
      return found.length > 0;
    });
  return {
    ...{ stage, mirror, lease, hold, write, waitsFor },
    takeOver: () => hold('second', new RowLease(stage.mirror(), 'one')),
    stall: (kind: string) => stage.sql(`INSERT INTO stalled VALUES ('${kind}')`),
    resume: () => stage.sql('DELETE FROM stalled'),
  };
}

test('the lease is renewed while a status is being committed, but a successor waits for that status', async (t) => {
  const { hold, write, takeOver, stall, resume, waitsFor } = await stalling(t);
  await stall('status');
  const written = write(2);
  await waitsFor('Timeout');
  assert.notEqual(await hold('first'), 'conflict');
  const taken = takeOver();
  await waitsFor('Lock');
  await resume();
  assert.deepEqual(await written, { kind: 'done' });
  assert.notEqual(await taken, 'conflict');
});

test('a status is written while a renewal and a report are being committed', async (t) => {
  const { mirror, hold, write, stall, resume, waitsFor } = await stalling(t);
  await Promise.all([stall('lease'), stall('controller/first')]);
  const renewed = hold('first');
  await waitsFor('Timeout');
  const reported = mirror.put({ group: 'one', kind: 'controller/first' }, {}, { expected: 'any' });
  assert.deepEqual(await write(2), { kind: 'done' });
  await resume();
  await Promise.all([renewed, reported]);
});

test('a status that meets the commit of a successor is refused', async (t) => {
  const { write, takeOver, stall, resume, waitsFor } = await stalling(t);
  await stall('lease');
  const taken = takeOver();
  await waitsFor('Timeout');
  const written = write(2);
  await waitsFor('Lock');
  await resume();
  await taken;
  assert.partialDeepStrictEqual(await written, { kind: 'refused', reason: 'Conflict' });
});

test('a poll that a renewal has overtaken does not look like a restore', async (t) => {
  const { mirror, lease, hold } = await stalling(t);
  const list = mirror.table.list.bind(mirror.table);
  const late: typeof list = async (...args) => {
    const rows = await list(...args);
    await hold('first');
    return rows;
  };
  t.mock.method(mirror.table, 'list', late, { times: 1 });
  const holders: unknown[] = [];
  lease.watch((seen) => holders.push(seen?.record.holderIdentity));
  await mirror.refresh();
  assert.deepEqual(holders, ['first']);
});

test('a command learns that the leader cannot keep its lease', async (t) => {
  const { stage, mirror, hold } = await stalling(t);
  const member = { identity: 'first', reach: { redis: [], hosts: [] }, flapping: 'No answer.' };
  await mirror.put({ group: 'one', kind: 'controller/first' }, member, { expected: 'any' });
  const access = await openGroup({ file: '', databaseFrom: stage.file });
  t.after(() => access.close());
  await hold('first');
  assert.equal((await access.record()).leaderProblem, 'No answer.');
  await hold('second');
  assert.equal((await access.record()).leaderProblem, undefined);
});
