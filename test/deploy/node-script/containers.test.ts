import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const bot = 'bot.service';

onShells('containers in a slice', (stage) => {
  it("a program is seen to wait in its unit's slice", async () => {
    const gateState = async () =>
      /^gate 1 (.*)/m.exec((await stage().run(['observe', group, 'redis.service', bot])).stdout)?.[1];
    const Environment = `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${bot}`;
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\nwarm ${bot}\n`);
    await stage().unit('redis.service', 'active');
    await stage().unit(bot, 'inactive', { Environment });
    await stage().run(['warm', group, '1', bot]);
    await stage().unit(bot, 'active', { MainPID: '77' });
    await stage().put('root/proc/77/cgroup', `0::/system.slice/${bot}\n`);
    await stage().put(`root/sys/fs/cgroup/${bot}.slice/docker-1.scope/cgroup.procs`, '78\n');
    assert.equal(await gateState(), 'closed');
    await stage().put('root/proc/78/task/78/wchan', 'wait_for_partner');
    assert.equal(await gateState(), 'waiting');
  });

  it('the survey names the running services that have a slice, unless they are in a group', async () => {
    for (const name of ['a-b.service', 'job.service', 'taken.service'])
      await stage().put(`root/sys/fs/cgroup/a.slice/${name}.slice/x`, '');
    await stage().put('root/etc/systemd/system/taken.service.d/understudy.conf', '');
    await stage().command(
      'systemctl',
      '#!/bin/sh\ncase $* in *Load*) echo loaded ;; *job*) ;; *) echo active ;; esac',
    );
    await stage().command('ip', '#!/bin/sh\necho 172.17.0.2 dev docker0 STALE; echo 192.0.2.1 dev br0 STALE');
    const { stdout } = await stage().survey(['containers']);
    assert.equal(stdout, 'tied a-b.service\nafter job.service\nbridged 172.17.0.2\n');
  });
});
