/** Network partitions between the nodes. two-machines.ts plays them too. */

import { fenceValues } from '../../../../reconcilers/facts/closed-to-writes.ts';
import { type ConditionType, Reason } from '../../../../reconcilers/reasons.ts';
import type { CutKind } from '../../lab/lab-network.ts';
import { nodeNames, units } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import type { Scenario, Start } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import type { Ending } from '../verdict.ts';

const cables = { drop: 'frames vanish silently', link: 'it loses its carrier' };
/** Longer than the lease, the watchdog's check and a unit's stop together. */
export const beyondLeaseMs = 12_000;

type Cut = keyof typeof cables;

/** No fence is in reach, so only the primary's own watchdog keeps the programs from running twice. */
export async function isolatePrimary(
  stage: Installation,
  { primary, standby }: Start,
  how: Cut = 'drop',
): Promise<Ending> {
  const { lab } = stage;
  const partition = async () => {
    await Promise.all([lab.cut(primary, how), lab.cut('hypervisor')]);
    await stage.tookOver(standby);
    await stage.written();
    await Promise.all([lab.heal(primary), lab.heal('hypervisor')]);
  };
  await stage.moves(standby, partition, 'Failover');
  await stage.settled(standby);
  return { primary: standby, mayLose: true, keepsCopy: true };
}

interface Outage {
  readonly begin: () => Promise<unknown>;
  readonly end: () => Promise<unknown>;
  /** What the status must say. Default: Ready says NoReplica. */
  readonly reported?: readonly [ConditionType, Reason];
  /** How long it lasts once it is reported. */
  readonly ms?: number;
}

/** The primary keeps its role and its processes through the outage, and writes go on. */
export async function outlasts(stage: Installation, primary: string, outage: Outage): Promise<void> {
  const { begin, end, reported = ['Ready', Reason.NoReplica], ms = 3_000 } = outage;
  await stage.undisturbed(primary, async () => {
    await begin();
    await stage.said(...reported);
    await stage.nothingMoves(ms);
    await stage.written();
    await end();
    await stage.settled(primary);
  });
}

export const unplug = ({ lab }: Installation, node: string, how?: CutKind): Outage => ({
  begin: () => lab.cut(node, how),
  end: () => lab.heal(node),
});

export const primaryUnplugged = (how: Cut): Scenario => ({
  name: `cable-${how}-primary`,
  about: `The primary's cable is pulled (${cables[how]}): its replica takes over by the lease, and what it wrote alone is kept.`,
  run: (stage, start) => isolatePrimary(stage, start, how),
});

export const replicaUnplugged = (how: Cut): Scenario => ({
  name: `cable-${how}-replica`,
  about: `The replica's cable is pulled (${cables[how]}): nothing moves, and writes go on.`,
  run: (stage) => outlasts(stage, 'ct100', unplug(stage, 'ct101', how)),
});

export const hostsSplit: Scenario = {
  name: 'hosts-split',
  about:
    'The hosts cannot reach each other, and the controller reaches both: nothing moves, and writes go on.',
  run: (stage) =>
    outlasts(stage, 'ct100', { begin: () => stage.lab.split(), end: () => stage.lab.unsplit() }),
};

/** Every external command of the watchdog. The last ones serve lookups and fallbacks, and break together. */
const rounds = ['systemctl', 'redis-cli', 'timeout', 'sleep', 'rm', 'tail hostname getent mkdir bash'];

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
  if (!setting.endsWith(fenceValues.closedByWatchdog))
    throw new Error(`with broken ${commands}, Redis was not closed: ${setting}`);
  await stage.written();
  await each('umount -l');
  await stage.lab.heal(primary);
  await stage.settled(standby, 90_000);
  const restart = await stage.on(standby, `systemctl show --property=Restart --value ${units[0]}`);
  if (restart !== 'always') throw new Error(`${units[0]} runs on ${standby} with Restart=${restart}`);
  await stage.said('FailoverReady', 'WouldSucceed');
}

/** Without node install there are no permits, so nothing but the watchdog keeps systemd from restarting a bot. */
export const brokenCommands = (fault: string, text: string): Scenario => ({
  name: `watchdog-commands-${fault}`,
  about: `The primary is isolated while the commands of its watchdog ${fault}, one after the other: Redis is closed and no bot runs twice.`,
  before: prepare,
  run: async (stage) => {
    let [primary, standby]: readonly [string, string] = nodeNames;
    for (const node of nodeNames)
      await stage.on(node, `printf '#!/bin/sh\\n${text}\\n' >/opt/broken && chmod +x /opt/broken`);
    for (const commands of rounds) {
      await isolate(stage, primary, standby, commands);
      [primary, standby] = [standby, primary];
    }
    // Each round leaves a snapshot, and the result of each comparison is a write of status.
    await stage.until('every snapshot to be compared', ({ preserved = [] }) =>
      preserved.every(({ comparison }) => comparison !== undefined),
    );
    return { primary, mayLose: true, keepsCopy: true };
  },
});
