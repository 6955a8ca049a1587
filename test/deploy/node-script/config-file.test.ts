import assert from 'node:assert/strict';
import {
  appendFile,
  chmod,
  chown,
  lstat,
  mkdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { until } from '../../support/redis/until.ts';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

onShells('redis.conf after an uninstallation', (stage) => {
  async function started(t: TestContext, config: readonly string[] = []): Promise<RedisServer> {
    const redis = await RedisServer.start({ config });
    t.after(() => redis.stop());
    const link = join(stage().root, redis.directory);
    await mkdir(dirname(link), { recursive: true });
    await symlink(redis.directory, link);
    await stage().useReal('redis-cli');
    await stage().command('id', '#!/bin/sh\nexit 1\n');
    const ExecStart = `{ argv[]=/usr/bin/redis-server ${redis.configFile} ; }`;
    await stage().unit('redis.service', 'active', { ExecStart });
    return redis;
  }

  async function uninstall(
    { port, password }: Pick<RedisServer, 'port' | 'password'>,
    ...more: string[]
  ): Promise<string> {
    const args = [
      '--remove',
      group,
      'understudy',
      'redis.service',
      '-',
      'reset=min-replicas-to-write:0',
      ...more,
    ];
    const { code, stdout, stderr } = await stage().install(args, `redis ${port}`, `\n${password}\n`);
    assert.equal(code, 0, stderr);
    assert.ok(!(stdout + stderr).includes(password));
    return stdout;
  }

  async function rotate(redis: RedisServer): Promise<void> {
    const password = 'a "new" \\n pässword';
    await redis.call('CONFIG', 'SET', 'requirepass', password);
    redis.password = password;
  }

  const setting = async (redis: RedisServer, name: string) =>
    ((await redis.call('CONFIG', 'GET', name)) as string[])[1];

  it('is untouched if Redis starts rightly from it, or rejects the credentials', async (t) => {
    const redis = await started(t, ['SLAVEOF "127.0.0.1" 1']);
    const before = await readFile(redis.configFile, 'utf8');
    await redis.call('CONFIG', 'SET', 'masteruser', 'understudy-replica-a');
    assert.doesNotMatch(await uninstall(redis), /warning|edited/);
    assert.match(await uninstall({ port: redis.port, password: 'mistaken' }), /check replicaof/);
    assert.equal(await readFile(redis.configFile, 'utf8'), before);
  });

  it('gets the role, the password and the AOF, and keeps its mode and its link', async (t) => {
    const redis = await started(t);
    await rename(redis.configFile, `${redis.configFile}.real`);
    await symlink('redis.conf.real', redis.configFile);
    await appendFile(redis.configFile, '\n# no last newline');
    await redis.call('REPLICAOF', '127.0.0.1', 1);
    await redis.call('CONFIG', 'SET', 'appendonly', 'yes');
    await until('the AOF', async () => (await redis.info('aof_rewrite_in_progress')) === '0');
    await rotate(redis);
    await uninstall(redis);
    assert.doesNotMatch(await uninstall(redis), /edited/);
    await redis.kill();
    await redis.start();
    assert.equal(await redis.info('master_port'), '1');
    assert.equal(await setting(redis, 'masterauth'), redis.password);
    assert.equal(await setting(redis, 'appendonly'), 'yes');
    assert.ok((await lstat(redis.configFile)).isSymbolicLink());
    assert.equal((await stat(redis.configFile)).mode & 0o777, 0o600);
  });

  it('does not get an AOF that is still being written', async (t) => {
    const redis = await started(t);
    await redis.fill(100, { replicas: 0 });
    await redis.call('SAVE');
    await redis.call('CONFIG', 'SET', 'rdb-key-save-delay', 1_000_000);
    await redis.call('CONFIG', 'SET', 'appendonly', 'yes');
    await uninstall(redis);
    await redis.kill();
    await redis.start();
    assert.equal(await redis.keys(), 100);
  });

  it('loses the guard, the write fence and the old password of an earlier CONFIG REWRITE', async (t) => {
    const redis = await started(t, [
      'masteruser understudy-replica-a',
      'min-replicas-to-write 1',
      'user understudy-replica-b off',
    ]);
    await redis.call('CONFIG', 'REWRITE');
    await rotate(redis);
    await uninstall(redis);
    await redis.restart();
    assert.deepEqual(await redis.call('ACL', 'USERS'), ['default']);
    assert.equal(await setting(redis, 'masteruser'), '');
    assert.equal(await redis.call('SET', 'written', 'alone'), 'OK');
  });

  it('keeps no replaced password in a comment', async (t) => {
    const redis = await started(t, ['  MasterAuth "an older one"']);
    const previous = redis.password;
    await appendFile(redis.configFile, `\nuser default on ">${previous}" ~* &* +@all\n`);
    await rotate(redis);
    await uninstall(redis);
    assert.doesNotMatch(await readFile(redis.configFile, 'utf8'), new RegExp(`${previous}|older`));
    await redis.restart();
  });

  it('takes role and AOF from the start record while Redis is down, also in an included file', async (t) => {
    const redis = await started(t);
    await redis.kill();
    await writeFile(`${redis.configFile}.role`, 'replicaof 127.0.0.1 1\n');
    await appendFile(redis.configFile, `\ninclude ${redis.configFile}.role\n`);
    await stage().put(
      `root/var/lib/understudy/${group}/start/record`,
      `understudy-replica-a - 1 ${redis.port} -\n`,
    );
    await stage().put(`root/var/lib/understudy/${group}/start/directives`, 'appendonly "yes"\n');
    await uninstall(redis);
    await redis.start();
    assert.equal(await setting(redis, 'appendonly'), 'yes');
    assert.equal(await redis.info('role'), 'master');
  });

  /** As on Debian, the folder belongs to another user than root. A hook was in force, and Redis has become a replica. */
  async function inFolderOfRedis(t: TestContext): Promise<RedisServer> {
    const redis = await started(t);
    await stage().command('id', '#!/bin/sh\n[ "$2" != understudy ] && exec /usr/bin/id "$@"\n');
    await chmod(stage().folder, 0o755);
    await chown(redis.directory, 65534, 65534);
    await chown(redis.configFile, 0, 65534);
    await chmod(redis.configFile, 0o640);
    await stage().put(`root/var/lib/understudy/${group}/start/record`, `- 127.0.0.1:1 0 ${redis.port} -\n`);
    await redis.call('REPLICAOF', '127.0.0.1', 1);
    return redis;
  }

  it('is corrected though it belongs to root', async (t) => {
    const redis = await inFolderOfRedis(t);
    assert.doesNotMatch(await uninstall(redis), /warning/);
    assert.match(await readFile(redis.configFile, 'utf8'), /^replicaof 127.0.0.1 1$/m);
  });

  it('fails the uninstallation until it is corrected, if it is a link that Redis could have planted', async (t) => {
    const redis = await inFolderOfRedis(t);
    const before = await readFile(redis.configFile, 'utf8');
    await stage().put('elsewhere', before);
    await rm(redis.configFile);
    await symlink(join(stage().folder, 'elsewhere'), redis.configFile);
    for (const _ of [1, 2]) await assert.rejects(uninstall(redis), /add 'replicaof 127.0.0.1 1'/);
    assert.equal(await stage().get('elsewhere'), before);
    await appendFile(redis.configFile, '\nreplicaof 127.0.0.1 1\n');
    await uninstall(redis);
  });

  it('fails the uninstallation while it cannot be read', async (t) => {
    const redis = await inFolderOfRedis(t);
    await chmod(redis.configFile, 0o600);
    await assert.rejects(uninstall(redis), /cannot be read, so Redis may restart/);
    await chmod(redis.configFile, 0o640);
    assert.match(await uninstall(redis), /edited/);
  });

  it('gets no password if everybody can read it and it had none', async (t) => {
    const redis = await inFolderOfRedis(t);
    await rename(redis.configFile, `${redis.configFile}.private`);
    await writeFile(redis.configFile, `include ${redis.configFile}.private\n`, { mode: 0o644 });
    await rotate(redis);
    await assert.rejects(uninstall(redis), /add 'requirepass PASSWORD'/);
    assert.doesNotMatch(await readFile(redis.configFile, 'utf8'), /requirepass/);
  });

  it('no longer makes a replica of a node that leaves its group, whose programs are barred', async (t) => {
    const redis = await started(t, ['replicaof 127.0.0.1 1']);
    await stage().unit('bot.service', 'active');
    await uninstall(redis, 'bot.service', 'leaves=yes');
    await redis.restart();
    assert.equal(await redis.info('role'), 'master');
    assert.equal(await stage().stateOf('bot.service'), 'inactive');
    assert.match(
      String(await stage().get('root/etc/systemd/system/bot.service.d/understudy.conf')),
      /^AssertPathExists=!\/$/m,
    );
  });
});
