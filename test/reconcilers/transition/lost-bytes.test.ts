import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noLedger } from '../../../reconcilers/lineage/ledger.ts';
import { lostBytes } from '../../../reconcilers/transition/lost-bytes.ts';

test('an old primary that lived on tells exactly what was lost', () => {
  const lost = lostBytes(
    noLedger,
    { replicationId: 'old', offset: 900 },
    { replicationId: 'new', offset: 1200, previousReplicationId: 'old', previousEndOffset: 1001 },
    { replicationId: 'old', offset: 1300 },
  );
  assert.deepEqual(lost, { bytes: 300, exact: true });
});

test('of an old primary that died, what it was last seen with is a lower bound', () => {
  const lost = lostBytes(
    noLedger,
    { replicationId: 'old', offset: 1010 },
    { replicationId: 'new', offset: 1000, previousReplicationId: 'old', previousEndOffset: 1001 },
  );
  assert.deepEqual(lost, { bytes: 10, exact: false });
});

test('what its append-only file grew since it was last seen is counted, and a rewritten file is not', () => {
  const current = {
    replicationId: 'new',
    offset: 1000,
    previousReplicationId: 'old',
    previousEndOffset: 1001,
  };
  const returned = { replicationId: 'again', offset: 0 };
  const count = (aofBytes: number) =>
    lostBytes(noLedger, { replicationId: 'old', offset: 990, aofBytes: 500 }, current, {
      ...returned,
      aofBytes,
    }).bytes;
  assert.equal(count(700), 190);
  assert.equal(count(400), 0);
});
