import assert from 'node:assert/strict';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const bot = 'bot.service';

const listed = (id: string, name: string, pid: number): string =>
  [id, `/${name}`, pid, 'no', '', '', 'bot', ...Array(12).fill('')].join('@;@');
const engine = `#!/bin/sh
case $* in
  ps*) echo c1 c2 ;;
  *@\\;@*) printf '%s\\n' '${listed('c1', 'alpha', 7)}' '${listed('c2', 'stray', 8)}' ;;
  *c2) printf '%s\\n' 'c1 /alpha 7 172.17.0.2' 'c2 /stray 8 ' ;;
  *c1) echo 'c1 /alpha 7 172.17.0.2' ;;
esac`;
/** The job of a timer starts the container stray, which does not make that its own. */
const services = `#!/bin/sh
case $* in
  list-units*) printf '%s loaded active\\n' bot.service job.service web.service ;;
  *TriggeredBy*job*) echo job.timer ;;
  *ExecStart*bot*) echo 'ExecStart=/usr/bin/docker run -d --name alpha bot' ;;
  *ExecStart*job*) echo 'ExecStart=/usr/bin/docker start stray' ;;
esac`;

onShells('containers in a slice', (stage) => {
  it("a program is seen to wait in its unit's slice", async () => {
    const gateState = async () =>
      /^gate 1 (.*)/m.exec((await stage().run(['observe', group, 'redis.service', bot])).stdout)?.[1];
    const Environment = `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${bot}`;
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\nwarm ${bot}\n`);
    await stage().unit('redis.service', 'active');
    await stage().unit(bot, 'inactive', { Environment });
    await stage().run(['warm', group, '1', bot]);
    await stage().unit(bot, 'active', { MainPID: '5000077' });
    await stage().put('root/proc/5000077/cgroup', `0::/system.slice/${bot}\n`);
    await stage().put(`root/sys/fs/cgroup/${bot}.slice/docker-1.scope/cgroup.procs`, '5000078\n');
    assert.equal(await gateState(), 'closed');
    await stage().put('root/proc/5000078/task/5000078/wchan', 'wait_for_partner');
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

  it('the survey names every container, and the service that has started it without a slice', async () => {
    await stage().put('root/proc/5/comm', 'dockerd\n');
    await stage().put('root/proc/6/comm', 'containerd-shim\n');
    await stage().put('root/proc/7/cgroup', '0::/system.slice/docker-c1.scope\n');
    await stage().put('root/proc/7/stat', '7 (bot) S 6\n');
    await stage().put('root/usr/bin/docker', engine);
    await chmod(join(stage().root, 'usr/bin/docker'), 0o755);
    await stage().command('systemctl', services);
    const { stdout, stderr } = await stage().survey(['container_owners', 'redis.service', '6379']);
    assert.equal(stderr, '');
    assert.deepEqual(
      new Set(stdout.trim().split('\n')),
      new Set([
        'container c1 alpha /system.slice/docker-c1.scope 172.17.0.2',
        'container c2 stray /',
        'owner c1 bot.service',
      ]),
    );
  });
});
