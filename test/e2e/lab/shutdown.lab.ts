/** Shutdowns and an uninstall under real systemd, in the group that `setup` writes, with a program and a virtual IP. Needs root. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parseDocument } from 'yaml';
import { until } from '../../support/redis/until.ts';
import { machines, Understudy } from '../clients/applications/systems.ts';
import { groupName, type NodeName, otherThan, units } from '../scenarios/group-document.ts';
import { shell } from './shell.ts';
import { temporaryLab } from './temporary-lab.ts';

const lab = temporaryLab('shutdown');
const system = new Understudy(lab);
const [controller] = machines;
const [program] = units;
const folder = '/var/lib/understudy-controller';
const on = (node: string, script: string, input = '') => shell(lab, node, script, input);

before(async () => {
  await lab.up({ nodes: machines.length });
  await system.install();
  const group = parseDocument(await on(controller, `cat ${folder}/${groupName}.yaml`));
  group.setIn(['spec', 'address'], { ip: '10.92.3.30/32', interface: 'eth0' });
  await on(controller, `cd ${folder}; cat >.new; mv .new ${groupName}.yaml`, String(group));
  await on(controller, 'understudy setup --yes');
});
after(() => lab.clean());

async function untilProgramRuns(node: NodeName): Promise<void> {
  const isActive = async () => (await on(node, `systemctl show -P ActiveState ${program}`)) === 'active';
  await until(`the program runs on ${node}`, isActive, { timeoutMs: 60_000, everyMs: 500 });
}

test('a primary shuts down without waiting out its hold, and programs start while it is off', async (context) => {
  const primary = await system.untilHealthy();
  const standby = otherThan(primary);
  const began = performance.now();
  await lab.shutdown(primary);
  context.diagnostic(`the shutdown took ${Math.round(performance.now() - began)} ms`);
  await untilProgramRuns(standby);
  await system.restartManager();
  await on(standby, `systemctl stop ${program}`);
  await untilProgramRuns(standby);
  await lab.boot(primary);
  const log = await on(primary, `journalctl -b -1 -o cat -u understudy-handover-${groupName}`);
  assert.match(log, /The controller lets Redis stop now/);
});

test('the watchdog kills a program that holds up the shutdown of an isolated primary', async () => {
  const primary = await system.untilHealthy();
  const dropIns = `/run/systemd/system/${program}.d`;
  await on(
    primary,
    `mkdir -p ${dropIns}; cat >${dropIns}/slow.conf; systemctl daemon-reload`,
    '[Service]\nExecStop=/bin/sleep 40\nTimeoutStopSec=60\n',
  );
  await lab.cut(primary);
  await lab.shutdown(primary);
  await untilProgramRuns(otherThan(primary));
  await lab.boot(primary);
  await lab.heal(primary);
  await system.untilHealthy();
  assert.match(await on(primary, `journalctl -b -1 -o cat -u ${program}`), /status=9\/KILL/);
});

test('setup works after an uninstall that deleted only the links, and the backups are kept', async () => {
  await system.untilHealthy();
  await on(controller, `touch ${folder}/backup; understudy teardown --yes`);
  assert.match(await on(controller, 'apt-get purge -y understudy'), /private\/understudy-controller/);
  await on(controller, `rm -r ${folder} /var/lib/understudy-state; apt-get install -y ./understudy_*.deb`);
  await on(controller, `understudy setup ct100 ct101 --name ${groupName} --yes`);
  await on(controller, 'systemctl is-active understudy');
  await on(controller, 'ls /var/lib/private/understudy-controller.old-*/backup');
});
