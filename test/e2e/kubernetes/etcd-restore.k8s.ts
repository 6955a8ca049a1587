import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ApiServer } from './api-server.ts';
import { addresses, SimStage } from './sim-stage.ts';

const server = await ApiServer.start();
await server.applyCrd();
after(() => server.stop());

test('after etcd is restored from an old snapshot, the Service leads to the primary and edits still work', async (t) => {
  const stage = await SimStage.raise(server.kubeconfig);
  t.after(() => stage.dispose());
  const agreeOn = (node: string) =>
    stage.until(`Redis, status and the Service to agree on ${node}`, async () => {
      const { status } = JSON.parse(await stage.kubectl('get', 'fg', stage.name, '-o', 'json'));
      const isPublished = (await stage.slices()).includes(`quantshift-primary-ipv4: ${addresses[node]}:6379`);
      return (
        isPublished && status?.currentPrimary === node && status.transition === undefined && status.epoch
      );
    });
  await stage.createGroup();
  await stage.run();
  await stage.untilSo('Ready', 'True');
  await agreeOn('a');
  const restore = await server.snapshotEtcd();
  // More revisions than the restored server will reach by itself.
  for (let count = 0; count < 300; count += 1)
    await stage.access.call({
      method: 'POST',
      path: '/api/v1/namespaces/default/configmaps',
      body: { metadata: { generateName: 'x' } },
    });
  await stage.patchGroup({ spec: { primary: 'b' } });
  const epoch = await agreeOn('b');
  await restore();
  assert.ok((await agreeOn('b')) >= epoch);
  await stage.patchGroup({ spec: { primary: 'b' } });
  await stage.until('the edit', async () => stage.store.get(stage.key)?.status.lastRequestedPrimary === 'b');
  await stage.patchGroup({ spec: { primary: 'a' } });
  assert.ok((await agreeOn('a')) > epoch);
});

test('the Service has the address that the probe reached, even while DNS says otherwise', async (t) => {
  const stage = await SimStage.raise(server.kubeconfig);
  t.after(() => stage.dispose());
  const leadsTo = (ip: string) =>
    stage.until(ip, async () => (await stage.slices()).includes(`quantshift-primary-ipv4: ${ip}:6379`));
  await stage.createGroup();
  await stage.run();
  await leadsTo('10.9.0.1');
  stage.reached.a = '10.9.0.77';
  assert.ok(await leadsTo('10.9.0.77'));
});
