/** The steps of docs/troubleshooting.md that change a Redis, as printed, on servers with data in snapshots only. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { blocksOf, guide } from '../lab/page-blocks.ts';

const keys = 2_000;
const failover = { fencing: 'BestEffort', stoppedGraceSeconds: 0 };

async function managed(t: TestContext, name: string): Promise<RedisStage> {
  const server = { password: 'the-same', save: '3600 1', settings: { 'repl-diskless-sync-delay': '0' } };
  const stage = new RedisStage({ name, server, probeMs: 200 });
  t.after(() => stage.stop());
  await stage.startServers({ inSync: true });
  await stage.a.fill(keys, { prefix: name });
  stage.writeGroup({ failover });
  stage.startController();
  await stage.untilReady();
  await stage.until('the write fence', async () => {
    const [, fence] = (await stage.a.call('CONFIG', 'GET', 'min-replicas-to-write')) as string[];
    return fence === '1' || undefined;
  });
  return stage;
}

/** Runs the block of a section, with this server in place of the one that it names. */
async function follow(heading: string, { host, port, password }: RedisServer): Promise<void> {
  const [{ script = '' } = {}] = blocksOf(guide('troubleshooting'), heading);
  for (const line of script.trim().split('\n')) assert.match(line, / -h 10\.92\.3\.\d+ /);
  const here = script.replaceAll(/-h 10\.92\.3\.\d+/g, `-h ${host} -p ${port}`);
  await promisify(execFile)('sh', ['-ec', here], { env: { ...process.env, REDISCLI_AUTH: password } });
}

test('a standby that was promoted by hand keeps its writes when the others return', async (t) => {
  const stage = await managed(t, 'shop');
  await stage.a.call('SAVE');
  await stage.killController();
  await stage.a.kill();
  await follow('The primary and the controller are lost', stage.b);
  assert.equal(await stage.b.call('SET', 'alone', 1), 'OK');
  await stage.a.start();
  stage.startController();
  await stage.untilPrimary(stage.b);
  await stage.untilReady();
  await stage.killController('SIGTERM');
  for (const node of stage.nodes) {
    await node.restart();
    assert.equal(await node.keys(), keys + 1);
  }
});

test('a server with the mark of another group joins once the mark is removed, and the group keeps its data', async (t) => {
  const [own, other] = await Promise.all([managed(t, 'shop'), managed(t, 'other')]);
  await other.killController();
  const clone = other.b;
  own.writeGroup({ failover, nodes: [...own.nodeSpecs, { name: 'c', redis: clone.endpoint }] });
  await own.untilStatus('the refusal', ({ findings }) =>
    findings?.some((one) => one.reason === 'ForeignServer'),
  );
  await follow('A node is a foreign server', clone);
  await own.until('the data on the clone', async () => {
    return (await clone.call('EXISTS', 'shop:0').catch(() => 0)) === 1 || undefined;
  });
  await own.a.fill(1, { prefix: 'later', replicas: 2 });
  for (const node of [...own.nodes, clone]) assert.equal(await node.keys(), keys + 1);
  assert.equal(await other.a.keys(), keys);
});

test('a teardown does not let a primary that restarted empty wipe its replica', async (t) => {
  const stage = await managed(t, 'shop');
  await stage.killController();
  await stage.a.kill();
  await rm(join(stage.a.directory, 'dump.rdb'), { force: true });
  await stage.a.start();
  const { err } = await stage.command('teardown', '--yes');
  assert.match(err, /Nothing was changed, because a resync could cost the data on b/);
  assert.equal(await stage.b.keys(), keys);
});
