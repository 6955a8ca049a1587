import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { lostContact } from '../../../reconcilers/primary/data-wording.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { unprovenWriteFence } from '../../../reconcilers/report/fencing-readiness.ts';
import { crashed, groupOf, type NodeOptions, now } from '../group-of.ts';

const silent = { redis: { state: 'silent' } } as const;

test('only a primary whose Redis is not known to run is to be started', () => {
  const adviceOn = (ct100: NodeOptions): string => {
    const group = groupOf({ nodes: { ct100 } });
    return lostContact({ group, from: nodeOf(group, 'ct100'), node: nodeOf(group, 'ct101') }).message;
  };
  assert.match(adviceOn(crashed), /Start ct100/);
  assert.match(adviceOn(silent), /Get Redis on ct100 to answer again/);
});

test('a primary that times out is not said to turn the controller away', () => {
  const findingOn = ({ redis }: Required<Pick<NodeOptions, 'redis'>>) => {
    const group = groupOf({ nodes: { ct100: { redis, memory: { turnsAway: true, stopsRedis: true } } } });
    return unprovenWriteFence({ group, node: nodeOf(group, 'ct100') });
  };
  assert.match(
    findingOn({ redis: { state: 'unauthorised', detail: 'WRONGPASS' } })?.message ?? '',
    /turns the controller away/,
  );
  assert.match(findingOn(silent)?.message ?? '', /^Redis on ct100 does not answer, and may admit nobody/);
});

test('a pause of all clients is offered as a cause only for a port that times out', () => {
  const analysisOf = (state: 'silent' | 'refused') =>
    decidePrimary(
      groupOf({ nodes: { ct100: { redis: { state }, memory: { redisDownSince: now - 60_000 } } } }),
    ).analysis;
  assert.match(analysisOf('silent')?.message ?? '', /CLIENT PAUSE ALL/);
  assert.equal(analysisOf('refused')?.reason, 'PrimaryIsolatedFromController');
  assert.doesNotMatch(analysisOf('refused')?.message ?? '', /CLIENT PAUSE ALL/);
});
