import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { appendOnlySurplus } from '../../../reconcilers/lineage/append-only-estimate.ts';
import { serverView } from '../../support/world/server-view.ts';

const appendOnlyFileIsWhole = (...terms: Parameters<typeof appendOnlySurplus>): boolean =>
  (appendOnlySurplus(...terms) ?? -1) >= 0;

const position = { replicationId: 'old', offset: 1_000 };
const primary = { replicationId: 'new', offset: 0 };

/** `a` was seen with a file of 5,000 bytes at offset 1,000; 2 s later it is back with `returned` bytes, and `b` holds `held`. */
function whole(
  returned: number,
  held: number,
  replicationId = 'old',
  own: Partial<ReplicaView> = {},
): boolean {
  const of = { host: 'a', port: 6379 };
  const replica: ReplicaView = {
    ...serverView,
    role: 'replica',
    replicationId,
    offset: held,
    of,
    link: 'down',
    ...own,
  };
  const seenBefore = {
    replicationId: 'old',
    offset: 1_000,
    aofBytes: 5_000,
    time: new Date(0).toISOString(),
  };
  const lineage = [
    { replicationId: 'new', node: 'a', restart: { ...position, lostBytes: 0, aofBytes: returned } },
    { replicationId: 'old', node: 'a', last: seenBefore },
  ];
  return appendOnlyFileIsWhole({ ledger: lineage, now: 2_000 }, primary, replica);
}

test('a file that has grown by what the replica got holds everything', () => {
  assert.equal(whole(5_500, 1_500), true);
  // PINGs are in the stream and not in the file.
  assert.equal(whole(5_000, 1_028), true);
});

test('a file that lacks what the replica got, or was written anew, proves nothing', () => {
  assert.equal(whole(5_000, 1_500), false);
  assert.equal(whole(100, 1_000), false);
});

test('nor does the file tell anything of another history', () => {
  assert.equal(whole(9_000, 1_000, 'other'), false);
});

test('a replica that somebody promoted is compared by what it had got until then (seed 120238)', () => {
  const branched = (previousEndOffset: number) => ({ previousReplicationId: 'old', previousEndOffset });
  assert.equal(whole(5_500, 90_000, 'own', branched(1_501)), true);
  assert.equal(whole(5_400, 90_000, 'own', branched(1_501)), false);
});

test('after two restarts the size of the file at the first one counts, unless the second has lost data', () => {
  const time = new Date(0).toISOString();
  const of = { host: 'a', port: 6379 };
  const wholeWith = (offset: number, lostBytes = 0): boolean => {
    const replica: ReplicaView = {
      ...serverView,
      role: 'replica',
      replicationId: 'old',
      offset,
      of,
      link: 'down',
    };
    // On record with 5,000 bytes at offset 1,000; its next life began with 5,500 and took 300 more.
    const recorded = { replicationId: 'old', offset: 1_000, aofBytes: 5_000, time };
    const lineage = [
      {
        replicationId: 'new',
        node: 'a',
        restart: { replicationId: 'next', offset: 300, lostBytes, aofBytes: 5_800 },
      },
      { replicationId: 'next', node: 'a', restart: { ...position, lostBytes: 0, aofBytes: 5_500 } },
    ];
    return appendOnlyFileIsWhole({ ledger: lineage, recorded, now: 0 }, primary, replica);
  };
  assert.equal(wholeWith(1_500), true);
  assert.equal(wholeWith(1_600), false);
  assert.equal(wholeWith(1_500, 400), false);
});

test('only whole PINGs and one GETACK may be missing from the file', () => {
  assert.equal(whole(5_000, 1_000 + 14 + 37), true);
  assert.equal(whole(5_000, 1_000 + 27), false);
});

test('no PINGs are assumed for the time that the link was down', () => {
  assert.equal(whole(5_000, 1_042), true);
  assert.equal(whole(5_000, 1_042, 'old', { linkDownSeconds: 2 }), false);
});
