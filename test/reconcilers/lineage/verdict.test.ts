import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LastSeen } from '../../../crd/status.ts';
import type { Server } from '../../../reconcilers/lineage/history.ts';
import {
  lossOf,
  mayHaveCaughtUp,
  verdictOn,
  verdictWithAssumedOffset,
} from '../../../reconcilers/lineage/verdict.ts';

/** The successor has the old primary's stream up to 1000. */
const successor = {
  replicationId: 'new',
  offset: 1200,
  previousReplicationId: 'old',
  previousEndOffset: 1001,
};
const old = { replicationId: 'old', offset: 1000, keys: 10 };

test('only a history shows that a process is whole, but a count of keys can show that it is not', () => {
  const unrelated = { replicationId: 'other', offset: 0 };
  assert.deepEqual(verdictOn([], successor, old), { kind: 'whole', bytes: 0, by: 'history' });
  assert.equal(verdictOn([], successor, { ...old, offset: 1100 }).kind, 'lacksWrites');
  assert.equal(verdictOn([], { ...unrelated, keys: 10 }, old).kind, 'unknown');
  assert.equal(verdictOn([], { ...unrelated, keys: 2 }, old).kind, 'lacksWrites');
});

test('keys that may have expired during a restart are not missed', () => {
  const process = { replicationId: 'other', offset: 0, keys: 2 };
  assert.equal(verdictOn([], process, { ...old, persistentKeys: 2 }).kind, 'unknown');
});

test('new keys with a TTL do not hide that the others are gone', () => {
  const process = { replicationId: 'other', offset: 0, keys: 16, persistentKeys: 1 };
  assert.equal(verdictOn([], process, { ...old, persistentKeys: 8 }).kind, 'lacksWrites');
});

test('a standby that was last seen behind may have caught up before its restart, unless it shows a loss', () => {
  const after = (keys: number, lostBytes: number) => {
    const ledger = [{ replicationId: 'aof', node: 'b', restart: { ...old, offset: 500, keys, lostBytes } }];
    return mayHaveCaughtUp(ledger, { replicationId: 'aof', offset: 0, keys }, old);
  };
  assert.deepEqual([after(10, 0), after(9, 0), after(10, 40)], [true, false, false]);
});

const fromRdb = { replicationId: 'next', previousReplicationId: 'old', previousEndOffset: 501, offset: 900 };
const fromAof = { replicationId: 'next', offset: 0, aofBytes: 700 };

const losses: readonly (readonly [
  string,
  Partial<LastSeen>,
  Partial<Server> | undefined,
  number,
  boolean?,
])[] = [
  ['died with no more than its successor has, however fast it wrote', { bytesPerSecond: 900 }, undefined, 0],
  ['was last seen with more', { offset: 1010 }, undefined, 10],
  ['led a history that its successor never had', { ...successor, replicationId: 'last' }, undefined, 200],
  ['has lived on', {}, { offset: 1300 }, 300, true],
  ['is back as a replica, under the ID of its RDB', { offset: 1080 }, { role: 'replica', offset: 990 }, 80],
  ['is back from a newer RDB', {}, { ...fromRdb, previousEndOffset: 1051, offset: 1050 }, 50],
  ['has accepted writes since its restart', { offset: 1010 }, fromRdb, 410],
  ['came back empty, and has accepted writes', {}, { replicationId: 'next', offset: 300 }, 300],
  ['has only dropped expired keys since its restart', {}, { ...fromRdb, unsavedChanges: 0 }, 0],
  ['has been closed since its restart', {}, { ...fromRdb, loaded: { replicationId: 'old', offset: 500 } }, 0],
  ['was demoted without replication state', {}, { replicationId: 'next', role: 'replica', offset: 1 }, 0],
  ['is back with an AOF that has grown', { offset: 990, aofBytes: 500 }, fromAof, 190],
  ['is back with an AOF that was rewritten', { offset: 990, aofBytes: 900 }, fromAof, 0],
  ['is back with an AOF that expiry may have grown', { aofBytes: 500, persistentKeys: 1 }, fromAof, 0],
];

for (const [what, seen, back, bytes, isExact = false] of losses)
  test(`${isExact ? 'exactly' : 'at least'} ${bytes} bytes are lost of an old primary that ${what}`, () => {
    const returned: Server | undefined = back && { ...old, runId: 'run', role: 'primary', ...back };
    const lastSeen = { ...old, time: '', ...seen };
    assert.deepEqual(lossOf([], successor, { lastSeen, returned }), { bytes, isExact });
  });

test('the offset 1 of a replica without replication state is no lost byte after its promotion', () => {
  const promoted = { replicationId: 'new', offset: 0, previousReplicationId: 'old', previousEndOffset: 1 };
  assert.equal(verdictOn([], promoted, { ...old, offset: 1 }).bytes, 0);
});

for (const [event, entry] of [
  ['a restart', { restart: { replicationId: 'first', offset: 900, lostBytes: 900, keys: 0 } }],
  ['a failover', { parent: { replicationId: 'first', offset: 100 } }],
] as const)
  test(`what ${event} lost earlier is not counted again when the old primary returns with an RDB from before it`, () => {
    const ledger = [{ replicationId: 'old', node: 'a', ...entry }];
    const file = { previousReplicationId: 'first', previousEndOffset: 301, offset: 300, keys: 3 };
    const returned: Server = { ...file, replicationId: 'back', runId: 'run', role: 'primary' };
    assert.equal(lossOf(ledger, successor, { lastSeen: { ...old, time: '' }, returned }).bytes, 0);
  });

test("a proof that a restarted primary has a lagging standby's writes does not make the later ones lost", () => {
  const lostWith = (lostBytes: number): number => {
    const restart = { ...old, lostBytes, aofBytes: 5_000 };
    const includes = [{ replicationId: 'old', offset: 200, since: 0 }];
    const ledger = [{ replicationId: 'other', node: 'a', restart, includes }];
    const server = { replicationId: 'other', offset: 0, keys: 10 };
    return verdictWithAssumedOffset(ledger, server, old, { assumedOffset: 1000, probes: [] }).bytes;
  };
  assert.deepEqual([0, 300, 900].map(lostWith), [0, 300, 800]);
});
