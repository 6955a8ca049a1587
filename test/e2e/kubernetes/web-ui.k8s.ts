import assert from 'node:assert/strict';
import { test } from 'node:test';
import { phonePage } from '../../controller/serve/page/browser.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { FailoverStage } from './failover-stage.ts';
import { sharedServer } from './shared-server.ts';

const server = await sharedServer();

test('the web UI of a pod that does not lead', async (t) => {
  const acknowledge = [{ reason: 'NoPersistence' }, { reason: 'FencingMissing' }];
  const stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig, spec: { acknowledge } });
  t.after(() => stage.dispose());
  const withoutSecret = groupManifest('without-secret', {
    primary: 'a',
    nodes: [
      { name: 'a', redis: { host: '127.0.0.1', port: await freePort() } },
      { name: 'b', redis: { host: '127.0.0.1', port: await freePort() } },
    ],
    redis: { auth: { passwordFrom: { secret: { name: 'missing', key: 'password' } } } },
  });
  await server.kubectl(['-n', stage.namespace, 'create', '-f', '-'], JSON.stringify(withoutSecret));
  const leader = stage.controller('leader');
  await stage.untilLed('a');
  const standby = stage.controller('standby');
  await standby.follows();
  const page = await phonePage(t, `http://127.0.0.1:${await standby.httpPort()}/`);
  const shows = (selector: string, hasText: string | RegExp): Promise<void> =>
    page.locator(selector, { hasText }).waitFor({ timeout: 60_000 });

  await t.test(
    "its overview has the leader's verdicts, the worst first, and follows a switchover",
    async () => {
      await shows('#overview .good', /pair.*Primary: a/);
      await shows('#overview .bad:first-child', /without-secret.*missing/);
      await stage.patchSpec({ primary: 'b' });
      await shows('#overview .good', /pair.*Primary: b/);
    },
  );

  await t.test("a group's page has its nodes and its last change, and no buttons", async () => {
    await page.getByRole('link', { name: stage.key }).click();
    await shows('.headline', 'Healthy: b is primary, a is in sync');
    await shows('#change', 'a → b');
    assert.equal(await page.getByRole('button').count(), 0);
    assert.doesNotMatch(standby.log, /"msg":"leading"/);
  });

  await t.test('the page stays on its group, and live, when the pod takes over', async () => {
    await leader.stop();
    await standby.leads();
    await stage.patchSpec({ primary: 'a' });
    await shows('.headline', 'Healthy: a is primary, b is in sync');
    assert.equal(await page.title(), stage.key);
  });
});
