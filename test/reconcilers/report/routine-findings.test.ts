import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { eventsOf } from '../../../reconcilers/report/events.ts';
import { ago, type GroupOptions, groupOf, primaryView, replicaOf } from '../group-of.ts';

function findingsOf(options: GroupOptions) {
  const group = groupOf(options);
  const verdict = decidePrimary(group);
  return conditionsOf(group, verdict, planFor(group, verdict)).findings;
}

const severityOf = (reason: string, options: GroupOptions): string | undefined =>
  findingsOf(options).find((one) => one.reason === reason)?.severity;

const failing = (type: string, seconds: number): Status => ({
  conditions: [
    {
      type,
      status: 'False',
      reason: 'Any',
      message: '',
      observedGeneration: 1,
      lastTransitionTime: ago(seconds),
    },
  ],
});

const isNew = { inSync: undefined };
const empty = { keys: 0, replicationId: 'id-2', offset: 0 };

test('a second primary is no split brain only if it is empty, new, and just being joined', () => {
  const redis = primaryView(empty);
  const cases: GroupOptions[] = [
    { nodes: { ct101: { redis, recorded: isNew } } },
    { nodes: { ct101: { redis: { ...redis, keys: 1 }, recorded: isNew } } },
    { nodes: { ct101: { redis } } },
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 30) },
  ];
  const severities = cases.map((options) => severityOf('SplitBrain', options));
  assert.deepEqual(severities, [undefined, 'critical', 'critical', 'critical']);
});

test('a link that is down is a warning, except in the first seconds of a new standby', () => {
  const redis = replicaOf('ct100', { ...empty, link: 'down' });
  const cases: GroupOptions[] = [
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 29) },
    { nodes: { ct101: { redis, recorded: isNew } }, status: failing('ReplicaInSync', 30) },
    { nodes: { ct101: { redis } } },
  ];
  const severities = cases.map((options) => severityOf('CandidateLinkDown', options));
  assert.deepEqual(severities, ['info', 'warning', 'warning']);
});

test('a wrong replication login becomes a warning, with an event, if its repair does not work', () => {
  const nodes = { ct100: { redis: primaryView({ replicationLogin: 'wrong' }) } };
  const first = { findings: findingsOf({ nodes }) };
  const later = { findings: findingsOf({ nodes, status: { ...first, ...failing('FailoverReady', 30) } }) };
  const severities = (before: Status, after: Status) =>
    eventsOf(before, after, { wall: agreedWall })
      .filter(({ reason }) => reason === 'LoginWrong')
      .map(({ severity }) => severity);
  assert.deepEqual([severities({}, first), severities(first, later)], [['info'], ['warning']]);
});
