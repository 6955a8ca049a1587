import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { PostgresPools } from '../../../../controller/adapters/heartbeats/postgres-pools.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';

/** The table of the installation that this project was made for. */
const table = `CREATE TABLE bot_status (
  bot_name text UNIQUE, status text, last_heartbeat timestamp(3) without time zone, updated_at timestamp(3), host text
)`;
const ageOf = (bot: string) =>
  `SELECT extract(epoch FROM (now() AT TIME ZONE 'utc') - last_heartbeat), host FROM bot_status WHERE bot_name = '${bot}'`;

let server: PostgresServer;
const pools = new PostgresPools();
const ask = (query: string) => pools.ask(new Secret(server.url), query);
const messageOf = async (query: string): Promise<string> => {
  const reply = await ask(query);
  return reply.kind === 'done' ? JSON.stringify(reply.value) : reply.message;
};

before(async () => {
  server = await PostgresServer.start();
  await server.query(table);
  await server.query(`INSERT INTO bot_status VALUES
    ('equity', 'PRIMARY', (now() AT TIME ZONE 'utc') - interval '42 seconds', now(), 'ct100'),
    ('never', 'STANDBY', NULL, now(), NULL)`);
});
after(async () => {
  await pools.close();
  await server.stop();
});

test('the age is what the database says, and the second column names the node', async () => {
  const reply = await ask(ageOf('equity'));
  assert.ok(reply.kind === 'done', JSON.stringify(reply));
  assert.equal(Math.floor((reply.value.ageSeconds ?? 0) / 10), 4);
  assert.equal(reply.value.node, 'ct100');
});

test('a query that tells nothing is named, and is no sign of a hung program', async () => {
  assert.match(await messageOf(ageOf('equitty')), /gives no row\. Is the name of the program/);
  assert.match(await messageOf(ageOf('never')), /no number of seconds/);
  assert.match(await messageOf('SELECT bot_name FROM bot_status'), /no number of seconds/);
  assert.match(await messageOf('SELECT x FROM bot_state'), /relation "bot_state" does not exist/);
});

test('a query can change nothing', async () => {
  assert.match(await messageOf("UPDATE bot_status SET status = '' RETURNING 1"), /read-only transaction/);
  assert.match(await messageOf('SELECT 1; COMMIT; DELETE FROM bot_status'), /multiple commands/);
  assert.equal((await server.query('SELECT * FROM bot_status')).length, 2);
});

test('however many groups ask, a database has few connections', async () => {
  const replies = await Promise.all(Array.from({ length: 300 }, () => ask(ageOf('equity'))));
  assert.ok(replies.every(({ kind }) => kind === 'done'));
  const open = await server.query("SELECT 1 FROM pg_stat_activity WHERE application_name = 'understudy'");
  assert.ok(open.length <= 4, String(open.length));
});

test('a database that ends in the middle of a question is no answer either, at whatever moment', async () => {
  for (const turns of [0, 1, 3, 10])
    for (const isConnected of [false, true]) {
      const fresh = new PostgresPools();
      if (isConnected) await fresh.ask(new Secret(server.url), 'SELECT 1');
      const asked = fresh.ask(new Secret(server.url), 'SELECT pg_sleep(5)');
      for (let turn = 0; turn < turns; turn += 1) await nextTurn();
      await server.halt();
      assert.equal((await asked).kind, 'refused');
      await server.launch();
      await fresh.close();
    }
});

test('a database that is away is no answer, and no password is shown; once it is back, it is asked again', async () => {
  await server.halt();
  const said = await messageOf(ageOf('equity'));
  assert.match(said, /^the database says: .*ECONNREFUSED/);
  assert.ok(!said.includes('secret-of-the-reader'));
  await server.launch();
  assert.equal((await ask(ageOf('equity'))).kind, 'done');
});
