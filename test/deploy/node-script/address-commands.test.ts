import assert from 'node:assert/strict';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { group, type NodeStage, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'understudy-address-10.92.3.30.service';
const args = `${group} eth0 10.92.3.30/32 fd00::30/128`;
const holder = 'root/usr/local/lib/understudy/understudy-address';

async function install(stage: NodeStage): Promise<void> {
  await stage.put(
    `root/etc/understudy/${group}.conf`,
    `unit ${unit}\naddress eth0,10.92.3.30/32,fd00::30/128\n`,
  );
  await stage.put(holder, `#!/bin/sh\necho "$*" >>'${join(stage.folder, 'state/log')}'\n`);
  await chmod(join(stage.folder, holder), 0o755);
}

onShells("the clients' address", (stage) => {
  it('is removed at once, and the next order waits for its unit', async () => {
    const slow = '/bin/sleep 0.2; echo inactive >ActiveState; echo ended >>../../log';
    await stage().unit(unit, 'active', { 'on-stop': slow });
    await install(stage());
    assert.equal(verdict(await stage().run(['stop', group, '1', unit])), 'done');
    assert.equal(verdict(await stage().run(['start', group, '1', unit])), 'done');
    assert.equal(await stage().stateOf(unit), 'active');
    assert.deepEqual((await stage().called()).slice(0, 5), [
      `reset ${args}`,
      `systemctl kill -- ${unit}`,
      `remove ${args}`,
      `systemctl stop --no-block -- ${unit}`,
      'ended',
    ]);
  });

  it('is not waited for beside programs during a handover, behind which its stop is queued', async () => {
    await stage().unit(unit, 'active', { 'on-stop': ':', 'on-kill': ':' });
    await stage().unit('bot.service', 'active');
    await install(stage());
    await stage().put(`root/run/understudy/${group}/leaving`, '1000\n');
    assert.equal(verdict(await stage().run(['stop', group, '1', unit, 'bot.service'])), 'done');
    assert.ok((await stage().called()).includes(`remove ${args}`));
    assert.equal(await stage().stateOf('bot.service'), 'inactive');
  });

  it('comes while systemd starts its unit, which nobody waits for', async () => {
    await stage().unit(unit);
    await install(stage());
    assert.equal(verdict(await stage().run(['start', group, '1', unit])), 'done');
    assert.deepEqual((await stage().called()).sort(), [
      `add ${args}`,
      `systemctl start --no-block -- ${unit}`,
    ]);
  });

  it('is removed again when systemd does not take the order', async () => {
    await stage().unit(unit, 'inactive', { 'on-start': 'exit 1' });
    await install(stage());
    assert.match(verdict(await stage().run(['start', group, '1', unit])), /^refused UnitNotStarted /);
    assert.deepEqual((await stage().called()).slice(-2), [`remove ${args}`, `systemctl start -- ${unit}`]);
  });

  it('that cannot be set here is said to be so, with what systemd says', async () => {
    await stage().unit(unit, 'inactive', { 'on-start': 'echo "no such interface" >&2; exit 1' });
    await install(stage());
    await stage().put(holder, '#!/bin/sh\nexit 1\n');
    assert.match(
      verdict(await stage().run(['start', group, '1', unit])),
      /^refused UnitNotStarted .*no such interface/,
    );
  });
});
