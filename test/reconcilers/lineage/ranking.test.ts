import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdsLostData } from '../../../reconcilers/lineage/ranking.ts';
import { ago, now, primaryView, replicaOf } from '../group-of.ts';

test('a standby that started with nothing never seems newer, however much an old record says its primary lacks', () => {
  const primary = primaryView({ replicationId: 'a', offset: 1_300, keys: 2_000, aofBytes: 2_000 });
  const data = replicaOf('ct100', { replicationId: 'b', offset: 0, keys: 0, aofBytes: 0, link: 'syncing' });
  const restart = (offset: number, lostBytes: number, keys: number) => ({
    replicationId: 'old',
    offset,
    lostBytes,
    keys,
    aofBytes: keys,
  });
  const past = {
    ledger: [
      { replicationId: 'a', node: 'ct100', restart: restart(650, 12_000, 2_000) },
      { replicationId: 'b', node: 'ct101', restart: restart(550, 550, 0) },
    ],
    recordedId: 'old',
    recorded: { replicationId: 'old', offset: 650, keys: 12_000, aofBytes: 12_000, time: ago(20_000) },
    maxLagBytes: 9_000,
    now,
  };
  assert.equal(holdsLostData(past, { data, content: undefined, recorded: { inSync: true } }, primary), false);
});
