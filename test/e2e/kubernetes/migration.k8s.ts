/** The blocks of docs/statefulset-migration.md, with the rights and the read-only home of the controller's pod. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../../deploy/release/project.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { run } from '../lab/command.ts';
import { blocksOf, guide } from '../lab/page-blocks.ts';
import { ApiServer } from './api-server.ts';
import { ClusterController } from './cluster-controller.ts';
import { FailoverStage } from './failover-stage.ts';
import { Installation } from './installation.ts';

test('the guide brings the data of another Redis into a group, after a rehearsal', async (context) => {
  await using ends = new AsyncDisposableStack();
  const server = ends.adopt(await ApiServer.start(), (one) => one.stop());
  const installation = await Installation.render(server, 'cluster');
  await installation.apply();
  const stage = ends.adopt(await FailoverStage.raise({ kubeconfig: server.kubeconfig }), (one) =>
    one.dispose(),
  );
  const options = await installation.controllerOptions('pod');
  const controller = new ClusterController(options);
  ends.defer(async () => void (await controller.kill()));
  await stage.untilLed('a');

  // As Bitnami's chart configures it.
  const config = ['rename-command FLUSHDB ""', 'rename-command FLUSHALL ""'];
  const old = ends.adopt(await RedisServer.start({ appendonly: true, config }), (one) => one.stop());
  const source = await old.admin();
  await source.mset('order:1', 'open', 'deleted', 'soon');
  await source.multi().select(3).set('session', 'x', 'EX', 3_600).select(0).exec();
  await source.function('LOAD', "#!lua name=shop\nredis.register_function('one', function() return 1 end)");
  const settings = async (): Promise<unknown> => [await source.config('GET', '*'), await source.acl('LIST')];
  const before = await settings();

  const script = blocksOf(guide('statefulset-migration'), 'Copy the data')
    .map((block) => block.script)
    .join('')
    .replaceAll('/tmp/import', join(temporaryFolder(context), 'import'))
    .replace('port: 1}', `port: ${await freePort()}}`)
    .replace('old-redis-master.shop.svc, port: 6379', `${old.host}, port: ${old.port}`)
    .replace(/(namespace:?) redis/g, `$1 ${stage.namespace}`)
    .replace(/(name:|--group) redis/g, '$1 pair');
  const env = {
    PATH: `${join(repository, 'deploy')}:${process.env.PATH}`,
    HOME: '/dev/null',
    KUBECONFIG: options.kubeconfig,
    OLD_PASSWORD: old.password,
  };
  await run(['sh', '-ec', script], { env });
  await source.multi().set('order:1', 'paid').del('deleted').exec();
  await run(['sh', '-ec', script], { env });

  await stage.untilLed('a');
  for (const node of ['a', 'b'] as const) {
    const copy = await stage.server(node).admin();
    assert.deepEqual(await copy.mget('order:1', 'deleted'), ['paid', null]);
    assert.match(String(await copy.function('LIST')), /shop/);
    await copy.select(3);
    assert.ok((await copy.ttl('session')) > 0);
  }
  assert.deepEqual(await settings(), before);
});
