import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainAnnotation, drillAnnotation, holdAnnotation } from '../../../crd/annotations.ts';
import { formatDrillRequest } from '../../../crd/requests/drill-request.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { endProcess } from '../../support/node/server.ts';
import { happen } from '../../support/world/events.ts';
import { type SimGroup, units } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

const urlFrom = { env: 'URL' };

/** A program on the primary needs 90 s to stop. Nobody delivers the notifications, so they stay in the outbox. */
async function slowToStop(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b'], 15);
  group.edit({ notify: [{ slack: { urlFrom } }, { afterSeconds: 0, webhook: { urlFrom } }] });
  await runLoop(group, 5);
  (group.world.host('a').units.get(units[0] ?? '') ?? assert.fail('no unit')).kind = 'slow';
  return group;
}

const outbox = ({ status }: SimGroup) => status.notices?.outbox ?? [];
const alerts = (group: SimGroup, sink: string) =>
  outbox(group).filter(({ subject, to }) => subject === 'units' && to.includes(sink));
const stopping = ({ status }: SimGroup) => status.findings?.find(({ reason }) => reason === 'UnitsStopping');

const changes: Readonly<Record<string, (group: SimGroup) => void>> = {
  failover: ({ world }) => endProcess(world.get('a'), 'crashed', world.now),
  switchover: (group) => group.edit({ primary: 'b' }),
};

for (const [name, begin] of Object.entries(changes))
  test(`a slow stop that keeps the programs down for 30 s in a ${name} pages, with its node and remedy`, async () => {
    const group = await slowToStop();
    begin(group);
    await runLoop(group, 25);
    assert.partialDeepStrictEqual(stopping(group), { subject: 'a', severity: 'info' });
    assert.deepEqual(alerts(group, 'slack'), []);
    await runLoop(group, 10);
    assert.partialDeepStrictEqual(stopping(group), { subject: 'a', severity: 'critical' });
    for (const sink of ['slack', 'webhook']) {
      const [alert] = alerts(group, sink);
      assert.partialDeepStrictEqual(alert, { kind: 'ProgramTrouble', severity: 'critical', state: 'firing' });
      assert.match(alert?.text ?? '', /still stopping on a.*systemctl kill/);
    }
    await runLoop(group, 50);
    assert.doesNotMatch(JSON.stringify(outbox(group)), /need not do anything/);
    await runLoop(group, 200);
    for (const sink of ['slack', 'webhook'])
      assert.deepEqual(
        alerts(group, sink).map(({ state }) => state),
        ['firing', 'resolved'],
      );
  });

test('an alert about a program that is down is updated when the program turns out to keep ending', async () => {
  const group = await settledGroup(['a', 'b'], 15);
  group.edit({ notify: [{ slack: { urlFrom } }, { afterSeconds: 0, webhook: { urlFrom } }] });
  await happen(group, { kind: 'unitKind', node: 0, unit: 0, becomes: 'crashes' });
  await runLoop(group, 280);
  for (const sink of ['slack', 'webhook']) {
    const [first, second, ...more] = alerts(group, sink);
    assert.match(first?.text ?? '', /is down on every node/);
    assert.match(second?.text ?? '', /keeps ending soon after each start.*journalctl/);
    assert.deepEqual(more, []);
  }
});

/** A program needs 100 s to start on b. */
async function slowToStart(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b'], 15);
  group.edit({ notify: [{ slack: { urlFrom } }] });
  await runLoop(group, 5);
  const unit = group.world.host('b').units.get(units[0] ?? '') ?? assert.fail('no unit');
  unit.queuedUntil = group.world.now + 100_000;
  return group;
}

const plannedMoves: Readonly<Record<string, (group: SimGroup) => void>> = {
  switchover: (group) => group.edit({ primary: 'b' }),
  drain: (group) => {
    group.annotations = { [drainAnnotation]: 'a' };
  },
  drill: (group) => {
    group.annotations = {
      [drillAnnotation]: formatDrillRequest({ kind: 'switchover', at: group.world.now }),
    };
  },
};

for (const [name, begin] of Object.entries(plannedMoves))
  test(`a program that is down for 30 s in a ${name} is in the headline, and pages`, async () => {
    const group = await slowToStart();
    begin(group);
    await runLoop(group, 25);
    assert.deepEqual(alerts(group, 'slack'), []);
    await runLoop(group, 12);
    assert.match(headlineOf(group.status)?.message ?? '', /is down on every node/);
    assert.partialDeepStrictEqual(alerts(group, 'slack'), [{ severity: 'critical', state: 'firing' }]);
  });

test('a held program is no outage, even during a switchover', async () => {
  const group = await slowToStart();
  group.annotations = { [holdAnnotation]: units[0] ?? '' };
  group.edit({ primary: 'b' });
  await runLoop(group, 60);
  assert.deepEqual([headlineOf(group.status), alerts(group, 'slack')], [undefined, []]);
});
