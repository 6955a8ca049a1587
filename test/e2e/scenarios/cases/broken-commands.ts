import { nodeNames, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** Every external command of the watchdog. The last ones serve lookups and fallbacks, and break together. */
const rounds = ['systemctl', 'redis-cli', 'timeout', 'sleep', 'rm', 'tail hostname getent mkdir bash'];
const faults = { fail: 'exit 1', hang: 'trap "" TERM; exec /opt/sleep 60' };

async function prepare(stage: Stage): Promise<void> {
  for (const node of nodeNames) {
    await stage.on(node, 'cp /usr/bin/sleep /usr/bin/redis-cli /opt');
    for (const unit of units) await stage.dropIn(node, unit, '[Service]\nRestart=always\nRestartSec=0.1\n');
  }
}

async function isolate(stage: Stage, primary: string, standby: string, commands: string): Promise<void> {
  const each = (action: string) =>
    stage.on(primary, `for name in ${commands}; do ${action} /usr/bin/$name || exit; done`);
  await each('mount --bind /opt/broken');
  await stage.lab.cut(primary, 'drop');
  await stage.tookOver(standby);
  const password = '"$(sed -n 2p /run/understudy/*/login)"';
  const setting = await stage.on(
    primary,
    `REDISCLI_AUTH=${password} /opt/redis-cli config get min-replicas-to-write`,
  );
  if (!setting.endsWith('1000')) throw new Error(`with broken ${commands}, Redis was not closed: ${setting}`);
  await stage.written();
  await each('umount -l');
  await stage.lab.heal(primary);
  await stage.settled(standby, 90_000);
  const restart = await stage.on(standby, `systemctl show --property=Restart --value ${units[0]}`);
  if (restart !== 'always') throw new Error(`${units[0]} runs on ${standby} with Restart=${restart}`);
  await stage.said('FailoverReady', 'WouldSucceed');
}

/** Without node install there are no permits, so nothing but the watchdog keeps systemd from restarting a bot. */
export const brokenCommands: readonly Scenario[] = Object.entries(faults).map(([fault, text]) => ({
  name: `watchdog-commands-${fault}`,
  about: `The primary is isolated while the commands of its watchdog ${fault}, one after the other: Redis is closed and no bot runs twice.`,
  isLong: true,
  before: prepare,
  run: async (stage) => {
    let [primary, standby]: readonly [string, string] = nodeNames;
    for (const node of nodeNames)
      await stage.on(node, `printf '#!/bin/sh\\n${text}\\n' >/opt/broken && chmod +x /opt/broken`);
    for (const commands of rounds) {
      await isolate(stage, primary, standby, commands);
      [primary, standby] = [standby, primary];
    }
    return { primary, mayLose: true, keepsCopy: true };
  },
}));
