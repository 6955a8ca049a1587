import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransitionRecord } from '../../../crd/status.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { occurrencesOf } from '../../../reconcilers/report/occurrences.ts';
import { historyLength, withRecord } from '../../../reconcilers/transition/history.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { ago } from '../group-of.ts';

const change = (epoch: number): TransitionRecord => ({
  kind: 'Switchover',
  to: 'ct101',
  epoch,
  cause: 'Requested',
  startTime: ago(2),
  completionTime: ago(1),
});

test('the latest change comes first, and the oldest of more than 20 is dropped', () => {
  const full = Array.from({ length: historyLength }, (_, index) => change(historyLength - index));
  const { lastTransition, history = [] } = withRecord({ history: full }, change(21));
  assert.deepEqual([lastTransition, history[0]], [change(21), change(21)]);
  assert.deepEqual([history.length, history.at(-1)], [historyLength, change(2)]);
});

/** A converged group; the watchdog on ct100 stopped its programs so long ago. */
async function stoppedAgo(seconds: number): Promise<Situation> {
  const group = await settledGroup(['ct100', 'ct101'], 15);
  return seenAfter(await group.situation(), seconds);
}

function seenAfter(situation: Situation, stoppedByWatchdogSeconds: number): Situation {
  const nodes = situation.observation.nodes.map((node) =>
    node.name === 'ct100' && node.host.state === 'answers'
      ? { ...node, host: { ...node.host, stoppedByWatchdogSeconds } }
      : node,
  );
  return { ...situation, observation: { ...situation.observation, nodes } };
}

const stopsOf = (situation: Situation) =>
  (reconcile(situation).status.history ?? []).filter(({ cause }) => cause === 'StoppedByWatch');

test('what a watch stopped while no controller was there stands in the history once, and is reported', async () => {
  const situation = await stoppedAgo(100);
  const { status } = reconcile(situation);
  const [stop, ...more] = stopsOf(situation);
  assert.deepEqual(more, []);
  assert.equal(Date.parse(stop?.startTime ?? ''), Math.floor(situation.now - 100_000));
  assert.equal(stop?.to, 'ct100');
  assert.ok(
    eventsOf(situation.status, status, { wall: agreedWall }).some(
      ({ reason }) => reason === 'StoppedByWatch',
    ),
  );
  // A day later the node's clock and ours have drifted apart by a minute.
  const later = seenAfter({ ...situation, status, now: situation.now + 86_400_000 }, 86_560);
  assert.equal(stopsOf(later).length, 1);
  assert.equal(stopsOf(seenAfter(later, 30)).length, 2);
});

test('the notification of a stop says so if the programs run there again', async () => {
  const situation = await stoppedAgo(100);
  const [stop] = occurrencesOf(situation.status, reconcile(situation).status, agreedWall).watchStops;
  assert.match(stop?.notice?.text ?? '', /They run there again\.$/);
});
