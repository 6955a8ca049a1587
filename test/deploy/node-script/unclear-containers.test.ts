import assert from 'node:assert/strict';
import { chmod, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { parseProbe } from '../../../controller/adapters/hosts/ssh/node-probe.ts';
import { until } from '../../support/redis/until.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const bot = 'bot.service';
const time = '"2027-01-01T00:00:00Z"';
const pids = { program: 5000077, database: 5000078 };
const idOf = (name: string): string => Buffer.from(name).toString('hex').padEnd(64, '0');
const listed = (name: string, pid: number, policy = 'always'): string =>
  [idOf(name), `/${name}`, pid, policy, time, time, name, ...Array(14).fill('')].join('@;@');

/** An engine with a file for each container. */
const engine = `#!/bin/sh
PATH=/usr/bin:/bin
cd "\${0%/usr/bin/docker}/containers"
for id; do :; done
case $* in
  ps*id=*) ls "\${id#id=}" ;;
  ps*--all*) ls ;;
  ps*) grep -L '@;@0@;@' * ;;
  *ExitCode*) grep -q "@/$id@;@0@" * && echo "false $(cat ../exit-code || echo 0)" ;;
  *Running*) grep -q "@/$id@;@0@" * && echo false ;;
  container*) shift 4; cat "$@" ;;
  update*) sed -i -E "s/@(always|no)@/@\${2#*=}@/" "$id" ;;
  stop*) shift 3; sed -i -E 's/@(50000[0-9]+)@/@0@/' "$@"; rm -r ../proc/5000077 ;;
esac
exit 0`;

const command = (line: string): string => `{ path=x ; argv[]=${line} ; ignore_errors=no }`;

onShells('containers that may be the program or a database', (stage) => {
  const exit = (name: keyof typeof pids): string =>
    `sed -i s/@${pids[name]}@/@0@/ ${stage().root}/containers/${idOf(name)}; rm -r ${stage().root}/proc/${pids[name]}`;
  const stopsProgram = (state: string) => ({
    ExecStop: command('/bin/sh -c docker stop $NAME'),
    'on-stop': `${exit('program')}; echo ${state} >ActiveState`,
  });

  async function define(properties: Record<string, string> = {}): Promise<void> {
    await stage().put('root/usr/bin/docker', engine);
    await chmod(join(stage().root, 'usr/bin/docker'), 0o755);
    for (const [name, pid] of Object.entries(pids)) {
      await stage().put(`root/containers/${idOf(name)}`, `${listed(name, pid)}\n`);
      await stage().put(`root/proc/${pid}/stat`, `${pid} (work) S 76\n`);
      await stage().put(`root/proc/${pid}/cgroup`, `0::/system.slice/docker-${idOf(name)}.scope\n`);
    }
    await stage().unit('redis.service', 'active');
    await stage().unit(bot, 'active', {
      ExecStart: command('/bin/sh -c docker start $NAME'),
      InactiveExitTimestampMonotonic: '900000000',
      MainPID: '0',
      ...properties,
    });
  }
  const probe = async () => {
    const { stdout } = await stage().run(['observe', group, 'redis.service', bot]);
    return parseProbe(stdout.split('\n'), ['redis.service', bot])?.units[0];
  };
  const unclear = () => stage().get(`root/var/lib/understudy/${group}/unclear-containers/${bot}`);
  const untilInDoubt = () => until('there is a doubt', async () => (await probe())?.isUncontained === true);
  const stop = async () => verdict(await stage().run(['stop', group, '1', bot]));
  const policies = () =>
    Promise.all(
      Object.keys(pids).map(
        async (name) => (await stage().get(`root/containers/${idOf(name)}`))?.split('@;@')[3],
      ),
    );
  const stopByHand = (name: string) => stage().put(`root/containers/${idOf(name)}`, `${listed(name, 0)}\n`);

  async function untilNamingFrees(): Promise<void> {
    const ExecStop = command('docker stop program');
    await stage().unit(bot, 'inactive', { ExecStop, InactiveExitTimestampMonotonic: '0' });
    let uptime = 1000;
    await until('the stop is a proof', async () => {
      uptime += 31;
      await stage().uptime(uptime);
      return (await probe()) && (await stop()) === 'done';
    });
  }

  it("the container that the unit's stop ends is its program, and loses its restart policy", async () => {
    await define(stopsProgram('inactive'));
    await untilInDoubt();
    assert.equal(await stop(), 'done');
    assert.deepEqual(await policies(), ['no', 'always']);
    assert.equal((await probe())?.state, 'stopped');
  });

  it('a stop that fails halfway shows nothing about the other containers', async () => {
    await define(stopsProgram('failed'));
    await untilInDoubt();
    assert.match(await stop(), /^unknown .* Still running: database\./);
  });

  it('a container that exits during a stop without an engine shows nothing about the others', async () => {
    await define({
      ExecStop: command('/opt/docker/notify'),
      'on-stop': `${exit('database')}; echo inactive >ActiveState`,
    });
    await untilInDoubt();
    assert.match(await stop(), /^unknown .* Still running: program\./);
  });

  it('after a stop that has ended nothing, the program waits until all of them are stopped by hand', async () => {
    await define({ ExecStop: command('/bin/sh -c docker stop $MISSPELT || true') });
    await untilInDoubt();
    assert.match(
      await stop(),
      /^unknown .* Still running: database, program\. Add the line ExecStop=-docker stop NAME/,
    );
    await stopByHand('database');
    assert.match(await stop(), /^unknown .* Still running: program\./);
    await stopByHand('program');
    assert.equal(await stop(), 'done');
    assert.deepEqual(await policies(), ['no', 'no']);
  });

  for (const isRunning of [true, false])
    it(`a line in ExecStop= ends the wait for a container that ${isRunning ? 'runs' : 'has exited'}`, async () => {
      await define();
      await untilInDoubt();
      assert.match(await stop(), /^unknown/);
      if (!isRunning) await stopByHand('program');
      await untilNamingFrees();
      assert.deepEqual(await policies(), ['no', 'always']);
      assert.match((await stage().get(`root/containers/${idOf('program')}`)) ?? '', /@;@0@;@/);
    });

  it('a line in ExecStop= ends the wait for a container that did not come back after a reboot', async () => {
    await define();
    await untilInDoubt();
    await stopByHand('program');
    assert.match(await stop(), /^unknown .* Still running: database\./);
    await rm(join(stage().root, 'run/understudy'), { recursive: true, maxRetries: 10 });
    await stage().unit(bot, 'inactive', { InactiveExitTimestampMonotonic: '0' });
    assert.match(await stop(), /^unknown .* Still running: database\./);
    await untilNamingFrees();
  });

  for (const [what, line, code, answer] of [
    ['a job that has finished', 'docker stop job', '0', /^unknown .* Still running: database, program\./],
    ['a signal that ends nothing', 'docker kill -s HUP job', '1', /^unknown/],
    ['a program that crashed before it was seen', 'docker stop job', '1', /^done/],
  ] as const)
    it(`an ExecStop= for ${what} ${answer.test('done') ? 'ends' : 'keeps'} the doubt`, async () => {
      await stage().put(`root/containers/${idOf('job')}`, `${listed('job', 0, 'no')}\n`);
      await stage().put('root/exit-code', code);
      await define({ ExecStop: command(line) });
      await untilInDoubt();
      assert.match(await stop(), answer);
    });

  it("the unit's stop still shows the program after its container was down for minutes", async () => {
    await define(stopsProgram('inactive'));
    await untilInDoubt();
    const untilListed = async (uptime: number, isListed: boolean) => {
      await until('the host has asked the engine', async () => {
        await stage().uptime(uptime++);
        await probe();
        return (await unclear())?.includes('program') === isListed;
      });
    };
    await stopByHand('program');
    await untilListed(1200, false);
    await stage().put(`root/containers/${idOf('program')}`, `${listed('program', pids.program)}\n`);
    await untilListed(1240, true);
    assert.equal(await stop(), 'done');
  });

  it('a job that came and went shows nothing about the others', async () => {
    await define({ ExecStop: command('/bin/sh -c docker stop $MISSPELT || true') });
    await untilInDoubt();
    await stage().put(`root/containers/${idOf('job')}`, `${listed('job', 5000079, 'no')}\n`);
    await stage().put('root/proc/5000079/stat', '5000079 (work) S 76\n');
    await stage().put('root/proc/5000079/cgroup', `0::/system.slice/docker-${idOf('job')}.scope\n`);
    await stage().uptime(1031);
    await until('the job is seen', async () => (await probe()) && (await unclear())?.includes('job'));
    await rm(join(stage().root, 'containers', idOf('job')));
    assert.match(await stop(), /^unknown .* Still running: database, program\./);
  });

  it("the unit's stop at a shutdown settles the doubt without a controller", async () => {
    await define(stopsProgram('inactive'));
    await untilInDoubt();
    await stopByHand('program');
    await stage().unit(bot, 'inactive');
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\n`);
    await stage().run(['take-policies', group]);
    assert.equal(await stage().get(`root/var/lib/understudy/${group}/unclear-containers/${bot}`), undefined);
    assert.deepEqual(await policies(), ['no', 'always']);
  });

  it('the doubt outlasts a power loss, since the engine starts those containers again', async () => {
    await define(stopsProgram('inactive'));
    await untilInDoubt();
    await rm(join(stage().root, 'run/understudy'), { recursive: true, maxRetries: 10 });
    await stage().unit(bot, 'inactive', { InactiveExitTimestampMonotonic: '0', 'on-stop': '' });
    const view = await probe();
    assert.deepEqual([view?.state, view?.isUncontained, view?.hasUnclearContainer], ['stopping', true, true]);
    assert.match(verdict(await stage().run(['start', group, '1', bot])), /earlier copy may still be running/);
  });

  for (const [what, start, properties] of [
    ['EnvironmentFile=', '', { EnvironmentFiles: '/etc/bot.env (ignore_errors=no)' }],
    ['a file that the script sources', '. /etc/bot.env>/dev/null;', {}],
    ['a file that the script exports', 'export $(grep -v ^# /etc/bot.env | xargs);', {}],
    ['Environment=', '', { Environment: '"GREETING=a NAME=other" NAME=program' }],
  ] as const)
    it(`a name from ${what} leaves no doubt`, async () => {
      await stage().put('root/etc/bot.env', '# The bot\r\nNAME="program"\r\nTOKEN=x');
      await define({ ExecStart: command(`/bin/sh -c ${start} docker start $NAME`), ...properties });
      await until('a policy is taken', async () => (await probe()) && (await policies()).includes('no'));
      assert.deepEqual(await policies(), ['no', 'always']);
      assert.equal(await stop(), 'done');
    });

  for (const [what, source, content] of [
    ['the name of the sourced file is composed', `cd /opt; . "./\${STAGE}.env"`, 'NAME=other'],
    ['that name is the output of a command', 'cd /opt; . "$(cat stage).env"', 'NAME=other'],
    ['a condition chooses the name', '. /opt/.env', 'NAME=other\n[ -e /etc/live ] && NAME=program'],
  ] as const)
    it(`the doubt stays if ${what}`, async () => {
      await stage().put('root/opt/.env', content);
      await define({ ExecStart: command(`/bin/sh -c ${source}; docker start $NAME`) });
      await untilInDoubt();
      assert.match(await stop(), /^unknown/);
    });
});
