/** The life of a shipped installation. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Status } from '../../../../crd/status.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { nodeNames } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import { type Scenario, type ShippedWay, shippedWays } from '../scenario.ts';
import { botUnits } from '../shipped/bots.ts';
import { allFeatures } from '../shipped/features.ts';
import type { Site } from '../shipped/site.ts';
import { waitsOn } from './warm-programs.ts';

/** Lets the controller's key run the guide's fence script on the hypervisor. */
export async function authorizeFence(site: Site): Promise<void> {
  const [script] = blocksOf(guide('power-fencing'), 'Over SSH');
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
  about:
    'Every feature is switched on, without restarting anything. One restart of the bots then makes them warm.',
  on: shippedWays,
  async run(site, { primary, standby }) {
    await authorizeFence(site);
    const lackProof = ({ findings = [] }: Status) => findings.some(({ reason }) => reason === 'GateUnproven');
    await site.undisturbed(primary, async () => {
      await site.target.enable(allFeatures(site.target, site.timings));
      // A release may start them without a proof.
      await site.until(
        'the bots are cold or wait',
        (status) => lackProof(status) || waitsOn(standby)(status),
      );
    });
    if (lackProof(await site.status())) await site.bots.proveGates(primary);
    await site.undisturbed(primary, () => site.settled(primary));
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
  systemctl list-units --no-legend --state=active 'understudy*'
  systemctl list-units --no-legend --state=failed 'user@*'`;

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
