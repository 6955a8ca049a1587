import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fence, Status } from '../../../crd/status.ts';
import { derive, nodeOf, withStatus } from '../../../reconcilers/facts/derive.ts';
import type { NodeFacts } from '../../../reconcilers/facts/group-facts.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { followedNode } from '../../../reconcilers/facts/replication/followed-node.ts';
import { endProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup, units } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import {
  ago,
  type GroupOptions,
  groupOf,
  openSwitchover,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const links = ({ name, follows, hearsPrimary, inSyncWith }: NodeFacts) => [
  name,
  follows,
  hearsPrimary,
  inSyncWith,
];

test('each node has its role, the node that it follows, and whether it is in sync, in the order of the spec', async () => {
  const { nodes } = derive(await (await settledGroup(['a', 'b', 'c'])).situation());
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
  const group = await settledGroup(['a', 'b', 'c']);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  const { nodes } = derive(await group.situation());
  assert.equal(nodes[0]?.data, undefined);
  assert.deepEqual([nodes[1]?.follows, nodes[1]?.inSyncWith], ['a', undefined]);
});

test('a node that the spec does not name any more answers nothing', async () => {
  const group = derive(await (await settledGroup(['a', 'b', 'c'])).situation());
  const gone = nodeOf(group, 'former');
  assert.deepEqual([gone.spec, gone.redis.state, gone.host.state], [undefined, 'silent', 'silent']);
});

test('another record changes what is on record of a node, and nothing that the look showed', async () => {
  const group = derive(await (await settledGroup(['a', 'b', 'c'])).situation());
  const next = withStatus(group, {
    ...group.status,
    nodes: [{ name: 'b', role: 'replica', reachable: true }],
  });
  assert.deepEqual(nodeOf(next, 'b').recorded, { name: 'b', role: 'replica', reachable: true });
  assert.equal(nodeOf(next, 'c').recorded, undefined);
  assert.equal(nodeOf(next, 'b').data, nodeOf(group, 'b').data);
  assert.equal(withStatus(group, group.status), group);
});

const fenced = (proof: Fence['proof']): GroupOptions => ({
  status: { fences: [{ node: 'ct100', proof, epoch: 3, time: ago(60) }] },
});
const confirmed = (node: string, epoch: number): GroupOptions => ({
  overrides: { confirmedFenced: { node, epoch } },
});
const showing = (redis: RedisView): GroupOptions => ({
  ...fenced('PoweredOff'),
  nodes: { ct100: { ...unreachableFor(60), redis } },
});

const forwarded = groupOf().spec.nodes.map((node) => ({
  ...node,
  ssh: { host: node.redis.host, port: 2222, user: 'root' },
}));

/** A wrong proof lets programs start twice. */
const cases: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['it is only silent', {}, undefined],
  ['a fence had switched it off before this process began', fenced('PoweredOff'), 'PoweredOff'],
  ['a fence switched it off, and its Redis answers', showing(primaryView()), undefined],
  ['a fence switched it off, and its Redis loads', showing({ state: 'loading' }), undefined],
  ['a fence switched it off, and its Redis runs a script', showing({ state: 'busy' }), undefined],
  ['a fence switched it off, and its machine refuses a connection', showing({ state: 'refused' }), undefined],
  [
    'a fence switched it off, and the machine that forwards its ports refuses a connection',
    { ...showing({ state: 'refused' }), spec: { nodes: forwarded } },
    'PoweredOff',
  ],
  ['its lease had run out once', fenced('LeaseExpired'), undefined],
  ['a person has confirmed it', confirmed('ct100', 3), 'OperatorConfirmed'],
  ['a person has confirmed it of ct101', confirmed('ct101', 3), undefined],
  ['a person confirmed it in an earlier epoch', confirmed('ct100', 2), undefined],
  [
    'a person confirmed it in the epoch in which the open change began',
    { ...confirmed('ct100', 3), status: openSwitchover() },
    'OperatorConfirmed',
  ],
];

for (const [what, options, expected] of cases)
  test(`ct100 is ${expected === undefined ? 'not proved off' : `proved off (${expected})`} when ${what}`, () =>
    assert.equal(
      nodeOf(groupOf({ nodes: { ct100: unreachableFor(60) }, ...options }), 'ct100').off,
      expected,
    ));

/** A group of a and b under lease, and x, a replica of a that the spec does not name. */
async function withOutsideReplica(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b', 'x'], 15);
  const { world, spec } = group;
  world.outside.add('x');
  group.spec = { ...spec, nodes: spec.nodes.filter(({ name }) => name !== 'x') };
  assert.ok(await group.settle());
  world.follow(world.get('x'), 'a');
  await pass(group, 10);
  return group;
}

/** Seconds of the loop's own rhythm; fails when two nodes accept writes at a time. */
async function pass(group: SimGroup, seconds: number): Promise<void> {
  const { world } = group;
  for (const end = world.now + seconds * 1000; world.now < end;) {
    const result = await group.pass();
    const open = [...world.redis.values()].filter((redis) => takesWrites(redis, world.now));
    assert.ok(open.length <= 1, `${open.map(({ name }) => name).join(' and ')} take writes`);
    world.advance(result === 'acted' ? 1 : 500);
  }
}

/** The network breaks between a with x on one side, and b with the controller on the other. */
function cut(group: SimGroup, severed: boolean): void {
  for (const other of ['@', '@host', 'b']) group.world.cut('a', other, severed);
  group.world.cut('b', 'x', severed);
}

test('a replica outside the spec keeps nobody waiting for longer than the lease, and never two nodes taking writes', async () => {
  const group = await withOutsideReplica();
  assert.equal(group.condition('FailoverReady')?.status, 'True', group.condition('FailoverReady')?.message);
  cut(group, true);
  await pass(group, 15);
  assert.equal(group.status.currentPrimary, 'a');
  await pass(group, 20);
  assert.equal(group.status.currentPrimary, 'b');
  assert.ok(takesWrites(group.world.get('b'), group.world.now));
  cut(group, false);
  assert.ok(await group.settle());
});

test('a replica outside the spec that is detached is forgotten', async () => {
  const group = await withOutsideReplica();
  assert.equal(group.status.nodes?.[0]?.outsideReplica, true);
  group.world.follow(group.world.get('x'), 'b');
  await pass(group, 5);
  assert.equal(group.status.nodes?.[0]?.outsideReplica, undefined);
});

test('a node that does not answer the controller explains a replica, and a standby in mid-sync is none too many', async () => {
  const group = new SimGroup(['a', 'b'], 15);
  assert.ok(await group.settle());
  group.world.cut('@', 'b', true);
  await pass(group, 10);
  assert.ok(group.status.nodes?.every(({ outsideReplica }) => outsideReplica === undefined));
  group.world.cut('@', 'b', false);
  await pass(group, 10);
  assert.ok(group.status.nodes?.every(({ outsideReplica }) => outsideReplica === undefined));
});

test('a standby that a restore has pointed at the backup does not follow a primary that has died', () => {
  const redis = replicaOf('the-backup', { link: 'down', linkDownSeconds: 0 });
  const follows = (status: Status) =>
    followedNode(
      {
        spec: groupOf({}).spec,
        status: { currentPrimary: 'ct100', primaryReplicationId: redis.replicationId, ...status },
        probes: [{ name: 'ct100', redis: { state: 'refused' } }],
      },
      'ct101',
      redis,
    );
  assert.equal(follows({}), 'ct100');
  assert.equal(follows({ restores: { open: { to: 'ct101' } } } as Status), undefined);
  assert.equal(follows({ internal: { sidelined: [{ node: 'ct101' }] } }), undefined);
});
