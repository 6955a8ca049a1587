import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasOnlyExpired } from '../../../reconcilers/lineage/expiry.ts';
import type { Server } from '../../../reconcilers/lineage/history.ts';
import { hasMoreKeys, holdsLostData, writersSince } from '../../../reconcilers/lineage/ranking.ts';
import { restartOf } from '../../../reconcilers/lineage/restart.ts';
import { processAfter } from '../../../reconcilers/lineage/run.ts';
import { lossOf } from '../../../reconcilers/lineage/verdict.ts';

const server = (change: Partial<Server>): Server => ({
  runId: 'run',
  role: 'primary',
  replicationId: 'new',
  offset: 0,
  keys: 0,
  ...change,
});

/** 20 ordinary keys, and 300 hashes whose fields expire. */
const quotes = { replicationId: 'old', offset: 5_000, keys: 320, expiringHashes: 300, aofBytes: 9_000 };

for (const [what, before, after, isLoss] of [
  ['the hashes have expired', {}, { keys: 20, aofBytes: 12_000 }, false],
  ['some have expired', {}, { keys: 120, expiringHashes: 100, aofBytes: 9_000 }, false],
  ['all keys were hashes, and have expired', { keys: 300 }, { keys: 0, aofBytes: 12_000 }, false],
  ['the hashes have outlived their expiring fields', {}, { keys: 320, aofBytes: 9_000 }, false],
  [
    'clients have given more hashes such fields',
    {},
    { keys: 320, expiringHashes: 320, aofBytes: 9_500 },
    false,
  ],
  ['the other keys are gone too', {}, { keys: 5, aofBytes: 12_000 }, true],
  ['the hashes are there, and a key is gone', {}, { keys: 319, expiringHashes: 300, aofBytes: 9_000 }, true],
  ['a deleted key is back', {}, { keys: 321, aofBytes: 9_000 }, true],
  ['the file is smaller', {}, { keys: 20, aofBytes: 8_000 }, true],
  ['it has loaded nothing, long after the probe', { keys: 300, isOld: true }, { keys: 0, aofBytes: 0 }, true],
] as const)
  test(`a restart from an AOF is ${isLoss ? 'a' : 'no'} loss if ${what}`, () => {
    const { lostBytes } = restartOf({ ...quotes, hadBacklog: true, ...before }, server(after));
    assert.equal(lostBytes > 0, isLoss);
  });

test('a primary lacks most keys of a standby unless it has counted their expiry', () => {
  const sessions = { keys: 320, persistentKeys: 20 };
  const lacks = (standby: object, change: Partial<Server>): boolean =>
    hasMoreKeys(standby, server({ keys: 20, ...change }), 2);
  assert.equal(lacks(quotes, { expiredFields: 300 }), false);
  assert.equal(lacks(sessions, { expiredKeys: 300 }), false);
  assert.equal(lacks(quotes, {}), true);
  assert.equal(lacks(quotes, { expiredKeys: 300, expiredFields: 3 }), true);
  assert.equal(lacks({ keys: 320 }, { expiredKeys: 300, expiredFields: 300 }), true);
  // The counters of a replica are from its time as a primary.
  assert.equal(lacks(quotes, { role: 'replica', expiredFields: 300 }), true);
});

test('a save between two probes hides no write', () => {
  const first = processAfter(undefined, server({ unsavedChanges: 0 }), 0);
  const hasChanged = (change: Partial<Server>) =>
    processAfter(first, server({ unsavedChanges: 0, offset: 90, ...change }), 1_000)?.hasChanged;
  assert.deepEqual([hasChanged({}), hasChanged({ lastSave: 7 })], [false, true]);
});

const [valkey91, valkey92] = ['Valkey 9.1.3', 'Valkey 9.2.2'];
for (const [what, change, isWrite] of [
  ['Valkey 9.2 counts the keys that expire', { version: valkey92, unsavedChanges: 8 }, false],
  ['Valkey 9.2 counts only some of them', { version: valkey92, unsavedChanges: 6 }, false],
  ['a newer Redis counts them', { version: 'Redis 10.0.0', unsavedChanges: 8 }, false],
  ['their expiry causes a save', { version: valkey92, unsavedChanges: 1, lastSave: 7 }, false],
  ['keys expire during a save', { unsavedChanges: 0, lastSave: 7 }, false],
  ['Valkey 9.2 counts more than has expired', { version: valkey92, unsavedChanges: 9 }, true],
  ['a key that has expired is set again', { version: valkey92, unsavedChanges: 8, keys: 98 }, true],
  ['Valkey 9.1 counts anything', { version: valkey91, unsavedChanges: 6 }, true],
] as const)
  test(`a primary seems to have had ${isWrite ? 'a' : 'no'} write if ${what}`, () => {
    const first = processAfter(undefined, server({ keys: 100, unsavedChanges: 5, expiredKeys: 1 }), 0);
    const next = processAfter(first, server({ keys: 97, expiredKeys: 4, offset: 90, ...change }), 1_000);
    assert.equal(next?.hasChanged, isWrite);
  });

test('an unchanged count of changes is a proof only on a server whose counting is known', () => {
  const proves = (version: string): boolean =>
    hasOnlyExpired(server({ version, unsavedChanges: 5 }), { unsavedChanges: 5 });
  const known = ['Redis 6.2.7', 'Redis 8.8.0', 'Redis 8.12.2', 'Valkey 8.1.0', valkey92];
  const newer = ['Redis 8.14.0', 'Redis 10.0.0', 'Valkey 9.3.0', 'Valkey 255.255.255'];
  assert.deepEqual([...known, ...newer].filter(proves), known);
});

const branch = { previousReplicationId: 'old', previousEndOffset: 5_001 };

for (const [what, change, bytes] of [
  ['has saved its new writes', { ...branch, offset: 5_400, unsavedChanges: 0, lastSave: 7 }, 400],
  [
    'has saved after an expiry',
    { ...branch, offset: 5_400, unsavedChanges: 0, lastSave: 7, expiredKeys: 9 },
    0,
  ],
  [
    'counts its expired keys as changes',
    { ...branch, offset: 5_400, version: valkey92, unsavedChanges: 9, expiredKeys: 9 },
    0,
  ],
  [
    'counts changes, although keys expired only while it loaded',
    { ...branch, offset: 5_400, version: valkey92, unsavedChanges: 9, expiredKeys: 9, expiredAtLoad: 9 },
    400,
  ],
  ['has appended the expiry of fields to its AOF', { aofBytes: 9_400, expiredFields: 9 }, 0],
  ['has more in its AOF although no field has expired', { aofBytes: 9_400 }, 400],
] as const)
  test(`${bytes} bytes are lost of a returned primary that ${what}`, () => {
    const successor = { replicationId: 'next', offset: 6_000, ...branch };
    const old = { lastSeen: { ...quotes, time: '' }, returned: server({ keys: 320, ...change }) };
    assert.equal(lossOf([], successor, old).bytes, bytes);
  });

test('expiry on a standby that has restarted as a primary is no write that the primary lacks', () => {
  const past = { ledger: [], recordedId: 'old', recorded: undefined, maxLagBytes: 1_000, now: 0 };
  const primary = server({ ...branch, offset: 5_000, keys: 20, unsavedChanges: 0 });
  const judged = (change: Partial<Server>) => {
    const data = server({ ...primary, replicationId: 'own', offset: 9_000, ...change });
    const standby = { data, content: undefined, recorded: { inSync: true } };
    const incumbent = { data: primary, run: undefined, isFenced: false };
    return [holdsLostData(past, standby, primary), writersSince(past, standby, incumbent)];
  };
  assert.deepEqual(judged({}), [false, undefined]);
  assert.deepEqual(judged({ version: valkey92, unsavedChanges: 9, expiredKeys: 9 }), [false, undefined]);
  assert.deepEqual(judged({ unsavedChanges: 1 }), [true, 'branch']);
  assert.deepEqual(judged({ lastSave: 7, expiredFields: 300 }), [true, 'branch']);
});

test('a standby takes over for a live hash that the primary lacks, however many fields have expired', () => {
  const past = { ledger: [], recordedId: 'old', recorded: undefined, maxLagBytes: 1_000, now: 0 };
  const primary = server({ keys: 20, expiredFields: 600 });
  const data = server({ role: 'replica', replicationId: 'own', keys: 321, expiringHashes: 301 });
  const takesOver = (lacksKey: boolean): boolean => {
    const content = { state: 'different', isPrimaryUnchanged: true, lacksKey } as const;
    return holdsLostData(past, { data, content, recorded: { inSync: true } }, primary);
  };
  assert.deepEqual([takesOver(true), takesOver(false)], [true, false]);
});
