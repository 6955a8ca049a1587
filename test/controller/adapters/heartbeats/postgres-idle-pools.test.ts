import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queryObjects } from 'node:v8';
import pg from 'pg';
import { PostgresPools } from '../../../../controller/adapters/heartbeats/postgres-pools.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import { PostgresServer } from '../../../support/postgres/postgres-server.ts';
import { until } from '../../../support/redis/until.ts';

test('nothing is kept for a connection string that is no longer used', async (t) => {
  const postgres = await PostgresServer.start();
  const pools = new PostgresPools();
  t.after(() => pools.close().then(() => postgres.stop()));
  const ask = async (password: number): Promise<void> => {
    const url = `postgres://postgres:password-${password}@127.0.0.1:${postgres.port}/postgres`;
    assert.equal((await pools.ask(new Secret(url), 'SELECT 1')).kind, 'done');
  };
  const kept = (): number => queryObjects(pg.Pool, { format: 'count' });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  for (const password of [1, 2, 3, 4]) await ask(password);
  assert.equal(kept(), 4);
  t.mock.timers.tick(60_000);
  t.mock.timers.reset();
  await until('the pools are let go', async () => kept() <= 1, { timeoutMs: 20_000, everyMs: 200 });
  await ask(1);
});
