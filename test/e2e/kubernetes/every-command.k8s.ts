import { test } from 'node:test';
import { commandTable } from '../../controller/commands/access/command-table.ts';
import { inCheckout } from '../../controller/commands/access/deployment.ts';
import { syncedGroup } from '../../controller/commands/access/synced-group.ts';
import { inCluster } from './cluster-deployment.ts';
import { sharedServer } from './shared-server.ts';

const server = await sharedServer();

for (const [where, deploy] of [
  ['a file', inCheckout],
  ['a cluster', inCluster(() => server)],
] as const)
  test(`every command works on a group in ${where} that is synced every second`, async (t) => {
    const group = await syncedGroup(t, deploy);
    for (const [name, row] of Object.entries(commandTable))
      await t.test(`${name} works`, (sub) => row(group, sub));
  });
