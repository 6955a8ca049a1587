import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { botUnits, nodes } from '../bots.ts';
import type { SiteEvent } from '../event.ts';
import { backupSpec, dailyIn } from '../features.ts';
import { areTrue } from '../site.ts';

/** Lasts longer than WatchdogSec=, which must not abort the waiting bots. */
export const scheduledBackup: SiteEvent = {
  name: 'scheduled backup',
  isInShortRun: true,
  async play(site, { standby }) {
    const { target, timings } = site;
    await site.undisturbed(standby, async () => {
      const watchdogExpired = delay((timings.watchdog + 2) * 1_000);
      // A manual backup comes first: it must not lock the controller out of the directory.
      await site.understudy('backup');
      const since = Date.now();
      await target.editSpec({ backup: backupSpec(target, true) });
      await site.untilStatus(
        'a scheduled backup is verified',
        (status) => Date.parse(status.backups?.lastGoodTime ?? '') > since && areTrue(status, 'BackupsGood'),
      );
      await target.editSpec({ backup: backupSpec(target, timings.backsUpEveryMinute) });
      await watchdogExpired;
    });
  },
};

export const scheduledDrill: SiteEvent = {
  name: 'scheduled drill',
  isInShortRun: false,
  async play(site, { primary }) {
    const since = Date.now();
    await site.target.editSpec({ drill: { schedule: dailyIn(10) } });
    const { drills } = await site.untilStatus(
      'the drill is over',
      (status) => Date.parse(status.drills?.last?.startTime ?? '') > since,
      240_000,
    );
    assert.equal(drills?.last?.outcome, 'Passed', JSON.stringify(drills));
    await site.untilHealthy(primary);
  },
};

export const switchover: SiteEvent = {
  name: 'switchover',
  isInShortRun: true,
  play: (site, { standby }) => site.undisturbed(standby, () => site.switchOver(standby)),
};

export const reboot: SiteEvent = {
  name: 'reboot',
  isInShortRun: false,
  async play(site, { primary, standby }) {
    const bootId = async () => (await site.lab.ssh(primary, 'cat /proc/sys/kernel/random/boot_id')).stdout;
    const before = await bootId();
    await site.undisturbed(standby, async () => {
      await site.moves(standby, () => site.lab.ssh(primary, 'systemctl reboot'));
      await until(`${primary} is back`, async () => !['', before].includes(await bootId()), {
        timeoutMs: 180_000,
        everyMs: 500,
      });
      await site.untilHealthy(standby);
    });
  },
};

export const deployment: SiteEvent = {
  name: 'deployment',
  isInShortRun: false,
  async play(site, { primary, standby }) {
    const version = String(Date.now());
    for (const node of [primary, standby])
      await site.on(node, `echo ${version} >/opt/quantshift/version; systemctl restart ${botUnits}`);
    await site.understudy('rehearse');
    await site.untilHealthy(primary);
    await site.switchOver(standby);
    for (const { events } of site.bots.records())
      assert.equal(events.findLast(({ kind }) => kind === 'start')?.detail, version);
  },
};

export const passwordChange: SiteEvent = {
  name: 'password change',
  isInShortRun: true,
  async play(site, { primary, standby }) {
    const previous = readFileSync(site.lab.passwordFile, 'utf8');
    await site.understudy('rotate-password');
    const password = await site.target.redisPassword();
    assert.notEqual(password, previous);
    writeFileSync(site.lab.passwordFile, password);
    assert.equal(
      (await site.target.understudy('rotate-password', '--finish')).code,
      3,
      'the bots still use the previous one',
    );
    for (const node of nodes)
      await site.on(node, 'cat >>/opt/quantshift/.env', `REDIS_PASSWORD=${password}\n`);
    // The operator forgets the bots that wait on the standby.
    await site.on(primary, `systemctl restart ${botUnits}`);
    await site.untilHealthy(primary);
    await site.understudy('rotate-password', '--finish');
    for (const node of nodes) assert.match(await site.lab.redis(node, 'AUTH', previous), /WRONGPASS/);
    await site.untilHealthy(primary);
    await site.switchOver(standby);
  },
};

export const restore: SiteEvent = {
  name: 'restore',
  isInShortRun: true,
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    const { lab } = site;
    await lab.redis(primary, 'SET', 'position', 'good');
    await until(
      'the standby has the key',
      async () => (await lab.redis(standby, 'GET', 'position')) === 'good',
    );
    const { backup } = JSON.parse(await site.understudy('backup', '--json')) as { backup: { id: string } };
    await lab.redis(primary, 'SET', 'position', 'damaged');
    await site.understudy('restore', backup.id, '--yes');
    await site.untilHealthy(await site.primary());
    for (const node of nodes) assert.equal(await lab.redis(node, 'GET', 'position'), 'good');
  },
};
