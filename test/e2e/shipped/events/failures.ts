import assert from 'node:assert/strict';
import { until } from '../../../support/redis/until.ts';
import { botUnits } from '../bots.ts';
import type { SiteEvent } from '../event.ts';
import { areTrue, type Site } from '../site.ts';

export const crash: SiteEvent = {
  name: 'crash',
  isInShortRun: true,
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    await site.undisturbed(standby, async () => {
      const { title } = await site.moves(standby, () =>
        site.on(primary, 'systemctl kill -s KILL redis-server'),
      );
      assert.match(title, /^Failover/);
      await site.on(primary, 'systemctl start redis-server');
      await site.untilHealthy(standby);
    });
  },
};

export const powerLoss: SiteEvent = {
  name: 'power loss',
  isInShortRun: true,
  mayLoseWrites: true,
  async play(site, { primary, standby }) {
    await site.undisturbed(standby, async () => {
      const { title } = await site.moves(standby, () => site.lab.kill(primary));
      assert.match(title, /^Failover/);
      await site.lab.boot(primary);
      await site.untilHealthy(standby);
    });
  },
};

/** Hangs a bot, and waits for its successor and for the notification. */
async function hangs(
  site: Site,
  node: string,
  unit: string,
  cause: (pid: string) => Promise<unknown>,
): Promise<void> {
  const mainPid = () => site.on(node, `systemctl show -P MainPID ${unit}`);
  const hung = await mainPid();
  const notified = site.expectNotification('ProgramTrouble', new RegExp(unit));
  await cause(hung);
  await until(`${unit} is restarted`, async () => ![hung, '0'].includes(await mainPid()), {
    timeoutMs: 180_000,
    everyMs: 1_000,
  });
  await notified();
  await site.untilHealthy(node);
}

export const hang: SiteEvent = {
  name: 'hang',
  isInShortRun: false,
  play: (site, { primary }) =>
    hangs(site, primary, 'quantshift-equity', (pid) => site.on(primary, `kill -USR2 ${pid}`)),
};

export const hangAcrossRestart: SiteEvent = {
  name: 'hang across a controller restart',
  isInShortRun: false,
  play: (site, { primary }) =>
    hangs(site, primary, 'quantshift-crypto', async (pid) => {
      await site.on(primary, `kill -USR2 ${pid}`);
      await site.target.restartController();
    }),
};

export const hangEndedBySystemd: SiteEvent = {
  name: 'hang ended by systemd',
  isInShortRun: false,
  async play(site, { primary }) {
    await hangs(site, primary, 'quantshift-kraken', (pid) => site.on(primary, `kill -HUP ${pid}`));
    assert.match(await site.on(primary, 'journalctl -u quantshift-kraken'), /Watchdog timeout/);
  },
};

export const brokenStandby: SiteEvent = {
  name: 'broken standby',
  isInShortRun: false,
  async play(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      const warned = site.expectNotification('ProtectionLost', /^firing .*quantshift-/s);
      await site.on(standby, `rm /opt/quantshift/library; systemctl restart ${botUnits}`);
      assert.equal((await site.target.understudy('rehearse')).code, 3);
      await site.untilStatus('no failover is possible', (status) => !areTrue(status, 'FailoverReady'));
      await warned();
      for (const request of [
        ['switchover', standby],
        ['drill', 'switchover', '--yes'],
      ]) {
        const { code, stdout, stderr } = await site.target.understudy(...request);
        assert.equal(code, 3, `${request[0]} must be refused: ${stdout}${stderr}`);
      }
      const resolved = site.expectNotification('ProtectionLost', /^resolved/);
      await site.on(standby, 'touch /opt/quantshift/library');
      await site.bots.untilWaiting(standby);
      await site.understudy('rehearse');
      await resolved();
      await site.untilHealthy(primary);
    });
  },
};
