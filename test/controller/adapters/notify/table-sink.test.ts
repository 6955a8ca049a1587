import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Client } from 'pg';
import { writeTable } from '../../../../controller/adapters/notify/table-sink.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { until } from '../../../support/redis/until.ts';

let server: PostgresServer;
before(async () => {
  server = await PostgresServer.start();
  await server.query(
    "CREATE TABLE bots (name text, status text, beats int); INSERT INTO bots VALUES ('east', '', 0), ('west', '', 0)",
  );
});
after(() => server.stop());

const content = {
  statement: 'UPDATE bots SET status = $role WHERE name = $unit',
  group: 'bots',
  epoch: 1,
  roles: ['east', 'west'].map((name) => ({ unit: `${name}.service`, node: 'a', role: 'PRIMARY' as const })),
};

test("a program's transaction that locks the same rows in another order succeeds, and so does the sink", async () => {
  const program = new Client(server.url);
  await program.connect();
  try {
    await program.query("BEGIN; UPDATE bots SET beats = 1 WHERE name = 'west'");
    const delivery = writeTable(server.url, content);
    const waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
    await until('the sink waits for the row', async () => (await server.query(waiting)).length > 0);
    await program.query("UPDATE bots SET beats = 1 WHERE name = 'east'; COMMIT");
    assert.deepEqual(await delivery, { kind: 'delivered', detail: '2 rows' });
    assert.deepEqual(await server.query('SELECT DISTINCT status, beats FROM bots'), [
      { status: 'PRIMARY', beats: 1 },
    ]);
  } finally {
    await program.end();
  }
});

test('a row that stays locked fails the delivery with the reason, and nothing is half written', async () => {
  await server.query("UPDATE bots SET status = ''");
  const program = new Client(server.url);
  await program.connect();
  try {
    await program.query("BEGIN; UPDATE bots SET beats = 2 WHERE name = 'west'");
    assert.match(JSON.stringify(await writeTable(server.url, content)), /"failed".*may be locked/);
    assert.deepEqual(await server.query('SELECT DISTINCT status FROM bots'), [{ status: '' }]);
  } finally {
    await program.end();
  }
});
