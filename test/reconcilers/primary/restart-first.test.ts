import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

interface Options {
  readonly hasHosts?: boolean;
  readonly hasAof?: boolean;
}

async function healthyGroup({ hasHosts = true, hasAof = true }: Options = {}): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  for (const server of group.world.redis.values()) server.appendOnly = hasAof;
  if (!hasHosts)
    group.edit({ nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })), units: [] });
  assert.ok(await group.settle());
  group.world.write();
  await runLoop(group, 2);
  return group;
}

/** b has been cut off from a for a while, and lacks writes that the controller has seen. */
async function cutOffGroup(options?: Options): Promise<SimGroup> {
  const group = await healthyGroup(options);
  group.world.cut('a', 'b', true);
  await runLoop(group, 10);
  for (let write = 0; write < 5; write += 1) group.world.write();
  await runLoop(group, 2);
  assert.equal(group.world.writesOn('a').length, 6);
  return group;
}

const crash = ({ world }: SimGroup): void => endProcess(world.get('a'), 'crashed', world.now);
const start = ({ world }: SimGroup): void => startProcess(world.get('a'), world.now);

/** Runs until a node accepts writes. `meanwhile` is called after each pass, with the seconds so far. */
async function recovery(group: SimGroup, meanwhile?: (seconds: number) => void) {
  const { world } = group;
  const began = world.now;
  for (let seconds = 0; seconds < 60; seconds = (world.now - began) / 1000) {
    await group.pass();
    meanwhile?.(seconds);
    const node = ['a', 'b'].find((name) => takesWrites(world.get(name), world.now));
    if (node !== undefined) return { node, seconds, writes: world.writesOn(node).length };
    world.advance(250);
  }
  return assert.fail(`no node accepts writes: ${group.condition('Ready')?.message}`);
}

test('a crashed primary whose AOF has writes that the standby lacks is started again', async () => {
  const group = await cutOffGroup();
  crash(group);
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 6]);
  group.world.cut('a', 'b', false);
  assert.ok(await group.settle());
  assert.deepEqual([group.world.writesOn('b').length, group.status.internal?.restartFirst], [6, undefined]);
});

test('it is also started again if no probe saw the writes since the standby was cut off', async () => {
  const group = await healthyGroup();
  group.world.cut('a', 'b', true);
  await runLoop(group, 10);
  group.world.write();
  crash(group);
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 2]);
});

test('a hung primary with such writes is stopped and started again', async () => {
  const group = await cutOffGroup();
  group.world.hang('a');
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 6]);
});

test('with mode Manual, a hung primary is not stopped', async () => {
  const group = await cutOffGroup();
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  const { incarnation } = group.world.get('a');
  group.world.hang('a');
  await runLoop(group, 60);
  assert.equal(group.world.get('a').incarnation, incarnation);
});

test('with mode Manual, status does not advise a failover to a standby that lacks writes', async () => {
  const group = await cutOffGroup({ hasHosts: false });
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  const obstacle = (reason: string) =>
    group.status.findings?.find((one) => one.reason === reason && one.condition === 'PrimaryAvailable');
  crash(group);
  await runLoop(group, 15);
  assert.equal(obstacle('WaitingForRestart')?.why, 'A restart would keep them.');
  await runLoop(group, 30);
  const { why, step, more } = obstacle('FailoverIsManual') ?? assert.fail();
  assert.match(`${why} ${step}`, /^b was not in sync.* Bring Redis on a back/);
  assert.match(more ?? '', /understudy switchover b$/);
});

test('a crash during a pause gets its restart once the group is resumed', async () => {
  const group = await cutOffGroup();
  group.edit({ paused: true });
  await runLoop(group, 1);
  crash(group);
  await runLoop(group, 40);
  assert.equal(group.condition('Ready')?.reason, 'Paused');
  group.edit({ paused: false });
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 6]);
});

test('without a host, the failover waits for whoever restarts Redis', async () => {
  const group = await cutOffGroup({ hasHosts: false });
  crash(group);
  await runLoop(group, 12);
  assert.equal(group.condition('Ready')?.reason, 'WaitingForRestart');
  start(group);
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 6]);
});

test('a pod that restarts as a replica of itself is promoted with the writes of its AOF', async () => {
  const group = await cutOffGroup({ hasHosts: false });
  group.edit({ failover: { ...group.spec.failover, stoppedGraceSeconds: 0 } });
  group.world.get('a').savedRole = { role: 'replica', of: 'a' };
  crash(group);
  await runLoop(group, 2);
  start(group);
  const { node, writes } = await recovery(group);
  assert.deepEqual([node, writes], ['a', 6]);
});

const unaffected: readonly (readonly [string, () => Promise<SimGroup>])[] = [
  ['whose link was up', healthyGroup],
  ['whose primary has no file with the missing writes', () => cutOffGroup({ hasAof: false })],
];

for (const [what, groupOf] of unaffected)
  test(`a standby ${what} is promoted at once`, async () => {
    const group = await groupOf();
    crash(group);
    const { node, seconds } = await recovery(group);
    assert.deepEqual([node, seconds < 1], ['b', true]);
  });

test('accept-data-of ends the wait', async () => {
  const group = await cutOffGroup({ hasHosts: false });
  crash(group);
  await runLoop(group, 5);
  group.annotations = { 'understudy.dev/accept-data-of': `b@${group.status.epoch}` };
  const { node, seconds } = await recovery(group);
  assert.deepEqual([node, seconds < 1], ['b', true]);
});

type Trouble = (group: SimGroup, seconds: number) => void;

const failures: readonly (readonly [string, Options, Trouble])[] = [
  ['nobody starts Redis', { hasHosts: false }, () => {}],
  ['every start fails', {}, crash],
  [
    'the load takes long',
    {},
    ({ world }) => {
      world.get('a').loadedAt = Number.POSITIVE_INFINITY;
    },
  ],
  ['a long load begins late', { hasHosts: false }, (group, seconds) => seconds > 22 && start(group)],
  [
    'every start fails, and the controller restarts too',
    {},
    (group, seconds) => {
      crash(group);
      if (seconds === 10 || seconds === 20) group.restart();
    },
  ],
];

for (const [what, options, trouble] of failures)
  test(`the standby takes over within 30 s if ${what}`, async () => {
    const group = await cutOffGroup(options);
    group.world.get('a').loadMs = 600_000;
    crash(group);
    const { node, seconds } = await recovery(group, (elapsed) => trouble(group, elapsed));
    assert.deepEqual([node, seconds >= 24 && seconds < 30], ['b', true], `after ${seconds} s`);
  });

const absences: readonly (readonly [string, triesSeconds: number, awaySeconds: number])[] = [
  ['long after the crash', 0, 300],
  ['after the first failed starts', 3, 28],
];

for (const [when, triesSeconds, awaySeconds] of absences)
  test(`failed starts do not disqualify the standby if a controller comes ${when}`, async () => {
    const group = await cutOffGroup();
    group.world.get('a').loadMs = 600_000;
    crash(group);
    await runLoop(group, triesSeconds, { afterPass: () => crash(group) });
    group.restart();
    group.world.advance(awaySeconds * 1000);
    const { node } = await recovery(group, () => crash(group));
    assert.equal(node, 'b');
  });

for (const upSeconds of [2, 40])
  test(`the standby still takes over if the restarted primary fails for good after ${upSeconds} s`, async () => {
    const group = await cutOffGroup({ hasHosts: false });
    crash(group);
    await runLoop(group, 5);
    start(group);
    await runLoop(group, upSeconds);
    group.world.write();
    await runLoop(group, 1);
    crash(group);
    const { node, seconds } = await recovery(group);
    // Only a primary that has stayed up gets the whole time again.
    assert.deepEqual([node, Math.round(seconds)], ['b', upSeconds === 2 ? 17 : 25]);
    await runLoop(group, 2);
    assert.ok((group.status.lastTransition?.lostBytes ?? 0) >= 50, 'the lost writes are counted');
  });
