import assert from 'node:assert/strict';
import { it } from 'node:test';
import { group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const run = `root/run/understudy/${group}`;
const watchdog = `understudy-lease-${group}.service`;

onShells('release at the console', (stage) => {
  /** The group was deleted while this node was away; its watchdog made Redis refuse writes. */
  const set = async (role = 'master', until = '900') => {
    await stage().unit(watchdog, 'active');
    await stage().put(`${run}/terms`, 'abc1 3 6379 10.92.3.28:6379 bot.service\n');
    await stage().put(`${run}/lease`, `${until}\n`);
    await stage().put(`${run}/login`, 'default\nsecret\n');
    await stage().put('state/role', `${role}\n`);
    await stage().put('state/min-replicas', '1000\n');
  };
  const release = async (stdin = 'yes\n') => (await stage().run(['release', group], { stdin })).stdout;

  it('ends the watch, and Redis takes writes without a replica again', async () => {
    await set();
    assert.match(await release(), /done: .* takes writes without a replica\n$/);
    assert.equal(await stage().stateOf(watchdog), 'inactive');
    assert.equal(await stage().get('state/min-replicas'), '0\n');
    assert.equal(await stage().get(`${run}/terms`), undefined);
    assert.ok((await stage().called()).some((line) => line.endsWith('config rewrite')));
  });

  it('asks nothing on a replica, which takes no writes of clients', async () => {
    await set('slave');
    assert.match(await release(''), /^done: /);
    assert.equal(await stage().get('state/min-replicas'), '0\n');
  });

  it('leaves a primary that may have been replaced as it is, and a node that a controller looks after', async () => {
    await set();
    assert.match(await release('no\n'), /nothing was changed\n$/);
    await set('master', '1010');
    assert.match(await release(), /^refused LeaseInForce /);
    assert.equal(await stage().get('state/min-replicas'), '1000\n');
    assert.equal(await stage().stateOf(watchdog), 'active');
  });
});
