import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { takesWrites } from '../../support/node/server.ts';
import { SimGroup, simSpec } from '../../support/world/sim-group.ts';
import { runPasses, settledGroup } from '../../support/world/sim-steps.ts';
import { blockWrites } from '../../support/world/write-faults.ts';

async function withPause(edit: Partial<FailoverGroupSpec> = {}): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  group.edit(edit);
  blockWrites(group.world.get('a'), 'forgetPause', group.world.now);
  return group;
}

const accepts = ({ world }: SimGroup): boolean => takesWrites(world.get('a'), world.now);

test('a forgotten pause is reported, and ended once it has outlasted any handover', async () => {
  const group = await withPause();
  await runPasses(group, 12);
  assert.equal(group.condition('Ready')?.reason, 'WritesPaused');
  assert.ok(!accepts(group));
  await runPasses(group, 8);
  assert.ok(accepts(group));
  assert.equal(group.condition('Ready')?.status, 'True');
  assert.deepEqual(
    group.status.repairs?.map(({ kind, attempts }) => [kind, attempts]),
    [['pausedWrites', 1]],
  );
});

const stays: readonly (readonly [string, Partial<FailoverGroupSpec>])[] = [
  ['spec.repair.pausedWrites is false', { repair: { pausedWrites: false } }],
  ['the group is paused', { paused: true }],
];
for (const [why, edit] of stays)
  test(`a pause is only reported if ${why}`, async () => {
    const group = await withPause(edit);
    await runPasses(group, 30);
    assert.ok(!accepts(group));
    assert.match(group.condition('Ready')?.message ?? '', new RegExp(`because ${why}.*CLIENT UNPAUSE$`));
  });

test('a pause stays while another node is a primary too', async () => {
  const group = await withPause();
  group.world.refuseRoles.add('b');
  group.world.promote(group.world.get('b'));
  await runPasses(group, 30);
  assert.ok(group.world.get('a').pausedUntil > group.world.now);
});

const { failover } = simSpec([]);

async function healthy(edit: Partial<FailoverGroupSpec> = {}, names = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names);
  group.edit(edit);
  assert.ok(await group.settle());
  return group;
}

async function runWriting(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    group.world.write();
    await group.pass();
    group.world.advance(1_000);
  }
}

/** Only these nodes cannot save. */
function fill({ world }: SimGroup, ...names: string[]): void {
  for (const redis of world.redis.values()) redis.isDiskBlocking = names.includes(redis.name);
}

test('a primary that cannot save hands over every write, and gets no automatic failback', async () => {
  const group = await healthy({ failback: { policy: 'Automatic', stableSeconds: 5 } });
  await runWriting(group, 3);
  const log = group.world.writesOn('a');
  fill(group, 'a');
  await runWriting(group, 40);
  const { kind, cause, to } = group.status.lastTransition ?? {};
  assert.deepEqual([kind, cause, to], ['Switchover', 'PrimaryRefusesWrites', 'b']);
  assert.deepEqual(group.world.writesOn('b').slice(0, log.length), log);
  fill(group);
  await runWriting(group, 30);
  assert.equal(group.status.currentPrimary, 'b');
  assert.match(group.condition('PrimaryAsRequested')?.message ?? '', /run: understudy failback/);
});

test('a program that crashes just after a move off a full disk does not bring the primary back', async () => {
  const group = await healthy();
  for (const unit of group.world.host('b').units.values()) unit.hasTrial = true;
  fill(group, 'a');
  await runWriting(group, 12);
  assert.equal(group.status.currentPrimary, 'b');
  group.world.crashUnit('b', 'bot-a.service');
  await runWriting(group, 40);
  assert.deepEqual([group.status.failedAttempt, group.status.lastTransition?.to], [undefined, 'b']);
  fill(group);
  await runWriting(group, 30);
  assert.equal(group.status.currentPrimary, 'b');
});

test('a refusal that ends within seconds moves nothing', async () => {
  const group = await healthy();
  fill(group, 'a');
  await runWriting(group, 4);
  fill(group);
  await runWriting(group, 10);
  assert.equal(group.status.currentPrimary, 'a');
});

const unmoved: readonly (readonly [string, Partial<FailoverGroupSpec>, string[]])[] = [
  ['the standby cannot save either', {}, ['a', 'b']],
  ['the mode is Manual', { failover: { ...failover, mode: 'Manual' } }, ['a']],
  ['the repair is off', { repair: { refusedWrites: false } }, ['a']],
];
for (const [why, edit, full] of unmoved)
  test(`a primary that cannot save stays, and is reported, if ${why}`, async () => {
    const group = await healthy(edit);
    fill(group, ...full);
    await runWriting(group, 20);
    assert.equal(group.status.currentPrimary, 'a');
    assert.equal(group.condition('Ready')?.reason, 'PrimaryDiskFailing');
  });

test('a primary that stays and cannot save is asked to save again, but not in the first 30 s', async () => {
  const group = await healthy({ failover: { ...failover, mode: 'Manual' } });
  fill(group, 'a');
  const hasRetried = () => group.status.repairs?.some(({ kind }) => kind === 'failedSaves') === true;
  await runPasses(group, 25);
  assert.ok(!hasRetried());
  await runPasses(group, 15);
  assert.ok(hasRetried());
});

test('nodes that fail only as the primary exchange it twice in an hour, not more', async () => {
  const group = await healthy();
  for (let round = 0; round < 4; round += 1) {
    fill(group, group.status.currentPrimary ?? '');
    await runWriting(group, 35);
  }
  assert.equal(group.status.history?.filter(({ cause }) => cause === 'PrimaryRefusesWrites').length, 2);
});

test('a request for a node that cannot take over does not keep the primary from a third one', async () => {
  const group = await healthy({}, ['a', 'b', 'c']);
  fill(group, 'a', 'b');
  group.edit({ primary: 'b' });
  await runWriting(group, 15);
  assert.equal(group.status.currentPrimary, 'c');
});

test('a primary that is out of memory moves only to a standby with a higher limit and room below it', async () => {
  const seen = await (await healthy()).situation();
  const targetWith = (limit: number): string | undefined => {
    const nodes = seen.observation.nodes.map((node) => {
      const own = node.name === 'a' ? { maxMemoryBytes: 100, writeBlock: 'memory' as const } : {};
      return { ...node, redis: { ...node.redis, usedMemoryBytes: 100, maxMemoryBytes: limit, ...own } };
    });
    const a = { ...seen.memory.nodes.a, writeBlock: { cause: 'memory' as const, since: seen.now - 5_000 } };
    const memory = { ...seen.memory, nodes: { ...seen.memory.nodes, a } };
    const situation: Situation = { ...seen, observation: { ...seen.observation, nodes }, memory };
    return reconcile(situation).verdict.change?.to;
  };
  assert.deepEqual([100, 105, 200].map(targetWith), [undefined, undefined, 'b']);
});
