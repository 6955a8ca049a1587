/** Upgrades from the latest release. Nothing crashes here, so every acknowledged write must be kept. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { latestRelease } from '../../../support/releases.ts';
import { nodeNames } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import type { Scenario, Start } from '../scenario.ts';
import { allFeatures } from '../shipped/features.ts';
import { leadFrom, untilLeading } from '../shipped/leadership.ts';
import { releaseCheckout } from '../shipped/release-checkout.ts';
import type { Site } from '../shipped/site.ts';
import { authorizeFence, everyFeature, removal } from './life-cycle.ts';

const needsSetup = /another\s+version.*understudy setup/s;

const nodeScripts = (site: Site): Promise<string[]> =>
  Promise.all(nodeNames.map((node) => site.on(node, 'sha256sum /usr/local/lib/understudy/understudy-node')));

const watchConfigFiles = (site: Site): Promise<unknown> =>
  Promise.all(nodeNames.map((node) => site.configFiles.watch(node)));

async function untilFenceIsDormant(site: Site, node: string): Promise<void> {
  const isZero = async (name: string): Promise<boolean> =>
    (await site.lab.redis(node, 'CONFIG', 'GET', name)).endsWith('\n0');
  await until(
    `the write fence of ${node} is dormant`,
    async () => !(await isZero('min-replicas-to-write')) && (await isZero('min-replicas-max-lag')),
    { timeoutMs: 60_000, everyMs: 250 },
  );
}

/** Between the two machines, each version leads once, on the status that the other has written. */
async function upgradeBothMachines(site: Site, { primary, standby }: Start): Promise<void> {
  await site.target.upgradePackage?.(standby);
  await untilLeading(site, standby);
  await site.settled(primary);
  const early = await site.lab.ssh(standby, 'understudy setup --yes');
  assert.match(early.stderr, new RegExp(`${primary} has Understudy \\d`));
  await leadFrom(site, primary, primary);
  await site.settled(primary);
  await site.target.upgradePackage?.(primary);
}

/** The bots that wait on the standby have their proof by that, so they stay warm without a restart. */
async function upgradeByGuide(site: Site, start: Start): Promise<void> {
  const { target } = site;
  const { primary } = start;
  const releasedScripts = await nodeScripts(site);
  await (target.machines.length === 1 ? target.upgradePackage?.() : upgradeBothMachines(site, start));
  await site.settled(primary);
  await site.until(
    'every bot has its proof',
    ({ internal }) => internal?.provenGates?.length === site.units.length,
  );
  for (const machine of target.machines)
    assert.equal(await site.on(machine, 'systemctl show -P NFileDescriptorStore understudy'), '2');
  assert.match(await site.understudy('status'), needsSetup);
  await untilFenceIsDormant(site, primary);

  await target.updateNodes();
  await site.settled(primary);
  assert.doesNotMatch(await site.understudy('status'), needsSetup);
  await untilFenceIsDormant(site, primary);
  for (const script of await nodeScripts(site)) assert.ok(!releasedScripts.includes(script));
}

export const upgradedInstallation: Scenario<'deb' | 'two-machines'> = {
  name: 'upgraded installation',
  about:
    'The latest release is installed with every feature, and upgraded without a restart or a lost write.',
  on: ['deb', 'two-machines'],
  async run(site, start) {
    const { primary, standby } = start;
    const { target } = site;
    assert.ok(target.installReleasedPackage && target.upgradePackage);
    await watchConfigFiles(site);
    await target.installReleasedPackage(await releaseCheckout(latestRelease));
    await everyFeature.run(site, start);
    await site.undisturbed(primary, () => site.undisturbed(standby, () => upgradeByGuide(site, start)));
    await site.switchOver(standby);
    await untilFenceIsDormant(site, standby);
    return { primary: standby };
  },
};

export const chartUpgrade: Scenario<'helm'> = {
  name: `chart of ${latestRelease}`,
  aliases: ['latest chart'],
  about: 'The chart of the latest release is upgraded, without restarting anything.',
  on: ['helm'],
  follows: removal,
  async run(site, { primary, standby, check }) {
    const { target, timings } = site;
    assert.ok(target.installReleasedChart && target.upgradeChart);
    await watchConfigFiles(site);
    const checkout = await releaseCheckout(latestRelease);
    await site.undisturbed(primary, async () => {
      await target.installReleasedChart?.(checkout, allFeatures(target, timings));
      await authorizeFence(site);
      await site.until('the release manages the group', (status) =>
        areTrue(status, 'Ready', 'ProgramsAlive'),
      );
      await site.bots.untilWaiting(standby);
      await target.upgradeChart?.();
      await site.settled(primary);
      // WatchdogSec= must not abort bots that were started before the upgrade either.
      await site.undisturbed(standby, () => delay(timings.watchdog * 1_000));
    });
    await site.switchOver(standby);
    await check({ primary: standby });
    await removal.run(site, { primary: standby, standby: primary, check });
    return { primary: standby, isUnmanaged: true };
  },
};
