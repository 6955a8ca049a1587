import assert from 'node:assert/strict';
import { stat, truncate } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { RealGroup } from './real-group.ts';

/** A group with append-only files whose controller has recorded their sizes, and is not running. */
async function recordedGroup(t: TestContext): Promise<RealGroup> {
  const config = { all: ['appendonly yes', 'appendfsync always'] };
  const group = await RealGroup.withoutController(t, {
    config,
    hosts: true,
    spec: { failover: { mode: 'Manual' } },
  });
  await group.a.fill(10);
  await group.until(
    "the replica's AOF",
    async () =>
      Number(await group.b.info('aof_base_size')) > 0 &&
      (await group.b.info('aof_rewrite_in_progress')) === '0',
  );
  await group.a.fill(10);
  group.startController();
  await group.untilReady();
  await group.until('saved config files', ({ configNotSaved }) => configNotSaved === undefined);
  await group.killController();
  return group;
}

/** Writes, crashes the primary, and restarts it without that write. */
async function loseTail({ a }: RealGroup): Promise<void> {
  const file = await a.appendOnlyFile();
  const { size } = await stat(file);
  // It adds no key, and takes 42 bytes like three PINGs.
  const [, confirmed] = await a.withClient((client) =>
    Promise.all([client.set('key:0', 'confirmed!!'), client.wait(1, 30_000)]),
  );
  assert.equal(confirmed, 1);
  await a.kill();
  await truncate(file, size);
  await a.start();
}

test('a confirmed write survives when the AOF of the primary loses its tail', async (t) => {
  const group = await recordedGroup(t);
  await loseTail(group);
  group.startController();
  await group.untilPrimary(group.b);
  assert.equal(await group.b.call('GET', 'key:0'), 'confirmed!!');
});

test('when new writes hide the lost tail of an AOF, the data of the standby is preserved', async (t) => {
  const group = await recordedGroup(t);
  await loseTail(group);
  await group.a.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.off);
  await group.a.fill(10, { prefix: 'new', replicas: 0 });
  group.startController();
  const [snapshot] = await group.until('a snapshot', ({ preserved }) => preserved);
  assert.equal(snapshot?.node, 'b');
});

test('a primary with a whole AOF stays primary, however often clients used WAIT', async (t) => {
  const group = await recordedGroup(t);
  for (let round = 0; round < 20; round += 1) await group.a.fill(1);
  await group.a.kill('SIGTERM');
  await group.a.start();
  group.startController();
  await group.untilPrimary(group.a);
  await group.untilReady();
  const { lastTransition, preserved } = await group.status();
  assert.deepEqual([lastTransition, preserved], [undefined, undefined]);
});

test('a failover waits for the only replica that confirmed a write, and promotes it despite its priority', async (t) => {
  const failover = { stoppedGraceSeconds: 1, waitForReplicaSeconds: 300 };
  const group = await RealGroup.start(t, {
    config: { b: ['replica-priority 1'], c: [] },
    spec: { failover },
  });
  const { a, b, c } = group;
  await a.fill(10, { replicas: 2 });
  await b.kill('SIGSTOP');
  await a.call('CLIENT', 'KILL', 'TYPE', 'replica');
  await a.fill(5, { prefix: 'order' });
  await c.kill('SIGSTOP');
  await a.kill();
  await b.kill('SIGCONT');
  await group.untilCondition('Ready', 'WaitingForReplica');
  await c.kill('SIGCONT');
  await group.untilPrimary(c);
  assert.equal(await c.keys(), 15);
});
