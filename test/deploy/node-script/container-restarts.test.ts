import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmod, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { parseProbe } from '../../../controller/adapters/hosts/ssh/node-probe.ts';
import { until } from '../../support/redis/until.ts';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const bot = 'bot.service';
const run = `root/run/understudy/${group}`;

/** Each container is a file with its line. One that runs has a PID, and one that is started exits at once. */
const engine = `#!/bin/sh
PATH=/usr/bin:/bin root=\${0%/usr/bin/docker}
cd "$root/containers"
for last; do :; done
case $* in
  ps*exited*) grep -l '@;@0@;@' * ;;
  ps*) grep -L '@;@0@;@' * ;;
  *State.Status*) echo "exited $(cat "$root/code") \\"2027-01-01T00:00:00Z\\" \\"2027-01-01T00:00:00.5Z\\"" ;;
  *State.Running*) echo false ;;
  container*) shift 4; cat "$@" ;;
  start*)
    echo "$last" >>"$root/starts"
    [ ! -e "$root/lists-started" ] || sed -i 's/@;@0@;@/@;@5000078@;@/' "$last"
    ;;
esac
exit 0`;

interface Container {
  readonly name: 'a' | 'b';
  /** Default: it has exited. */
  readonly pid?: number;
  /** The policy that the host has taken. */
  readonly taken?: string;
  /** The policy that the engine has. */
  readonly policy?: string;
  readonly isOld?: boolean;
}

onShells("a unit's exited containers", (stage) => {
  async function put({ name, pid = 0, taken, policy = 'no', isOld }: Container): Promise<void> {
    const id = name.repeat(64);
    const time = JSON.stringify(new Date(isOld ? 0 : Date.now()));
    const fields = [id, `/${name}`, pid, policy, time, time, 'bot', 'null', 'null', 'null', 'null', 'work'];
    await stage().put(`root/containers/${id}`, `${fields.join('@;@')}${'@;@'.repeat(6)}\n`);
    if (taken)
      await stage().put(`root/var/lib/understudy/${group}/restart-policies/${name}`, `${id} ${taken}\n`);
    if (pid === 0) return;
    await stage().put(`root/proc/${pid}/stat`, `${pid} (work) S 76\n`);
    await stage().put(`root/proc/${pid}/cgroup`, `0::/system.slice/docker-${id}.scope\n`);
  }
  async function define(code: number, containers: readonly Container[], MainPID = '0'): Promise<void> {
    await stage().put('root/usr/bin/docker', engine);
    await chmod(join(stage().root, 'usr/bin/docker'), 0o755);
    await stage().put('root/code', String(code));
    await stage().put(`${run}/permits/${bot}`, '');
    for (const container of containers) await put(container);
    await stage().unit('redis.service', 'active');
    await stage().unit(bot, 'active', {
      ExecStart: '{ path=x ; argv[]=/usr/bin/docker start a b ; ignore_errors=no }',
      InactiveExitTimestampMonotonic: '900000000',
      MainPID,
    });
  }
  const probe = async () => {
    const { stdout } = await stage().run(['observe', group, 'redis.service', bot]);
    return parseProbe(stdout.split('\n'), ['redis.service', bot])?.units[0];
  };
  /** Has the engine asked once, and returns the unit's view afterwards. */
  async function track() {
    const record = `${run}/containers/${bot}`;
    for (const file of [`${run}/tracked-${bot}`, `${record}/containers`])
      await rm(join(stage().root, '..', file), { force: true });
    await probe();
    await until(
      'the engine was asked',
      async () => (await stage().get(`${record}/containers`)) !== undefined,
    );
    await promisify(execFile)('flock', [join(stage().root, '..', record, 'lock'), 'true']);
    return probe();
  }
  const started = async () => [...new Set((await stage().get('root/starts'))?.match(/^./gm))].join();

  const working = { name: 'b', pid: 5000077 } as const;
  const cases: readonly (readonly [string, number, readonly Container[], string, string])[] = [
    ['one that was never seen running is restarted', 1, [{ name: 'a', taken: 'always' }], 'a', 'starting'],
    ['one without a policy may be a job, and is not run again', 1, [{ name: 'a' }], '', 'running'],
    ['a sidecar is restarted, and is no crash', 1, [{ name: 'a', taken: 'always' }, working], 'a', 'running'],
    ['a finished job is left alone', 0, [{ name: 'a' }], '', 'running'],
    ['a failed job beside the program is left alone', 1, [{ name: 'a' }, working], '', 'running'],
    ['on-failure restarts nothing after a success', 0, [{ name: 'a', taken: 'on-failure:3' }], '', 'running'],
    ['one that has its policy is left to the engine', 1, [{ name: 'a', policy: 'always' }], '', 'running'],
    ['one of an earlier run is left alone', 1, [{ name: 'a', taken: 'always', isOld: true }], '', 'running'],
  ];
  it('one that a stop by hand has ended since systemd was asked is not restarted', async () => {
    await define(0, [{ name: 'a', taken: 'always' }]);
    const beginStop = `echo deactivating >"$root/../state/units/${bot}/ActiveState"`;
    await stage().put('root/usr/bin/docker', engine.replace('*State.Status*)', `$& ${beginStop};`));
    await track();
    assert.equal(await stage().stateOf(bot), 'deactivating');
    assert.equal(await started(), '');
  });

  for (const [what, code, containers, restarted, state] of cases)
    it(what, async () => {
      await define(code, containers);
      assert.equal((await track())?.state, state);
      assert.equal(await started(), restarted);
    });

  it('nothing is restarted without the permit', async () => {
    await define(1, [{ name: 'a', taken: 'always' }]);
    await rm(join(stage().root, `run/understudy/${group}/permits/${bot}`));
    await track();
    assert.equal(await started(), '');
  });

  it("a restart needs the unit's main process, if it had one when the probe began", async () => {
    await define(1, [{ name: 'a', taken: 'always' }], '55');
    await track();
    assert.equal(await started(), '');
    await stage().put('root/proc/55/stat', '55 (sleep) S 1\n');
    assert.equal((await track())?.state, 'running');
    assert.equal(await started(), 'a');
  });

  it('a program that exits while the engine still lists it is down, and not in doubt', async () => {
    await define(1, [{ name: 'a', taken: 'always' }]);
    await stage().put('root/lists-started', '');
    const view = await track();
    assert.deepEqual([view?.state, view?.isUncontained], ['starting', undefined]);
  });

  it("the restarts count as the unit's own until its next start", async () => {
    await define(1, [{ name: 'a', taken: 'always' }]);
    const down = await track();
    assert.deepEqual([down?.result, down?.restarts], ['exit-code', 1]);
    await put({ name: 'a', pid: 5000077 });
    const up = await track();
    assert.deepEqual([up?.state, up?.restarts], ['running', 1]);
    assert.deepEqual(up?.lastExit, { result: 'exit-code', isOwn: true, ranSeconds: 0.5 });
    assert.equal(verdict(await stage().run(['start', group, '1', bot])), 'done');
    assert.equal((await probe())?.restarts, 0);
  });
});
