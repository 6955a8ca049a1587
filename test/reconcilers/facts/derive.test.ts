import assert from 'node:assert/strict';
import { test } from 'node:test';
import { derive, nodeOf, withStatus } from '../../../reconcilers/facts/derive.ts';
import type { NodeFacts } from '../../../reconcilers/facts/group-facts.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { endProcess } from '../../support/world/sim-redis.ts';

async function converged(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b', 'c']);
  assert.ok(await group.settle());
  return group;
}

const links = ({ name, follows, hearsPrimary, inSyncWith }: NodeFacts) => [
  name,
  follows,
  hearsPrimary,
  inSyncWith,
];

test('each node has its role, the node that it follows, and whether it is in sync, in the order of the spec', async () => {
  const { nodes } = derive(await (await converged()).situation());
  assert.deepEqual(nodes.map(links), [
    ['a', undefined, false, undefined],
    ['b', 'a', true, 'a'],
    ['c', 'a', true, 'a'],
  ]);
  assert.ok(nodes[0]?.primary !== undefined && nodes[0].replica === undefined);
  assert.deepEqual(
    nodes.map(({ activeUnits }) => activeUnits),
    [units, [], []],
  );
});

test('a replica of a dead primary follows it still, and is in sync with nobody', async () => {
  const group = await converged();
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  const { nodes } = derive(await group.situation());
  assert.equal(nodes[0]?.data, undefined);
  assert.deepEqual([nodes[1]?.follows, nodes[1]?.inSyncWith], ['a', undefined]);
});

test('a node that the spec does not name any more answers nothing', async () => {
  const group = derive(await (await converged()).situation());
  const gone = nodeOf(group, 'former');
  assert.deepEqual([gone.spec, gone.redis.state, gone.host.state], [undefined, 'silent', 'silent']);
});

test('another record changes what is on record of a node, and nothing that the look showed', async () => {
  const group = derive(await (await converged()).situation());
  const next = withStatus(group, {
    ...group.status,
    nodes: [{ name: 'b', role: 'replica', reachable: true }],
  });
  assert.deepEqual(nodeOf(next, 'b').recorded, { name: 'b', role: 'replica', reachable: true });
  assert.equal(nodeOf(next, 'c').recorded, undefined);
  assert.equal(nodeOf(next, 'b').data, nodeOf(group, 'b').data);
  assert.equal(withStatus(group, group.status), group);
});
