import assert from 'node:assert/strict';
import { it } from 'node:test';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { type Ended, group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const run = `root/run/understudy/${group}`;
const record = `root/var/lib/understudy/${group}/start/record`;

onShells('leaving the controller', (stage) => {
  const atConsole =
    (verb: string) =>
    async ({ port, password }: RedisServer) => {
      await stage().unit('bot.service');
      await stage().put(`${run}/terms`, `ab 3 ${port} - bot.service\n`);
      await stage().put(`${run}/login`, `\n${password}\n`);
      return stage().run([verb, group], { stdin: 'yes\n' });
    };
  const uninstall = async ({ port, password }: Pick<RedisServer, 'port' | 'password'>) => {
    await stage().command('id', '#!/bin/sh\nexit 1\n');
    return stage().install(['--remove', group, 'understudy'], `redis ${port}`, `\n${password}\n`);
  };
  const ways: Record<string, (redis: RedisServer) => Promise<Ended>> = {
    'take-over': atConsole('take-over'),
    release: atConsole('release'),
    uninstall,
  };

  for (const [name, leave] of Object.entries(ways))
    it(`${name} restores ordinary replication, and admits peers that are away`, async (t) => {
      const redis = await RedisServer.start();
      t.after(() => redis.stop());
      const admin = await redis.admin();
      for (const node of ['a', 'b']) await admin.acl('SETUSER', `understudy-replica-${node}`, 'off');
      await admin.config('SET', 'masteruser', 'understudy-replica-a');
      await admin.config(
        'SET',
        'masterauth',
        `understudy-group-${'1'.repeat(16)}-${'2'.repeat(8)}:pass:word`,
      );
      await stage().useReal('redis-cli');
      await stage().put(record, 'understudy-replica-a - 0 6379 -\n');
      const { stdout, stderr } = await leave(redis);
      assert.deepEqual(await admin.config('GET', 'masteruser'), ['masteruser', ''], stdout + stderr);
      assert.deepEqual(await admin.config('GET', 'masterauth'), ['masterauth', 'pass:word']);
      assert.match(String(await admin.acl('LIST')), /replica-a off .*replica-b on /);
      assert.equal(await stage().get(`${run}/login`), undefined);
      assert.equal(await stage().get(record), undefined);
    });

  for (const verb of ['take-over', 'release'])
    it(`under the start hook, ${verb} saves to the record and not to the config file`, async (t) => {
      const redis = await RedisServer.start({ settings: { masteruser: 'understudy-replica-a' } });
      t.after(() => redis.stop());
      await redis.call('ACL', 'SETUSER', 'understudy-replica-b', 'off');
      await stage().useReal('redis-cli');
      await stage().put(`root/run/systemd/generator/understudy-redis-${group}.service`, '');
      await stage().put(record, `understudy-replica-a b:1 0 ${redis.port} -\n`);
      await atConsole(verb)(redis);
      assert.equal(await stage().get(record), `- - 0 ${redis.port} -\n`);
      assert.match((await stage().get(`${record}/../directives`)) ?? '', /^user understudy-replica-b on /m);
      assert.doesNotMatch(String(await redis.call('INFO', 'commandstats')), /rewrite/);
    });

  it('uninstall opens a primary that has started closed, unless it was replaced', async (t) => {
    const redis = await RedisServer.start({ settings: { 'min-replicas-to-write': '1002' } });
    t.after(() => redis.stop());
    await stage().useReal('redis-cli');
    await stage().put(record, 'understudy-replica-a - 1001 6379 -\n');
    await uninstall(redis);
    await assert.rejects(redis.call('SET', 'key', 1), /NOREPLICAS/);
    await stage().put(record, 'understudy-replica-a - 0 6379 -\n');
    await uninstall(redis);
    assert.equal(await redis.call('SET', 'key', 1), 'OK');
  });

  it('uninstall goes on when Redis is down, and says what is left to do', async () => {
    const { code, stdout } = await uninstall({ port: 1, password: 'secret' });
    assert.equal(code, 0);
    assert.match(stdout, /^warning: .*give masteruser and masterauth your own login/m);
  });
});
