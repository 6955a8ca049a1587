import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation, failbackAnnotation, holdAnnotation } from '../../../crd/annotations.ts';
import type { RolloutRecord } from '../../../crd/requests/rollout-request.ts';
import { statusSchema } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { changeNotices } from '../../../reconcilers/notices/with-notices.ts';
import { endProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { RolloutStage } from './rollout-stage.ts';

const stepsOf = ({ steps }: RolloutRecord): string =>
  steps.map(({ step, node }) => `${step} ${node}`).join(', ');
const automaticFailback = { failback: { policy: 'Automatic', stableSeconds: 1 } } as const;

/** Runs to the result, and returns the notifications of every status write until then. */
async function noticesOf(stage: RolloutStage): Promise<string[]> {
  const { group } = stage;
  const notices: string[] = [];
  let before = group.status;
  await stage.until(() => {
    const fresh = changeNotices(before, group.status, { spec: group.spec, wall: agreedWall });
    notices.push(...fresh.map(({ kind, title }) => `${kind}: ${title}`));
    before = statusSchema.parse(group.status);
    return group.status.rollouts?.last !== undefined;
  });
  return notices;
}

test('a rollout hands over only to restarted, loaded programs, and ends where it began', async () => {
  const stage = await RolloutStage.start();
  const { group } = stage;
  stage.request();
  assert.deepEqual(await noticesOf(stage), ['PrimaryChanged: The rollout is complete']);
  const last = await stage.result();
  assert.equal(stepsOf(last), 'Stop b, Load b, Check b, Switchover b, Load a, Check a, Switchover a');
  assert.deepEqual([stage.workers, stage.faults], [['a', 'b', 'a'], []]);
  assert.deepEqual(new Set(group.world.writesOn('a')), group.world.acknowledged);
  assert.ok(await group.settle());
});

test('a request is carried out once, and not after it has expired', async () => {
  const stage = await RolloutStage.start();
  for (const node of ['a', 'b']) stage.deploy(node, 'ready', 0);
  stage.request();
  const last = await stage.result();
  await stage.seconds(70);
  assert.deepEqual(stage.group.status.rollouts, { last });
  const { rollouts: _lost, ...status } = stage.group.status;
  stage.group.status = status;
  await stage.seconds(3);
  assert.equal(stage.group.status.rollouts, undefined);
});

test('every standby is restarted before the first switchover, and the virtual IP is left alone', async () => {
  const stage = await RolloutStage.start(['a', 'b', 'c']);
  stage.group.addAddress();
  stage.group.edit({ units: stage.group.spec.units.map(({ check: _none, ...unit }) => unit) });
  assert.ok(await stage.group.settle());
  stage.request();
  assert.equal(
    stepsOf(await stage.result()),
    'Stop b, Load b, Stop c, Load c, Switchover b, Load a, Switchover a',
  );
  assert.deepEqual(stage.faults, []);
});

test('a drained third node is skipped', async () => {
  const stage = await RolloutStage.start(['a', 'b', 'c']);
  stage.group.annotations = { [drainAnnotation]: 'b' };
  await stage.seconds(3);
  stage.request();
  assert.equal((await stage.result()).outcome, 'Completed');
  assert.deepEqual(stage.workers, ['a', 'c', 'a']);
});

test('the failback policy does not move the primary during a rollout', async () => {
  const stage = await RolloutStage.start();
  stage.group.edit(automaticFailback);
  stage.request();
  await stage.untilStep('Check', 'a');
  assert.equal(stage.group.condition('PrimaryAsRequested')?.reason, 'RolloutInProgress');
  assert.equal((await stage.result()).outcome, 'Completed');
  assert.deepEqual(stage.faults, []);
});

test('the failback policy does not return to programs that a stopped rollout has not seen loaded', async () => {
  const stage = await RolloutStage.start();
  const { group } = stage;
  group.edit(automaticFailback);
  stage.request();
  await stage.until(() => group.status.currentPrimary === 'b');
  stage.deploy('a', 'crashes');
  group.edit({ paused: true });
  assert.partialDeepStrictEqual(await stage.result(), { outcome: 'Stopped', node: 'b' });
  group.edit({ paused: false });
  await stage.seconds(60);
  assert.deepEqual(stage.workers, ['a', 'b']);
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /First fix why the programs cannot run on a\.$/,
  );
});

test('another switchover in the pass that begins a rollout stops it', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  stage.group.world.host('a').leaving = 'waits';
  assert.match((await stage.result()).message, /intervened \(NodeStopping\)/);
});

test('a stop that is lost is repeated, so the previous code does not take over', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  stage.group.meddling.unknowns.push({ node: 'b', applied: false });
  assert.equal((await stage.result()).outcome, 'Completed');
  assert.deepEqual(stage.faults, []);
});

test("the previous code's crashes and backoff do not count against the new code", async () => {
  const stage = await RolloutStage.start();
  const { world, meddling } = stage.group;
  const end = world.now + 60_000;
  await stage.until(() => {
    for (const unit of stage.programsOn('b')) if (world.now - unit.since > 2_000) unit.state = 'failed';
    return world.now > end && stage.programsOn('b').every(({ state }) => state === 'failed');
  });
  stage.request();
  // The first start is lost, so the next probe still shows the last crash.
  meddling.unknowns.push({ node: 'b', applied: false });
  assert.equal((await stage.result()).outcome, 'Completed');
});

const defects: Readonly<Record<string, readonly [(stage: RolloutStage, node: string) => void, RegExp]>> = {
  'exits while it loads': [
    (stage, node) => stage.deploy(node, 'crashes'),
    /bot-a\.service failed to load on/,
  ],
  'fails its check': [(stage, node) => stage.failingChecks.add(node), /bot-check\.service failed there/],
};

for (const [defect, [deploy, message]] of Object.entries(defects))
  for (const [node, workers] of [
    ['b', ['a']],
    ['a', ['a', 'b']],
  ] as const)
    test(`code that ${defect} on ${node} stops no running program, and its fix can be rolled out`, async () => {
      const stage = await RolloutStage.start();
      stage.group.edit(automaticFailback);
      stage.request();
      if (node === 'a') await stage.untilStep('Load', 'a');
      deploy(stage, node);
      assert.deepEqual(await noticesOf(stage), [`ActionNeeded: The rollout failed on ${node}`]);
      assert.match((await stage.result()).message, message);
      await stage.seconds(90);
      assert.deepEqual([stage.workers, stage.faults], [workers, []]);
      assert.equal(stage.group.condition('FailoverReady')?.status, 'False');
      stage.deploy(node, 'ready');
      stage.failingChecks.clear();
      stage.request();
      assert.equal((await stage.result()).outcome, 'Completed');
      assert.deepEqual(stage.faults, []);
    });

test('a program that has always failed by the next probe fails the rollout before the time limit', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  await stage.until(() => {
    for (const unit of stage.programsOn('b')) unit.state = 'failed';
    return stage.group.status.rollouts?.last !== undefined;
  });
  assert.match((await stage.result()).message, /failed to load on b/);
});

test('a program that exits after its gate fails the rollout, and the primary moves back', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  await stage.untilStep('Switchover', 'b');
  stage.deploy('b', 'crashes', 0);
  const { outcome, message } = await stage.result();
  assert.equal(outcome, 'Failed');
  assert.match(message, /rolled back: bot-a\.service did not stay up on b/);
  await stage.seconds(5);
  assert.equal(stage.group.status.currentPrimary, 'a');
});

for (const [fault, cause] of Object.entries({
  'keep crashing': (stage: RolloutStage) => stage.deploy('a', 'crashes'),
  'cannot be started': (stage: RolloutStage) => {
    stage.group.world.refuseStarts.add('a');
    for (const unit of stage.programsOn('a')) unit.state = 'failed';
  },
}))
  test(`the rollout of a fix is accepted while the programs ${fault}`, async () => {
    const stage = await RolloutStage.start();
    const { group } = stage;
    group.edit({ repair: { failedPrograms: false } });
    cause(stage);
    await stage.seconds(130);
    assert.equal(group.condition('Ready')?.reason, 'UnitsNotRunning');
    stage.request();
    await stage.seconds(2);
    assert.equal(group.status.rollouts?.refused, undefined);
    await stage.until(() => group.status.currentPrimary === 'b');
    stage.deploy('a', 'ready');
    group.world.refuseStarts.clear();
    await stage.until(() => group.status.currentPrimary === 'a');
    await stage.seconds(2);
    assert.equal(group.condition('UnitsPlaced')?.status, 'True', 'the old backoff delays nothing');
    assert.equal((await stage.result()).outcome, 'Completed');
  });

test('a rollout fails at once, with the cause, if only an operator can clear its way back', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  await stage.untilStep('Load', 'a');
  Object.assign(stage.group.world.get('a').config, { 'replica-priority': '0' });
  assert.match((await stage.result()).message, /^The switchover to a is blocked\. a has replica-priority 0/);
});

test('a rollout waits out a failed save on its way back, since the controller saves again', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  await stage.untilStep('Load', 'a');
  Object.assign(stage.group.world.get('a'), { isDiskFailing: true, savesFail: true });
  await stage.seconds(60);
  stage.group.world.get('a').savesFail = false;
  const { outcome, message } = await stage.result();
  assert.equal(outcome, 'Completed', message);
});

test('no switchover begins while a checked program is loading again', async () => {
  const stage = await RolloutStage.start();
  stage.request();
  await stage.untilStep('Check', 'b');
  for (const unit of stage.programsOn('b')) unit.since = stage.group.world.now;
  assert.equal((await stage.result()).outcome, 'Completed');
  assert.deepEqual(stage.faults, []);
});

for (const step of ['Stop', 'Load', 'Check'])
  test(`the step ${step} times out when the standby is lost, and the standby recovers afterwards`, async () => {
    const stage = await RolloutStage.start();
    stage.request();
    await stage.untilStep(step, 'b');
    stage.group.world.power('b', false);
    const { programs } = stage.group;
    stage.group.programs = () => ({});
    assert.match((await stage.result()).message, /^Timed out after \d+ s waiting for .* on b\./);
    stage.group.programs = programs;
    stage.group.world.power('b', true);
    assert.ok(await stage.group.settle());
    assert.deepEqual(stage.workers, ['a']);
    assert.ok(stage.programsOn('b').every(({ state }) => state === 'running'));
  });

for (const step of ['Stop', 'Load'])
  test(`a failover during the step ${step} goes ahead and ends the rollout`, async () => {
    const stage = await RolloutStage.start();
    const { group } = stage;
    stage.request();
    await stage.untilStep(step, 'b');
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    assert.match((await stage.result()).message, /^a failed/);
    await stage.seconds(30);
    assert.deepEqual([stage.workers, group.world.violations], [['a', 'b'], []]);
  });

const annotate = (group: SimGroup, name: string, value: string): void => {
  group.annotations = { ...group.annotations, [name]: value };
};

const requests: Readonly<Record<string, readonly [(group: SimGroup) => void, primary: string]>> = {
  'a pause': [(group) => group.edit({ paused: true }), 'b'],
  'an edit of spec.primary': [(group) => group.edit({ primary: 'b' }), 'b'],
  'a failback': [(group) => annotate(group, failbackAnnotation, String(group.status.epoch)), 'a'],
  'a hold': [(group) => annotate(group, holdAnnotation, 'bot-a.service'), 'b'],
  'a drain': [(group) => annotate(group, drainAnnotation, 'a'), 'b'],
};

for (const [name, [ask, primary]] of Object.entries(requests))
  test(`${name} stops a rollout`, async () => {
    const stage = await RolloutStage.start();
    stage.request();
    await stage.untilStep('Load', 'a');
    ask(stage.group);
    assert.equal((await stage.result()).outcome, 'Stopped');
    await stage.seconds(40);
    assert.equal(stage.group.status.currentPrimary, primary);
  });

test('a controller that is killed after any effect or status write completes the rollout', async () => {
  for (let after = 0, wasKilled = true; wasKilled; after += 1) {
    const stage = await RolloutStage.start();
    const { meddling } = stage.group;
    stage.request();
    meddling.killAfter = after;
    const { outcome, message } = await stage.result();
    wasKilled = meddling.killAfter === undefined;
    assert.deepEqual(
      { outcome, workers: stage.workers, faults: stage.faults },
      { outcome: 'Completed', workers: ['a', 'b', 'a'], faults: [] },
      `killed after ${after}: ${message}`,
    );
    assert.ok(wasKilled || after > 20, 'the kills have covered a whole rollout');
  }
});

test('a controller that is killed at any point never switches over to code that fails to load', async () => {
  for (let after = 0, wasKilled = true; wasKilled; after += 1) {
    const stage = await RolloutStage.start();
    stage.request();
    stage.deploy('b', 'crashes');
    for (const unit of stage.programsOn('b')) unit.since = stage.group.world.now - 1;
    stage.group.meddling.killAfter = after;
    assert.equal((await stage.result()).outcome, 'Failed');
    wasKilled = stage.group.meddling.killAfter === undefined;
    assert.deepEqual(stage.workers, ['a']);
  }
});
