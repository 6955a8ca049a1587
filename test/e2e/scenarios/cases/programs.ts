/** Programs that are broken, slow or newly deployed. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { nodeNames, redisUnit, units } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import { type Scenario, type ShippedWay, shippedWays } from '../scenario.ts';
import { botUnits } from '../shipped/bots.ts';

const broken = '[Service]\nExecStart=\nExecStart=/bin/false\n';
/** As a trading program that loads its models and then misses a package. */
const failsAfterLoading =
  '[Service]\nExecStart=\nExecStart=/bin/sh -c "sleep 15; exit 1"\nRestart=always\nRestartSec=10\n';

export const unitCrashLoops: Scenario = {
  name: 'unit-crash-loops',
  about:
    'A bot cannot run on the new primary: that is reported, and the primary moves back once the old one is in sync.',
  before: (stage) => stage.dropIn('ct101', units[0], broken),
  run: async (stage) => {
    await stage.crash('ct100', redisUnit);
    await stage.until('ct101 leads', ({ currentPrimary }) => currentPrimary === 'ct101');
    await stage.said('Ready', Reason.UnitsNotRunning);
    await stage.written();
    const { lastTransition } = await stage.settled('ct100', 120_000);
    assert.equal(lastTransition?.cause, Reason.ProgramFailed);
    await stage.said('FailoverReady', Reason.CandidateUnproven);
    return { primary: 'ct100', mayLose: true };
  },
};

export const switchoverToCrashLoop: Scenario = {
  name: 'switchover-to-crash-loop',
  about: 'A planned move to a host on which a bot cannot run ends where it began, and says why.',
  before: (stage) => stage.dropIn('ct101', units[0], broken),
  run: async (stage) => {
    const { code, document } = await stage.understudy('switchover', 'ct101');
    assert.equal(code, 1, JSON.stringify(document));
    assert.match(JSON.stringify(document), /quantshift-equity/);
    await stage.until('ct100 leads again', ({ currentPrimary }) => currentPrimary === 'ct100');
    await stage.command('switchover', 'ct100');
    await stage.settled('ct100');
  },
};

export const switchoverToLateCrash: Scenario = {
  name: 'switchover-to-late-crash',
  about:
    'A bot loads for 15 s on the new primary and then crashes: the move is rolled back once and not tried again.',
  group: { switchover: { trialSeconds: 20 } },
  before: (stage) => stage.dropIn('ct101', units[0], failsAfterLoading),
  run: async (stage) => {
    const { code, document } = await stage.understudy('switchover', 'ct101');
    assert.equal(code, 1, JSON.stringify(document));
    assert.match(JSON.stringify(document), /quantshift-equity.service did not stay up on ct101/);
    await stage.said('PrimaryAsRequested', Reason.SwitchoverFailed);
    const { epoch } = await stage.until(
      'ct100 leads again',
      ({ currentPrimary }) => currentPrimary === 'ct100',
    );
    // Longer than the first pause before another try.
    await delay(12_000);
    await stage.until('nothing was tried again', (status) => status.epoch === epoch);
    await stage.command('switchover', 'ct100');
    await stage.settled('ct100');
  },
};

/** Longer than any command waits; then systemd kills it. */
const slow = '[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=25\n';

export const unitStopsSlowly: Scenario = {
  name: 'unit-stops-slowly',
  about:
    'A bot needs 25 s to stop: the switchover waits for it, as its unit allows. Redis and the address stay beside it until then.',
  before: (stage) => stage.dropIn('ct100', units[0], slow),
  run: async (stage) => {
    const atHandover = stage
      .logged('the wait for the bot', ({ reason }) => reason === Reason.UnitsStopping)
      .then(() => stage.logged('the handover', ({ msg, action }) => msg === 'acted' && action === 'handOver'))
      .then(() => stage.on('ct100', `systemctl is-active ${units[0]} || true`));
    const [state] = await Promise.all([atHandover, stage.command('switchover', 'ct101')]);
    assert.match(state, /^(inactive|failed)$/);
    await stage.settled('ct101');
  },
};

const check = 'quantshift-check.service';
const library = '/opt/quantshift/exchange.mjs';
const checkEverySeconds = 60;

export const missingPackage: Scenario = {
  name: 'missing-package',
  about:
    'A library that the programs load is gone on the standby only: known within one interval of the check.',
  before: async (stage) => {
    const oneshot = `[Service]\\nType=oneshot\\nExecStart=/opt/node/bin/node ${library}\\n`;
    for (const node of nodeNames)
      await stage.on(
        node,
        `echo 'export {}' >${library} && printf '${oneshot}' >/etc/systemd/system/${check} && systemctl daemon-reload`,
      );
    stage.edit(
      ['spec', 'units'],
      units.map((name, index) => (index === 0 ? { name, check, checkEverySeconds } : { name })),
    );
  },
  run: async (stage) => {
    await stage.on('ct101', `rm ${library}`);
    await stage.said('FailoverReady', Reason.CheckFailed, (checkEverySeconds + 10) * 1_000);
    await stage.on('ct101', `echo 'export {}' >${library}`);
    await stage.command('rehearse');
    await stage.said('FailoverReady', Reason.WouldSucceed);
    await stage.written();
    return { primary: 'ct100' };
  },
};

export const brokenStandby: Scenario<ShippedWay> = {
  name: 'broken standby',
  about: 'The bots cannot load on the standby: that is reported, and a switchover or drill is refused.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      const warned = site.expectNotification('ProtectionLost', /^firing .*quantshift-/s);
      await site.on(standby, `rm /opt/quantshift/library; systemctl restart ${botUnits}`);
      assert.equal((await site.target.understudy('rehearse')).code, 3);
      await site.until('no failover is possible', (status) => !areTrue(status, 'FailoverReady'));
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
      // The checks pass again, so the bots may try again.
      await site.target.understudy('rehearse');
      await site.bots.untilWaiting(standby);
      await resolved();
      await site.understudy('rehearse');
      await site.settled(primary);
    });
  },
};

export const deployment: Scenario<ShippedWay> = {
  name: 'deployment',
  about: 'A new version of the bots is deployed on both nodes, and runs after a switchover.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    const version = String(Date.now());
    for (const node of [primary, standby])
      await site.on(node, `echo ${version} >/opt/quantshift/version; systemctl restart ${botUnits}`);
    await site.understudy('rehearse');
    await site.settled(primary);
    await site.switchOver(standby);
    for (const { events } of site.bots.records())
      assert.equal(events.findLast(({ kind }) => kind === 'start')?.detail, version);
  },
};
