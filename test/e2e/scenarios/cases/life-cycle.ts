/** The life of a shipped installation. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { nodeNames } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import { type Scenario, type ShippedWay, shippedWays } from '../scenario.ts';
import { botUnits } from '../shipped/bots.ts';
import { allFeatures } from '../shipped/features.ts';
import { releaseCheckout } from '../shipped/release-checkout.ts';
import type { Site } from '../shipped/site.ts';
import { crash } from './redis.ts';

/** Lets the controller's key run the guide's fence script on the hypervisor. */
async function authorizeFence(site: Site): Promise<void> {
  const [script] = blocksOf(guide('two-hosts'), 'Power fencing');
  assert.ok(script);
  await site.on('hypervisor', script.script);
  const key = await site.on(
    'ct100',
    "grep -o 'ssh-ed25519 .*' /var/lib/understudy-login/.ssh/authorized_keys",
  );
  await site.on(
    'hypervisor',
    'cat >>.ssh/authorized_keys',
    `restrict,command="/usr/local/sbin/understudy-fence" ${key}\n`,
  );
}

export const installation: Scenario<ShippedWay> = {
  name: 'installation',
  about: 'The artifact is built and installed by its guide, without restarting anything.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    for (const node of nodeNames) await site.configFiles.watch(node);
    await site.undisturbed(primary, async () => {
      await site.target.install();
      await site.until('the group is ready', (status) => areTrue(status, 'Ready'));
    });
    assert.match(await site.understudy('switchover', standby), /nothing lost/i);
    await site.bots.untilWriting(standby);
  },
};

export const everyFeature: Scenario<ShippedWay> = {
  name: 'every feature',
  about: 'Every feature is switched on, without restarting anything.',
  on: shippedWays,
  async run(site, { primary }) {
    await authorizeFence(site);
    await site.undisturbed(primary, async () => {
      await site.target.enable(allFeatures(site.target, site.timings));
      await site.settled(primary);
    });
    await site.understudy('notify', 'test');
  },
};

export const rebuiltController: Scenario<ShippedWay> = {
  name: 'rebuilt controller',
  about: 'The controller is destroyed, and rebuilt by its guide.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      await site.target.rebuildController();
      await site.settled(primary);
    });
    await site.switchOver(standby);
  },
};

/** The sysctl file stays, because Redis may be bound to the virtual IP. */
const leftovers = `find /etc /usr/local -name '*understudy*' ! -path '/etc/sysctl.d/*'
  getent passwd understudy || :
  systemctl list-units --no-legend --state=active 'understudy*'`;

export const removal: Scenario<ShippedWay> = {
  name: 'removal',
  about: 'Understudy is uninstalled: nothing is left, and Redis and the bots run on.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      await site.target.remove();
      for (const node of nodeNames) assert.equal(await site.on(node, leftovers), '');
      for (const node of nodeNames) await site.configFiles.release(node);
      await site.on(primary, "! grep -iE '^(replicaof|masteruser .*understudy)' /etc/redis/redis.conf");
      await site.on(standby, 'systemctl stop redis-server');
      assert.equal(await site.lab.redis(primary, 'SET', 'written', 'alone'), 'OK');
      await site.on(standby, 'systemctl start redis-server');
      await site.replicates(standby);
    });
    return { primary, isUnmanaged: true };
  },
};

/** It ends with a removal of its own, so that the next upgrade finds the same hosts. */
export const packageUpgrade: Scenario<'deb'> = {
  name: 'upgrade from 57238ae3',
  about: 'The package of that release is upgraded, and the primary crashes before and after `setup`.',
  on: ['deb'],
  follows: removal,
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

/** Nothing crashes here, so every acknowledged write must be kept. */
export const upgradeAndDowngrade = (release: string): Scenario<'deb'> => ({
  name: `from ${release} and back`,
  about: 'The package of that release is upgraded and downgraded, without a restart or a lost write.',
  on: ['deb'],
  follows: removal,
  async run(site, start) {
    const { primary, standby, check } = start;
    const { target } = site;
    assert.ok(target.installReleasedPackage && target.upgradePackage && target.downgradePackage);
    const checkout = await releaseCheckout(release);
    await target.installReleasedPackage(checkout);
    await everyFeature.run(site, start);
    const releasedScripts = await nodeScripts(site);
    const upgradeByPage = (): Promise<void> =>
      site.undisturbed(primary, async () => {
        await target.upgradePackage?.();
        await site.settled(primary);
        assert.match(await site.understudy('status'), needsSetup);
        await target.updateNodes();
        await site.settled(primary);
        assert.doesNotMatch(await site.understudy('status'), needsSetup);
      });

    await upgradeByPage();
    for (const script of await nodeScripts(site)) assert.ok(!releasedScripts.includes(script));
    await site.switchOver(standby);
    await check({ primary: standby });

    await site.undisturbed(standby, async () => {
      await target.downgradePackage?.(checkout);
      await site.settled(standby);
    });
    assert.deepEqual(await nodeScripts(site), releasedScripts);
    await site.switchOver(primary);
    // A start record that was left behind would start this node as a primary.
    await site.on(standby, 'systemctl restart redis-server');
    assert.match(await site.lab.redis(standby, 'ROLE'), /^slave/);
    await site.settled(primary);
    await check({ primary });

    await upgradeByPage();
    for (const node of nodeNames) await site.configFiles.watch(node);
    await removal.run(site, start);
    return { primary, isUnmanaged: true };
  },
});

/** The removal leaves hosts that a release can adopt. No release has the store of two machines. */
export const upgrade: Scenario<ShippedWay> = {
  name: 'upgrade from c86ff7c',
  about: 'The previous release is installed by hand, and upgraded without restarting anything.',
  on: ['deb', 'helm'],
  follows: removal,
  async run(site, { primary, standby }) {
    const checkout = await releaseCheckout('c86ff7c');
    await site.undisturbed(primary, async () => {
      await site.target.installRelease(checkout, allFeatures(site.target, site.timings));
      await authorizeFence(site);
      await site.until('the release manages the group', (status) =>
        areTrue(status, 'Ready', 'ProgramsAlive'),
      );
      await site.bots.untilWaiting(standby);
      await site.target.upgrade();
      await site.settled(primary);
      // WatchdogSec= must not abort bots that were started before the upgrade either.
      await site.undisturbed(standby, () => delay(site.timings.watchdog * 1_000));
    });
    await site.switchOver(standby);
  },
};

export const passwordChange: Scenario<ShippedWay> = {
  name: 'password change',
  about: 'The password is rotated, and no bot is ever rejected.',
  on: shippedWays,
  async run(site, { primary, standby }) {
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
    for (const node of nodeNames)
      await site.on(node, 'cat >>/opt/quantshift/.env', `REDIS_PASSWORD=${password}\n`);
    // The operator forgets the bots that wait on the standby.
    await site.on(primary, `systemctl restart ${botUnits}`);
    await site.settled(primary);
    await site.understudy('rotate-password', '--finish');
    for (const node of nodeNames) assert.match(await site.lab.redis(node, 'AUTH', previous), /WRONGPASS/);
    await site.settled(primary);
    await site.switchOver(standby);
  },
};
