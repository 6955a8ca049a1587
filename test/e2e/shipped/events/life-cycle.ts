import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { nodes } from '../bots.ts';
import type { SiteEvent } from '../event.ts';
import { allFeatures } from '../features.ts';
import { releaseCheckout } from '../release-checkout.ts';
import { areTrue, type Site } from '../site.ts';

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

export const installation: SiteEvent = {
  name: 'installation',
  isInShortRun: true,
  async play(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      await site.target.install();
      await site.untilStatus('the group is ready', (status) => areTrue(status, 'Ready'));
    });
    assert.match(await site.understudy('switchover', standby), /nothing lost/i);
    await site.bots.untilWriting(standby);
  },
};

export const everyFeature: SiteEvent = {
  name: 'every feature',
  isInShortRun: true,
  async play(site, { primary }) {
    await authorizeFence(site);
    await site.undisturbed(primary, async () => {
      await site.target.enable(allFeatures(site.target, site.timings));
      await site.untilHealthy(primary);
    });
    await site.understudy('notify', 'test');
  },
};

export const rebuiltController: SiteEvent = {
  name: 'rebuilt controller',
  isInShortRun: true,
  async play(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      await site.target.rebuildController();
      await site.untilHealthy(primary);
    });
    await site.switchOver(standby);
  },
};

/** The sysctl file stays, because Redis may be bound to the virtual IP. */
const leftovers = `find /etc /usr/local -name '*understudy*' ! -path '/etc/sysctl.d/*'
  getent passwd understudy || :
  systemctl list-units --no-legend --state=active 'understudy*'`;

export const removal: SiteEvent = {
  name: 'removal',
  isInShortRun: true,
  async play(site, { primary, standby }) {
    await site.undisturbed(primary, async () => {
      await site.target.remove();
      for (const node of nodes) assert.equal(await site.on(node, leftovers), '');
      await site.on(standby, 'systemctl stop redis-server');
      assert.equal(await site.lab.redis(primary, 'SET', 'written', 'alone'), 'OK');
      await site.on(standby, 'systemctl start redis-server');
      await site.untilReplicating(standby);
    });
  },
};

/** Follows the removal, which leaves hosts that a release can adopt. */
export const upgrade: SiteEvent = {
  name: 'upgrade from c86ff7c',
  isInShortRun: false,
  async play(site, { primary, standby }) {
    const checkout = await releaseCheckout('c86ff7c');
    await site.undisturbed(primary, async () => {
      await site.target.installRelease(checkout, allFeatures(site.target, site.timings));
      await authorizeFence(site);
      await site.untilStatus('the release manages the group', (status) =>
        areTrue(status, 'Ready', 'ProgramsAlive'),
      );
      await site.bots.untilWaiting(standby);
      await site.target.upgrade();
      await site.untilHealthy(primary);
      // WatchdogSec= must not abort bots that were started before the upgrade either.
      await site.undisturbed(standby, () => delay(site.timings.watchdog * 1_000));
    });
    await site.switchOver(standby);
  },
};
