import { readFileSync } from 'node:fs';
import type { Lab } from './lab.ts';
import { blocksOf, guide } from './page-blocks.ts';
import { shell } from './shell.ts';

/**
 * The commands that the guide listed before `understudy setup` existed, with the checkout in /opt/understudy.
 * `customize` runs once the group's file and the unit are in place.
 */
export async function installManually(
  lab: Lab,
  controller: string,
  customize: () => Promise<unknown>,
): Promise<void> {
  for (const node of ['ct100', 'ct101'])
    for (const { script } of blocksOf(guide('two-hosts'), 'Prepare the nodes'))
      await shell(lab, node, script);
  await shell(
    lab,
    controller,
    `ln -sf /opt/understudy/deploy/understudy /usr/local/bin/understudy
    install -d -m 700 /etc/understudy
    install -d /var/lib/understudy-controller
    tee /root/.ssh/known_hosts >/etc/understudy/known-hosts
    ssh-keyscan -t ed25519 ct100 ct101 >>/root/.ssh/known_hosts
    ssh-keygen -q -t ed25519 -N '' -C understudy -f /etc/understudy/ssh-key
    cd /var/lib/understudy-controller
    understudy adopt --file quantshift.yaml ct100 ct101
    cp /opt/understudy/deploy/systemd/understudy.service /etc/systemd/system/`,
    readFileSync(lab.knownHostsFile, 'utf8'),
  );
  await customize();
  await shell(
    lab,
    controller,
    `systemctl daemon-reload
    systemctl enable --now understudy
    understudy node install --node ct100 --identity ~/.ssh/id_ed25519
    understudy node install --node ct101 --identity ~/.ssh/id_ed25519
    understudy resume`,
  );
}
