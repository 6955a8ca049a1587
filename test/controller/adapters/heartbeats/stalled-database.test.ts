import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PostgresPools } from '../../../../controller/adapters/heartbeats/postgres-pools.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { until } from '../../../support/redis/until.ts';

test('a reader without privileges learns whether a heartbeat could reach its database', async (t) => {
  const primary = await PostgresServer.start();
  t.after(() => primary.stop());
  await primary.query(`CREATE USER reader; CREATE USER careful;
    ALTER USER careful SET default_transaction_read_only = on`);
  const standby = await primary.startStandby();
  t.after(() => standby.stop());
  const pools = new PostgresPools();
  t.after(() => pools.close());
  const read = async ({ port }: PostgresServer, user = 'reader') => {
    const reply = await pools.ask(new Secret(`postgres://${user}@127.0.0.1:${port}/postgres`), 'SELECT 1');
    assert.ok(reply.kind === 'done', JSON.stringify(reply));
    return reply.value;
  };
  const says = (server: PostgresServer, pattern: RegExp) =>
    until(`${pattern}`, async () => pattern.test((await read(server)).hindrance ?? ''));

  await t.test('nothing hinders it on a healthy pair, even if the reader itself may not write', async () => {
    assert.deepEqual(await read(primary, 'careful'), { ageSeconds: 1 });
    await says(standby, /^$/);
    assert.ok(((await read(standby)).lagSeconds ?? Number.NaN) <= 60);
  });

  await t.test('a standby is paused, or has lost its primary', async () => {
    await standby.query('SELECT pg_wal_replay_pause()');
    await says(standby, /paused/);
    await standby.query('SELECT pg_wal_replay_resume()');
    await standby.set('primary_conninfo', '');
    await says(standby, /not connected to its primary/);
  });

  await t.test('a primary waits for its synchronous standby', async () => {
    await primary.set('synchronous_standby_names', '*');
    await says(primary, /synchronous standby/);
    await primary.set('synchronous_standby_names', '');
    await says(primary, /^$/);
  });

  await t.test('a server or a database is read-only, however many groups ask', async () => {
    await primary.set('default_transaction_read_only', 'on');
    await says(primary, /read-only/);
    await primary.set('default_transaction_read_only', 'off');
    await says(primary, /^$/);
    await primary.query('ALTER DATABASE postgres SET default_transaction_read_only = on');
    await says(primary, /read-only/);
    for (const { hindrance } of await Promise.all(Array.from({ length: 20 }, () => read(primary))))
      assert.match(hindrance ?? '', /read-only/);
  });
});
