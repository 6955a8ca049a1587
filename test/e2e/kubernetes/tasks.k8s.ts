import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { PatchType } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { ApiServer } from './api-server.ts';
import { FailoverStage } from './failover-stage.ts';

let server: ApiServer;
before(async () => {
  server = await ApiServer.start();
  await server.applyCrd();
});
after(() => server.stop());

test('the leader runs backup, notify test and doctor, which reports a space after the password', async (t) => {
  const stage = await FailoverStage.raise({ kubeconfig: server.kubeconfig });
  t.after(() => stage.dispose());
  const directory = temporaryFolder(t);
  const sink = createServer((_request, response) => response.end('thanks'));
  t.after(() => sink.close());
  await once(sink.listen(0, '127.0.0.1'), 'listening');
  stage.controller('leader');
  await stage.untilLed('a');
  const url = `http://127.0.0.1:${(sink.address() as AddressInfo).port}/`;
  const stringData = { url, password: `\ufeff${stage.pair.primary.password} ` };
  const path = `/api/v1/namespaces/${stage.namespace}/secrets/redis-auth`;
  await stage.call({ method: 'PATCH', path, body: { stringData }, patch: PatchType.Merge });
  const urlFrom = { secret: { name: 'redis-auth', key: 'url' } };
  await stage.patchSpec({ backup: { to: { directory } }, notify: [{ webhook: { urlFrom } }] });
  await stage.untilStatus('the warning', (status) => JSON.stringify(status).includes('PasswordWhitespace'));

  const where = ['--namespace', stage.namespace, '--kubeconfig', server.kubeconfig, '--json'];
  const run = async (...args: readonly string[]) => {
    const { out, err } = await runCommand([...args, ...where]);
    assert.equal(JSON.parse(out).runBy, 'controller', out + err);
    return out;
  };
  const [backup, notify, doctor] = await Promise.all([run('backup'), run('notify', 'test'), run('doctor')]);
  assert.match(backup, /"outcome":"done"/);
  assert.match(notify, /200 thanks/);
  assert.match(doctor, /PasswordWhitespace/);
  const status = await stage.untilStatus('the results are removed', ({ tasks }) => tasks === undefined);
  assert.equal(status.passwordRotation, undefined);
});
