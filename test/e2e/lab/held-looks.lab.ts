/**
 * The channel that all looks go over, with real sshd, sudo and systemd: `node --test test/e2e/lab/held-looks.lab.ts`, as
 * root, 1 minute.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { LabHostStage } from '../../controller/hosts/ssh/lab-host-stage.ts';
import { until } from '../../support/redis/until.ts';
import { Lab } from './lab.ts';
import { LabPaths } from './lab-paths.ts';

const inside = process.env.UNDERSTUDY_LAB_INSIDE;

// The hosts are reached from the controller's place in the network only: this file runs itself there.
if (inside === undefined)
  test('looks on real hosts cost one call of sudo', async (context) => {
    const folder = join(LabPaths.shared, `held-looks-${process.pid}`);
    const lab = new Lab({ folder, say: console.error });
    context.after(() => lab.clean());
    await lab.up();
    const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
    const [program = '', ...words] = lab.enter([process.execPath, '--test', import.meta.filename]);
    const child = spawn(program, words, {
      stdio: ['ignore', 'inherit', 'inherit'],
      env: { ...environment, UNDERSTUDY_LAB_INSIDE: folder },
    });
    assert.deepEqual(await once(child, 'exit'), [0, null]);
  });
else {
  const lab = new Lab({ folder: inside });
  /** Without the network. */
  const on = async (command: string) => (await lab.console('n28', ['sh', '-c', command])).stdout.trim();
  const held = () => on('pgrep -f "[u]nderstudy-node --forced"');

  test('one call of sudo answers all looks, and its process ends with the connection', async (context) => {
    const stage = await LabHostStage.set(lab, 'n28', 'installed');
    context.after(() => stage.strike());
    // From here on sudo logs each call, as sudo-rs always does.
    await on("sed -i 's/, !log_allowed, !pam_session//' /etc/sudoers.d/understudy");
    const host = stage.host();
    for (let look = 0; look < 10; look += 1) {
      const view = await host.observe();
      assert.ok(view.state === 'answers', inspect(view));
    }
    // One asks what the script can do.
    assert.equal(await on('journalctl --quiet -t sudo | grep -c COMMAND='), '2');
    assert.notEqual(await held(), '');
    host.close();
    await until('it has ended', async () => (await held()) === '');
  });

  test('its process ends by itself when the network is cut', async (context) => {
    const stage = await LabHostStage.set(lab, 'n28', 'installed');
    context.after(() => stage.strike());
    const host = stage.host();
    assert.equal((await host.observe()).state, 'answers');
    assert.notEqual(await held(), '');
    await lab.cut('n28');
    host.close();
    await until('it has ended', async () => (await held()) === '', { timeoutMs: 60_000 });
    await lab.heal('n28');
  });
}
