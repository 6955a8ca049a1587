/** Upgrades from releases, and downgrades to them. */
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { latestRelease } from '../../../support/releases.ts';
import { nodeNames, otherThan } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import type { Scenario, ShippedWay, Start } from '../scenario.ts';
import { releasedPackage, upload } from '../shipped/debian-package.ts';
import { allFeatures } from '../shipped/features.ts';
import { releaseCheckout } from '../shipped/release-checkout.ts';
import type { Site } from '../shipped/site.ts';
import { authorizeFence, everyFeature, removal } from './life-cycle.ts';
import { crash } from './redis.ts';

/** It ends with a removal of its own, so that the next upgrade finds the same hosts. */
export const packageUpgrade: Scenario<'deb'> = {
  name: 'upgrade from 57238ae3',
  about: 'The package of that release is upgraded, and the primary crashes before and after `setup`.',
  on: ['deb'],
  follows: removal,
  canComeFirst: true,
  async run(site, start) {
    const { primary, standby, check } = start;
    const { target } = site;
    assert.ok(target.installReleasedPackage && target.upgradePackage);
    for (const node of nodeNames) await site.configFiles.watch(node);
    await target.installReleasedPackage(await releaseCheckout('57238ae3'));
    await everyFeature.run(site, start);
    await site.undisturbed(primary, async () => {
      await target.upgradePackage?.();
      await site.settled(primary);
    });
    await check({ primary });
    await crash.run(site, start);
    await site.undisturbed(standby, async () => {
      await target.updateNodes();
      await site.settled(standby);
    });
    await crash.run(site, { primary: standby, standby: primary, check });
    await check({ primary, mayLose: true });
    await removal.run(site, start);
    // The count of what the crashes lost has gone with the status.
    return { primary, isUnmanaged: true, mayLose: 'uncounted' };
  },
};

const nodeScripts = (site: Site): Promise<string[]> =>
  Promise.all(nodeNames.map((node) => site.on(node, 'sha256sum /usr/local/lib/understudy/understudy-node')));

const needsSetup = /another\s+version.*understudy setup/s;

const heldPortCount = (site: Site): Promise<string> =>
  site.on('ct102', 'systemctl show -P NFileDescriptorStore understudy');

/** Releases up to 0.3.0 have a watchdog that cannot wake a dormant fence. */
const fenceUnder = (release: string): 'awake' | 'dormant' =>
  ['11bb65b6', '57238ae3', '4fc10a3b'].includes(release) ? 'awake' : 'dormant';
/** These read the role and the password from `redis.conf`, and write it. */
const rewritingConfig: readonly string[] = ['4fc10a3b'];

async function fenceOf(site: Site, node: string): Promise<'lifted' | 'dormant' | 'awake'> {
  const isZero = async (name: string): Promise<boolean> =>
    (await site.lab.redis(node, 'CONFIG', 'GET', name)).endsWith('\n0');
  if (await isZero('min-replicas-to-write')) return 'lifted';
  return (await isZero('min-replicas-max-lag')) ? 'dormant' : 'awake';
}

const untilFence = (site: Site, node: string, state: 'dormant' | 'awake'): Promise<unknown> =>
  until(`the write fence of ${node} is ${state}`, async () => (await fenceOf(site, node)) === state, {
    timeoutMs: 60_000,
    everyMs: 250,
  });

const watchConfigFiles = (site: Site): Promise<unknown> =>
  Promise.all(nodeNames.map((node) => site.configFiles.watch(node)));

/** The bots that wait on the standby have their proof by that, so they stay warm without a restart. */
function upgradeByPage(site: Site, release: string, primary: string): Promise<void> {
  return site.undisturbed(primary, async () => {
    await site.undisturbed(otherThan(primary), async () => {
      await site.target.upgradePackage?.();
      await site.settled(primary);
      await site.until(
        'every bot has its proof',
        ({ internal }) => internal?.provenGates?.length === site.units.length,
      );
    });
    assert.equal(await heldPortCount(site), '2');
    assert.match(await site.understudy('status'), needsSetup);
    await untilFence(site, primary, fenceUnder(release));
    await site.target.updateNodes();
    await site.settled(primary);
    assert.doesNotMatch(await site.understudy('status'), needsSetup);
    await untilFence(site, primary, 'dormant');
  });
}

/** Installs that release with every feature, upgrades it and switches over. Returns the hashes of its node scripts. */
async function upgradeFrom(site: Site, release: string, start: Start): Promise<string[]> {
  const { target } = site;
  assert.ok(target.installReleasedPackage && target.upgradePackage);
  if (!rewritingConfig.includes(release)) await watchConfigFiles(site);
  await target.installReleasedPackage(await releaseCheckout(release));
  await everyFeature.run(site, start);
  const releasedScripts = await nodeScripts(site);
  await upgradeByPage(site, release, start.primary);
  for (const script of await nodeScripts(site)) assert.ok(!releasedScripts.includes(script));
  await site.switchOver(start.standby);
  await untilFence(site, start.standby, 'dormant');
  return releasedScripts;
}

export const upgradedInstallation: Scenario<'deb'> = {
  name: 'upgraded installation',
  about:
    'The latest release is installed with every feature, and upgraded without a restart or a lost write.',
  on: ['deb'],
  async run(site, start) {
    await upgradeFrom(site, latestRelease, start);
    return { primary: start.standby };
  },
};

/** Nothing crashes here, so every acknowledged write must be kept. */
export const upgradeAndDowngrade = (release: string): Scenario<'deb'> => ({
  name: `from ${release} and back`,
  aliases: release === latestRelease ? ['latest release'] : [],
  about: 'The package of that release is upgraded and downgraded, without a restart or a lost write.',
  on: ['deb'],
  follows: removal,
  canComeFirst: true,
  async run(site, start) {
    const { primary, standby, check } = start;
    const { target } = site;
    assert.ok(target.downgradePackage);
    const rewritesConfig = rewritingConfig.includes(release);
    const releasedFence = fenceUnder(release);
    const checkout = await releaseCheckout(release);
    const releasedScripts = await upgradeFrom(site, release, start);
    await check({ primary: standby });

    const { epoch, groupId } = await target.status();
    await site.undisturbed(standby, async () => {
      await target.downgradePackage?.(checkout, rewritesConfig);
      await site.settled(standby);
    });
    assert.deepEqual(await nodeScripts(site), releasedScripts);
    // A release that could not open the status would have adopted the group anew.
    assert.partialDeepStrictEqual(await target.status(), rewritesConfig ? { epoch } : { epoch, groupId });
    await untilFence(site, standby, releasedFence);
    await site.switchOver(primary);
    await untilFence(site, primary, releasedFence);
    // A start record that was left behind would start this node as a primary.
    await site.on(standby, 'systemctl restart redis-server');
    assert.match(await site.lab.redis(standby, 'ROLE'), /^slave/);
    await site.settled(primary);
    await check({ primary });

    await upgradeByPage(site, release, primary);
    if (rewritesConfig) await watchConfigFiles(site);
    await removal.run(site, start);
    return { primary, isUnmanaged: true };
  },
});

export const bareDowngrade: Scenario<'deb'> = {
  name: 'downgrade by apt alone',
  about:
    'The latest release replaces a running controller, and still gets its ports and a working write fence.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const file = await releasedPackage(site.lab, await releaseCheckout(latestRelease));
    const install = 'apt install --yes --allow-downgrades -o Dpkg::Options::=--force-confold';
    await untilFence(site, primary, 'dormant');
    await site.undisturbed(primary, async () => {
      assert.equal(await heldPortCount(site), '2');
      await upload(site.lab, 'ct102', file);
      await site.on('ct102', `mv ${basename(file)} /tmp/older.deb; ${install} /tmp/older.deb`);
      await site.settled(primary);
      await site.target.updateNodes();
      await site.settled(primary);
      await untilFence(site, primary, fenceUnder(latestRelease));
      await site.target.upgradePackage?.();
      await site.target.updateNodes();
      await site.settled(primary);
    });
    await site.switchOver(standby);
  },
};

async function installAndUpgrade(site: Site, release: string, { primary, standby }: Start): Promise<void> {
  const checkout = await releaseCheckout(release);
  await site.undisturbed(primary, async () => {
    await site.target.installRelease(checkout, allFeatures(site.target, site.timings));
    await authorizeFence(site);
    await site.until('the release manages the group', (status) => areTrue(status, 'Ready', 'ProgramsAlive'));
    await site.bots.untilWaiting(standby);
    await site.target.upgrade();
    await site.settled(primary);
    // WatchdogSec= must not abort bots that were started before the upgrade either.
    await site.undisturbed(standby, () => delay(site.timings.watchdog * 1_000));
  });
  await site.switchOver(standby);
}

export const chartUpgrade: Scenario<'helm'> = {
  name: `chart of ${latestRelease}`,
  aliases: ['latest chart'],
  about: 'The chart of the latest release is upgraded, without restarting anything.',
  on: ['helm'],
  follows: removal,
  async run(site, start) {
    const { primary, standby, check } = start;
    for (const node of nodeNames) await site.configFiles.watch(node);
    await installAndUpgrade(site, latestRelease, start);
    await check({ primary: standby });
    await removal.run(site, { primary: standby, standby: primary, check });
    return { primary: standby, isUnmanaged: true };
  },
};

/** The removal leaves hosts that a release can adopt. That release lacks the store of two machines. */
export const upgrade: Scenario<ShippedWay> = {
  name: 'upgrade from c86ff7c',
  about: 'That release is installed by hand, and upgraded without restarting anything.',
  on: ['deb', 'helm'],
  follows: removal,
  run: (site, start) => installAndUpgrade(site, 'c86ff7c', start),
};
