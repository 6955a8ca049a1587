import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../../support/redis/free-port.ts';
import { RedisStage } from '../../../support/redis/redis-stage.ts';
import { DatabaseStage, postgresForFile } from '../../adapters/stores/postgres/database-stage.ts';
import { confirm, loggedIn, switchOver, token } from './served.ts';

const servers = postgresForFile('directly');

test('the web UI of a controller that does not lead, with PostgreSQL', async (t) => {
  const [database, redis] = [await DatabaseStage.raise(servers()), new RedisStage()];
  t.after(() => database.dispose().finally(() => redis.stop()));
  await redis.startServers({ inSync: true });
  await redis.a.call('SET', 'order', 'kept');
  await database.apply('pair', {
    primary: 'a',
    nodes: redis.nodeSpecs,
    redis: { auth: { passwordFrom: { file: redis.passwordFile } } },
    acknowledge: [{ reason: 'NoPersistence' }, { reason: 'FencingMissing' }],
  });
  const leader = database.controller('one');
  await leader.line('leading', ({ msg }) => msg === 'leading');
  redis.writeFile('token', token);
  const http = `127.0.0.1:${await freePort()}`;
  const follower = database.controller('two', { http, httpTokenFrom: join(redis.folder, 'token') });
  await follower.line('following', ({ msg }) => msg === 'following');
  const page = await loggedIn(t, `http://${http}/`);
  const headline = (hasText: string | RegExp): Promise<void> =>
    page.locator('.headline', { hasText }).waitFor({ timeout: 60_000 });

  await t.test(
    'it shows the group, and the outcome of the requests that the leader carries out',
    async () => {
      await headline('Healthy: a is primary');
      await switchOver(page, 'b');
      await page.locator('#outcomes .good', { hasText: 'b is primary now.' }).waitFor();
      assert.equal(await redis.b.info('role'), 'master');
      assert.equal(await redis.b.call('GET', 'order'), 'kept');
      await confirm(page, 'Pause');
      await headline('The group is paused');
      await confirm(page, 'Resume');
      await headline('Healthy: b is primary');
      assert.doesNotMatch(follower.log, /"msg":"leading"/);
    },
  );

  await t.test('without the database, it says that there is no failover, and claims no outcome', async () => {
    await servers().postgres.halt();
    await headline(/no failover/);
    await confirm(page, 'Pause');
    await page.locator('#outcomes .warn', { hasText: /database.*outcome is unknown/ }).waitFor();
  });

  await t.test('it stays live when its controller takes over', async () => {
    await leader.kill();
    await servers().postgres.launch();
    await follower.line('leading', ({ msg }) => msg === 'leading');
    await redis.a.kill();
    await page.locator('.arrow', { hasText: 'Redis is down' }).waitFor();
    await headline('b is primary');
  });
});
