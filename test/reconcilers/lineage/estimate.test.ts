import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { compare } from '../../../reconcilers/lineage/compare.ts';
import { appendOnlySurplus, missingBytes } from '../../../reconcilers/lineage/estimate.ts';
import { entryOf, type Ledger, type Server } from '../../../reconcilers/lineage/history.ts';
import { mayLoseData } from '../../../reconcilers/lineage/resync-risk.ts';
import { idleFrom, processAfter, type Run } from '../../../reconcilers/lineage/run.ts';
import { ledgerAfter } from '../../../reconcilers/lineage/update-ledger.ts';
import { serverView } from '../../support/world/server-view.ts';

const first: Server = {
  runId: '1',
  role: 'primary',
  replicationId: 'A',
  offset: 1_000,
  keys: 10,
  aofBytes: 900,
};
const probe = { replicationId: 'A', offset: 1_000, keys: 10, time: '2026-01-01T00:00:00.000Z' };
const { aofBytes: _, ...withoutAof } = first;
const restarted = (replicationId: string, change: Partial<Server> = {}, from: Server = first): Server => ({
  ...from,
  runId: replicationId,
  replicationId,
  offset: 0,
  ...change,
});

/** The ledger after these probes of one node. */
function ledgerOf(...servers: readonly Server[]): Ledger {
  let [ledger, run]: [Ledger, Run | undefined] = [[], undefined];
  for (const data of servers) {
    ledger = ledgerAfter(ledger, [{ name: 'a', data, run, lastSeen: run && probe }], []);
    run = processAfter(run, data, 0);
  }
  return ledger;
}

const sixTwo = { version: 'Redis 6.2.14' };
const restarts: readonly (readonly [string, Server, Server, number])[] = [
  ['its AOF is as large as before', first, restarted('B'), 0],
  ['its AOF has grown', first, restarted('B', { aofBytes: 950, keys: 11 }), 0],
  ['its AOF has lost its tail', first, restarted('B', { aofBytes: 600 }), 300],
  ['its AOF has not grown, but has other keys', first, restarted('B', { keys: 8 }), 200],
  ['its AOF is gone', first, restarted('B', { aofBytes: 0, keys: 0 }), 900],
  ['it names no history although its RDB would', withoutAof, restarted('B', {}, withoutAof), 1_000],
  ['Redis 6.2 has loaded as many keys', withoutAof, restarted('B', sixTwo, withoutAof), 0],
  ['Redis 6.2 has loaded fewer keys', withoutAof, restarted('B', { ...sixTwo, keys: 9 }, withoutAof), 100],
];
for (const [what, before, after, bytes] of restarts)
  test(`a restarted server seems to lack ${bytes} bytes when ${what}`, () => {
    assert.equal(missingBytes(ledgerOf(before, after), probe, after), bytes);
  });

test('the losses of several restarts add up', () => {
  const last = restarted('C', { aofBytes: 500 });
  assert.equal(missingBytes(ledgerOf(first, restarted('B', { aofBytes: 600 }), last), probe, last), 400);
});

test('a restart that seems to have lost nothing proves nothing', () => {
  const [back, standby] = [restarted('B'), { ...first, role: 'replica' as const }];
  const ledger = ledgerOf(first, back);
  assert.deepEqual(
    [compare(ledger, standby, back).kind, mayLoseData(ledger, standby, back)],
    ['unknown', true],
  );
});

test('a server that was empty and is empty lacks nothing', () => {
  assert.equal(missingBytes([], { ...probe, keys: 0 }, { replicationId: 'B', offset: 0, keys: 0 }), 0);
});

test('the PINGs since the last write are no loss', () => {
  const lacking = (offset: number) =>
    missingBytes([], { ...probe, idleFrom: 860 }, { replicationId: 'A', offset });
  assert.deepEqual([lacking(860), lacking(846), lacking(800)], [0, 0, 200]);
});

test('the ledger keeps how a history ended, and its last probe', () => {
  const endOf = (next: Server) => {
    const { endedBy, last } = entryOf(ledgerOf(first, next), 'A') ?? {};
    return [endedBy, last?.offset];
  };
  assert.deepEqual(endOf(restarted('B')), ['Restart', 1_000]);
  assert.deepEqual(endOf({ ...first, role: 'replica' }), ['Demotion', 1_000]);
  assert.deepEqual(endOf({ ...first, replicationId: 'renamed' }), [undefined, undefined]);
});

test('a server is idle once its stream has carried only PINGs for a while', () => {
  const idleAt = (now: number, change: Partial<Server>) =>
    idleFrom(processAfter(processAfter(undefined, first, 0), { ...first, ...change }, now), now);
  assert.equal(idleAt(1_000, { offset: 1_014 }), 1_000);
  assert.equal(idleAt(1_000, { offset: 1_040 }), undefined);
  assert.equal(idleAt(1_000, { offset: 1_028, keys: 11 }), undefined);
  assert.equal(idleAt(1_000, { hasNoBacklog: true }), undefined);
  assert.equal(idleAt(5, {}), undefined);
  // The GETACK of a WAIT is as long as a short write, but is not in the AOF.
  assert.equal(idleAt(1_000, { offset: 1_051 }), 1_000);
  assert.equal(idleAt(1_000, { offset: 1_051, aofBytes: 937 }), undefined);
});

test('without an AOF, the count of unsaved changes tells the GETACK of a clean stop from a write', () => {
  const { aofBytes: _none, ...plain } = first;
  const before = processAfter(undefined, { ...plain, unsavedChanges: 5 }, 0);
  const idleWith = (unsavedChanges: number) =>
    idleFrom(processAfter(before, { ...plain, offset: 1_037, unsavedChanges }, 1_000), 1_000);
  assert.deepEqual([idleWith(5), idleWith(6)], [1_000, undefined]);
});

const appendOnlyFileIsWhole = (...options: Parameters<typeof appendOnlySurplus>): boolean =>
  (appendOnlySurplus(...options) ?? -1) >= 0;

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

test('after a clean restart and a crash, a whole AOF has more than a replica from before both (seed 513274942)', () => {
  const of = { host: 'a', port: 6379 };
  const replica: ReplicaView = { ...serverView, ...position, role: 'replica', of, link: 'down' };
  const between = { replicationId: 'between', offset: 300 };
  const last = { ...between, aofBytes: 5_300, time: new Date(0).toISOString() };
  const surplus = (aofBytes: number, kept: number) => {
    const ledger = [
      { replicationId: 'new', node: 'a', restart: { ...between, lostBytes: 0, aofBytes } },
      { replicationId: 'between', node: 'a', includes: [{ ...position, offset: kept, since: 0 }], last },
    ];
    return appendOnlySurplus({ ledger, now: 2_000 }, primary, replica);
  };
  assert.deepEqual([surplus(5_300, 1_000), surplus(5_400, 1_000)], [300, 400]);
  assert.deepEqual([surplus(5_200, 1_000), surplus(5_300, 900)], [-100, undefined]);
});
