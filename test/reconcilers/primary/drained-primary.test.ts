import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimGroup, units } from '../../support/world/sim-group.ts';

/** A group that came to rest, and in which these nodes are drained then. */
async function drained(names: readonly string[], ...nodes: readonly string[]): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  group.edit({ switchover: { ...group.spec.switchover, trialSeconds: 20 } });
  assert.ok(await group.settle());
  drain(group, nodes);
  return group;
}

const drain = (group: SimGroup, nodes: readonly string[]): void =>
  group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, drain: nodes.includes(node.name) })) });

async function minutes(group: SimGroup, count: number): Promise<void> {
  for (const end = group.world.now + count * 60_000; group.world.now < end; ) {
    const result = await group.pass();
    group.world.advance(result === 'idle' ? 1_000 : 10);
  }
}

test('where the programs do not stay up, the primary comes back once, and waits for a person', async () => {
  const group = await drained(['a', 'b'], 'a');
  const bot = group.world.host('b').units.get(units[0] ?? '');
  assert.ok(bot);
  bot.kind = 'crashes';
  await minutes(group, 10);
  assert.equal(group.status.currentPrimary, 'a');
  assert.ok((group.status.epoch ?? 0) <= 4, `epoch ${group.status.epoch}`);
  const asked = group.condition('PrimaryAsRequested');
  assert.match(asked?.message ?? '', /a is drained, but the switchover to b failed.*undrain a/s);
});

test('an older request for a node that is drained, too, does not keep the primary', async () => {
  const group = await drained(['a', 'b', 'c'], 'c');
  group.edit({ primary: 'c' });
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'a');
  drain(group, ['a', 'c']);
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'b');
});

test('whose only standby is drained goes on alone: it takes writes, and has no lease that could end', async () => {
  const group = await drained(['a', 'b'], 'b');
  await minutes(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-to-write'], '0');
  const { lease } = group.status.nodes?.find(({ name }) => name === 'a') ?? {};
  assert.equal(lease?.state, 'absent');
  drain(group, []);
  await minutes(group, 1);
  assert.equal(group.world.get('a').config['min-replicas-to-write'], '1');
});

test('when every node is drained, the primary stays, and it is said which one to free', async () => {
  const group = await drained(['a', 'b'], 'a', 'b');
  await minutes(group, 1);
  assert.equal(group.status.currentPrimary, 'a');
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /no node is left.*from it in spec\.nodes/s,
  );
});
