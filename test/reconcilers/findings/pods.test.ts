import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation, PodView } from '../../../reconcilers/facts/observation.ts';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

const on = (machine: string, isReady = true, uid = 'first'): PodView => ({
  state: 'placed',
  uid,
  machine,
  isReady,
});
const absent: PodView = { state: 'absent' };

/** Two settled pods on the nodes w0 and w1. A simulated node is named as its host is. */
async function pods(service = 'redis-pods') {
  const [first, second] = [`redis-0.${service}.prod.svc`, `redis-1.${service}.prod.svc`];
  const group = new SimGroup([first, second]);
  group.edit({
    nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })),
    units: [],
    failover: { ...group.spec.failover, fencing: 'BestEffort' },
  });
  let places: Observation['pods'];
  group.programs = () => (places === undefined ? {} : { pods: places });
  const place = (one: PodView, other: PodView): void => {
    places = { [first]: one, [second]: other };
  };
  place(on('w0'), on('w1'));
  assert.ok(await group.settle());
  for (let write = 0; write < 30; write += 1) group.world.write();
  await runLoop(group, 2);
  const finding = (reason: string) => group.status.findings?.find((one) => one.reason === reason);
  return {
    ...{ group, first, second, place, finding },
    steps: () => finding('PodLost')?.remedies?.map(({ args }) => args.join(' ')),
    changeLeader: (): void => {
      group.restart();
      places = undefined;
    },
    loseStandby: (): void => {
      group.world.power(second, false);
      place(on('w0'), on('w1', false));
    },
  };
}

const taint = (machine: string): string =>
  `kubectl taint node ${machine} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute --overwrite`;
const renewal = (pod: string): string[] => [
  `kubectl -n prod delete pvc data-${pod}`,
  `kubectl -n prod delete pod ${pod}`,
];

test('a lost standby gets the steps after a minute, and they follow the recovery', async () => {
  const { group, second, place, steps, loseStandby } = await pods();
  loseStandby();
  await runLoop(group, 50);
  assert.equal(steps(), undefined);
  await runLoop(group, 15);
  assert.deepEqual(steps(), [taint('w1'), ...renewal('redis-1')]);
  place(on('w0'), absent);
  await runLoop(group, 2);
  assert.deepEqual(steps(), renewal('redis-1'));
  // DNS still has the old address.
  place(on('w0'), on('w2', false, 'second'));
  await runLoop(group, 30);
  assert.equal(steps(), undefined);
  group.world.power(second, true);
  assert.ok(await group.settle());
  assert.equal(group.status.internal?.absentPods, undefined);
});

for (const isLeaderLost of [false, true])
  test(`a lost primary gets the steps after its failover${isLeaderLost ? ', though the leader was lost with it' : ''}`, async () => {
    const { group, first, second, place, steps, changeLeader } = await pods();
    group.world.power(first, false);
    if (isLeaderLost) changeLeader();
    place(on('w0', false), on('w1'));
    await runLoop(group, 70);
    assert.equal(group.status.currentPrimary, second);
    assert.deepEqual(steps(), [taint('w0'), ...renewal('redis-0')]);
  });

test('a new leader keeps the steps as they are', async () => {
  const { group, place, finding, changeLeader, loseStandby } = await pods();
  loseStandby();
  await runLoop(group, 70);
  const before = finding('PodLost');
  assert.ok(before);
  changeLeader();
  await runLoop(group, 5);
  assert.deepEqual(finding('PodLost'), before);
  place(on('w0'), on('w1', false));
  await runLoop(group, 5);
  assert.deepEqual(finding('PodLost'), before);
});

test('no claim is to be deleted while there is no primary', async () => {
  const { group, first, place, loseStandby } = await pods();
  loseStandby();
  await runLoop(group, 70);
  group.world.power(first, false);
  place(on('w0', false), on('w1', false));
  await runLoop(group, 70);
  const advised = group.status.findings?.filter(({ reason }) => reason === 'PodLost') ?? [];
  assert.deepEqual(
    advised.map(({ remedies }) => remedies?.map(({ args }) => args.join(' '))),
    [[taint('w0')], [taint('w1')]],
  );
});

test('the claim is kept when the primary has opened empty meanwhile, also by the next leader', async () => {
  const { group, first, place, steps, finding, changeLeader, loseStandby } = await pods();
  // Only a cache opens empty by itself.
  for (const { config, savedConfig } of group.world.servers.values())
    for (const settings of [config, savedConfig]) Object.assign(settings, { save: '', appendonly: 'no' });
  await runLoop(group, 2);
  loseStandby();
  await runLoop(group, 70);
  endProcess(group.world.get(first), 'crashed', group.world.now);
  group.world.get(first).snapshot = emptyData(group.world.newId());
  startProcess(group.world.get(first), group.world.now);
  await runLoop(group, 200);
  assert.equal(group.condition('PrimaryAvailable')?.status, 'True');
  assert.deepEqual(steps(), [taint('w1')]);
  changeLeader();
  place(on('w0'), on('w1', false));
  await runLoop(group, 70);
  assert.deepEqual(steps(), [taint('w1')]);
  assert.match(finding('PodLost')?.message ?? '', /Keep the claim data-redis-1/);
});

test('a slow restart gets no steps, and a pod that stays pending does', async () => {
  const { group, second, place, steps } = await pods();
  group.world.power(second, false);
  for (const [pod, seconds] of [
    [on('w1', false), 20],
    [absent, 200],
    [on('w2', false, 'second'), 40],
    [absent, 290],
  ] as const) {
    place(on('w0'), pod);
    await runLoop(group, seconds);
    assert.equal(steps(), undefined);
  }
  await runLoop(group, 20);
  assert.deepEqual(steps(), renewal('redis-1'));
});

type Pods = Awaited<ReturnType<typeof pods>>;
const notLost: Readonly<Record<string, (stage: Pods) => void>> = {
  'that Kubernetes finds ready': ({ place }) => place(on('w0'), on('w1')),
  'whose machine refuses connections': ({ group, second }) => {
    group.world.power(second, true);
    endProcess(group.world.get(second), 'stopped', group.world.now);
  },
  'that is drained': ({ group, second }) =>
    group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, drain: node.name === second })) }),
};
for (const [what, change] of Object.entries(notLost))
  test(`a pod ${what} gets no steps`, async () => {
    const stage = await pods();
    stage.loseStandby();
    change(stage);
    await runLoop(stage.group, 70);
    assert.equal(stage.finding('PodLost'), undefined);
  });

test('a pod of another kind of StatefulSet gets no steps', async () => {
  const { group, finding, loseStandby } = await pods('redis-headless');
  loseStandby();
  await runLoop(group, 70);
  assert.equal(finding('PodLost'), undefined);
});

test('pods on one node are a warning that outlasts a leader and a restart, and ends with the placement', async () => {
  const { group, place, finding, changeLeader } = await pods();
  assert.equal(finding('PodsShareNode'), undefined);
  place(on('w0'), on('w0'));
  await runLoop(group, 2);
  const warning = finding('PodsShareNode');
  assert.equal(warning?.severity, 'warning');
  assert.match(warning.message, /same Kubernetes node, w0.*topologySpreadConstraints/);
  assert.equal(group.condition('Ready')?.status, 'True');
  for (const change of [changeLeader, () => place(on('w0'), absent)]) {
    change();
    await runLoop(group, 5);
    assert.deepEqual(finding('PodsShareNode'), warning);
  }
  place(on('w0'), on('w1'));
  await runLoop(group, 2);
  assert.equal(finding('PodsShareNode'), undefined);
});
