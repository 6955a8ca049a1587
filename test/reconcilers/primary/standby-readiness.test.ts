/** A move that can wait does not begin while the standby loads, has other files or has another time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clockIn, parseInfo } from '../../../controller/adapters/redis/probe/info.ts';
import { drainAnnotation, drillAnnotation, forceAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { whyNotSwitchOver } from '../../../reconcilers/primary/guards.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { endProcess } from '../../support/node/server.ts';
import { isPastGate } from '../../support/node/unit.ts';
import { groupOf, machine, now, primaryView, replicaOf } from '../group-of.ts';
import { RolloutStage } from '../rollout/rollout-stage.ts';

/** Warm programs that load for 20 s, and whose code is in `sameFiles`. */
async function start(): Promise<RolloutStage> {
  const stage = await RolloutStage.start();
  stage.group.edit({ units: stage.group.spec.units.map((unit) => ({ ...unit, sameFiles: ['/code'] })) });
  await stage.seconds(2);
  // The first start on a was a cold one.
  stage.faults.length = 0;
  return stage;
}

function annotate({ group }: RolloutStage, name: string, value: string): void {
  group.annotations = { ...group.annotations, [name]: value };
}

const force = (stage: RolloutStage): void => annotate(stage, forceAnnotation, isoTime(stage.group.world.now));
const obstacle = ({ group }: RolloutStage) => conditionOf(group.status, 'PrimaryAsRequested')?.reason;
const reasons = ({ group }: RolloutStage) => (group.status.findings ?? []).map(({ reason }) => reason);

/** Returns the seconds until the node is primary. */
async function untilPrimary(stage: RolloutStage, node: string): Promise<number> {
  const { group } = stage;
  const begunAt = group.world.now;
  await stage.until(() => group.status.currentPrimary === node);
  return (group.world.now - begunAt) / 1000;
}

/** Drains and undrains b, so that its programs are about to load again. */
async function patchStandby(stage: RolloutStage): Promise<void> {
  annotate(stage, drainAnnotation, 'b');
  await stage.seconds(5);
  annotate(stage, drainAnnotation, '');
}

test('a drain and a failback wait until the warm programs have loaded', async () => {
  const stage = await start();
  await patchStandby(stage);
  annotate(stage, drainAnnotation, 'a');
  await stage.seconds(5);
  assert.equal(obstacle(stage), Reason.WaitingForPrograms);
  await untilPrimary(stage, 'b');
  await stage.until(() => stage.group.status.transition === undefined);
  annotate(stage, drainAnnotation, '');
  annotate(stage, 'understudy.dev/failback', String(stage.group.status.epoch));
  await untilPrimary(stage, 'a');
  assert.deepEqual([stage.faults, stage.workers.slice(-2)], [[], ['b', 'a']]);
});

test('a group is not called healthy while its standby loads or has other files', async () => {
  const stage = await start();
  const headline = () => headlineOf(stage.group.status)?.short;
  await patchStandby(stage);
  await stage.seconds(5);
  assert.equal(headline(), 'WaitingForPrograms(b)');
  await stage.seconds(20);
  assert.equal(headline(), undefined);
  stage.code.set('a', 'v2');
  await stage.seconds(2);
  assert.equal(headline(), 'FilesDiffer(b//code)');
});

test('a program that a pause keeps stopped is not said to be loading', async () => {
  const stage = await start();
  await patchStandby(stage);
  stage.group.edit({ paused: true });
  await stage.seconds(5);
  assert.ok(!reasons(stage).includes(Reason.WaitingForPrograms));
});

test('the wait ends when a program has had its startupSeconds, or keeps crashing', async () => {
  for (const [kind, least, most] of [
    ['ready', 110, 130],
    ['crashes', 15, 45],
  ] as const) {
    const stage = await start();
    await patchStandby(stage);
    stage.deploy('b', kind, 3_600_000);
    stage.group.edit({ primary: 'b' });
    const seconds = await untilPrimary(stage, 'b');
    assert.ok(seconds >= least && seconds <= most, `${kind}: ${seconds} s`);
  }
});

test('a drain does not put older code to work, until it is forced, and then only once', async () => {
  const stage = await start();
  stage.code.set('a', 'v2');
  await stage.seconds(2);
  assert.deepEqual(reasons(stage), [Reason.FilesDiffer]);
  annotate(stage, drainAnnotation, 'a');
  await stage.seconds(90);
  assert.deepEqual([stage.group.status.currentPrimary, obstacle(stage)], ['a', Reason.FilesDiffer]);
  force(stage);
  assert.ok((await untilPrimary(stage, 'b')) < 3);
  await stage.until(() => stage.group.status.transition === undefined);
  stage.code.set('b', 'v3');
  annotate(stage, drainAnnotation, 'b');
  await stage.seconds(30);
  assert.deepEqual([stage.group.status.currentPrimary, obstacle(stage)], ['b', Reason.FilesDiffer]);
});

test('a drained standby that was promoted for its data hands it back, though its files differ', async () => {
  const stage = await start();
  const { group } = stage;
  const { world } = group;
  world.get('a').snapshot = world.get('a').data;
  annotate(stage, drainAnnotation, 'b');
  await stage.seconds(5);
  stage.code.set('b', 'v2');
  await stage.seconds(2);
  endProcess(world.get('a'), 'crashed', world.now);
  await untilPrimary(stage, 'b');
  await stage.seconds(60);
  assert.deepEqual([group.status.currentPrimary, stage.programsOn('a').every(isPastGate)], ['a', true]);
});

test('a switchover to newer code waits until that has loaded, and needs no force', async () => {
  const stage = await start();
  stage.code.set('b', 'v2');
  stage.group.edit({ primary: 'b' });
  assert.ok((await untilPrimary(stage, 'b')) >= 20);
  assert.deepEqual(stage.faults, []);
});

test('code that was taken back on the primary alone does not count as newer on the standby', async () => {
  const stage = await start();
  stage.code.set('a', 'v2').set('b', 'v2');
  await stage.seconds(30);
  stage.code.set('a', 'v1');
  stage.group.edit({ primary: 'b' });
  await stage.seconds(30);
  assert.equal(obstacle(stage), Reason.FilesDiffer);
});

test('files are hashed anew before a move begins or is refused', async () => {
  const stage = await start();
  const { group } = stage;
  const [polled, connect] = [group.programs, group.nodes.bind(group)];
  group.programs = () => ({});
  group.nodes = () => {
    const nodes = connect();
    for (const [name, { host }] of nodes)
      Object.assign(host ?? {}, {
        rehearsal: async () => ({ kind: 'done', value: polled().rehearsals?.[name] }),
      });
    return nodes;
  };
  stage.code.set('a', 'v2');
  group.edit({ primary: 'b' });
  await stage.seconds(5);
  assert.deepEqual([group.status.currentPrimary, obstacle(stage)], ['a', Reason.FilesDiffer]);
  group.edit({ primary: 'a' });
  await stage.seconds(2);
  stage.code.set('b', 'v2');
  stage.request();
  await stage.seconds(2);
  assert.notEqual(group.status.rollouts?.open, undefined);
});

test('a rollout is refused while the standby lacks the new code, and a forced one comes back', async () => {
  const stage = await start();
  stage.code.set('a', 'v2');
  stage.request();
  await stage.seconds(2);
  assert.equal(stage.group.status.rollouts?.refused?.reason, Reason.FilesDiffer);
  force(stage);
  stage.request();
  assert.equal((await stage.result()).outcome, 'Completed');
});

test('a drill waits for the programs on its way back, beyond maxSeconds', async () => {
  const stage = await start();
  const { group } = stage;
  stage.deploy('a', 'ready', 119_000);
  annotate(stage, drillAnnotation, formatDrillRequest({ kind: 'switchover', at: group.world.now }));
  await stage.until(() => group.status.drills?.last !== undefined);
  assert.deepEqual([group.status.drills?.last?.outcome, stage.faults], ['Passed', []]);
});

const skewed = (seconds: number) => ({
  ct101: { redis: replicaOf('ct100', { clockAheadSeconds: seconds }) },
});

function refusal(cause: Reason, options: Parameters<typeof groupOf>[0]): string | undefined {
  const group = groupOf(options);
  return whyNotSwitchOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101'), cause })?.reason;
}

test('clocks that differ hold up every move that can wait, and no other', () => {
  const { Requested, FailbackRequested, FailbackPolicy, NodeDrained, Drill, Rollout } = Reason;
  for (const cause of [Requested, FailbackRequested, FailbackPolicy, NodeDrained, Drill, Rollout])
    for (const seconds of [6, -6])
      assert.equal(refusal(cause, { nodes: skewed(seconds) }), Reason.ClocksDiffer);
  for (const cause of [Reason.NodeStopping, Reason.PutBack, Reason.ProgramHung, Reason.PrimaryRefusesWrites])
    assert.equal(refusal(cause, { nodes: skewed(120) }), undefined);
  const leaving = { ct100: { host: machine('running', { leaving: 'waits' }) } };
  assert.equal(refusal(NodeDrained, { nodes: { ...skewed(120), ...leaving } }), undefined);
  const alike = { ct100: { redis: primaryView({ clockAheadSeconds: 118 }) } };
  assert.equal(refusal(Requested, { nodes: { ...skewed(120), ...alike } }), undefined);
});

test('force counts for a minute', () => {
  const forced = (ago: number) =>
    refusal(Reason.Requested, { nodes: skewed(120), overrides: { forcedAt: now - ago } });
  assert.deepEqual([forced(59_000), forced(61_000)], [undefined, Reason.ClocksDiffer]);
});

test('a request that waits for its standby does not keep the primary on a failing disk', () => {
  const ct100 = {
    redis: primaryView({ diskFailing: true, writeBlock: 'disk' }),
    memory: { writeBlock: { cause: 'disk', since: now - 60_000 }, diskFailingSince: now - 60_000 },
  } as const;
  const { change } = decidePrimary(groupOf({ nodes: { ...skewed(120), ct100 }, spec: { primary: 'ct101' } }));
  assert.equal(change?.cause, Reason.PrimaryRefusesWrites);
});

test('a slow reply does not look like a wrong clock', () => {
  const aheadAt = (ms: number) => clockIn(parseInfo(`server_time_usec:${ms * 1000}`), 100_000, 110_000);
  assert.deepEqual([101_000, 230_000, 40_000].map(aheadAt), [
    {},
    { clockAheadSeconds: 120 },
    { clockAheadSeconds: -60 },
  ]);
});

test('each deployment to the standby can be put to work by a switchover, but not one that lags', async () => {
  const stage = await start();
  for (const [node, version] of Object.entries({ b: 'v2', a: 'v3' })) {
    stage.code.set(node, version);
    stage.group.edit({ primary: node });
    await untilPrimary(stage, node);
    await stage.until(() => stage.group.status.transition === undefined);
  }
  stage.code.set('a', 'v4');
  await stage.seconds(2);
  stage.code.set('b', 'v3');
  stage.group.edit({ primary: 'b' });
  await stage.seconds(30);
  assert.equal(obstacle(stage), Reason.FilesDiffer);
  const { message = '' } = conditionOf(stage.group.status, 'PrimaryAsRequested') ?? {};
  assert.match(message, /run: understudy switchover b --force$/);
});

test('in its trial, a switchover or drain says that the programs run, and until when it watches', async () => {
  for (const isDrain of [false, true]) {
    const stage = await start();
    for (const unit of stage.programsOn('b')) unit.hasTrial = true;
    if (isDrain) annotate(stage, drainAnnotation, 'a');
    else stage.group.edit({ primary: 'b' });
    await untilPrimary(stage, 'b');
    await stage.seconds(5);
    assert.match(
      headlineOf(stage.group.status)?.message ?? '',
      /^Switchover from a to b in progress\. The programs run on b, and the controller watches them until \S+\.( If one .*)?$/,
    );
  }
});

test('a drill does not advise the failback that it is about to make', async () => {
  const stage = await start();
  const { group } = stage;
  for (const unit of stage.programsOn('b')) unit.hasTrial = true;
  annotate(stage, drillAnnotation, formatDrillRequest({ kind: 'switchover', at: group.world.now }));
  await untilPrimary(stage, 'b');
  assert.match(conditionOf(group.status, 'PrimaryAsRequested')?.message ?? '', /during a drill/);
});
