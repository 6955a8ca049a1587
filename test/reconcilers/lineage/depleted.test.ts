import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leadInBytes } from '../../../reconcilers/lineage/ranking.ts';

test('of two nodes that have both lost most keys, the one with more keys leads, whatever the estimates say', () => {
  const recorded = {
    replicationId: 'old',
    offset: 400,
    keys: 27_000,
    aofBytes: 27_000,
    time: '2026-01-01T00:00:00.000Z',
  };
  const restarted = (replicationId: string, keys: number) => ({
    replicationId,
    offset: 0,
    keys,
    aofBytes: keys,
  });
  const [primary, standby] = [restarted('a', 12_001), restarted('b', 12_000)];
  // The primary's loss is estimated from its file, and the standby's from the replication stream.
  const ledger = [
    {
      replicationId: 'a',
      node: 'a',
      restart: { replicationId: 'old', offset: 400, lostBytes: 27_000, keys: 12_001 },
    },
    {
      replicationId: 'b',
      node: 'b',
      restart: { replicationId: 'old', offset: 400, lostBytes: 400, keys: 12_000 },
    },
  ];
  const past = { ledger, recordedId: 'old', recorded, maxLagBytes: 0, now: 0, instantOf: Date.parse };
  assert.ok(leadInBytes(past, primary, standby) > 0);
});
