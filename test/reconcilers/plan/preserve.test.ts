import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { preserveStep } from '../../../reconcilers/plan/preserve.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { groupOf, machine, type NodeOptions, now, primaryView, replicaOf } from '../group-of.ts';

/** a took writes that nobody got, and crashed; b is primary, and a is back with all its data. */
async function returned(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  const { world } = group;
  group.leaveCrashedRedisDown();
  assert.ok(await group.settle());
  world.cut('a', 'b', true);
  for (let write = 0; write < 3; write += 1) world.write();
  const old = world.get('a');
  old.snapshot = old.data;
  endProcess(old, 'crashed', world.now);
  world.cut('a', 'b', false);
  for (let round = 0; round < 10; round += 1) {
    await group.pass();
    world.advance(500);
  }
  assert.equal(group.status.currentPrimary, 'b');
  startProcess(old, world.now);
  return group;
}

function withHost(situation: Situation, name: string, facts: object): Situation {
  const nodes = situation.observation.nodes.map((node) =>
    node.name === name ? { ...node, host: { ...node.host, ...facts } } : node,
  );
  return { ...situation, observation: { ...situation.observation, nodes } };
}

test('no copy of diverged data is begun where the disk has no room for it, and status says what helps', async () => {
  const seen = await (await returned()).situation();
  const steps = ({ actions }: ReturnType<typeof reconcile>) =>
    actions.flatMap((action) => (action.kind === 'preserve' ? [action.step] : []));
  assert.deepEqual(steps(reconcile(seen)), ['save']);
  const full = reconcile(withHost(seen, 'a', { freeDiskBytes: 1 }));
  assert.deepEqual(steps(full), []);
  const message = full.status.conditions?.find(({ type }) => type === 'ReplicaInSync')?.message ?? '';
  assert.match(message, /no room for a copy\. Free space there .*accept-data-of b$/);
});

const own = { replicationId: 'own', usedMemoryBytes: 1e9 };
const hostless = { redis: primaryView(own), host: { state: 'none' }, pulled: { copies: [] } } as const;
const withoutHost: readonly (readonly [string, NodeOptions, string, string | undefined])[] = [
  ['a second primary has no host', hostless, 'PreservingData', 'pull'],
  ['it has a host', { ...hostless, host: machine('stopped') }, 'PreservingData', 'save'],
  [
    'its host is only unreachable',
    { ...hostless, host: { state: 'silent' } },
    'PreserveImpossible',
    undefined,
  ],
  [
    'the controller has no state directory',
    { redis: hostless.redis, host: hostless.host },
    'PreserveImpossible',
    undefined,
  ],
  [
    "the controller's disk is full",
    { ...hostless, pulled: { freeDiskBytes: 1 } },
    'PreserveImpossible',
    undefined,
  ],
  [
    'it is a replica without a link',
    { ...hostless, redis: replicaOf('ct100', { ...own, link: 'down' }) },
    'PreservingData',
    'pull',
  ],
];

for (const [what, ct101, reason, step] of withoutHost)
  test(`the controller ${step === 'pull' ? 'pulls a' : 'pulls no'} snapshot when ${what}`, () => {
    const group = groupOf({ nodes: { ct101 } });
    const keeping = preserveStep(group, group.nodes[1] ?? assert.fail(), 'ct100');
    assert.deepEqual([keeping?.finding.reason, keeping?.action?.step], [reason, step]);
  });

test('before a snapshot is compared, the node only may have data that the primary lacks', () => {
  const group = groupOf({ nodes: { ct101: hostless } });
  const keeping = preserveStep(group, group.nodes[1] ?? assert.fail(), 'ct100');
  assert.match(keeping?.finding.message ?? '', /^ct101 may have data that ct100 does not have\./);
});

test('a replica whose source was closed during its save is paused again only when its pause nears the end', () => {
  const data = { runId: 'run', replicationId: 'own', offset: 100 };
  const stepWith = (leftMs: number) => {
    const preserving = { ...data, step: 'saving', at: now, pausedUntil: now + leftMs, failures: 0 } as const;
    const closed = { runId: 'source', ids: ['own'], offset: 1e6, at: now };
    const nodes = {
      ct100: { redis: primaryView({ replicationId: 'own', offset: 1e6 }), memory: { closed } },
      ct101: { redis: replicaOf('ct100', { ...data, isSaving: true }), memory: { preserving } },
    };
    const group = groupOf({ nodes });
    return preserveStep(group, group.nodes[1] ?? assert.fail(), 'ct102')?.action?.step;
  };
  assert.deepEqual([stepWith(60_000), stepWith(1_000)], [undefined, 'hold']);
});
