import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const file = '/etc/redis/redis.conf';

onShells('declared users and modules', (stage) => {
  const startsWith = async (options: string) => {
    await stage().put(`root/etc/understudy/${group}.conf`, 'redis-unit cache.service\n');
    const argv = `/usr/bin/redis-server ${file} ${options}`;
    await stage().put('state/units/cache.service/ExecStart', `{ path=/x ; argv[]=${argv} ; pid=1 }\n`);
  };
  const declared = async () =>
    (await stage().run(['role-at-start', group, file])).stdout.match(/(?<=^declares ).*/gm);

  it('are found in included files and on the command line, without their passwords', async () => {
    await startsWith('--requirepass secret --loadmodule /m.so');
    await stage().put(`root${file}`, '# user no\ninclude "/etc/my redis/*.conf"\ninclude /none/*\n');
    await stage().put('root/etc/my redis/a.conf', "\tUSER 'app' on >secret\r\n");
    assert.deepEqual(
      (await declared())?.filter((line) => !line.startsWith('include')),
      ['user app /etc/my redis/a.conf', 'loadmodule /m.so -'],
    );
  });

  it('are unknown behind a relative path or a variable', async () => {
    await startsWith('$OPTIONS');
    await stage().put(`root${file}`, 'include more.conf\n');
    assert.deepEqual(await declared(), [`include more.conf ${file}`, 'unread - more.conf', 'unread - -']);
  });

  it('keep release from rewriting the config file until they are in that file', async () => {
    const rewrote = async () => (await stage().called()).some((line) => line.endsWith('config rewrite'));
    await startsWith('--daemonize no');
    await stage().put('state/role', 'slave\n');
    await stage().put('state/server', `redis_version:7.0.15\r\nconfig_file:${file}\r\n`);
    await stage().put(`root${file}`, 'include /etc/redis/users.conf\n');
    await stage().put('root/etc/redis/users.conf', 'user app on\n');
    assert.match((await stage().run(['release', group])).stdout, /users.conf has 'user app'/);
    assert.equal(await rewrote(), false);
    await stage().put(`root${file}`, 'user app on\n');
    await stage().run(['release', group]);
    assert.equal(await rewrote(), true);
  });
});
