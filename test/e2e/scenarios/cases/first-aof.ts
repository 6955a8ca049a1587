/** A release's group with snapshots only gets its AOF from the upgrade. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { groupName, nodeNames, redisUnit } from '../group-document.ts';
import { areTrue } from '../installation.ts';
import type { Scenario, Start } from '../scenario.ts';
import { releaseCheckout } from '../shipped/release-checkout.ts';
import type { Site } from '../shipped/site.ts';
import { everyFeature, removal } from './life-cycle.ts';

/** 0.8.0, the last release whose groups have no AOF by default. */
const releaseWithoutAof = 'e35e6f30';
const keys = 100_000;

async function assertHasKeys({ lab }: Site, node: string): Promise<void> {
  const count = await lab.redis(node, 'EVAL', "return #redis.call('KEYS', 'earlier:*')", '0');
  assert.equal(Number(count), keys, `the earlier keys on ${node}`);
}

/** Installs the release on hosts without an AOF, writes the keys, and installs the new package. */
async function prepare(site: Site, start: Start): Promise<void> {
  const { lab, target } = site;
  assert.ok(target.installReleasedPackage && target.upgradePackage);
  for (const node of nodeNames) {
    // An earlier removal leaves an AOF, whose files stay as a trap.
    await lab.redis(node, 'CONFIG', 'SET', 'appendonly', 'no');
    await site.on(node, "sed -i '/^appendonly /d' /etc/redis/redis.conf");
    await site.configFiles.watch(node);
  }
  await target.installReleasedPackage(await releaseCheckout(releaseWithoutAof));
  await everyFeature.run(site, start);
  await lab.redis(
    start.primary,
    'EVAL',
    `for at = 1, ${keys} do redis.call('SET', 'earlier:' .. at, at) end`,
    '0',
  );
  await site.undisturbed(start.primary, async () => {
    await target.upgradePackage?.();
    await site.settled(start.primary);
  });
  for (const node of nodeNames) {
    await assertHasKeys(site, node);
    await site.redisSays(node, 'aof_enabled:0');
    await lab.redis(node, 'SAVE');
  }
}

async function untilAofsAreSaved(site: Site, primary: string): Promise<void> {
  await site.settled(primary);
  await site.until(
    'the AOFs are saved',
    ({ internal, configNotSaved }) => !internal?.firstAofs && !configNotSaved,
  );
  for (const node of nodeNames) {
    await site.on(node, `grep -x 'appendonly "yes"' /var/lib/understudy/${groupName}/start/directives`);
    await assertHasKeys(site, node);
  }
}

async function remove(site: Site, start: Start): Promise<void> {
  await site.lab.redis(
    start.primary,
    'EVAL',
    `for at = 1, ${keys} do redis.call('DEL', 'earlier:' .. at) end`,
    '0',
  );
  await removal.run(site, start);
  for (const node of nodeNames) await site.on(node, `grep -Ex 'appendonly "?yes"?' /etc/redis/redis.conf`);
}

const fromRelease = { on: ['deb'], follows: removal, canComeFirst: true } as const;

export const aofByUpgrade: Scenario<'deb'> = {
  ...fromRelease,
  name: 'AOF by upgrade',
  about:
    'A release with 100,000 keys in snapshots only is upgraded: `setup` brings an AOF, without a lost write.',
  async run(site, start) {
    const { primary, standby, check } = start;
    await prepare(site, start);
    await site.undisturbed(primary, () =>
      site.undisturbed(standby, async () => {
        await site.target.updateNodes();
        await untilAofsAreSaved(site, primary);
      }),
    );
    await check({ primary });
    await remove(site, start);
    return { primary, isUnmanaged: true };
  },
};

/** Makes a rewrite of the keys take most of a minute. */
const keyDelayUs = 400;

export const crashDuringFirstAof: Scenario<'deb'> = {
  ...fromRelease,
  name: 'crash during the first AOF',
  about:
    "In that upgrade the primary's Redis is killed during its first rewrite. Later both nodes lose power.",
  async run(site, start) {
    const { primary, standby, check } = start;
    const { lab } = site;
    await prepare(site, start);
    for (const node of nodeNames)
      await lab.redis(node, 'CONFIG', 'SET', 'rdb-key-save-delay', `${keyDelayUs}`);
    const setup = site.target.updateNodes();
    const rewrites = nodeNames.map(async (node) => {
      await site.redisSays(node, 'aof_rewrite_in_progress:1');
      await lab.redis(node, 'CONFIG', 'SET', 'rdb-key-save-delay', '0');
    });
    await Promise.all([setup, ...rewrites]);
    assert.match(await lab.redis(primary, 'INFO', 'persistence'), /aof_rewrite_in_progress:1/);
    await site.moves(standby, () => site.crash(primary, redisUnit), 'Failover');
    await site.redisSays(primary, '\nloading:0');
    await assertHasKeys(site, primary);
    await untilAofsAreSaved(site, standby);
    await check({ primary: standby, mayLose: true });

    await lab.redis(standby, 'SET', 'after-the-last-snapshot', 'kept');
    await delay(3_000);
    await Promise.all(nodeNames.map((node) => lab.kill(node)));
    await Promise.all(nodeNames.map((node) => lab.boot(node)));
    await site.redisSays(standby, '\nloading:0');
    await Promise.any(nodeNames.map((node) => site.replicates(node)));
    await site.until('the group is ready', (status) => areTrue(status, 'Ready', 'FailoverReady'));
    if ((await site.primary()) !== primary) await site.switchOver(primary);
    await untilAofsAreSaved(site, primary);
    assert.equal(await lab.redis(primary, 'GET', 'after-the-last-snapshot'), 'kept');
    await remove(site, start);
    // The count of what the crashes lost has gone with the status.
    return { primary, isUnmanaged: true, mayLose: 'uncounted' };
  },
};
