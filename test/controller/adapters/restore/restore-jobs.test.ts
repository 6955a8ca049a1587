import assert from 'node:assert/strict';
import { test } from 'node:test';
import { retryingNode } from '../../../../controller/adapters/restore/restore-jobs.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';

test('a restore repeats a probe that timed out, but not one that was refused', async () => {
  const states = ['silent', 'silent', 'refused', 'loading'];
  const node = { redis: { observe: async () => ({ state: states.shift() }) } } as unknown as GroupNode;
  const { redis } = retryingNode(node, new AbortController().signal);
  assert.deepEqual(await redis.observe(), { state: 'refused' });
});
