import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { parseProbe } from '../../../controller/adapters/hosts/ssh/node-probe.ts';
import { until } from '../../support/redis/until.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const bot = 'bot.service';
const id = 'c'.repeat(64);
const time = '"2027-01-01T00:00:00Z"';
const listed = `${id}@;@/bot@;@5000077@;@always@;@${time}@;@${time}@;@bot@;@null@;@null@;@null@;@null@;@work@;@@;@@;@@;@@;@@;@`;

/** An engine with one container, which runs while its process does. */
const engine = `#!/bin/sh
PATH=/usr/bin:/bin root=\${0%/usr/bin/docker}
echo "$1" >>"$root/engine-calls"
{ env; tr '\\0' ' ' </proc/$PPID/cmdline; } >"$root/engine-saw"
[ ! -e "$root/engine-is-down" ] || exit 1
while [ -e "$root/engine-hangs" ]; do sleep 0.05; done
case $1 in
  ps) [ ! -e "$root/container" ] || { [ "$4" != --all ] && grep -q '@;@0@;@' "$root/container"; } || echo ${id} ;;
  container) cat "$root/container" ;;
  update) sed -i -E "s/@(always|no)@/@\${2#*=}@/" "$root/container" ;;
  stop) rm -rf "$root/container" "$root/proc/5000077" ;;
esac`;

onShells("a unit's containers", (stage) => {
  async function define(command: string, properties: Record<string, string> = {}): Promise<void> {
    await stage().put('root/usr/bin/docker', engine);
    await chmod(join(stage().root, 'usr/bin/docker'), 0o755);
    await stage().put('root/container', `${listed}\n`);
    await stage().put('root/proc/76/comm', 'containerd-shim\n');
    await stage().put('root/proc/5000077/stat', '5000077 (work) S 76\n');
    await stage().put('root/proc/5000077/cgroup', `0::/system.slice/docker-${id}.scope\n`);
    await stage().unit('redis.service', 'active');
    const ExecStart = `{ path=x ; argv[]=${command} ; ignore_errors=no }`;
    await stage().unit(bot, 'active', {
      ExecStart,
      InactiveExitTimestampMonotonic: '900000000',
      ...properties,
    });
  }
  const probe = async () => {
    const { stdout } = await stage().run(['observe', group, 'redis.service', bot]);
    return parseProbe(stdout.split('\n'), ['redis.service', bot])?.units[0];
  };
  const record = (file: string) => stage().get(`root/run/understudy/${group}/containers/${bot}/${file}`);
  const untilRecorded = (file: string) =>
    until(`there is a record of ${file}`, async () => Boolean((await probe()) && (await record(file))));
  const stop = async () => verdict(await stage().run(['stop', group, '1', bot]));
  const faults = async () => (await stage().run(['containers', group, bot])).stdout.match(/^container .*/gm);

  it('a unit is not down while its container runs, and a stop ends that for good', async () => {
    await define('/usr/bin/docker start -a bot');
    await untilRecorded('containers');
    assert.match((await stage().get('root/container')) ?? '', /@;@no@;@/, 'the engine would restart it');
    await stage().unit(bot, 'failed');
    assert.equal((await probe())?.state, 'stopping');
    assert.equal(await stop(), 'done');
    assert.equal(await stage().get('root/container'), undefined);
    assert.equal((await probe())?.state, 'stopped');
    assert.equal(await faults(), null);
  });

  it('a stopped container loses its restart policy, also if it is created long after the first probe', async () => {
    await define('/usr/bin/docker start -a bot');
    await stage().unit(bot, 'inactive', { ExecStart: '{ path=x ; argv[]=/usr/bin/docker start -a bot ; }' });
    const isTaken = async () => ((await stage().get('root/container')) ?? '').includes('@;@no@;@');
    for (const uptime of [1000, 1031]) {
      await stage().put('root/container', `${listed.replace('@5000077@', '@0@')}\n`);
      await stage().uptime(uptime);
      await probe();
      await until('the policy is taken', isTaken);
    }
    assert.equal(
      await stage().get(`root/var/lib/understudy/${group}/restart-policies/bot`),
      `${id} always stopped\n`,
    );
  });

  const policy = async () => (await stage().get('root/container'))?.split('@;@')[3];
  /** Lets the container run or exit, and then checks the policies as at a shutdown. */
  async function checkWith(pid: number): Promise<string | undefined> {
    const line = listed
      .replace('@5000077@;@always@', `@${pid}@;@${await policy()}@`)
      .replaceAll('2027', '2020');
    await stage().put('root/container', `${line}\n`);
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\n`);
    await stage().run(['take-policies', group]);
    return policy();
  }
  const useDatabase = '/bin/sh -c docker start bot || docker run -d --name bot bot; exec trade';
  const stoppedUnit = { InactiveExitTimestampMonotonic: '0', ActiveState: 'inactive' };

  it('a database that a script creates keeps its restart policy while it is stopped', async () => {
    await define(useDatabase, stoppedUnit);
    assert.deepEqual([await checkWith(5000077), await checkWith(0)], ['always', 'always']);
  });

  it('a database that was stopped at first gets its restart policy back once it runs, and then keeps it', async () => {
    await define(useDatabase, stoppedUnit);
    assert.deepEqual(
      [await checkWith(0), await checkWith(5000077), await checkWith(0)],
      ['no', 'always', 'always'],
    );
  });

  it("a container that has run as the unit's gets no restart policy back when it runs by hand", async () => {
    await define(useDatabase, stoppedUnit);
    await checkWith(0);
    await stage().put('root/container', `${listed.replace('@always@', '@no@')}\n`);
    await stage().unit(bot, 'active', { ExecStart: '{ path=x ; argv[]=/usr/bin/docker start bot ; }' });
    await untilRecorded('containers');
    await define(useDatabase, stoppedUnit);
    await stage().put('root/container', `${listed.replace('@always@', '@no@')}\n`);
    assert.equal(await checkWith(5000077), 'no');
  });

  it('a probe does not wait for the engine', async () => {
    await define('/usr/bin/docker start -a bot');
    await stage().put('root/engine-hangs', '');
    await probe();
    assert.equal(await record('doubt'), undefined, 'the question has timed out already');
  });

  it('a probe leaves its question to a later one while another is unanswered', async () => {
    await define('/usr/bin/docker start -a bot');
    const run = `root/run/understudy/${group}`;
    await stage().put(`${run}/tracking-${bot}`, '');
    const other = spawn('flock', [
      join(stage().folder, run, `tracking-${bot}`),
      'sh',
      '-c',
      'echo held; cat',
    ]);
    try {
      await once(other.stdout, 'data');
      await probe();
      await until('the question is due again', async () => !(await stage().get(`${run}/tracked-${bot}`)));
      assert.equal(await record('containers'), undefined);
    } finally {
      other.stdin.end();
    }
    await untilRecorded('containers');
  });

  it('a stop has no proof while the engine does not answer', async () => {
    await define('/usr/bin/docker start -a bot');
    await stage().put('root/engine-is-down', '');
    await untilRecorded('doubt');
    assert.deepEqual(await faults(), [`container ${bot} engine`]);
    assert.match(await stop(), /^unknown bot.service has stopped, but its container engine does not answer/);
    const view = await probe();
    assert.deepEqual([view?.state, view?.isUncontained], ['stopping', true]);
    assert.match(verdict(await stage().run(['start', group, '1', bot])), /earlier copy may still be running/);
  });

  for (const [what, wasSeenHere, expected] of [
    ['that was killed here has ended, although its engine still lists it', true, /^done/],
    ['whose process was never on this machine is in doubt while its engine lists it', false, /^unknown/],
  ] as const)
    it(`a container ${what}`, async () => {
      await define('/usr/bin/docker start -a bot');
      await stage().put('root/usr/bin/docker', engine.replace(/stop\) .*/, ''));
      await stage().put('root/container', `${listed.replaceAll(time, JSON.stringify(new Date()))}\n`);
      if (wasSeenHere) await untilRecorded('containers');
      await stage().put('root/proc/5000077/stat', '5000077 (work) Z 76\n');
      await untilRecorded('containers');
      assert.match(await stop(), expected);
    });

  /** Redis's port is known, and this process listens on it. */
  async function listen(pid: number): Promise<void> {
    await stage().put(`root/etc/understudy/${group}.conf`, 'port 6379\n');
    await stage().put(`root/proc/${pid}/comm`, 'redis-server\n');
    await stage().put(`root/proc/${pid}/stat`, `${pid} (redis-server) S 76\n`);
    await stage().put(
      'state/listeners',
      `LISTEN 0 511 *:6379 *:* users:(("redis-server",pid=${pid},fd=6))\n`,
    );
  }

  it("a container that turns out to run the group's Redis gets its restart policy back, and outlasts a stop", async () => {
    await define('/usr/bin/docker start bot');
    await untilRecorded('containers');
    await listen(5000077);
    assert.equal(await stop(), 'done');
    assert.match((await stage().get('root/container')) ?? '', /@;@always@;@/);
  });

  it("a container with a Redis of its own is stopped, also after the group's has crashed", async () => {
    await define('/usr/bin/docker start bot');
    await stage().put('root/proc/5000077/comm', 'redis-server\n');
    await listen(30);
    await untilRecorded('containers');
    assert.equal(await faults(), null);
    await stage().put('root/proc/30/comm', 'cron\n');
    await stage().put('state/listeners', '');
    assert.equal(await stop(), 'done');
    assert.equal(await stage().get('root/container'), undefined);
  });

  it("a stop has no proof beside a Redis that may be the group's, and leaves that alone", async () => {
    await define('/usr/bin/docker start bot');
    await stage().put('root/proc/5000077/comm', 'redis-server\n');
    await untilRecorded('doubt');
    assert.deepEqual(await faults(), [`container ${bot} redis`]);
    assert.match(await stop(), /^unknown .* container bot runs a Redis that may be the group's/);
    assert.match((await stage().get('root/container')) ?? '', /@;@always@;@/);
    assert.equal((await probe())?.isUncontained, true);
  });

  it("a database that the unit has found running does not become the unit's by a restart", async () => {
    await define(useDatabase);
    await untilRecorded('found');
    const restarted = listed.replace(`${time}@;@bot`, `${JSON.stringify(new Date())}@;@bot`);
    await stage().put('root/container', `${restarted}\n`);
    assert.equal(await stop(), 'done');
    assert.equal(await policy(), 'always');
  });

  const startsTwo = '/bin/sh -c docker start bot; docker start database';

  it('a question that was under way during a proven stop puts no database in doubt', async () => {
    await define(startsTwo, { MainPID: '0' });
    await rm(join(stage().root, 'container'));
    await untilRecorded('asked');
    assert.equal(await stop(), 'done');
    await stage().put(`state/units/${bot}/InactiveExitTimestampMonotonic`, '0\n');
    await stage().put('root/container', `${listed}\n`);
    await stage().put(`root/run/understudy/${group}/containers/${bot}/open`, 'again');
    await stage().uptime(1100);
    await until(
      'it is answered',
      async () => (await probe()) && ((await record('doubt')) || !(await record('open'))),
    );
    assert.equal(await record('doubt'), undefined);
  });

  it('a stop has no proof beside a container that may be the program or a database, and leaves that alone', async () => {
    await define(startsTwo, { MainPID: '0' });
    await untilRecorded('doubt');
    assert.deepEqual(await faults(), [`container ${bot} unclear`]);
    assert.match(await stop(), /^unknown .* unclear which container is its program\. Still running: bot\./);
    assert.equal(await policy(), 'always');
  });

  it('an older container that ExecStop= names is stopped with the unit', async () => {
    await define(startsTwo, { MainPID: '0', ExecStop: '{ path=x ; argv[]=/usr/bin/docker stop bot ; }' });
    await untilRecorded('containers');
    assert.deepEqual([await faults(), await policy()], [null, 'no']);
    assert.equal(await stop(), 'done');
  });

  it("the engine's client gets only the variables that select an engine, and none as an argument", async () => {
    await define('/usr/bin/docker start -a bot', {
      Environment: 'DOCKER_CONFIG=/chosen DOCKER_PASSWORD=secret',
    });
    await faults();
    assert.deepEqual((await stage().get('root/engine-saw'))?.match(/.*DOCKER_.*/g), [
      'DOCKER_CONFIG=/chosen',
    ]);
  });

  it("the engine is asked as the unit's user before any client has been seen", async () => {
    await define('/usr/bin/docker start bot', {
      User: '4001',
      Group: '4002',
      SupplementaryGroups: '4003 4004',
    });
    await untilRecorded('client');
    assert.equal((await record('client'))?.split('\n')[1], '4001 4002 4003,4004');
  });

  it('the engine is asked as root about a command that runs as root', async () => {
    const command = '/usr/bin/docker start bot';
    await define(command, { User: '4001', ExecStartEx: `{ path=x ; argv[]=${command} ; flags=privileged }` });
    await untilRecorded('client');
    assert.equal((await record('client'))?.split('\n')[1], '');
  });

  for (const [what, command, variables, lacks] of [
    ['a warm container without UNDERSTUDY_GATE cannot', 'docker start -a bot', '[]', true],
    [
      'a warm container with UNDERSTUDY_GATE can',
      'docker start -a bot',
      '["UNDERSTUDY_GATE=/gate"]',
      undefined,
    ],
    ['a warm program with a helper container can', 'sh -c docker start bot; exec bot', '[]', undefined],
  ] as const)
    it(`${what} find its gate`, async () => {
      await stage().put(`root/etc/understudy/${group}.conf`, `unit ${bot}\nwarm ${bot}\n`);
      const Environment = `UNDERSTUDY_GATE=/run/understudy-gates/${group}/${bot}`;
      await stage().unit(bot, 'inactive', { Environment });
      await stage().run(['warm', group, '1', bot]);
      await define(command, { Environment });
      await stage().put('root/container', `${listed.replace('null@;@null', `null@;@${variables}`)}\n`);
      await stage().put(`root/run/understudy/${group}/containers/${bot}/containers`, `${id} 5000077 bot\n`);
      await untilRecorded('asked');
      await promisify(execFile)('flock', [
        join(stage().root, `run/understudy/${group}/containers/${bot}/lock`),
        'true',
      ]);
      assert.equal((await probe())?.lacksGateVariable, lacks);
    });

  it('an engine that is down holds no program on a machine without containers', async () => {
    await define('/usr/bin/docker start -a bot');
    await stage().put('root/engine-is-down', '');
    await stage().put('root/proc/76/comm', 'cron\n');
    await untilRecorded('declared');
    assert.equal(await stop(), 'done');
  });

  it('a helper container that has ended holds no program when the engine fails later', async () => {
    await define('/bin/sh -c docker run --rm migrate && bot');
    await untilRecorded('asked');
    await stage().put('root/engine-is-down', '');
    assert.equal(await stop(), 'done');
  });

  it('the engine is not asked about a unit that starts no container', async () => {
    await define('/usr/bin/bot --like docker');
    await probe();
    assert.equal(await stop(), 'done');
    assert.equal(await faults(), null);
    assert.equal(await stage().get('root/engine-calls'), undefined);
  });
});
