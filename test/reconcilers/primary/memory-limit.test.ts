import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { withRedis } from '../with-redis.ts';

interface Memory {
  readonly usedMemoryBytes: number;
  readonly maxMemoryBytes?: number;
}

/** A converged group whose primary is asked to move from a to b. */
async function asked(a: Memory, b: Memory): Promise<Situation> {
  const group = new SimGroup(['a', 'b']);
  assert.ok(await group.settle());
  group.edit({ primary: 'b' });
  const situation = await group.situation();
  return withRedis(situation, { a, b });
}

const planned = (situation: Situation) =>
  reconcile(situation).actions.some(({ kind }) => kind === 'handOver');
const readiness = (situation: Situation) =>
  reconcile(situation).status.conditions?.find(({ type }) => type === 'FailoverReady');

test('a switchover to a node whose memory is above its own, lower limit is refused, and a failover is not ready', async () => {
  const small = await asked(
    { usedMemoryBytes: 60, maxMemoryBytes: 100 },
    { usedMemoryBytes: 60, maxMemoryBytes: 50 },
  );
  assert.equal(planned(small), false);
  const ready = readiness(small);
  assert.deepEqual([ready?.status, ready?.reason], ['False', 'CandidateTooSmall']);
  assert.match(ready?.message ?? '', /run on b: redis-cli CONFIG SET maxmemory 100 /);
});

test('a primary without a limit is not moved to a node that has one below its data', async () => {
  assert.equal(
    planned(await asked({ usedMemoryBytes: 60 }, { usedMemoryBytes: 60, maxMemoryBytes: 50 })),
    false,
  );
});

test('a full cache with equal limits is switched over, and so is data that fits under a lower limit', async () => {
  const full = { usedMemoryBytes: 101, maxMemoryBytes: 100 };
  assert.equal(planned(await asked(full, full)), true);
  assert.equal(planned(await asked(full, { usedMemoryBytes: 40, maxMemoryBytes: 50 })), true);
});

test('use that goes up and down about the limit does not flip the condition', async () => {
  const limit = { maxMemoryBytes: 1000 };
  const above = await asked({ usedMemoryBytes: 1001 }, { usedMemoryBytes: 1001, ...limit });
  const { status } = reconcile(above);
  const below = withRedis({ ...above, status }, { b: { usedMemoryBytes: 999, ...limit } });
  assert.equal(readiness(below)?.status, 'False');
  const far = withRedis({ ...above, status }, { b: { usedMemoryBytes: 900, ...limit } });
  assert.equal(readiness(far)?.reason === 'CandidateTooSmall', false);
});
