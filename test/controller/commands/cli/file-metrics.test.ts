import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { freePort } from '../../../support/redis/free-port.ts';
import { isReady } from '../../../support/redis/redis-stage.ts';
import { until } from '../../../support/redis/until.ts';
import { GroupStage } from './group-stage.ts';

test('a page that cannot be served does not keep the controller from its work', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  t.after(() => other.close());
  const { port } = other.address() as AddressInfo;
  stage.startController('--http', `127.0.0.1:${port}`);
  await stage.untilStatus('a healthy group', isReady);
  assert.match(stage.log, /EADDRINUSE/);
});

test('run --http serves the metrics of a group that is kept in a file', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  const place = `127.0.0.1:${await freePort()}`;
  stage.startController('--http', place);
  const get = async (path: string) => {
    const response = await fetch(`http://${place}${path}`).catch(() => undefined);
    return response?.ok === true && (await response.text());
  };
  await until('the controller to be ready', () => get('/readyz'));
  const figure = 'understudy_group_condition{group="stage",condition="PrimaryAvailable"} 1';
  await until(figure, async () => String(await get('/metrics')).includes(figure));
  assert.match(String(await get('/metrics')), /^understudy_leader 1$/m);
});
