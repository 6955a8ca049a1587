import assert from 'node:assert/strict';
import { test } from 'node:test';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { RolloutStage } from './rollout-stage.ts';

async function withTrackedCode(names?: readonly string[]): Promise<RolloutStage> {
  const stage = await RolloutStage.start(names);
  stage.group.edit({ units: stage.group.spec.units.map((unit) => ({ ...unit, sameFiles: ['/code'] })) });
  await stage.seconds(2);
  return stage;
}

/** Runs a rollout whose code crashes on these nodes, 15 s after it has passed its gate. */
async function failedTrial(stage: RolloutStage, nodes: readonly string[]): Promise<string> {
  stage.request();
  await stage.untilStep('Switchover', 'b');
  for (const node of nodes) stage.deploy(node, 'crashes', 0);
  return (await stage.result()).message;
}

const headline = ({ group }: RolloutStage): string => headlineOf(group.status)?.message ?? '';
const criticalAlerts = ({ group }: RolloutStage) =>
  (group.status.notices?.outbox ?? []).filter(({ severity }) => severity === 'critical');
const notify = [{ slack: { urlFrom: { env: 'URL' } } }];

for (const [names, to] of [
  [['a', 'b'], 'b'],
  [['a', 'b', 'c'], 'c'],
] as const)
  test(`a rollout stays on ${to}, the only one of ${names.length} nodes that has the new code`, async () => {
    const stage = await withTrackedCode(names);
    stage.code.set(to, 'v2');
    stage.request();
    assert.match((await stage.result()).message, /stays primary.*Once a has the same code.*rollout --stay$/);
    assert.deepEqual([stage.workers, stage.faults], [['a', to], []]);
    stage.request({ stays: true });
    await stage.seconds(2);
    assert.equal(stage.group.status.rollouts?.refused?.reason, 'FilesDiffer');
    for (const name of names) stage.code.set(name, 'v2');
    stage.request({ stays: true });
    assert.match((await stage.result()).message, /a is primary again/);
    assert.deepEqual([stage.workers, stage.faults], [[to, 'a'], []]);
  });

test('the failback policy does not return to the previous code after a rollout that was asked to stay', async () => {
  const stage = await RolloutStage.start();
  stage.group.edit({ failback: { policy: 'Automatic', stableSeconds: 1 } });
  stage.request({ stays: true });
  assert.equal((await stage.result()).outcome, 'Completed');
  await stage.seconds(90);
  assert.deepEqual(stage.workers, ['a', 'b']);
  assert.match(headline(stage), /^b is primary after a rollout\. Once a has the same code, run: .* --stay$/);
});

test('a failed trial of code that only the standby has returns to the previous code, and pages nobody', async () => {
  const stage = await withTrackedCode();
  stage.group.edit({ notify });
  stage.code.set('b', 'v2');
  assert.match(await failedTrial(stage, ['b']), /\na still has the previous code\./);
  await stage.seconds(90);
  assert.deepEqual(stage.workers, ['a', 'b', 'a']);
  assert.equal(stage.group.condition('UnitsPlaced')?.status, 'True');
  assert.deepEqual(criticalAlerts(stage), []);
});

test('code that crashes on both nodes is an outage: the headline says so, and the alert is critical', async () => {
  const stage = await withTrackedCode();
  stage.group.edit({ notify });
  for (const node of ['a', 'b']) stage.code.set(node, 'v2');
  assert.match(await failedTrial(stage, ['a', 'b']), /\na has the new code too\..*previous version/);
  await stage.until(() => stage.programsOn('a').some(({ state }) => state === 'starting'));
  await stage.seconds(3);
  assert.match(headline(stage), /down on every node|Programs are down/);
  await stage.seconds(25);
  assert.partialDeepStrictEqual(criticalAlerts(stage), [{ subject: 'units', state: 'firing' }]);
});

test('after a failed trial, status advises the command that loads the fixed code', async () => {
  const stage = await RolloutStage.start();
  stage.group.edit({ units: stage.group.spec.units.map(({ check: _none, ...unit }) => unit) });
  await stage.seconds(2);
  await failedTrial(stage, ['b']);
  stage.deploy('b', 'ready');
  await stage.seconds(90);
  const finding = stage.group.status.findings?.find(({ reason }) => reason === 'CandidateUnproven');
  assert.match(finding?.more ?? '', /rollout --stay$/);
  stage.request({ stays: true });
  assert.equal((await stage.result()).outcome, 'Completed');
});

test('without sameFiles, a failed trial does not claim that the previous code is back', async () => {
  const message = await failedTrial(await RolloutStage.start(), ['b']);
  assert.match(message, /\nThe programs start with the code that a has\./);
});
