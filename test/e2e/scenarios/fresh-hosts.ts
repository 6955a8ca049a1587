import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '../../support/redis/until.ts';
import type { Lab, LabUp } from '../lab/lab.ts';
import { findNode, redisHosts } from '../lab/lab-nodes.ts';
import { nodeNames } from './group-document.ts';

/** Puts the hosts back to their first installation with empty disks, whatever was done to them: about 3 s. */
export async function freshHosts(lab: Lab, hosts: LabUp = { hypervisor: true }): Promise<void> {
  await lab.bringTogether();
  await lab.unsplit();
  await Promise.all(redisHosts.slice(0, hosts.nodes ?? 2).map(({ name }) => takeAway(lab, name)));
  await lab.up(hosts);
  await Promise.all(nodeNames.map((node) => until(`Redis of ${node} is up`, () => answers(lab, node))));
  // A host that is asked to sync waits 5 s, in case others ask too.
  await lab.redis('ct100', 'CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  await until('the replica is in sync', async () =>
    (await lab.redis('ct101', 'INFO', 'replication')).includes('master_link_status:up'),
  );
  await lab.redis('ct100', 'CONFIG', 'SET', 'repl-diskless-sync-delay', '5');
}

async function takeAway(lab: Lab, node: string): Promise<void> {
  await lab.heal(node);
  if (lab.isOn(node)) await lab.kill(node);
  await rm(join(lab.disk(node), '..'), { recursive: true, force: true });
}

async function answers(lab: Lab, node: string): Promise<boolean> {
  return lab.redis(findNode(node).name, 'PING').then(
    (answer) => answer === 'PONG',
    () => false,
  );
}
