import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Notice } from '../../../crd/status/notice-status.ts';
import { MeasuredGroup } from '../../support/world/true-downtime.ts';

const urlFrom = { env: 'URL' };

async function watched(hasPrograms = true): Promise<MeasuredGroup> {
  const group = await MeasuredGroup.healthy(hasPrograms);
  group.edit({ notify: [{ slack: { urlFrom } }, { webhook: { urlFrom } }] });
  return group;
}

/** Nobody delivers them, so they stay in the outbox. */
const sentTo = ({ status }: MeasuredGroup, sink: string): Notice[] =>
  (status.notices?.outbox ?? []).filter(({ to }) => to.includes(sink));

test('an outage is not over while the watchdog may have stopped the programs, and their host is out of sight', async () => {
  const group = await watched();
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  group.world.cut('@host', 'a', true);
  for (const isCut of [true, false]) {
    group.world.cut('@', 'a', isCut);
    group.world.cut('a', 'b', isCut);
    await group.run(isCut ? 20 : 5);
  }
  assert.equal(group.works(), false);
  assert.doesNotMatch(group.notified, /outage is over/);
  group.world.cut('@host', 'a', false);
  await group.run(5);
  assert.equal(group.notified.match(/outage is over after/g)?.length, 1);
});

test('an outage of which the controller saw only the end has only an upper bound, and no start of programs', async () => {
  const group = await watched();
  group.reboot('b', 45);
  group.loseController(7);
  await group.run(10);
  assert.match(group.notified, /over after at most \d+ s.*No writes for at most \d+ s/);
  assert.doesNotMatch(group.notified, /at least|program was started/);
});

test('a sink hears once that the group is protected again', async () => {
  const group = await watched(false);
  group.edit({ notify: ['slack', 'webhook'].map((kind) => ({ afterSeconds: 1, [kind]: { urlFrom } })) });
  group.losePower('b', 10);
  await group.run(60);
  for (const sink of ['slack', 'webhook'])
    assert.equal(sentTo(group, sink).filter(({ title }) => /^Protected again/.test(title)).length, 1, sink);
});

for (const [story, isQuoted, play] of [
  ['its failure caused', true, (group) => group.losePower('a', 200)],
  ['its shutdown caused, and a message has reported', false, (group) => group.reboot('a', 200)],
  [
    'had nothing to do with it',
    false,
    (group) => {
      group.restartRedis('a', 8);
      group.after(20, () => group.losePower('b', 200));
    },
  ],
] satisfies [string, boolean, (group: MeasuredGroup) => void][])
  test(`the alert about a lost node ${isQuoted ? 'ends' : 'does not mention'} an outage that ${story}`, async () => {
    const group = await watched();
    const failover = { ...group.spec.failover, stoppedGraceSeconds: 60 };
    group.edit({ failover, notify: [{ afterSeconds: 20, slack: { urlFrom } }] });
    play(group);
    await group.run(45);
    const alert = sentTo(group, 'slack').find(({ subject }) => subject === 'protection');
    assert.equal(alert?.text.includes('The outage is over.'), isQuoted, group.notified);
  });

test('a wait for the lease of a node that was shut down pages nobody, because it ends by itself', async () => {
  const group = await watched();
  group.reboot('b', 200);
  group.after(10, () => group.reboot('a', 21));
  await group.run(41);
  assert.ok(group.status.findings?.some(({ reason }) => reason === 'WaitingForLease'));
  await group.run(15);
  assert.ok(group.works());
  assert.deepEqual(
    group.status.notices?.outbox?.filter(({ severity }) => severity === 'critical'),
    [],
  );
});
