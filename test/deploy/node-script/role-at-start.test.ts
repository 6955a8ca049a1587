import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const file = '/etc/redis/redis.conf';

onShells('role-at-start', (stage) => {
  const role = async () => {
    const ended = await stage().run(['role-at-start', group, file]);
    assert.equal(verdict(ended), 'done');
    return /^role (.*)$/m.exec(ended.stdout)?.[1];
  };

  it('is that of the last replicaof, in whatever file it stands', async () => {
    await stage().put(`root${file}`, 'port 6379\ninclude /etc/redis/conf.d/*.conf\n');
    assert.equal(await role(), `${file} no one`);
    await stage().put('root/etc/redis/conf.d/10-role.conf', '# the role\nSlaveOf 10.0.0.2 6379');
    await stage().put('root/etc/redis/conf.d/05-more.conf', 'maxmemory 1gb\n');
    assert.equal(await role(), '/etc/redis/conf.d/10-role.conf 10.0.0.2 6379');
    await stage().put(`root${file}`, 'include "/etc/redis/conf.d/10-role.conf"\nreplicaof 10.0.0.3 6379\n');
    assert.equal(await role(), `${file} 10.0.0.3 6379`);
  });

  it('is found between tabs, quotes and the line ends of Windows, as Redis finds it', async () => {
    await stage().put(`root${file}`, 'include\t/etc/redis/tabs.conf\r\n');
    await stage().put('root/etc/redis/tabs.conf', '\treplicaof\t"10.0.0.2"\t6379\r\n');
    assert.equal(await role(), '/etc/redis/tabs.conf 10.0.0.2 6379');
  });

  it('ends though a file includes itself, and says nothing of one that is not there', async () => {
    await stage().put(
      `root${file}`,
      `include ${file}\ninclude /etc/redis/none.conf\nreplicaof 10.0.0.3 6379\n`,
    );
    assert.equal(await role(), `${file} 10.0.0.3 6379`);
  });
});
