import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import { acceptDataOfAnnotation } from '../../../crd/annotations.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites } from '../../support/world/sim-steps.ts';

const kinds = ['pods', 'hosts', 'hosts with the start hook'] as const;

/** A pod announces its stop in Redis, and returns as a replica. */
class StoppingGroup extends SimGroup {
  hasPods = false;

  override nodes(): Map<string, GroupNode> {
    const nodes = super.nodes();
    for (const { name, redis } of this.hasPods ? nodes.values() : []) {
      const observe = redis.observe.bind(redis);
      const isStopping = this.world.host(name).leaving !== undefined;
      redis.observe = async () => ({ ...(await observe()), ...(isStopping && { isStopping }) });
    }
    return nodes;
  }

  async announce(name: string): Promise<void> {
    if (this.hasPods) this.world.host(name).leaving = 'goes';
    await runLoop(this, 2);
  }

  stop(name: string): void {
    const server = this.world.get(name);
    endProcess(server, 'stopped', this.world.now);
    this.world.host(name).leaving = undefined;
    this.world.advance(1);
    if (this.hasPods && server.role === 'primary') server.savedRole = { role: 'replica', of: name };
  }

  start(name: string): void {
    startProcess(this.world.get(name), this.world.now);
  }

  /** The standbys stop, and the primary accepts writes before and after its last probe. */
  async stopAll({ isProbed = true } = {}): Promise<void> {
    for (const { name } of this.spec.nodes.slice(1)) this.stop(name);
    await runLoop(this, 6);
    await this.announce('a');
    if (isProbed) await runWithWrites(this, 2_000);
    assert.ok(takesWrites(this.world.get('a'), this.world.now));
    this.world.write();
    this.stop('a');
    await runLoop(this, 2);
  }

  assertWaits(pattern: RegExp): void {
    assert.deepEqual([this.status.currentPrimary, this.status.transition], ['a', undefined]);
    const { message = '' } = this.condition('Ready') ?? {};
    assert.match(message, pattern);
    assert.match(message, /accept-data-of b/);
  }

  async assertRecovers(): Promise<void> {
    assert.ok(await this.settle(100), this.condition('Ready')?.message);
    assert.deepEqual(this.world.writesOn(this.status.currentPrimary ?? ''), [...this.world.acknowledged]);
    assert.equal(this.status.internal?.cleanStop, undefined);
  }
}

async function written(
  kind: (typeof kinds)[number],
  { names = ['a', 'b'], appendOnly = false, config = {} } = {},
) {
  const group = new StoppingGroup(names);
  group.hasPods = kind === 'pods';
  if (group.hasPods) {
    const nodes = group.spec.nodes.map(({ name, redis }) => ({ name, redis }));
    group.edit({
      nodes,
      units: [],
      divergedData: { policy: 'Discard' },
      failover: { ...group.spec.failover, fencing: 'BestEffort' },
    });
  }
  for (const server of group.world.servers.values()) {
    Object.assign(server, { appendOnly, hook: kind === kinds[2] ? { journal: [] } : undefined });
    Object.assign(server.config, config);
  }
  assert.ok(await group.settle());
  await runWithWrites(group, 3_000);
  return group;
}

for (const kind of kinds) {
  for (const appendOnly of [false, true])
    for (const names of [
      ['a', 'b'],
      ['a', 'b', 'c'],
    ])
      for (const isProbed of [true, false])
        test(`${names.length} ${kind} with ${appendOnly ? 'an AOF' : 'an RDB'} keep writes ${isProbed ? 'before' : 'after'} the last probe when the standbys return first`, async () => {
          const group = await written(kind, { names, appendOnly });
          await group.stopAll({ isProbed });
          for (const name of names.slice(1)) group.start(name);
          await runLoop(group, 10);
          group.assertWaits(isProbed ? /b lacks about \d+ bytes/ : /b lacks|it may lack the last writes/);
          group.start('a');
          await group.assertRecovers();
        });

  test(`with ${kind}, a new controller knows the next morning what the standby lacks`, async () => {
    const group = await written(kind);
    await group.stopAll();
    group.restart();
    group.world.advance(8 * 3_600_000);
    group.start('b');
    await runLoop(group, 10);
    group.assertWaits(/b lacks about \d+ bytes/);
    group.start('a');
    await group.assertRecovers();
  });

  test(`with ${kind}, the printed command goes on without the stopped primary`, async () => {
    const group = await written(kind);
    await group.stopAll();
    group.start('b');
    await runLoop(group, 10);
    group.annotations = { [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
    await runLoop(group, 10);
    assert.deepEqual([group.status.currentPrimary, group.status.internal?.cleanStop], ['b', undefined]);
    assert.ok((group.status.lastTransition?.lostBytes ?? 0) > 0);
  });

  test(`with ${kind}, the printed command also chooses the standby that has less than a third node`, async () => {
    const group = await written(kind, { names: ['a', 'b', 'c'] });
    group.stop('b');
    await runWithWrites(group, 3_000);
    await runLoop(group, 2);
    group.stop('c');
    await runLoop(group, 6);
    await group.announce('a');
    group.stop('a');
    await runLoop(group, 2);
    for (const name of ['b', 'c']) group.start(name);
    await runLoop(group, 10);
    group.assertWaits(/b lacks about \d+ bytes/);
    group.annotations = { [acceptDataOfAnnotation]: `b@${group.status.epoch}` };
    await runLoop(group, 10);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`with ${kind}, a stopped primary whose standby was in sync is replaced after the grace period`, async () => {
    const group = await written(kind);
    await group.announce('b');
    await group.announce('a');
    group.stop('a');
    group.world.host('b').leaving = undefined;
    await runLoop(group, 4.5);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`with ${kind}, a standby that had everything takes over although it has restarted since`, async () => {
    const group = await written(kind);
    await group.announce('b');
    await group.announce('a');
    group.stop('a');
    await runLoop(group, 2);
    group.stop('b');
    await runLoop(group, 5);
    group.start('b');
    await runLoop(group, 5);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`with ${kind}, a crash after the primary's return is an ordinary failover`, async () => {
    const group = await written(kind);
    group.leaveCrashedRedisDown();
    await group.stopAll();
    for (const name of ['a', 'b']) group.start(name);
    await group.assertRecovers();
    group.world.get('b').lagging = true;
    await runWithWrites(group, 1_000);
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    await runLoop(group, 5);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`with ${kind}, a primary that returns empty is not waited for`, async () => {
    const group = await written(kind);
    await group.stopAll();
    group.start('b');
    await runLoop(group, 10);
    group.world.get('a').snapshot = emptyData('a-empty');
    group.start('a');
    await runLoop(group, 10);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`with ${kind}, a stopped primary is waited for while it loads its data`, async () => {
    const group = await written(kind);
    await group.stopAll();
    group.world.get('a').loadMs = 40_000;
    for (const name of ['a', 'b']) group.start(name);
    await group.assertRecovers();
  });
}

for (const kind of kinds.slice(0, 2))
  test(`with ${kind}, a primary without persistence is not waited for`, async () => {
    const group = await written(kind, { config: { save: '', appendonly: 'no' } });
    await group.stopAll();
    group.start('b');
    await runLoop(group, 10);
    assert.equal(group.status.currentPrimary, 'b');
  });

test('a pod that returns from its AOF is preferred to a standby that ran on without its last writes', async () => {
  const group = await written('pods', { appendOnly: true });
  await group.announce('b');
  await group.announce('a');
  group.world.get('b').lagging = true;
  await runWithWrites(group, 2_000);
  group.stop('a');
  Object.assign(group.world.get('b'), { lagging: false });
  group.world.host('b').leaving = undefined;
  await runLoop(group, 10);
  group.assertWaits(/b lacks about \d+ bytes/);
  group.start('a');
  await group.assertRecovers();
});

test('a crash after an announcement that was withdrawn is an ordinary failover', async () => {
  const group = await written('pods');
  group.stop('b');
  await group.announce('a');
  group.world.host('a').leaving = undefined;
  await runLoop(group, 6);
  await runWithWrites(group, 2_000);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  group.start('b');
  await runLoop(group, 10);
  assert.equal(group.status.currentPrimary, 'b');
});

test('a shutdown is remembered although its host falls silent before Redis stops', async () => {
  const group = await written('hosts');
  group.stop('b');
  group.world.host('a').leaving = 'goes';
  await runWithWrites(group, 2_000);
  group.world.cut('@host', 'a', true);
  await runWithWrites(group, 2_000);
  group.stop('a');
  group.start('b');
  await runLoop(group, 10);
  group.assertWaits(/b lacks about \d+ bytes/);
});

test('a stop counts although its host reports it only once', async () => {
  const group = await written('hosts');
  group.stop('b');
  await runWithWrites(group, 8_000);
  group.stop('a');
  await group.pass();
  group.world.cut('@host', 'a', true);
  group.start('b');
  await runLoop(group, 10);
  group.assertWaits(/b lacks about \d+ bytes/);
});
