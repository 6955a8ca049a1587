import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toStored } from '../../../controller/adapters/stores/kubernetes/group-object.ts';
import { drainAnnotation, drillAnnotation, forceAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { endProcess, startProcess } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';
import { RolloutStage } from '../rollout/rollout-stage.ts';

const opening = '2027-01-04T21:30:00Z';
const window = { from: '16:30', to: '09:00', timeZone: 'America/New_York' };

async function beforeWindow(seconds: number): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b']);
  group.world.now = Date.parse(opening) - seconds * 1000;
  group.edit({
    switchover: { ...group.spec.switchover, window },
    notify: [{ afterSeconds: 0, slack: { urlFrom: { env: 'URL' } } }],
  });
  assert.ok(await group.settle());
  return group;
}

const secondsLeft = ({ world }: SimGroup): number => Math.floor((Date.parse(opening) - world.now) / 1000);

function annotate(group: SimGroup, name: string, value: string): void {
  group.annotations = { ...group.annotations, [name]: value };
}

const requests: Readonly<Record<string, (group: SimGroup) => void>> = {
  'an edit of spec.primary': (group) => group.edit({ primary: 'b' }),
  'a drain': (group) => annotate(group, drainAnnotation, 'a'),
};

for (const [name, ask] of Object.entries(requests)) {
  test(`${name} waits for the window, says until when, and counts as no failure`, async () => {
    const group = await beforeWindow(100);
    ask(group);
    await runLoop(group, 5);
    const writes = group.statusWrites;
    await runLoop(group, secondsLeft(group) - 2);
    const { status } = group;
    assert.match(
      headlineOf(status)?.message ?? '',
      new RegExp(`^a is primary\\. The move to b waits until ${opening}, .* --force$`),
    );
    assert.deepEqual(
      [group.statusWrites, status.notices?.outbox, status.settling],
      [writes, undefined, undefined],
    );
    assert.doesNotMatch(JSON.stringify(toStored(status, undefined)), /Stalled/);
    await runLoop(group, 5);
    assert.equal(group.status.currentPrimary, 'b');
  });

  test(`${name} with --force does not wait for the window`, async () => {
    const group = await beforeWindow(3_600);
    ask(group);
    await runLoop(group, 5);
    annotate(group, forceAnnotation, isoTime(group.world.now));
    await runLoop(group, 5);
    assert.equal(group.status.currentPrimary, 'b');
  });
}

const failures: Readonly<Record<string, (group: SimGroup) => void>> = {
  crashes: ({ world }) => endProcess(world.get('a'), 'crashed', world.now),
  'shuts down': ({ world }) => {
    world.host('a').leaving = 'waits';
  },
  'cannot save': ({ world }) => Object.assign(world.get('a'), { isDiskBlocking: true, savesFail: true }),
  'cannot start its programs': ({ world }) => {
    world.refuseStarts.add('a');
    for (const unit of world.host('a').units.values()) unit.state = 'failed';
  },
};

for (const [name, fail] of Object.entries(failures))
  for (const primary of ['a', 'b'])
    test(`a primary that ${name} is left outside the window, with spec.primary ${primary}`, async () => {
      const group = await beforeWindow(3_600);
      group.edit({ primary });
      await runLoop(group, 3);
      fail(group);
      await runLoop(group, 60);
      assert.equal(group.status.currentPrimary, 'b');
    });

test('an automatic failback waits for switchover.window, unless it has a window of its own', async () => {
  const group = await beforeWindow(3_600);
  const failback = { policy: 'Automatic', stableSeconds: 1 } as const;
  group.edit({ failback, failover: { ...group.spec.failover, cooldownSeconds: 0 } });
  endProcess(group.world.get('a'), 'stopped', group.world.now);
  await runLoop(group, 6);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 20);
  assert.match(
    group.condition('PrimaryAsRequested')?.message ?? '',
    /switchover\.window opens.*failback --force$/,
  );
  group.edit({ failback: { ...failback, window: { from: '00:00', to: '24:00' } } });
  await runLoop(group, 5);
  assert.equal(group.status.currentPrimary, 'a');
});

for (const kind of ['switchover', 'kill-programs'] as const)
  test(`a ${kind} drill is refused outside the window`, async () => {
    const group = await beforeWindow(3_600);
    annotate(group, drillAnnotation, formatDrillRequest({ kind, at: group.world.now }));
    await runLoop(group, 3);
    assert.equal(group.status.drills?.refused?.reason, 'WaitingForWindow');
  });

test('a rollout is refused outside the window, but one that has begun is completed', async () => {
  const stage = await RolloutStage.start();
  const { group } = stage;
  const hour = (ahead: number): string => isoTime(group.world.now + ahead * 3_600_000).slice(11, 16);
  group.edit({ switchover: { ...group.spec.switchover, window: { from: hour(2), to: hour(3) } } });
  stage.request();
  await stage.seconds(2);
  assert.match(
    group.status.rollouts?.refused?.message ?? '',
    /^switchover\.window is closed until .*--force/,
  );
  annotate(group, forceAnnotation, isoTime(group.world.now));
  stage.request();
  assert.equal((await stage.result()).outcome, 'Completed');
  assert.deepEqual(stage.workers, ['a', 'b', 'a']);
});
