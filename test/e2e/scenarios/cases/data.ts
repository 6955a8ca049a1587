/** Backups, restores and preserved snapshots. */

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { hypervisorNode } from '../../lab/lab-nodes.ts';
import { nodeNames } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import { everyWay, type Scenario, type ShippedWay, shippedWays, type Way } from '../scenario.ts';
import { backupSpec } from '../shipped/features.ts';
import { Stage } from '../stage.ts';
import type { Ending } from '../verdict.ts';
import { isolatePrimary } from './network.ts';

const group = { user: 'understudy', failover: { leaseSeconds: 5 } };

export const lostWrites: Scenario = {
  name: 'R11-lost-writes',
  about:
    'A node that was cut off took writes that nobody else got. Its data is kept, and the keys are brought back from there.',
  group,
  before: (stage) => stage.install(),
  run: async (stage, start) => {
    await isolatePrimary(stage, start);
    const { kept } = await stage.command<{ kept: readonly { id: string }[] }>('backups');
    const [copy] = kept;
    assert.ok(copy, 'its data was not set aside');
    const { missing } = await stage.command<{ missing: readonly string[] }>('diff', copy.id);
    assert.ok(missing.length > 0, 'nothing was lost');
    const { restored } = await stage.command<{ restored: number }>('restore', copy.id, '--keys', '*');
    assert.equal(restored, missing.length);
    // Not mayLose: every acknowledged write is there in the end.
    return { primary: 'ct101', keepsCopy: true };
  },
};

/** Lasts longer than WatchdogSec=, which must not abort the waiting bots. */
export const scheduledBackup: Scenario<ShippedWay> = {
  name: 'scheduled backup',
  about: 'A backup runs by its schedule and is verified.',
  on: shippedWays,
  async run(site, { standby }) {
    const { target, timings } = site;
    await site.undisturbed(standby, async () => {
      const watchdogExpired = delay((timings.watchdog + 2) * 1_000);
      // A manual backup comes first: it must not lock the controller out of the directory.
      await site.understudy('backup');
      const since = Date.now();
      await target.editSpec({ backup: backupSpec(target, true) });
      await site.until(
        'a scheduled backup is verified',
        (status) => Date.parse(status.backups?.lastGoodTime ?? '') > since && areTrue(status, 'BackupsGood'),
      );
      await target.editSpec({ backup: backupSpec(target, timings.backsUpEveryMinute) });
      await watchdogExpired;
    });
  },
};

async function undo(stage: Stage, primary: string, safetyBackup: string): Promise<Ending> {
  await stage.written();
  const undone = await stage.command<{ before: string }>('restore', '--undo', '--yes');
  await stage.settled(primary);
  const { backups } = await stage.command<{ backups: readonly { id: string }[] }>('backups');
  assert.ok(backups.some(({ id }) => id === safetyBackup));
  const { missing } = await stage.command<{ missing: string[] }>('diff', undone.before);
  return { primary, backedUp: new Set(missing) };
}

export const restore: Scenario<Way> = {
  name: 'R11-restored',
  shippedName: 'restore',
  about: 'All data is replaced by that of a backup. On the checkout, that is then undone.',
  on: everyWay,
  group,
  before: async (stage) => {
    await stage.install();
    const ssh = { host: hypervisorNode.address, user: 'root', directory: '/srv/backups' };
    stage.edit(['spec', 'backup'], { to: { ssh } });
  },
  async run(stage, { primary, standby }) {
    const { lab } = stage;
    await lab.redis(primary, 'SET', 'position', 'good');
    await until(
      'the standby has the key',
      async () => (await lab.redis(standby, 'GET', 'position')) === 'good',
    );
    const { backup } = await stage.command<{ backup: { id: string } }>('backup');
    await lab.redis(primary, 'SET', 'position', 'damaged');
    await stage.written();
    const { before } = await stage.command<{ before: string }>('restore', backup.id, '--yes');
    await stage.settled(standby);
    for (const node of nodeNames) assert.equal(await lab.redis(node, 'GET', 'position'), 'good');
    assert.equal(await lab.redis(standby, 'EXISTS', 'understudy'), '0');
    return stage instanceof Stage ? undo(stage, primary, before) : { primary: standby, mayLose: 'uncounted' };
  },
};
