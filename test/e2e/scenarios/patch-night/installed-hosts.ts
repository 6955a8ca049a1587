/** An installation costs more CPU than a pair, so it is made once, and each pair boots a copy of its disks. */
import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { bots } from '../../lab/host-installation.ts';
import type { Lab, LabUp } from '../../lab/lab.ts';
import { shell } from '../../lab/shell.ts';
import { freshHosts } from '../fresh-hosts.ts';
import { groupName, nodeNames, nodeSpec, redisUnit, units } from '../group-document.ts';
import { localWriterWarnings } from '../local-clients.ts';
import { DebTarget } from '../shipped/deb-target.ts';
import { virtualIp } from '../shipped/features.ts';
import { webhookUrl } from '../shipped/services.ts';
import { controller, loadSeconds, type Pair } from './pairs.ts';

export const nightHosts = { nodes: 3 } as const;

export const hostsFor = ({ isFencedAndWarm }: Pair): LabUp => ({
  ...nightHosts,
  hypervisor: isFencedAndWarm === true,
});

/** Pairs with the same name here boot the same disks. */
export const setUpOf = ({ hasPrograms, isFencedAndWarm }: Pair): string =>
  isFencedAndWarm ? 'fenced-and-warm' : hasPrograms ? 'programs' : 'redis-alone';

/** Only a heartbeat shows when a program has loaded, so without one, status could not report its downtime. */
const fencesAndWarmUnits = {
  nodes: nodeNames.map((name) =>
    nodeSpec(name, { user: 'understudy', isFencedOutOfBand: true, isSwitchedOnAgain: true }),
  ),
  units: bots.map((bot, index) => ({
    name: `quantshift-${bot}.service`,
    standby: 'Warm',
    heartbeat:
      index === 0 ? { redis: { key: `beat:${bot}` } } : { file: { path: `/var/lib/quantshift/${bot}.beat` } },
  })),
};

const beating = `sed -i '/^ExecStart=/i Environment=BEATS=yes' /etc/systemd/system/quantshift-*.service
systemctl daemon-reload`;
const slowLoads = `sed -i '/^ExecStart=/i Environment=LOAD_SECONDS=${loadSeconds}' /etc/systemd/system/quantshift-*.service`;

const slowerTicks = `sed -i '/^ExecStart=/i Environment=TICK_MS=25' /etc/systemd/system/quantshift-*.service
systemctl daemon-reload`;

/** It is no part of the group and outlives Redis in a shutdown, so its log shows when the node accepted writes. */
const addWriter = `cat >/etc/systemd/system/writer.service <<END
[Unit]
Before=${redisUnit}
[Service]
Environment=TICK_MS=50
ExecStart=/opt/node/bin/node /opt/quantshift/bot.mjs writer
[Install]
WantedBy=multi-user.target
END
systemctl enable --no-reload writer`;

/** Like a rebuilt controller, it then adopts the nodes, so their boot is no incident that runs into the pair. */
const forgetStatus = `systemctl stop understudy
rm -r /var/lib/understudy-controller/*.status.json /var/lib/understudy-state/.state understudy_*.deb`;

/** Installs the package by its guide, with a virtual IP, the Sentinel port and two sinks, and saves the disks in `image`. */
export async function installImage(lab: Lab, file: string, pair: Pair, image: string): Promise<void> {
  const { hasPrograms, isFencedAndWarm } = pair;
  await freshHosts(lab, hostsFor(pair));
  const target = new DebTarget(lab, Promise.resolve(file));
  for (const node of nodeNames) await shell(lab, node, slowerTicks);
  if (isFencedAndWarm) for (const node of nodeNames) await shell(lab, node, beating);
  if (hasPrograms) await shell(lab, 'ct100', `systemctl start ${units.join(' ')}`);
  await target.unpack();
  // Without programs, setup would choose another name.
  await shell(lab, controller, `understudy setup --yes --name ${groupName} ${nodeNames.join(' ')}`);
  if (isFencedAndWarm) {
    const key = await shell(lab, controller, 'cat /etc/understudy/ssh-key.pub');
    await shell(lab, 'hypervisor', 'cat >>/root/.ssh/authorized_keys', `\n${key}\n`);
  }
  const urlFrom = target.secretSource('webhook-url');
  await target.enable({
    secrets: { 'webhook-url': webhookUrl },
    spec: {
      address: { ip: `${virtualIp}/32`, interface: 'eth0' },
      notify: [{ webhook: { urlFrom } }, { ntfy: { urlFrom } }],
      acknowledge: localWriterWarnings,
      ...(isFencedAndWarm && fencesAndWarmUnits),
    },
  });
  assert.equal(parse(await target.groupYaml()).spec.units.length, hasPrograms ? units.length : 0);
  await shell(lab, controller, forgetStatus);
  for (const node of nodeNames) {
    await shell(lab, node, `${addWriter}\nrm -f /var/lib/quantshift/*.log`);
    if (isFencedAndWarm) await shell(lab, node, slowLoads);
    await lab.shutdown(node);
  }
  await lab.saveDisks(image);
}
