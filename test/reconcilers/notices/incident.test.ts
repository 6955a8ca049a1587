import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import { refused } from '../../../reconcilers/action.ts';
import { endProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';
import { always, fencedGroup } from '../fencing/fenced-group.ts';

const urlFrom = { env: 'URL' };
const notify: SinkSpec[] = [
  ...[0, 30, 60, 300].map((afterSeconds) => ({
    name: `after-${afterSeconds}`,
    afterSeconds,
    slack: { urlFrom },
  })),
  { name: 'changes', on: ['PrimaryChanged'], slack: { urlFrom } },
  { name: 'action', on: ['ActionNeeded'], slack: { urlFrom } },
  { name: 'alerts', alertmanager: { urlFrom } },
];

/** Nobody delivers them, so they stay in the outbox. */
const sentTo = ({ status }: SimGroup, name: string) =>
  (status.notices?.outbox ?? []).filter(({ to }) => to.includes(name));

async function cutOff(seconds: number) {
  const group = await settledGroup(['a', 'b'], 15);
  group.edit({ notify });
  await runLoop(group, 5);
  isolate(group.world, 'a', true);
  group.world.write();
  await runLoop(group, seconds);
  return group;
}

for (const seconds of [30, 60, 400])
  test(`a cut of ${seconds} s sends at most three notifications across controllers, and the last names the snapshot`, async () => {
    const group = await cutOff(seconds);
    group.restart();
    isolate(group.world, 'a', false);
    await runLoop(group, 400);
    for (const name of ['after-30', 'after-60', 'after-300', 'changes']) {
      const sent = sentTo(group, name);
      assert.ok(sent.length <= 3, `${name}: ${sent.map(({ title }) => title).join('; ')}`);
      assert.equal(sent.at(-1)?.title, 'Protected again, but writes were lost', name);
      assert.match(
        sent.at(-1)?.text ?? '',
        /unreachable.*No writes for.*10 bytes of writes lost.*understudy restore/s,
      );
    }
    for (const name of ['action', 'alerts'])
      assert.partialDeepStrictEqual(sentTo(group, name).at(-1), {
        state: 'firing',
        subject: 'DataPreserved/a',
        severity: 'warning',
      });
  });

test('fences that are cut off with the primary are named in its three notifications, and get none of their own', async () => {
  const group = await fencedGroup();
  group.edit({ notify });
  const away = always(refused('FenceUnusable', 'The hypervisor cannot be reached.'));
  group.fences = { a: away, b: away };
  isolate(group.world, 'a', true);
  await runLoop(group, 90);
  group.fences = {};
  isolate(group.world, 'a', false);
  await runLoop(group, 400);
  const sent = sentTo(group, 'after-30');
  assert.equal(sent.length, 3, sent.map(({ title }) => title).join('; '));
  assert.match(sent[1]?.text ?? '', /The fence has failed to power a off.*cannot be reached/);
});

test('a second outage during an incident is not held back', async () => {
  const group = await cutOff(90);
  endProcess(group.world.get('b'), 'stopped', group.world.now);
  await runLoop(group, 35);
  assert.partialDeepStrictEqual(sentTo(group, 'after-60').at(-1), {
    subject: 'primary',
    severity: 'critical',
  });
});

test('a summary of lost writes names their snapshot, even if the spec acknowledges snapshots', async () => {
  const group = await cutOff(30);
  group.edit({ acknowledge: [{ reason: 'DataPreserved' }] });
  isolate(group.world, 'a', false);
  await runLoop(group, 400);
  const text = sentTo(group, 'changes').at(-1)?.text ?? '';
  assert.match(text, /writes lost.*understudy restore/s);
  assert.doesNotMatch(text, /No snapshot/);
});

test('a summary of several events gives each a line with its cause, downtime and loss, in order', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  const { world } = group;
  group.edit({ notify });
  await runLoop(group, 5);
  world.cut('a', 'b', true);
  world.write();
  await runLoop(group, 1);
  endProcess(world.get('a'), 'crashed', world.now);
  world.cut('a', 'b', false);
  await runLoop(group, 25);
  world.crashUnit('b', group.spec.units[0]?.name ?? '');
  await runLoop(group, 25);
  group.edit({ primary: 'b' });
  await runLoop(group, 2);
  group.edit({ primary: 'a' });
  await runLoop(group, 200);
  const text = sentTo(group, 'after-30').at(-1)?.text ?? '';
  const [failover, exit, switchover, ...more] = text
    .split('\n')
    .filter((line) => /^\d\d:\d\d:\d\dZ /.test(line));
  assert.match(
    failover ?? text,
    /Failover: b is primary now, because Redis on a had exited\..* bytes of writes lost.* No writes for /,
  );
  assert.match(exit ?? text, /because a program was not running on b\. The last program was started after/);
  assert.match(
    switchover ?? text,
    /a is primary now, as requested\. Nothing lost\. The last program was started /,
  );
  assert.deepEqual(more, []);
});
