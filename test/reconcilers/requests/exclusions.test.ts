import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { serialQueue } from '../../../controller/adapters/backup/load-queue.ts';
import { BackupPoller } from '../../../controller/loop/pass/pollers/backup-poller.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { blocker } from '../../../reconcilers/requests/exclusions.ts';
import { endless } from '../../support/fakes/lifetime.ts';
import { endProcess } from '../../support/node/server.ts';
import { isPastGate } from '../../support/node/unit.ts';
import { simClock } from '../../support/world/sim-ports.ts';
import { type Fate, type Kind, RequestStage } from './request-stage.ts';

interface Running {
  readonly kind: Kind;
  /** How a refusal names it. */
  readonly named?: RegExp;
  /** The step of a restore at which the second request arrives. */
  readonly step?: string;
  readonly refuses?: readonly Kind[];
  readonly delays?: readonly Kind[];
  readonly isStoppedBy?: readonly Kind[];
}

const disruptive: readonly Kind[] = ['restore', 'drill', 'rollout', 'password'];
const requests: readonly Kind[] = [
  ...disruptive,
  'backup',
  'dismiss',
  'doctor',
  'notifyTest',
  'sync',
  'switchover',
];

const restore = (step: string): Running => ({
  kind: 'restore',
  step,
  named: /^A restore is running/,
  refuses: [...disruptive, 'backup', 'dismiss'],
  delays: ['switchover'],
});

/** Written out by hand, and not derived from the product's table. A request that is not listed starts. */
const cases: readonly Running[] = [
  restore('Prepare'),
  restore('Load'),
  {
    kind: 'drill',
    named: /^A drill is running/,
    refuses: [...disruptive, 'backup'],
    isStoppedBy: ['switchover'],
  },
  {
    kind: 'rollout',
    named: /^A rollout is running/,
    refuses: [...disruptive, 'backup'],
    isStoppedBy: ['switchover'],
  },
  { kind: 'switchover', named: /^A change of primary is running/, refuses: disruptive },
  {
    kind: 'password',
    named: /^A password change is running/,
    refuses: ['restore', 'drill', 'rollout'],
    delays: ['password'],
  },
  { kind: 'backup', named: /^A backup is running/, refuses: disruptive },
  { kind: 'scheduledBackup', named: /^A backup is running/, refuses: disruptive },
  { kind: 'dismiss', named: /preserved snapshot is running/, refuses: ['restore'] },
  { kind: 'doctor' },
  { kind: 'notifyTest' },
  { kind: 'sync' },
];

const isOver = (fate: Fate): boolean => fate !== 'waits' && fate !== 'runs';
const hasStarted = (fate: Fate): boolean => fate === 'runs' || fate === 'succeeded';
const nameOf = ({ kind, step }: Running): string => (step === undefined ? kind : `${kind} (${step})`);

async function start(t: TestContext): Promise<RequestStage> {
  const stage = await RequestStage.start();
  t.after(() => stage.stop());
  return stage;
}

async function during(t: TestContext, { kind, step }: Running) {
  const stage = await start(t);
  const first = stage.submit(kind);
  await stage.until(() => first() === 'runs' && stage.group.status.restores?.open?.step === step);
  return { stage, first };
}

function expected({ refuses, delays, isStoppedBy }: Running, kind: Kind) {
  if (refuses?.includes(kind)) return 'is refused';
  if (delays?.includes(kind)) return 'waits';
  return isStoppedBy?.includes(kind) ? 'takes over' : 'starts';
}

/**
 * A rollout begins by restarting the standby's programs. A switchover stops the rollout at once, but leaves the
 * primary's programs at work until the standby's have loaded. Returns after the first pass that can see that.
 */
async function waitsOnlyForLoading(stage: RequestStage, rollout: () => Fate, switchover: () => Fate) {
  const { group } = stage;
  const { world } = group;
  const unitsOn = (node: string) => [...world.host(node).units.values()];
  assert.deepEqual(rollout(), { failed: 'Stopped' });
  const loadedAt = Math.max(...unitsOn('b').map(({ since, gateAfterMs = 0 }) => since + gateAfterMs));
  assert.ok(world.now < loadedAt, 'the standby is still loading');
  await stage.until(() => {
    assert.equal(switchover(), 'waits');
    assert.equal(group.condition('PrimaryAsRequested')?.reason, 'WaitingForPrograms');
    assert.ok(unitsOn('a').every(isPastGate));
    return world.now >= loadedAt;
  });
  await stage.pass();
}

for (const running of cases)
  for (const kind of requests) {
    const result = expected(running, kind);
    test(`during ${nameOf(running)}, ${kind} ${result}`, async (t) => {
      const { stage, first } = await during(t, running);
      const second = stage.submit(kind);
      await stage.pass();
      if (running.kind === 'rollout' && kind === 'switchover')
        await waitsOnlyForLoading(stage, first, second);
      const answer = second();
      if (result === 'is refused') {
        assert.ok(typeof answer === 'object' && 'refused' in answer, JSON.stringify(answer));
        assert.match(answer.refused, running.named ?? /^$/);
        assert.match(answer.refused, /Try again when it has finished\. To check, run: understudy \w/);
      } else assert.ok(result === 'waits' ? answer === 'waits' : hasStarted(answer), JSON.stringify(answer));
      await stage.until(() => isOver(first()));
      assert.deepEqual(first(), result === 'takes over' ? { failed: 'Stopped' } : 'succeeded');
      // A second password would wait for the first one's command, which this stage does not play.
      if (result === 'waits' && kind === 'password') return assert.equal(second(), 'waits');
      await stage.until(() => isOver(second()));
      for (let passes = 0; passes < 5; passes += 1) await stage.pass();
      assert.deepEqual(second(), result === 'is refused' ? answer : 'succeeded');
      assert.deepEqual(stage.group.world.violations, []);
    });
  }

const rivals: readonly Kind[] = [...disruptive, 'backup', 'scheduledBackup', 'switchover'];
const compatible = ['password backup', 'password switchover', 'backup scheduledBackup'];

for (const [at, one] of rivals.entries())
  for (const other of rivals.slice(at + 1)) {
    if (compatible.includes(`${one} ${other}`) || !disruptive.includes(one)) continue;
    test(`of ${one} and ${other} in the same pass, only one starts, and it succeeds`, async (t) => {
      const stage = await start(t);
      const fates = [stage.submit(one), stage.submit(other)];
      await stage.pass();
      const [started, ...more] = fates.filter((fate) => hasStarted(fate()));
      assert.ok(started !== undefined && more.length === 0, JSON.stringify(fates.map((fate) => fate())));
      await stage.until(() => isOver(started()));
      assert.equal(started(), 'succeeded');
    });
  }

for (const running of cases) {
  const waits = !['dismiss', 'doctor', 'notifyTest', 'sync'].includes(running.kind);
  test(`during ${nameOf(running)}, a scheduled backup ${waits ? 'waits' : 'starts'}`, async (t) => {
    const { group } = (await during(t, running)).stage;
    const spec = { ...group.spec, backup: { schedule: '* * * * *', timeZone: 'UTC' } };
    const status = { ...group.status, backups: { ...group.status.backups, since: isoTime(0) } };
    const poller = new BackupPoller(
      endless(simClock(group.world)),
      {
        read: () => assert.fail('no secret is needed'),
      },
      serialQueue(),
    );
    const seen = poller.take({
      group: { metadata: { name: 'sim' }, spec } as FailoverGroup,
      status,
      nodes: new Map(),
      wall: agreedWall,
    });
    assert.equal(seen.backupSince === undefined, waits);
  });
}

// Once a restore has stopped the programs, it deals with a failed node itself: see the simulator's requests.test.ts.
for (const running of cases.filter(({ kind, step }) => kind !== 'switchover' && step !== 'Load'))
  test(`${nameOf(running)} does not delay a failover`, async (t) => {
    const failoverMs = async (stage: RequestStage): Promise<number> => {
      const { world } = stage.group;
      const crashedAt = world.now;
      endProcess(world.get('a'), 'crashed', crashedAt);
      await stage.until(() => world.get('b').role === 'primary');
      return world.now - crashedAt;
    };
    const { stage } = await during(t, running);
    assert.ok((await failoverMs(stage)) <= (await failoverMs(await start(t))));
  });

test('a password change that has stalled no longer holds up a restore, but still excludes the next one', () => {
  const status = { passwordRotation: { startTime: isoTime(0) } };
  assert.equal(
    blocker({ status, now: 5_000, wall: agreedWall }, 'restore')?.reason,
    'PasswordChangeInProgress',
  );
  assert.equal(blocker({ status, now: 600_000, wall: agreedWall }, 'restore'), undefined);
  assert.equal(
    blocker({ status, now: 600_000, wall: agreedWall }, 'password')?.reason,
    'PasswordChangeInProgress',
  );
});
