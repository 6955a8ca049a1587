import assert from 'node:assert/strict';
import { it } from 'node:test';
import { bootId, group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const run = `root/run/understudy/${group}`;

onShells('a renewal', (stage) => {
  const arm = () =>
    stage().run(['arm', group, '3', '1001', bootId, 'abc1', '3', '6379', '10.92.3.28:6379'], {
      stdin: '\n\n',
    });
  const renew = (until: string, ...more: string[]) =>
    stage().run(['observe', group, 'redis-server.service', '--lease', until, bootId, '3', ...more]);
  const longUntil = async () => Number(await stage().get(`${run}/long-lease`)) / 100;

  it('counts although systemd does not answer', async () => {
    await arm();
    await stage().command('systemctl', '#!/bin/sh\nexit 124\n');
    assert.equal(verdict(await renew('1005', '--long', '1000', '1030')), 'unknown systemd does not answer');
    assert.deepEqual([await stage().get(`${run}/lease`), await longUntil()], ['1005\n', 1030]);
  });

  it('without a grant revokes the long lease, and a grant that it has overtaken stays void', async () => {
    await arm();
    assert.match(
      (await renew('1005', '1002.5', '--long', '1000', '1030')).stdout,
      /^lease armed .* long=yes/m,
    );
    await stage().uptime(1002);
    assert.match((await renew('1007')).stdout, /^lease armed .* long=no/m);
    assert.match((await renew('1006', '--long', '1001', '1031')).stdout, /^lease armed .* long=no/m);
    assert.match((await renew('1007', '--long', '1002', '1032')).stdout, /^lease armed .* long=yes/m);
  });

  it('that is missing cuts the long lease to 5 s, unless the probe keeps that', async () => {
    await arm();
    await renew('1005', '--long', '1000', '1030');
    await stage().uptime(1010);
    const probe = ['observe', group, 'redis-server.service'];
    assert.equal(verdict(await stage().run([...probe, '--lease', 'keep'])), 'done');
    assert.equal(await longUntil(), 1030);
    await stage().run(probe);
    assert.equal(await longUntil(), 1015);
  });

  it('gains no time by revoking late', async () => {
    await arm();
    await stage().uptime(1020);
    await renew('1005');
    assert.equal(await longUntil(), 1005);
  });

  it('by a new watchdog revokes the long lease, which the controller could not see without one', async () => {
    await arm();
    await renew('1005', '--long', '1000', '1030');
    await arm();
    assert.equal(await longUntil(), 1000);
  });

  it('of a replaced controller grants no long lease', async () => {
    await arm();
    await stage().put(`${run}/epoch`, '4\n');
    await renew('1005', '--long', '1000', '1030');
    assert.equal(await longUntil(), 1000);
  });
});
