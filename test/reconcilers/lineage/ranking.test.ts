import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdsLostData, outranksSource } from '../../../reconcilers/lineage/ranking.ts';
import { ago, now, primaryView, replicaOf } from '../group-of.ts';

const restart = (offset: number, lostBytes: number, keys: number) => ({
  replicationId: 'old',
  offset,
  lostBytes,
  keys,
});

for (const [what, keys, file, isNewer] of [
  ['an empty AOF', 0, { aofBytes: 0 }, false],
  ['no file', 0, {}, false],
  ['a few keys', 5, { aofBytes: 500 }, false],
  ['nearly all keys', 11_000, { aofBytes: 11_000 }, true],
] as const)
  test(`a standby that started with ${what} and the smaller estimated loss is ${isNewer ? '' : 'not '}preferred`, () => {
    const primary = primaryView({ replicationId: 'a', offset: 1_300, keys: 2_000, aofBytes: 2_000 });
    const data = replicaOf('ct100', { replicationId: 'b', offset: 0, keys, ...file, link: 'syncing' });
    const past = {
      ledger: [
        { replicationId: 'a', node: 'ct100', restart: restart(650, 12_000, 2_000) },
        { replicationId: 'b', node: 'ct101', restart: restart(550, 550, keys) },
      ],
      recordedId: 'old',
      recorded: { replicationId: 'old', offset: 650, keys: 12_000, aofBytes: 12_000, time: ago(20_000) },
      maxLagBytes: 9_000,
      now,
    };
    const standby = { data, content: undefined, recorded: { inSync: true } };
    assert.equal(holdsLostData(past, standby, primary), isNewer);
    assert.equal(outranksSource(past, data, primary), isNewer);
    assert.equal(outranksSource(past, primary, data), !isNewer);
  });
