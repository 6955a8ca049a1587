/** `rotate-password` gives an installed group its first password, with start hook and watchdog. Needs root. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { until } from '../../support/redis/until.ts';
import { machines, Understudy } from '../clients/applications/systems.ts';
import { groupName, type NodeName, nodeNames, otherThan, redisUnit } from '../scenarios/group-document.ts';
import { shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('first-password');
const system = new Understudy(lab, { hasProgram: false });
const [controller] = machines;
const on = (node: string, script: string) => shell(lab, node, script);

before(async () => {
  await lab.up({ nodes: machines.length });
  for (const node of nodeNames)
    await on(
      node,
      `sed -i -E '/^(requirepass|masterauth) /d' /etc/redis/redis.conf; systemctl restart ${redisUnit}`,
    );
  // This file gets the line 'user default on nopass', which overrides any requirepass.
  await on('ct100', 'redis-cli config rewrite');
  await system.install();
});
after(() => lab.clean());

const storedPassword = async () =>
  (await on(controller, `cat /etc/understudy/${groupName}-redis-password`)).trim();

const assertClosed = async (node: NodeName) =>
  assert.match(await on(node, 'redis-cli dbsize'), /NOAUTH/, node);

async function assertClosedAfterRestarts(): Promise<void> {
  for (const node of nodeNames) {
    await on(node, `systemctl restart ${redisUnit}`);
    await assertClosed(node);
  }
}

test('a first password holds after restarts without the controller', async () => {
  await system.untilHealthy();
  await on(controller, 'understudy rotate-password');
  writeFileSync(lab.passwordFile, await storedPassword());
  for (const node of nodeNames) await assertClosed(node);
  await system.untilHealthy();
  await on(controller, 'systemctl stop understudy');
  await assertClosedAfterRestarts();
  await on(controller, 'systemctl start understudy');
});

test('the watchdog of an isolated primary fences it with that password', async () => {
  const primary = await system.untilHealthy();
  await lab.cut(primary);
  const isFenced = async () => /NOREPLICAS/.test(await lab.redis(primary, 'SET', 'late', '1'));
  await until(`${primary} refuses writes`, isFenced, { everyMs: 250 });
  const isPromoted = async () => /^master/.test(await lab.redis(otherThan(primary), 'ROLE'));
  await until('the standby is promoted', isPromoted, { everyMs: 250 });
  await lab.heal(primary);
  assert.equal(await system.untilHealthy(), otherThan(primary));
});

test('an interrupted teardown during a rotation leaves the new password in its file and in the config files', async () => {
  const primary = await system.untilHealthy();
  await on(controller, 'understudy rotate-password --finish || :; understudy rotate-password');
  await on(controller, 'systemctl stop understudy');
  // The uninstaller fails on a config file that it cannot read.
  await on(otherThan(primary), 'chmod 0 /etc/redis/redis.conf');
  assert.match(await on(controller, 'understudy teardown --yes 2>&1 || :'), /Step \d+ failed/);
  await on(otherThan(primary), 'chmod 640 /etc/redis/redis.conf');
  await on(controller, 'understudy teardown --yes');
  writeFileSync(lab.passwordFile, await storedPassword());
  await assertClosedAfterRestarts();
  const isLinked = async () => /master_link_status:up/.test(await lab.redis(otherThan(primary), 'INFO'));
  await until('the standby replicates', isLinked, { everyMs: 250 });
});
