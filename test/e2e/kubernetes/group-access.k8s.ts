import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { PageView } from '../../../controller/serve/page/page-view.ts';
import { jsonOf } from '../../controller/commands/access/synced-group.ts';
import { groupAccessSuite } from '../../controller/conformance/group-access.suite.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { until } from '../../support/redis/until.ts';
import { ApiServer } from './api-server.ts';
import type { ClusterController } from './cluster-controller.ts';
import { inCluster } from './cluster-deployment.ts';
import { FailoverStage } from './failover-stage.ts';
import { OwnGroup } from './own-group.ts';

let server: ApiServer;
before(async () => {
  server = await ApiServer.start({ users: [{ name: 'operator' }] });
  await server.applyCrd();
});
after(() => server.stop());

groupAccessSuite(inCluster(() => server));

/** Asks for the web UI's state, as a browser does, until it shows this primary. */
async function untilShown(replica: ClusterController, group: string, primary: string): Promise<void> {
  const url = `http://127.0.0.1:${await replica.httpPort()}/events?group=${group}`;
  const isShown = async (): Promise<boolean> => {
    const [line = ''] = (await (await fetch(url)).text()).split('\n');
    const { view } = JSON.parse(line.slice('data: '.length)) as { view?: PageView };
    return view?.nodes.find(({ isPrimary }) => isPrimary)?.name === primary;
  };
  await until(`the web UI to show ${primary} as primary`, isShown, { everyMs: 200 });
}

test('two replicas serve operators', async (t) => {
  const stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig });
  t.after(() => stage.dispose());
  const leader = stage.controller('one');
  await stage.untilLed('a');
  const standby = stage.controller('two');
  await standby.follows();

  await t.test(
    'the standby shows the group, changes nothing, and disconnects when the page is closed',
    async () => {
      await untilShown(standby, `${stage.namespace}/pair`, 'a');
      assert.deepEqual(await stage.effects(standby), []);
      const admin = await stage.server('a').admin();
      const isGone = async () =>
        !String(await admin.call('CLIENT', 'LIST')).includes(` addr=${standby.address}:`);
      await until('the standby to disconnect', isGone).finally(() => admin.disconnect());
    },
  );

  await t.test(
    'a user who may only get and patch the group can wait for a switchover and see status',
    async () => {
      const kubectl = (line: string) => server.kubectl(['-n', stage.namespace, ...line.split(' ')]);
      await kubectl('create role operator --verb=get,patch --resource=failovergroups.understudy.dev');
      await kubectl('create rolebinding operator --role=operator --user=operator');
      const options = [
        '-n',
        stage.namespace,
        '-g',
        'pair',
        '--kubeconfig',
        server.userKubeconfig('operator'),
      ];
      assert.partialDeepStrictEqual(await jsonOf(['switchover', 'b', '--wait', ...options]), {
        outcome: 'done',
        from: 'a',
      });
      await stage.untilLed('b');
      const status = await jsonOf(['status', ...options]);
      assert.partialDeepStrictEqual(status, { ready: true, status: { currentPrimary: 'b' } });
      assert.match(String(status.probeProblem), /forbidden/);
    },
  );

  await t.test('nodes that only the controller reaches are not reported as down', async () => {
    // The record of the healthy group, on a group whose ports are closed.
    const hidden = new OwnGroup(server.kubeconfig, await server.createNamespace());
    await hidden.create([await freePort(), await freePort()]);
    await hidden.createSecret('any');
    await hidden.patch(`${hidden.path}/status`, { status: await stage.status() });
    const options = ['-n', hidden.namespace, '--kubeconfig', server.kubeconfig];
    assert.match(String((await jsonOf(['status', ...options])).probeProblem), /cannot reach a, b/);
    assert.match(String((await jsonOf(['plan', ...options], [2])).message), /cannot reach a, b/);
  });

  await t.test('the standby shows the new primary, before and after it takes over', async () => {
    await untilShown(standby, `${stage.namespace}/pair`, 'b');
    await leader.stop();
    await standby.leads();
    await untilShown(standby, `${stage.namespace}/pair`, 'b');
  });
});
