import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { stillStopping } from '../../../../reconcilers/plan/programs/unit-stop.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';
import { units } from '../../../support/world/sim-group.ts';
import { groupOf, machine, now } from '../../group-of.ts';

const [first = '', second = ''] = units;

/** ct100, with both programs asked to stop so long ago; the second one is as `change` says. */
function stoppingFor(seconds: number, change: Partial<UnitView> = {}) {
  const stopping = { ...plainUnit(first, 'stopping'), stopSeconds: 90 };
  const run = { ends: 0, crashes: 0, upSince: 0, stoppingSince: now - seconds * 1000 };
  const host = machine('stopping', { units: [stopping, { ...stopping, name: second, ...change }] });
  const memory = { unitRuns: { [first]: run, [second]: run } };
  return nodeOf(groupOf({ nodes: { ct100: { host, memory } } }), 'ct100');
}

/** systemd kills a program after TimeoutStopSec (90 s here), and 5 s are allowed for that. */
const cases: readonly (readonly [string, ReturnType<typeof stoppingFor>, boolean])[] = [
  ['both are within their time', stoppingFor(94), true],
  ['their time is over', stoppingFor(95), false],
  ['the second one has ended', stoppingFor(10, { state: 'stopped' }), true],
  ['the second one was not asked to stop', stoppingFor(10, { state: 'running' }), false],
  ['the second one’s time is over', stoppingFor(20, { stopSeconds: 10 }), false],
];

for (const [what, node, waits] of cases)
  test(`programs that stop are ${waits ? 'waited for' : 'asked to stop again'} when ${what}`, () =>
    assert.equal(stillStopping(node, { now, wall: agreedWall }) !== undefined, waits));

test('who waits reads when systemd kills what still runs, and how to do so now', () => {
  assert.match(
    stillStopping(stoppingFor(35), { now, wall: agreedWall })?.message ?? '',
    /by 2026-11-22T12:01:00\S*Z at the latest.*systemctl kill -s KILL bot-a\.service bot-b\.service$/,
  );
});
