import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { RealGroup } from './real-group.ts';

const spec = { failover: { stoppedGraceSeconds: 600 } };

const reachable = ({ nodes = [] }: Status): string[] =>
  nodes.filter((node) => node.reachable).map(({ name }) => name);

test('a standby that restarts as a primary with expiring keys cannot overwrite the primary that returns later', async (t) => {
  const group = await RealGroup.withoutController(t, { config: { all: ['save 3600 1'] }, spec });
  const { a, b } = group;
  const [asPrimary, asReplica] = await Promise.all([a, b].map((node) => readFile(node.configFile, 'utf8')));
  group.startController();
  await group.untilReady();
  await group.untilGuard(true);
  await a.withClient(async (client) => {
    const leases = client.pipeline();
    for (let lease = 1; lease <= 2_000; lease += 1) leases.set(`lease:${lease}`, '1', 'PX', lease * 10);
    await leases.exec();
  });
  await a.fill(1);
  await b.kill('SIGTERM');
  await group.until('b to be out of sync', ({ nodes }) => nodes?.[1]?.inSync === false);
  await a.fill(1, { prefix: 'order', replicas: 0 });
  await a.kill('SIGTERM');
  await group.until('both to be down', (status) => reachable(status).length === 0);

  await writeFile(b.configFile, asReplica?.replace(/^replicaof .*$/m, '') ?? '');
  await b.start();
  await group.until('b to be a replica', async () => (await b.info('role')) === 'slave');
  await writeFile(a.configFile, `${asPrimary}\nreplicaof 127.0.0.1 ${b.port}\n`);
  await a.start();
  await group.untilReady();
  assert.deepEqual([await a.call('GET', 'order:0'), await b.call('GET', 'order:0')], ['value', 'value']);
});

test('a replaced primary that returns as an unguarded replica is preserved while it waits for its resync', async (t) => {
  const waiting = { 'repl-diskless-sync': 'yes', 'repl-diskless-sync-delay': '5' };
  const group = await RealGroup.withoutController(t, {
    config: { all: ['save 3600 1'] },
    spec: { failover: { stoppedGraceSeconds: 1 }, redis: { config: waiting } },
  });
  const { a, b } = group;
  const original = await readFile(a.configFile, 'utf8');
  const controller = group.startController();
  await group.untilReady();
  await group.untilGuard(true);
  await a.fill(1);
  // A probe between this write and the stop would show that b lacks a key, and rule out the failover.
  controller.freeze();
  await a.call('ACL', 'SETUSER', 'understudy-replica-b', 'off');
  await a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await a.fill(1, { prefix: 'order', replicas: 0 });
  await a.kill('SIGTERM');
  controller.thaw();
  await group.untilPrimary(b);
  await b.fill(10, { prefix: 'later', replicas: 0 });

  await writeFile(a.configFile, `${original}\nreplicaof 127.0.0.1 ${b.port}\n`);
  await a.start();
  await group.until('a to replicate', async () => (await a.info('master_link_status')) === 'up');
  const { out, err } = await group.command('diff', 'kept', '--json');
  assert.deepEqual(JSON.parse(out.trim().split('\n').at(-1) ?? '').missing, ['order:0'], out + err);
});

test('a new controller leaves an idle standby alone that an operator has promoted without its guard', async (t) => {
  const group = await RealGroup.start(t, { spec });
  const { a, b } = group;
  await group.untilGuard(true);
  await a.fill(1);
  await group.killController();
  await a.kill();
  await b.call('REPLICAOF', 'NO', 'ONE');
  await b.call('CONFIG', 'SET', 'masteruser', '');

  group.startController();
  await group.until('b to be on record as a primary', ({ nodes }) => nodes?.[1]?.role === 'primary');
  // A pass acts after its record, and the next one begins when it has acted.
  await b.call('CONFIG', 'SET', 'replica-priority', '7');
  await group.until('a later pass', ({ nodes }) => nodes?.[1]?.replicaPriority === 7);
  assert.equal(await b.call('SET', 'order', 'filled'), 'OK');
});
