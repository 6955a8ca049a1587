import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CheckView, RehearsalView } from '../../../../reconcilers/facts/observation.ts';
import { SimGroup, units } from '../../../support/world/sim-group.ts';

const [first = ''] = units;
const check = 'bot-a-check.service';
const commit = '/opt/bot/.git/refs/heads/main';

/** A healthy group with a check and a file; `say` is what the standby b answers from now on. */
async function rehearsed() {
  const group = new SimGroup(['a', 'b']);
  const extra = { check, sameFiles: [commit] };
  group.edit({ units: group.spec.units.map((unit) => (unit.name === first ? { ...unit, ...extra } : unit)) });
  let b: RehearsalView = view({ unit: check, state: 'never' });
  const begun: string[] = [];
  group.programs = () => ({ rehearsals: { a: view({ unit: check, state: 'never' }), b } });
  const minutes = async (count: number) => {
    for (const end = group.world.now + count * 60_000; group.world.now < end; group.world.advance(1_000)) {
      await group.pass();
      for (const event of group.events)
        if (event.kind === 'acted' && event.action.kind === 'rehearse')
          begun.push(`${event.action.node} ${event.action.units.join(' ')}`);
    }
  };
  assert.ok(await group.settle());
  begun.length = 0;
  return {
    group,
    begun,
    minutes,
    say: (next: RehearsalView) => {
      b = next;
    },
  };
}

function view(seen: CheckView, digest = 'one'): RehearsalView {
  return { checks: [seen], files: { [commit]: digest } };
}

test('a check runs on the standby alone: once an hour, and after a change there', async () => {
  const { group, begun, minutes, say } = await rehearsed();
  const endedAt = group.world.now;
  const passed = (): CheckView => ({
    unit: check,
    state: 'passed',
    endedSeconds: (group.world.now - endedAt) / 1000,
  });
  const hour = setLive(group, say, () => view(passed()));
  await minutes(59);
  assert.deepEqual(begun, []);
  await minutes(2);
  assert.deepEqual(begun, [`b ${check}`]);
  hour.end();
  const again = group.world.now;
  setLive(group, say, () =>
    view(
      { ...passed(), endedSeconds: (group.world.now - again) / 1000 },
      group.world.now > again + 60_000 ? 'two' : 'one',
    ),
  );
  await minutes(5);
  assert.deepEqual(
    begun,
    [`b ${check}`, `b ${check}`, `b ${check}`],
    'again until it has run after the change',
  );
});

/** Answers that change with the time. */
function setLive(group: SimGroup, say: (next: RehearsalView) => void, live: () => RehearsalView) {
  const { programs } = group;
  group.programs = () => {
    say(live());
    return programs();
  };
  return { end: () => (group.programs = programs) };
}

test('a check that is wanted every minute runs every minute, once its last end is seen', async () => {
  const { group, begun, minutes, say } = await rehearsed();
  group.edit({ units: group.spec.units.map((unit) => ({ ...unit, checkEverySeconds: 60 })) });
  let endedAt = group.world.now;
  let known = 0;
  setLive(group, say, () => {
    if (begun.length > known) endedAt = group.world.now;
    known = begun.length;
    return view({ unit: check, state: 'passed', endedSeconds: (group.world.now - endedAt) / 1000 });
  });
  await minutes(6);
  assert.ok(begun.length === 5 || begun.length === 6, String(begun.length));
});

test('a check that fails on the standby is a reason why no failover would succeed, and status lacks its output', async () => {
  const { group, minutes, say } = await rehearsed();
  say(
    view({
      unit: check,
      state: 'failed',
      endedSeconds: 1,
      log: "ModuleNotFoundError: No module named 'ccxt'",
    }),
  );
  await minutes(0.1);
  const ready = group.condition('FailoverReady');
  assert.deepEqual([ready?.status, ready?.reason], ['False', 'CheckFailed']);
  assert.match(
    ready?.message ?? '',
    /^bot-a\.service could not run on b: .* failed there\. To run it again and see its output, run: understudy rehearse$/,
  );
  assert.doesNotMatch(JSON.stringify(group.status), /ccxt/);
  // While it runs again, the last result stands.
  say(view({ unit: check, state: 'running' }));
  await minutes(0.1);
  assert.equal(group.condition('FailoverReady')?.reason, 'CheckFailed');
  say(view({ unit: check, state: 'passed', endedSeconds: 1 }));
  await minutes(0.1);
  assert.equal(group.condition('FailoverReady')?.status, 'True');
  say(view({ unit: check, state: 'missing' }));
  await minutes(0.1);
  assert.match(group.condition('FailoverReady')?.message ?? '', /is not installed on b/);
  say({ problem: 'b: it is not set up.' });
  await minutes(0.1);
  assert.equal(group.condition('FailoverReady')?.reason, 'CheckNotRun');
});

test('a standby that still has another version after 10 minutes is named', async () => {
  const { group, minutes, say } = await rehearsed();
  const passed: CheckView = { unit: check, state: 'passed', endedSeconds: 1 };
  say(view(passed, 'older'));
  await minutes(9);
  assert.equal(group.condition('SettingsAlike')?.status, 'True');
  await minutes(2);
  assert.match(
    group.condition('SettingsAlike')?.message ?? '',
    /^\/opt\/bot\/\.git\/refs\/heads\/main on b is not what a has\. Deploy the same version to b/,
  );
  say(view(passed));
  await minutes(0.1);
  assert.equal(group.condition('SettingsAlike')?.status, 'True');
});

test('a switchover waits for a failed check to pass, also across a restart of the controller', async () => {
  const { group, minutes, say } = await rehearsed();
  say(view({ unit: check, state: 'failed', endedSeconds: 1 }));
  await minutes(0.1);
  group.meddling.effects.length = 0;
  group.edit({ primary: 'b' });
  await minutes(0.1);
  group.restart();
  say(view({ unit: check, state: 'running' }));
  await minutes(0.1);
  assert.deepEqual(
    group.meddling.effects.filter((effect) => effect.startsWith('stop')),
    [],
  );
  assert.match(group.condition('PrimaryAsRequested')?.message ?? '', /bot-a-check\.service failed on b/);
  say(view({ unit: check, state: 'passed', endedSeconds: 1 }));
  await minutes(0.5);
  assert.equal(group.status.currentPrimary, 'b');
});

test('a failed check does not keep the primary on a host that shuts down', async () => {
  const { group, minutes, say } = await rehearsed();
  say(view({ unit: check, state: 'failed', endedSeconds: 1 }));
  await minutes(0.1);
  group.world.host('a').leaving = 'waits';
  await minutes(0.2);
  assert.deepEqual([group.status.currentPrimary, group.status.lastTransition?.kind], ['b', 'Switchover']);
});

/** The standby's check ends at once whenever it is begun, and fails so many times. */
async function failing(times: number) {
  const stage = await rehearsed();
  const { group, begun, say } = stage;
  let endedAt = group.world.now;
  let known = 0;
  setLive(group, say, () => {
    if (begun.length > known) endedAt = group.world.now;
    known = begun.length;
    const state = known < times ? 'failed' : 'passed';
    return view({ unit: check, state, endedSeconds: (group.world.now - endedAt) / 1000 });
  });
  return stage;
}

test('a check that failed once is run again after a minute, and the group is FailoverReady again', async () => {
  const { group, minutes } = await failing(1);
  await minutes(0.9);
  assert.equal(group.condition('FailoverReady')?.reason, 'CheckFailed');
  await minutes(0.3);
  assert.equal(group.condition('FailoverReady')?.status, 'True');
  assert.deepEqual(
    group.status.repairs?.map(({ kind, node, name }) => [kind, node, name]),
    [['failedChecks', 'b', check]],
  );
});

test('a check that keeps failing is run again four times, and then waits for its turn', async () => {
  const { begun, minutes } = await failing(Number.POSITIVE_INFINITY);
  await minutes(18);
  assert.equal(begun.length, 4);
});

test('a failed check waits for its turn when that repair is turned off', async () => {
  const { group, begun, minutes } = await failing(1);
  group.edit({ repair: { failedChecks: false } });
  await minutes(2);
  assert.deepEqual(begun, []);
});
