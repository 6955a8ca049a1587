import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restartOf } from '../../../reconcilers/lineage/restart.ts';
import { primaryView } from '../group-of.ts';

test('a Redis 6.2 that had an AOF, and has restarted from an older RDB, has lost writes', () => {
  const before = { replicationId: 'old', offset: 10_000, keys: 1_000, aofBytes: 10_000, hadBacklog: true };
  const restarted = primaryView({ replicationId: 'new', offset: 0, keys: 900, version: 'Redis 6.2.14' });
  assert.equal(restartOf(before, restarted).lostBytes, 1_000);
});
