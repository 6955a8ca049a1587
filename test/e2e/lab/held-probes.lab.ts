/**
 * The channel that all probes go over, with real sshd, sudo and systemd: `node --test test/e2e/lab/held-probes.lab.ts`, as
 * root, 1 minute.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { LabHostStage } from '../../controller/adapters/hosts/ssh/lab-host-stage.ts';
import { until } from '../../support/redis/until.ts';
import { Lab } from './lab.ts';
import { enclosingLab, runInsideLab } from './run-inside.ts';

if (enclosingLab === undefined)
  test('looks on real hosts cost one call of sudo', (context) => runInsideLab(context, import.meta.filename));
else {
  const lab = new Lab({ folder: enclosingLab });
  /** Without the network. */
  const on = async (command: string) => (await lab.console('n28', ['sh', '-c', command])).stdout.trim();
  const held = () => on('pgrep -f "[u]nderstudy-node --forced"');
  /** A login may take longer than a probe. */
  const loggedIn = async (stage: LabHostStage) => {
    const host = stage.host();
    await until('the host answers', async () => (await host.observe()).state === 'answers');
    return host;
  };

  test('one call of sudo answers all looks, and its process ends with the connection', async (context) => {
    const stage = await LabHostStage.set(lab, 'n28', 'installed');
    context.after(() => stage.strike());
    // From here on sudo logs each call, as sudo-rs always does.
    await on("sed -i 's/, !log_allowed, !pam_session//' /etc/sudoers.d/understudy");
    const host = await loggedIn(stage);
    for (let round = 0; round < 10; round += 1) {
      const view = await host.observe();
      assert.ok(view.state === 'answers', inspect(view));
    }
    // One asks what the script can do.
    assert.equal(await on('journalctl --quiet -t sudo | grep -c COMMAND='), '2');
    assert.notEqual(await held(), '');
    host.close();
    await until('it has ended', async () => (await held()) === '');
  });

  test('probes at rest leave systemd alone, and the next one shows any change', async (context) => {
    const stage = await LabHostStage.set(lab, 'n28', 'installed');
    context.after(() => stage.strike());
    const bot = 'bot.service';
    const file = `/etc/systemd/system/${bot}`;
    await stage.define(bot, { stopsSlowly: true });
    await on(`printf '#!/bin/sh\\ntouch /run/asked; exec /bin/systemctl "$@"\\n' >/usr/local/bin/systemctl
      chmod +x /usr/local/bin/systemctl
      printf '[Install]\\nWantedBy=multi-user.target\\n' >>${file}
      systemd-run --unit=pings -p NotifyAccess=all -p WatchdogSec=90 sh -c 'while sleep 0.1; do systemd-notify WATCHDOG=1; done'`);
    context.after(() => on('systemctl stop pings; rm /usr/local/bin/systemctl'));
    const host = await loggedIn(stage);
    const probe = async () => {
      const view = await host.observe();
      assert.ok(view.state === 'answers', inspect(view));
      return view.units.find(({ name }) => name === bot);
    };
    const after = async (change: () => Promise<unknown>) => {
      await until('a probe has not asked systemd', async () => {
        await on('rm -f /run/asked; sleep 0.3');
        await probe();
        return (await on('ls /run/asked')) === '';
      });
      await change();
      return probe();
    };
    const stateAfter = async (command: string) => (await after(() => on(`${command}; sleep 0.5`)))?.state;
    assert.equal((await after(() => host.startUnits([bot], 1)))?.state, 'running');
    assert.equal(await stateAfter(`kill -9 $(tail -n 1 /var/lib/conformance/${bot}.runs)`), 'failed');
    assert.equal(await stateAfter(`systemctl reset-failed ${bot}`), 'stopped');
    assert.equal(await stateAfter(`mv ${file} /root`), 'unknownUnit');
    assert.equal(await stateAfter(`mv /root/${bot} ${file}`), 'stopped');
    assert.equal((await after(() => on(`systemctl enable --no-reload ${bot}`)))?.enabledAtBoot, true);
    assert.equal(await stateAfter(`systemctl start ${bot}`), 'running');
    assert.equal(await stateAfter(`systemctl stop --no-block ${bot}`), 'stopping');
  });

  test('its process ends by itself when the network is cut', async (context) => {
    const stage = await LabHostStage.set(lab, 'n28', 'installed');
    context.after(() => stage.strike());
    const host = await loggedIn(stage);
    assert.equal((await host.observe()).state, 'answers');
    assert.notEqual(await held(), '');
    await lab.cut('n28');
    host.close();
    await until('it has ended', async () => (await held()) === '', { timeoutMs: 60_000 });
    await lab.heal('n28');
  });
}
