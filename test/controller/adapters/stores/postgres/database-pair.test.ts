import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { Database } from '../../../../../controller/adapters/stores/postgres/database.ts';
import { PostgresServer } from '../../../../support/postgres/postgres-server.ts';
import { until } from '../../../../support/redis/until.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

test('a connection string names a pair of servers', async (t) => {
  const first = await PostgresServer.start();
  t.after(() => first.stop());
  const second = await first.startStandby();
  t.after(() => second.stop());
  const folder = temporaryFolder(t);
  /** Returns a function that asks which server answers. */
  const connect = async (ports: readonly number[], mustWrite: boolean) => {
    const file = join(folder, ports.join('-'));
    await writeFile(file, `postgres://postgres@${ports.map((port) => `127.0.0.1:${port}`)}/postgres`);
    const database = new Database(file, 4_000, { mustWrite });
    t.after(() => database.close());
    return async () =>
      (await database.run<{ port: number }>(() => 'SELECT inet_server_port() AS port'))[0]?.port;
  };

  await t.test('the one that takes writes is used, wherever it stands', async () => {
    for (const mustWrite of [true, false])
      assert.equal(await (await connect([second.port, first.port], mustWrite))(), first.port);
  });

  await t.test('one that is silent does not use up the time of a command', async (t) => {
    const unreachable = createServer((socket) => t.after(() => socket.destroy())).listen(0, '127.0.0.1');
    t.after(() => void unreachable.close());
    await once(unreachable, 'listening');
    const ask = await connect([(unreachable.address() as AddressInfo).port, first.port], false);
    assert.equal(await ask(), first.port);
  });

  await t.test('one that turns read-only serves only commands, until the other takes writes', async () => {
    const controller = await connect([first.port, second.port], true);
    const command = await connect([first.port, second.port], false);
    assert.deepEqual([await controller(), await command()], [first.port, first.port]);
    await first.set('default_transaction_read_only', 'on');
    await assert.rejects(controller(), new RegExp(`127.0.0.1:${first.port} is read-only`));
    assert.equal(await command(), first.port);
    await second.query('SELECT pg_promote()');
    for (const ask of [controller, command])
      await until('the new primary to answer', async () => (await ask().catch(() => 0)) === second.port);
  });
});
