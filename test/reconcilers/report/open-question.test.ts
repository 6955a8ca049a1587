import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { conditionsOf } from '../../../reconcilers/report/conditions.ts';
import { crashed, groupOf, replicaOf } from '../group-of.ts';

test('an invalid document does not hide the question that a failover waits for', () => {
  const nodes = {
    ct100: crashed,
    ct101: { redis: { state: 'loading' } },
    ct102: { redis: replicaOf('ct100', { link: 'down' }) },
  } as const;
  const group = { ...groupOf({ nodes }), problem: { reason: 'SpecInvalid', message: 'Invalid.' } } as const;
  const verdict = decidePrimary(group);
  const { conditions } = conditionsOf(group, verdict, planFor(group, verdict));
  const ready = conditions.find(({ type }) => type === 'Ready');
  assert.equal(ready?.reason, 'SpecInvalid');
  assert.match(ready.message, /^Invalid\.\n.*accept-data-of ct102/s);
});
