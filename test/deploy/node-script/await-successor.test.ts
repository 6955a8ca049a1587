import assert from 'node:assert/strict';
import { it } from 'node:test';
import { bootId, group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'redis-server.service';
const run = `root/run/understudy/${group}`;

onShells('what comes before a stop of Redis', (stage) => {
  const set = async (replication: string) => {
    await stage().unit(unit, 'active');
    await stage().put(`root/etc/understudy/${group}.conf`, `redis-unit ${unit}\nhold 8\n`);
    await stage().put(`${run}/terms`, 'abc1 3 6379 10.92.3.28:6379 bot.service\n');
    await stage().put('state/replication', replication);
    await stage().put(`${run}/permits/none`, '');
  };
  /** At an uptime, in hundredths of a second; the stage begins at 100000. */
  const at = (uptime: number, script: string) => stage().put(`state/after/${uptime}`, script);
  const wait = async () => {
    const { code, stdout, stderr } = await stage().run(['await-successor', group]);
    assert.equal(code, 0, stderr);
    return stdout.trim().split('\n');
  };
  const left = async () => [await stage().get(`${run}/leaving`), await stage().get(`${run}/leaving-seen`)];

  it('a primary waits until the controller allows the stop', async () => {
    await set('role:master\n');
    await at(100200, `rm root/run/understudy/${group}/leaving`);
    const said = await wait();
    assert.equal(said.at(-1), 'The controller lets Redis stop now.');
    assert.match((await stage().get('root/proc/uptime')) ?? '', /^1002\./);
    assert.deepEqual(await left(), [undefined, undefined]);
  });

  it('a Redis that is stopped because it cannot be closed waits for nobody', async () => {
    await set('ERR max number of clients reached\n');
    await stage().put(`${run}/stopped-redis`, 'watchdog 12\n');
    assert.deepEqual(await wait(), ['']);
  });

  it('it waits no longer than somebody looks, and says so', async () => {
    await set('role:master\n');
    assert.match((await wait()).at(-1) ?? '', /^No controller has looked at this node for 5 s/);
    assert.match((await stage().get('root/proc/uptime')) ?? '', /^1005\./);
    assert.deepEqual(await left(), [undefined, undefined]);
  });

  it('with a controller that looks and cannot help it waits as long as the spec has it', async () => {
    await set('role:master\n');
    for (let second = 1; second < 8; second += 1)
      await at(100000 + second * 100, `echo ${1000 + second}.00 >root/run/understudy/${group}/leaving-seen`);
    assert.match((await wait()).at(-1) ?? '', /within 8 s, so Redis stops now\. .* understudy status$/);
    assert.match((await stage().get('root/proc/uptime')) ?? '', /^1008\./);
  });

  it('a replica in use waits for 2 s at most without a look', async () => {
    await set('role:slave\nmaster_link_status:up\n');
    assert.match((await wait()).at(-1) ?? '', /for 2 s/);
  });

  for (const [what, answer] of [
    ['a replica that is cut off', 'role:slave\nmaster_link_status:down\n'],
    ['a Redis that does not answer', ''],
  ] as const)
    it(`${what} is not held`, async () => {
      await set(answer);
      assert.deepEqual(await wait(), ['']);
    });

  it('a Redis that a fence stops is not held', async () => {
    await set('role:master\n');
    await stage().put(`${run}/fencing`, '');
    assert.deepEqual(await wait(), ['']);
  });

  it('a look reports that Redis waits, and for a minute after that, that it stops', async () => {
    await set('role:master\n');
    await stage().put(`${run}/leaving`, '999\n');
    const probe = async () => (await stage().run(['observe', group, unit])).stdout;
    assert.match(await probe(), /^leaving waits$/m);
    assert.equal(await stage().get(`${run}/leaving-seen`), '1000.00\n');
    const allowStop = await stage().run(['allow-stop', `1/1003/${bootId}`, unit]);
    assert.match(allowStop.stdout, /refused/);
    assert.match((await stage().run(['allow-stop', group, '1', unit])).stdout, /^done$/m);
    assert.doesNotMatch(await probe(), /^leaving/m);
    await stage().put(`${run}/stopping`, '1060\n');
    assert.match(await probe(), /^leaving goes$/m);
    await stage().uptime(1061);
    assert.doesNotMatch(await probe(), /^leaving/m);
  });
});
